package io.quorate.agent.converge;

import io.quorate.agent.etcd.DataPlaces;
import io.quorate.agent.etcd.LocalEtcd;
import io.quorate.agent.etcd.TestMembers;
import io.quorate.agent.etcd.TestSigner;
import io.quorate.agent.host.Access;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.host.OtherUser;
import io.quorate.agent.host.SetClock;
import io.quorate.agent.operate.Uploads;
import io.quorate.agent.release.Archives;
import io.quorate.agent.release.MemoryEtcd;
import io.quorate.agent.service.FakeServiceManager;
import io.quorate.agent.session.Identity;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.Release;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.CertificateTemplate.Usage;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import io.quorate.common.wire.WireMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An agent and its host in memory, run step by step: the agent's real code on a host that can be
 * killed at any of its changes, services that outlive it, and an etcd of a few lines.
 */
public final class MemoryAgent {
  private static final int PATIENCE = 200;

  private static final Duration STARTING = Duration.ofSeconds(2);

  public final SetClock clock = new SetClock(Instant.parse("2026-01-01T00:00:00Z"));
  public final MemoryHost host = new MemoryHost(clock).withUser("etcd");
  public final Layout layout = OtherUser.layout(Path.of("/q"), "etcd");
  public final FakeServiceManager services = new FakeServiceManager(host);
  public final Archives.MemorySource blobs = new Archives.MemorySource();
  public final TestSigner signer = new TestSigner(clock, "127.0.0.1");
  public final Map<String, byte[]> uploads = new TreeMap<>();
  public final List<String> asked = new ArrayList<>();
  public final List<String> locks = new ArrayList<>();
  private final Authority formerAuthority =
      Authority.create("etcd-ca", KeyAlgorithm.ECDSA_P256, Duration.ofDays(99), clock.instant());
  private Duration locking = Duration.ZERO;
  private boolean othersHoldQuorum = true;
  private ManualAgent agent;
  private long epoch = 1;
  private long generation;
  private List<MemberConfig> members = List.of();

  public MemoryAgent() {
    host.withProgram("etcd", this::etcd)
        .withProgram("etcdutl", this::restore)
        .withProgram("etcdctl", this::save)
        .withProgram("head", this::head)
        .withProgram("exe", command -> new CommandResult(0, "etcd Version: 3.5.9", "", false));
    begin();
  }

  // ---- what a test arranges ----

  public void othersHoldQuorum(boolean hold) {
    othersHoldQuorum = hold;
  }

  public String formerAuthority() {
    return Pem.encode(formerAuthority.certificate());
  }

