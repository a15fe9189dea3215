package io.quorate.lab.bench;

import io.quorate.agent.discover.ForeignMembers;
import io.quorate.agent.etcd.MemberSigner;
import io.quorate.agent.host.CrashPoints;
import io.quorate.agent.host.LinuxHost;
import io.quorate.agent.reconcile.HostAgent;
import io.quorate.agent.session.CoordinatorLink;
import io.quorate.agent.session.Coordinators;
import io.quorate.agent.session.RemoteSigner;
import io.quorate.common.error.Code;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.Release;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.tls.TlsOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A host that carries out each configuration at once, and only in memory. It uses the real agent's
 * connection to the coordinator, and has at most one member.
 */
final class ModelledHost implements HostAgent {
  /** All members have the same key, because only the coordinator's work is measured. */
  private static final KeyPair KEYS = Keys.generate(KeyAlgorithm.ECDSA_P256);

  private static final String REQUEST = CertificateRequest.make(KEYS).toPem();
  private static final ForeignMembers UNUSED =
      new ForeignMembers(new LinuxHost(CrashPoints.NONE, InstantSource.system()));
  private static final HostReport.Fsync FSYNC =
      new HostReport.Fsync(
          60,
          900,
          1_500,
          3_000,
          4_000,
          new HostReport.Histogram(Collections.nCopies(12, 1_000L), 9_000_000));

  private final Vertx vertx;
  private final ModelledCluster cluster;
  private final String etcdSha256;
  private final MemberSigner signer;
  private final CoordinatorLink link;
  private final AtomicLong sequence = new AtomicLong();
  private Optional<MemberSigner.Signed> certificates = Optional.empty();
  private volatile Optional<HttpServer> server = Optional.empty();
  private volatile Optional<SignedHostConfig> config = Optional.empty();
  private volatile List<HostReport.Member> members = List.of();
  private volatile Runnable listener = () -> {};
  private volatile Runnable arrival = () -> {};

  ModelledHost(Vertx vertx, Coordinators coordinators, ModelledCluster cluster, String etcdSha256) {
    this.vertx = vertx;
    this.cluster = cluster;
    this.etcdSha256 = etcdSha256;
    this.signer = new RemoteSigner(coordinators);
    String architecture = System.getProperty("os.arch").replace("aarch64", "arm64");
    HostFacts facts =
        new HostFacts("Linux", "6.1", architecture, 4, 16L << 30, "systemd", List.of());
    this.link =
        new CoordinatorLink(
            vertx,
            coordinators,
            this,
            new CoordinatorLink.AgentFacts("dev", "boot", facts),
            InstantSource.system(),
            UNUSED);
  }

  void connect() {
    link.start();
  }

  /**
   * The listener is called when a configuration arrives. That also happens with each new
   * connection.
   */
  void onConfig(Runnable newListener) {
    arrival = newListener;
  }

  @Override
  public void applyHostConfig(SignedHostConfig signed) {
    arrival.run();
    HostConfig wanted = signed.config();
    if (wanted.generation() != generation()) {
      wanted.members().forEach(this::start);
      members = wanted.members().stream().map(it -> converged(it, wanted.generation())).toList();
    }
    config = Optional.of(signed);
    listener.run();
  }

