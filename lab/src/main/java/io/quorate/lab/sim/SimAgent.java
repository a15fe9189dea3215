package io.quorate.lab.sim;

import io.quorate.agent.converge.ManualAgent;
import io.quorate.agent.converge.ManualBoot;
import io.quorate.agent.converge.ThreadedHostAgent;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.operate.Uploads;
import io.quorate.agent.release.BlobSource;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SnapshotContent;
import io.quorate.common.wire.WireMapper;
import io.quorate.coordinator.etcd.model.ModelProcess;
import io.quorate.coordinator.spec.ClusterSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agent's real code on a host that exists only in memory. The agent can be killed before
 * each change that it makes to the disk. The disk and the services remain, and the next agent
 * continues from there.
 */
final class SimAgent {
  private static final int MOST_CHANGES_BEFORE_CRASH = 12;
  private static final Duration MEMBER_LIST_PAUSE = Duration.ofSeconds(15);
  private static final Layout LAYOUT = Layout.under(Path.of("/q"));
  private static final String SET_ASIDE = ".set-aside-";

  private final World world;
  private final SimHost machine;
  private final MemoryHost host;
  private final SimServices services;
  private final ManualAgent.Surroundings surroundings;
  private @Nullable ManualBoot running;
  private Optional<SimFormerUnit> formerUnit = Optional.empty();

  /**
   * Changes when the agent starts or dies, so that nothing happens that a dead agent had planned.
   */
  private int life;

  private int wakes;
  private List<HostReport.Member> reported = List.of();

  SimAgent(World world, SimHost machine) {
    this.world = world;
    this.machine = machine;
    this.host = new MemoryHost(world.time());
    new SimPrograms(world, host).install();
    this.services = new SimServices(world, machine, host);
    host.setCrashPoints(this::reached);
    this.surroundings =
        new ManualAgent.Surroundings(
            host,
            LAYOUT,
            services,
            new SimLocalEtcd(world, machine),
            new ThreadedHostAgent.CoordinatorServices(
                this::fetch,
                this::upload,
                (member, requests) -> {
                  requireCoordinator();
                  return world.authorities().sign(wanted().orElseThrow(), requests);
                }));
  }