  /** Starts etcd as somebody has done it without Quorate. */
  public void runFormerEtcd(MemberConfig member) {
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate certificate =
        formerAuthority.issue(
            CertificateTemplate.of("etcd", Duration.ofDays(90), Usage.SERVER, Usage.CLIENT),
            keys.getPublic(),
            clock.instant());
    DataPlaces places = DataPlaces.of(member, layout);
    try {
      host.makeDirectory(Path.of("/ssl"), Access.PUBLIC_DIRECTORY);
      host.write(Path.of("/ssl/etcd.pem"), bytes(Pem.encode(certificate)), Access.SECRET);
      host.write(Path.of("/ssl/etcd-key.pem"), bytes(Keys.toPem(keys.getPrivate())), Access.SECRET);
      host.makeDirectory(places.data(), Access.closed("etcd"));
      make(places.member(), places.wal(), "made by etcd");
      // The agent asks the program of an unknown process for its version.
      for (int pid = 100; pid < 110; pid++) {
        Path process = Path.of("/proc", Integer.toString(pid));
        host.makeDirectory(process, Access.PUBLIC_DIRECTORY);
        host.write(process.resolve("exe"), bytes("an old etcd"), Access.SECRET);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    services.runFormerUnit();
  }

  /** How long it takes from now on until the agent goes on with the lock for stops. */
  public void locking(Duration duration) {
    locking = duration;
  }

  public void epoch(long newEpoch) {
    epoch = newEpoch;
  }

  /** As after a kill of the agent: only what is durable is known. */
  public void begin() {
    agent =
        ManualAgent.start(
            new ManualAgent.Surroundings(
                host,
                layout,
                services,
                new FakeEtcd(),
                new ThreadedHostAgent.CoordinatorServices(blobs, this::upload, signer)),
            clock);
  }

  HostConverger converger() {
    return agent.converger();
  }

  public Journal journal() {
    return agent.journal();
  }

  /** Sends a new host configuration with these members. */
  public void want(MemberConfig... wanted) {
    members = List.of(wanted);
    generation++;
    sendAgain();
  }

  /** Sends the same host configuration again, as the coordinator does after each connection. */
  public void sendAgain() {
    boolean unused =
        agent
            .converger()
            .accept(WireMapper.unsigned(new HostConfig(epoch, generation, members, 2)));
  }

  public boolean accept(HostConfig config) {
    return agent.converger().accept(WireMapper.unsigned(config));
  }

  public long generation() {
    return generation;
  }

  public void turn() {
    try {
      Duration unused = agent.converger().runOnce();
      etcdRuns();
      clock.pass(Duration.ofMillis(500));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  public void removeUnusedReleases() throws IOException {
    agent.converger().removeUnusedReleases();
  }

  public boolean done() {
    HostReport report = agent.converger().report();
    return report.members().size() == members.size()
        && report.members().stream().allMatch(m -> m.converged() >= generation);
  }

  /** Runs a member of the cluster prod with etcd 3.5.16, and returns its configuration. */
  public MemberConfig runMember() {
    Release release = blobs.add("3.5.16", Archives.release("3.5.16"));
    MemberConfig member = TestMembers.one("prod", "etcd-1", Path.of("/data"), release, 2379, 2380);
    want(member);
    converge();
    return member;
  }

  /** Until it has converged; its last words when it does not. */
  public void converge() {
    for (int turns = 0; turns < PATIENCE && !done(); turns++) {
      turn();
    }
    if (!done()) {
      throw new AssertionError("it did not converge: " + agent.converger().report().members());
    }
  }

  /** So many turns, whatever comes of them. */
  public void turns(int count) {
    for (int turn = 0; turn < count; turn++) {
      turn();
    }
  }

  public HostReport.Member report() {
    return agent.converger().report().members().getFirst();
  }

  public List<Code> problems() {
    return report().problems().stream().map(HostReport.Trouble::code).toList();
  }

  /** Every start, stop and restart, without the cluster's name. */
  public List<String> calls(String verb) {
    return services.calls().stream().filter(c -> c.startsWith(verb + " ")).toList();
  }

  public OperationOutcome operate(String id, Operation.Task task) {
    Operation operation = new Operation(id, epoch, clock.instant().plusSeconds(600), task);
    try {
      return agent.operations().perform(operation);
    } catch (QuorateException e) {
      return OperationOutcome.failed(operation, e.problem());
    }
  }

  /** Like the coordinator's operations, and unlike {@link #operate}, with the journal. */
  public void runOperation(Operation operation) {
    agent.runOperation(operation, clock, outcome -> {});
  }

  private void upload(String operationId, Uploads.Content content) throws IOException {
    try (InputStream in = content.open(0)) {
      uploads.put(operationId, in.readAllBytes());
    }
  }

  /** Directories that were set aside, wherever. */
  public List<Path> aside() {
    return host.tree().stream()
        .filter(p -> p.getFileName() != null && p.getFileName().toString().contains(".set-aside-"))
        .toList();
  }

  // ---- etcd ----

  private final class FakeEtcd implements LocalEtcd {
    @Override
    public Optional<Identity> identity(MemberConfig member) {
      return Optional.of(new Identity("c1", "m1", false));
    }

    @Override
    public Optional<View> view(MemberConfig member) {
      return Optional.of(
          new View(
              new Identity("c1", "m1", false),
              hasBeenUp(member),
              List.of(new Peer("m1", member.id().member().value(), false, List.of("x")))));
    }

    @Override
    public Optional<Problem> stopWouldCostQuorum(MemberConfig member, long uptimeSeconds) {
      asked.add(member.id().toString());
      return othersHoldQuorum
          ? Optional.empty()
          : Optional.of(Problem.of(Code.Q2019, "the others do not hold quorum"));
    }

    @Override
    public boolean lockStop(MemberConfig member, long uptimeSeconds) {
      locks.add("lock " + member.id());
      clock.pass(locking);
      Optional<Problem> problem = stopWouldCostQuorum(member, uptimeSeconds);
      if (problem.isPresent()) {
        throw problem.get().asException();
      }
      return true;
    }

    @Override
    public void unlockStop(MemberConfig member) {
      locks.add("unlock " + member.id());
    }
  }

  /** A start takes its time. */
  private boolean hasBeenUp(MemberConfig member) {
    return services
        .state(member.id().cluster())
        .process()
        .filter(p -> p.started().plus(STARTING).isBefore(clock.instant()))
        .isPresent();
  }

  /** A running etcd has data, and a log. */
  private void etcdRuns() throws IOException {
    for (MemberConfig member :
        agent.journal().hostConfig().map(HostConfig::members).orElse(List.of())) {
      DataPlaces places = DataPlaces.of(member, layout);
      boolean runs = services.state(member.id().cluster()).process().isPresent();
      if (runs && host.stat(places.stamp()).exists() && !host.stat(places.wal()).exists()) {
        make(places.member(), places.wal(), "made by etcd");
      }
    }
  }

  private void make(Path member, Path wal, String content) throws IOException {
    host.makeDirectory(member.resolve("snap"), Access.closed(""));
    host.write(member.resolve("snap").resolve("db"), bytes(content), Access.SECRET);
    host.makeDirectory(wal, Access.closed(""));
    host.write(wal.resolve("0000000000000000-0000000000000000.wal"), bytes(content), Access.SECRET);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  private CommandResult etcd(Command command) {
    String last = command.arguments().getLast();
    String program = command.arguments().getFirst();
    return last.equals("--version")
        ? MemoryEtcd.answer(
            host, new Command(List.of(program, last), Map.of(), Duration.ofSeconds(1)))
        : new CommandResult(2, "", "unknown argument", false);
  }

  private CommandResult restore(Command command) {
    try {
      make(
          Path.of(argument(command, "--data-dir=")).resolve("member"),
          Path.of(argument(command, "--wal-dir=")),
          "restored");
      return new CommandResult(0, "", "", false);
    } catch (IOException e) {
      return new CommandResult(1, "", e.toString(), false);
    }
  }

  private CommandResult save(Command command) {
    return new CommandResult(1, "", "this etcdctl saves nothing", false);
  }

  private CommandResult head(Command command) {
    try {
      String text = host.text(Path.of(command.arguments().getLast())).orElseThrow();
      return new CommandResult(0, text, "", false);
    } catch (IOException | NoSuchElementException e) {
      return new CommandResult(1, "", "there is no such file", false);
    }
  }

  private static String argument(Command command, String name) {
    return command.arguments().stream()
        .filter(a -> a.startsWith(name))
        .map(a -> a.substring(name.length()))
        .findFirst()
        .orElseThrow();
  }
}