  private void start(MemberConfig member) {
    try {
      if (certificates.isEmpty()) {
        certificates =
            Optional.of(
                signer.sign(member.id(), new MemberSigner.Requests(REQUEST, REQUEST, REQUEST)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (server.isEmpty() && member.conduct().run() == MemberConfig.Run.RUNNING) {
      Credentials own =
          new Credentials(KEYS.getPrivate(), Certificates.fromPem(certificates.get().server()));
      server =
          Optional.of(
              cluster.serve(
                  vertx,
                  member,
                  TlsOptions.server(
                      own, Certificates.fromPem(certificates.get().clientAuthorities()))));
    }
  }

  boolean runsWith(Duration validity) {
    return server.isPresent()
        && config.stream()
            .flatMap(it -> it.config().members().stream())
            .anyMatch(it -> it.certificates().validity().equals(validity));
  }

  /** The member stops to answer, but its process stays. */
  void hang() {
    server.orElseThrow().close().await();
    server = Optional.empty();
    listener.run();
  }

  void recover() {
    config.orElseThrow().config().members().forEach(this::start);
    listener.run();
  }

  private HostReport.Member converged(MemberConfig member, long generation) {
    boolean runs = server.isPresent();
    Release release = member.releases().running();
    Instant end = Instant.now().plus(member.certificates().validity());
    HostReport.Running process =
        new HostReport.Running(
            generation,
            Instant.now(),
            etcdSha256,
            release.version().toString(),
            member.fingerprint());
    return new HostReport.Member(
        member.id(),
        generation,
        runs
            ? new HostReport.DataState(
                member.data().lineage(),
                Long.toHexString(cluster.id()),
                Long.toHexString(ModelledCluster.memberId(member)),
                List.of())
            : new HostReport.DataState("", "", "", List.of()),
        new HostReport.Unit(
            runs ? HostReport.UnitState.RUNNING : HostReport.UnitState.STOPPED,
            runs,
            0,
            runs ? process : HostReport.Running.none(),
            HostReport.Failure.none()),
        new HostReport.Ready(List.of(release.sha256()), true),
        List.of(),
        Stream.of("peer", "server", "agent")
            .map(use -> new HostReport.Certificate(use, "7".repeat(32), end))
            .toList(),
        List.of(),
        "");
  }

  @Override
  public Optional<HostReport> report() {
    long number = sequence.incrementAndGet();
    List<ClusterName> clusters = members.stream().map(it -> it.id().cluster()).toList();
    return Optional.of(
        new HostReport(
            number,
            Instant.now(),
            epoch(),
            generation(),
            members,
            clusters.stream().flatMap(it -> disks(it, number)).toList(),
            new HostReport.Load(0.1, 8L << 30, 90 << 20),
            config.stream()
                .flatMap(it -> it.config().members().stream())
                .map(it -> it.releases().running())
                .map(
                    it ->
                        new HostReport.UnpackedRelease(
                            it.version(), it.architecture(), it.sha256(), etcdSha256))
                .toList(),
            server.isPresent() ? clusters : List.of()));
  }

  private static Stream<HostReport.Disk> disks(ClusterName cluster, long written) {
    HostReport.Space space =
        new HostReport.Space("ext4", "nvme0n1", 100L << 30, (90L << 30) - written, 1 << 20);
    HostReport.Rates rates = new HostReport.Rates(1e4, 1e6, 0.05);
    return Stream.of("data", "wal", HostReport.Disk.SCRATCH)
        .map(
            purpose ->
                new HostReport.Disk(
                    cluster,
                    purpose,
                    "/var/lib/etcd/" + cluster,
                    space,
                    rates,
                    purpose.equals("wal") ? FSYNC : HostReport.Fsync.none()));
  }

  @Override
  public void runOperation(Operation operation, Consumer<OperationOutcome> onOutcome) {
    OperationOutcome.Result result =
        operation.task() instanceof Operation.CheckHost
            ? new OperationOutcome.CheckedHost(List.of())
            : new OperationOutcome.Failed(Code.Q2002, "the model does not have this operation", "");
    onOutcome.accept(new OperationOutcome(operation.id(), operation.epoch(), result));
  }

  @Override
  public void onReportChange(Runnable newListener) {
    listener = newListener;
  }

  @Override
  public long epoch() {
    return config.map(it -> it.config().epoch()).orElse(0L);
  }

  @Override
  public long generation() {
    return config.map(it -> it.config().generation()).orElse(0L);
  }

  @Override
  public Optional<SignedHostConfig> hostConfig() {
    return config;
  }

  @Override
  public void close() {
    link.close();
  }
}
