package io.quorate.lab.sim;

import io.quorate.agent.etcd.MemberSigner.Signed;
import io.quorate.agent.host.Access;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.release.Archives;
import io.quorate.agent.service.FormerUnits;
import io.quorate.agent.service.ServiceDefinition;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostReport;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.coordinator.etcd.model.ModelProcess;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.spec.ClusterSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a member that somebody has set up without Quorate, with a unit, files and certificates of
 * its own.
 */
final class SimFormerUnit implements FormerUnits {
  private static final String DATA = "/srv/etcd";
  private static final String USER = "legacy";
  private static final Path FILES = Path.of("/opt/etcd");

  private final World world;
  private final SimHost machine;
  private final MemoryHost host;
  private final SimServices own;
  private final SimServices unit;
  private final SortedMap<String, String> settings = new TreeMap<>();
  private final List<FoundEtcd.Certificate> authorities = new ArrayList<>();
  private String trustedAuthorities = "";

  /**
   * @param own Quorate's unit on the same host
   */
  SimFormerUnit(World world, SimHost machine, MemoryHost host, SimServices own) {
    this.world = world;
    this.machine = machine;
    this.host = host;
    this.own = own;
    this.unit = new SimServices(world, machine, host);
  }

  /** Writes the files of the member, and starts it. */
  void install(ClusterSpec cluster, ClusterSpec.Member member, Layout layout) throws IOException {
    var unused = host.withUser(USER);
    host.makeDirectory(FILES, Access.PUBLIC_DIRECTORY);
    host.makeDirectory(layout.rooted(Path.of(DATA)), Access.PUBLIC_DIRECTORY);
    cluster.settings().forEach((name, value) -> settings.put(name, value.toString()));
    settings.put("name", member.name().value());
    settings.put("initial-advertise-peer-urls", peerUrl(machine.address()));
    settings.put("advertise-client-urls", clientUrl());
    settings.put(
        "initial-cluster",
        cluster.members().stream()
            .map(it -> it.name() + "=" + peerUrl(it.address()))
            .collect(Collectors.joining(",")));
    StringBuilder yaml =
        new StringBuilder(
            "data-dir: %1$s\nwal-dir: %1$s/member/wal\n".formatted(layout.rooted(Path.of(DATA))));
    settings.forEach((name, value) -> yaml.append(name).append(": ").append(value).append('\n'));
    settings.put("data-dir", DATA);

    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    Signed signed = world.authorities().signBeforeQuorate(member.name(), keys);
    installCertificate("", keys, signed.server(), signed.clientAuthorities());
    installCertificate("peer-", keys, signed.peer(), signed.peerAuthorities());
    trustedAuthorities = signed.peerAuthorities();

    Path program = FILES.resolve("etcd");
    host.write(program, Archives.elf(0x3e, "etcd " + Scenario.OLD), Access.PUBLIC);
    unit.define(
        new ServiceDefinition(
            Scenario.CLUSTER,
            program,
            write("etcd.yaml", yaml.toString()),
            write("environment", ""),
            List.of(),
            new TreeMap<>()));
    unit.enable(Scenario.CLUSTER);
    unit.start(Scenario.CLUSTER);
  }

  private void installCertificate(String prefix, KeyPair keys, String certificate, String authority)
      throws IOException {
    String trusted = write(prefix + "ca.pem", authority).toString();
    settings.put(prefix + "cert-file", write(prefix + "cert.pem", certificate).toString());
    settings.put(
        prefix + "key-file", write(prefix + "key.pem", Keys.toPem(keys.getPrivate())).toString());
    settings.put(prefix + "trusted-ca-file", trusted);
    X509Certificate parsed = Certificates.fromPem(authority).getFirst();
    authorities.add(
        new FoundEtcd.Certificate(
            prefix + "trusted-ca-file",
            trusted,
            "CN=ca",
            parsed.getNotAfter().toInstant(),
            Base64.getEncoder().encodeToString(Certificates.toDer(parsed))));
  }

  private Path write(String name, String text) throws IOException {
    Path file = FILES.resolve(name);
    host.write(file, text.getBytes(StandardCharsets.UTF_8), Access.PUBLIC);
    return file;
  }

  private static String peerUrl(String address) {
    return "https://%s:2380".formatted(address);
  }

  String clientUrl() {
    return "https://%s:2379".formatted(machine.address());
  }