  /** Starts a member on this host without Quorate. */
  void setUpByHand(ClusterSpec cluster, ClusterSpec.Member member) {
    formerUnit = Optional.of(new SimFormerUnit(world, machine, host, services));
    try {
      formerUnit.get().install(cluster, member, LAYOUT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Optional<SimFormerUnit> formerUnit() {
    return formerUnit;
  }

  // ---- its life ----

  void start() {
    life++;
    ManualBoot agent = ManualBoot.start(surroundings, world.time(), new SimPeers(world, machine));
    running = agent;
    services.onEnd(() -> wake(Duration.ofMillis(1)));
    if (agent.isOpen()) {
      agent.allowStarts();
    }
    decideWithoutCoordinator(agent);
    storeMemberLists(agent);
    wake(Duration.ofMillis(1));
  }

  void die() {
    life++;
    running = null;
    world
        .waitingAgents()
        .keySet()
        .removeIf(url -> URI.create(url).getHost().equals(machine.address()));
  }

  void losePower() {
    services.losePower();
    formerUnit.ifPresent(SimFormerUnit::losePower);
  }

  void boot() {
    services.boot();
    formerUnit.ifPresent(SimFormerUnit::boot);
  }

  /** True if the agent waits after a boot until the coordinator decides about its members. */
  boolean waitsForCoordinator() {
    return running().filter(agent -> !agent.isOpen()).isPresent();
  }

  private Optional<ManualBoot> running() {
    return Optional.ofNullable(running);
  }

  // ---- what ThreadedHostAgent does with its threads ----

  private void after(Duration pause, Runnable action) {
    int mine = life;
    world
        .time()
        .after(
            pause,
            () -> {
              if (mine == life) {
                action.run();
              }
            });
  }

  private void decideWithoutCoordinator(ManualBoot agent) {
    Optional<Duration> pause = agent.decideWithoutCoordinator();
    if (agent.isReady()) {
      services.agentIsReady();
    }
    if (pause.isPresent()) {
      wake(Duration.ofMillis(1));
      after(pause.get(), () -> decideWithoutCoordinator(agent));
    }
  }

  private void storeMemberLists(ManualBoot agent) {
    agent.storeMemberLists();
    after(MEMBER_LIST_PAUSE, () -> storeMemberLists(agent));
  }

  private void wake(Duration pause) {
    int wake = ++wakes;
    long millis = pause.toMillis() * machine.slowness() + 1 + world.random().nextInt(5);
    after(
        Duration.ofMillis(millis),
        () -> {
          if (wake == wakes) {
            running().ifPresent(this::converge);
          }
        });
  }

  private void converge(ManualBoot agent) {
    if (world.happens(world.weather().agentCrash())) {
      host.crashAt(host.mutations() + 1 + world.random().nextInt(MOST_CHANGES_BEFORE_CRASH));
    }
    Duration pause;
    try {
      pause = agent.agent().converger().runOnce();
    } catch (MemoryHost.Crash crash) {
      machine.killAgent();
      return;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      host.reviveAfterCrash();
    }
    List<HostReport.Member> members = report().members();
    if (!members.equals(reported)) {
      reported = members;
      machine.report();
    }
    wake(pause.isZero() ? Duration.ofMillis(5) : pause);
  }

  // ---- messages of the coordinator ----

  void applyHostConfig(HostConfig config) {
    ManualBoot agent = running().orElseThrow();
    try {
      boolean isNew = agent.agent().converger().accept(WireMapper.unsigned(planted(config)));
      boolean waited = !agent.isOpen();
      agent.allowStarts();
      services.agentIsReady();
      if (isNew || waited) {
        machine.report();
        wake(Duration.ofMillis(1));
      }
    } catch (QuorateException e) {
      world.say("%s: %s".formatted(machine.name(), e.problem().code()));
    }
  }

  /**
   * Returns the configuration that the agent gets. With {@link PlantedBug#RECOVERS_REGARDLESS}, the
   * agent stops members during a recovery even if the cluster has quorum.
   */
  private HostConfig planted(HostConfig config) {
    if (world.plant() != PlantedBug.RECOVERS_REGARDLESS) {
      return config;
    }
    List<MemberConfig> members =
        config.members().stream()
            .map(
                m ->
                    m.conduct().keepsQuorumDuringRecovery()
                        ? m.withConduct(
                            m.conduct().withAcceptedQuorumLoss(Optional.of("whatever it costs")))
                        : m)
            .toList();
    return new HostConfig(config.epoch(), config.generation(), members, config.keepReleases());
  }

  void runOperation(Operation operation) {
    after(
        Duration.ofMillis(200 + world.random().nextInt(1800)),
        () -> {
          // The real agent uploads a snapshot in a second thread, but a history has only one
          // thread. So this reports a snapshot without saving one.
          if (operation.task() instanceof Operation.SaveSnapshot) {
            tell(
                new OperationOutcome(
                    operation.id(),
                    operation.epoch(),
                    new OperationOutcome.SavedSnapshot(
                        "ab".repeat(32),
                        1,
                        EtcdVersion.parse(Scenario.OLD),
                        SnapshotContent.UNKNOWN)));
          } else if (operation.task() instanceof Operation.FindEtcd) {
            List<FoundEtcd> found = formerUnit.flatMap(SimFormerUnit::found).stream().toList();
            tell(
                new OperationOutcome(
                    operation.id(), operation.epoch(), new OperationOutcome.FoundProcesses(found)));
          } else {
            running().orElseThrow().agent().runOperation(operation, world.time(), this::tell);
          }
        });
  }

  private void tell(OperationOutcome outcome) {
    world.toCoordinator(machine, link -> link.finished(outcome));
  }

  // ---- files from and to the coordinator ----

  private void requireCoordinator() throws IOException {
    if (world.coordinator().isEmpty()
        || !world.etcd().network().connects(machine.address(), World.COORDINATOR)) {
      throw new IOException("the coordinator cannot be reached");
    }
  }

  private void fetch(String sha256, long offset, BlobSource.Sink sink) throws IOException {
    requireCoordinator();
    byte[] file = world.files().get(sha256);
    if (file == null) {
      throw new IOException("the coordinator does not have the file");
    }
    sink.accept(Arrays.copyOfRange(file, (int) offset, file.length));
  }

  private void upload(String operationId, Uploads.Content content) throws IOException {
    requireCoordinator();
    try (InputStream in = content.open(0)) {
      world.files().put(content.sha256(), in.readAllBytes());
    }
  }

  // ---- the data of its members ----

  private void reached(String crashPoint) {
    if (crashPoint.equals("before-set-aside-data")) {
      data().forEach(text -> world.checks().beforeSetAside(machine, text));
    }
    if (crashPoint.equals("after-set-aside-data") && world.plant() == PlantedBug.THROWS_AWAY) {
      databases(path -> path.contains(SET_ASIDE)).forEach(host::removeTree);
    }
  }

  /**
   * Returns the databases that members use. Data that is still being prepared, or is only tested,
   * does not count.
   */
  List<String> data() {
    return contents(
        path -> !path.contains(SET_ASIDE) && !path.contains("/.") && !path.contains("/trial-"));
  }

  /** Returns the databases that were set aside, and the copies that were stored with them. */
  List<String> dataSetAside() {
    return contents(path -> path.contains(SET_ASIDE) && !path.contains("/."));
  }

  /** True if this host uses data of the same member of the same cluster. */
  boolean holdsDataLike(String data) {
    String identity = data.substring(0, data.lastIndexOf(' ') + 1);
    return data().stream().anyMatch(held -> held.startsWith(identity));
  }

  private List<Path> databases(Predicate<String> where) {
    return host.tree().stream()
        .filter(path -> path.endsWith("db") && where.test(path.toString()))
        .toList();
  }

  private List<String> contents(Predicate<String> where) {
    return databases(where).stream().map(this::text).filter(text -> !text.isEmpty()).toList();
  }

  private String text(Path file) {
    try {
      return new String(host.read(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- what others see of it ----

  Optional<ModelProcess> process() {
    return services.process().or(() -> formerUnit.flatMap(SimFormerUnit::process));
  }

  /** Returns the member configuration that the agent follows. */
  Optional<MemberConfig> wanted() {
    return running()
        .flatMap(agent -> agent.agent().journal().hostConfig())
        .flatMap(config -> config.members().stream().findFirst());
  }

  /** Returns a file with certificates; empty if there is none. */
  String certificates(String name) {
    try {
      return host.text(LAYOUT.tls(Scenario.CLUSTER).resolve(name)).orElse("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the authorities that etcd has read at its start. */
  String trustedAuthorities() {
    return formerUnit
        .filter(it -> it.process().isPresent())
        .map(SimFormerUnit::trustedAuthorities)
        .orElseGet(services::trustedAuthorities);
  }

  HostReport report() {
    return running().orElseThrow().agent().converger().report();
  }
}