  Optional<ModelProcess> process() {
    return unit.process();
  }

  String trustedAuthorities() {
    return trustedAuthorities;
  }

  void losePower() {
    unit.losePower();
  }

  /** This unit does not wait for the agent. */
  void boot() {
    unit.boot();
    unit.agentIsReady();
  }

  /**
   * Quorate only reports a former unit that has reached its limit of starts. Its owner starts it
   * again.
   */
  void startIfFailed() {
    ServiceState state = unit.state(Scenario.CLUSTER);
    if (state.enabled() && state.state() == HostReport.UnitState.FAILED) {
      unit.start(Scenario.CLUSTER);
    }
  }

  /** Returns what is wrong with the two units of the member. */
  Optional<String> violation() {
    if (unit.process().isPresent() && own.process().isPresent()) {
      return Optional.of("both units run on " + machine.name());
    }
    return unit.state(Scenario.CLUSTER).enabled() == own.state(Scenario.CLUSTER).enabled()
        ? Optional.of("not exactly one unit starts at boot on " + machine.name())
        : Optional.empty();
  }

  /** What the agent finds. The real agent reads {@code /proc} and asks etcd over HTTPS. */
  Optional<FoundEtcd> found() {
    return unit.state(Scenario.CLUSTER)
        .process()
        .map(
            facts ->
                new FoundEtcd(
                    new FoundEtcd.Launch(
                        facts.pid(),
                        facts.started(),
                        USER,
                        FILES + "/etcd",
                        "/system.slice/etcd.service",
                        "/"),
                    settings,
                    authorities,
                    process().filter(ModelProcess::serving).flatMap(this::answer),
                    ""));
  }

  private Optional<FoundEtcd.Answer> answer(ModelProcess process) {
    return world
        .etcd()
        .told(peerUrl(machine.address()), machine.address())
        .map(
            told ->
                new FoundEtcd.Answer(
                    Scenario.OLD,
                    "3.5.0",
                    Long.toHexString(told.clusterId()),
                    Long.toHexString(process.memberId()),
                    told.members().stream().map(SimFormerUnit::listed).toList(),
                    List.of()));
  }

  private static FoundEtcd.Member listed(EtcdView.Member it) {
    return new FoundEtcd.Member(
        Long.toHexString(it.id()), it.name(), it.learner(), it.peerUrls(), it.clientUrls());
  }

  @Override
  public ServiceState state(String name) throws IOException {
    ServiceState state = unit.state(Scenario.CLUSTER);
    // The agent asks the program of this process for its version.
    Optional<Path> directory = state.process().map(it -> Path.of("/proc/" + it.pid()));
    if (directory.isPresent() && !host.stat(directory.get().resolve("exe")).exists()) {
      host.makeDirectory(directory.get(), Access.PUBLIC_DIRECTORY);
      host.write(directory.get().resolve("exe"), host.read(FILES.resolve("etcd")), Access.PUBLIC);
    }
    return state;
  }

  @Override
  public void requireReplaceable(String name) {}

  @Override
  public void requireUseOfFiles(FormerUnit former) {}

  @Override
  public void requireNamed(String name, Collection<String> files) {}

  @Override
  public void start(String name) throws IOException {
    change(() -> unit.start(Scenario.CLUSTER));
  }

  @Override
  public void stop(String name) throws IOException {
    world.checks().beforeStopOfFormerUnit(machine);
    change(() -> unit.stop(Scenario.CLUSTER));
  }

  @Override
  public void restart(String name) throws IOException {
    world.checks().beforeStopOfFormerUnit(machine);
    change(() -> unit.restart(Scenario.CLUSTER));
  }

  @Override
  public void disable(String name) throws IOException {
    change(() -> unit.disable(Scenario.CLUSTER));
  }

  @Override
  public void replaceAtBoot(String name, ClusterName cluster) throws IOException {
    change(
        () -> {
          unit.disable(cluster);
          own.enable(cluster);
        });
  }

  @Override
  public void returnAtBoot(ClusterName cluster, String name) throws IOException {
    change(
        () -> {
          own.disable(cluster);
          unit.enable(cluster);
        });
  }

  /** Writes a file first, because the agent can be killed before each write. */
  private void change(Runnable change) throws IOException {
    var unused = write("last-change", "");
    change.run();
  }
}
