package io.quorate.lab.sim;

import io.quorate.common.model.HostName;
import io.quorate.coordinator.apiv1.Requests.ReplaceAuthorities.Phase;
import io.quorate.coordinator.etcd.model.ModelProcess;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.rollout.ClusterWorker;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecText;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs one history, and checks it:
 *
 * <ol>
 *   <li>A cluster is created.
 *   <li>Faults begin, and the owner asks for the change of the {@link Scenario}.
 *   <li>After a while the faults stop.
 *   <li>Now the cluster must reach the state that the owner wants, and stay in it.
 * </ol>
 *
 * <p>If the scenario is to create the cluster, the faults begin before step 1.
 */
final class Simulation {
  private static final Duration FOUNDING = Duration.ofMinutes(10);
  private static final Duration CONVERGENCE = Duration.ofMinutes(60);

  /** The cluster must have been done for this time. */
  private static final Duration SETTLED = Duration.ofSeconds(7);

  private static final Duration LOOK = Duration.ofMillis(50);
  private static final Duration WRITES = Duration.ofMillis(500);
  static final String CLIENT = "client";

  private final Scenario scenario;
  private final World world;
  private final Owner owner;
  private Instant calmSince = Instant.MIN;
  private Optional<Instant> doneSince = Optional.empty();
  private long writes;

  /**
   * The result of a history. It was successful if there are no violations.
   *
   * @param lostToKnownRisk the number of lost writes that an old cluster acknowledged while the
   *     cluster that replaced it was already running
   */
  record Result(
      long seed,
      Scenario scenario,
      List<String> violations,
      int lostToKnownRisk,
      Duration took,
      List<String> trace) {
    boolean well() {
      return violations.isEmpty();
    }
  }

  private Simulation(long seed, Scenario scenario, PlantedBug plant, boolean traced) {
    this.scenario = scenario;
    this.world = new World(seed, plant, new Trace(traced));
    this.owner = new Owner(world);
  }

  static Result run(long seed, Scenario scenario, PlantedBug plant, boolean traced) {
    Simulation simulation = new Simulation(seed, scenario, plant, traced);
    Instant start = simulation.world.time().instant();
    simulation.live();
    World world = simulation.world;
    return new Result(
        seed,
        scenario,
        world.checks().violations(),
        world.checks().succession().lost(),
        Duration.between(start, world.time().instant()),
        world.told());
  }

  private void live() {
    SpecText first = scenario.first(world.random());
    SpecText then = scenario.then(first, world.random());
    FaultRates weather = FaultRates.of(world.random());
    Faults faults = new Faults(world);
    if (scenario.createsCluster()) {
      world.setWeather(weather);
      faults.begin();
    }
    world.startCoordinator();
    if (scenario == Scenario.SEED) {
      seed(first);
    } else {
      if (scenario.isSetUpByHand()) {
        first
            .spec()
            .members()
            .forEach(it -> world.host(it.host()).agent().setUpByHand(first.spec(), it));
      }
      owner.applies(scenario.firstText(first));
    }
    write();
    check();
    if (!scenario.createsCluster()) {
      if (!runUntilDone(FOUNDING)) {
        complain("the cluster was not founded");
        return;
      }
      Optional<SpecText> asked = ask(first, then, weather, faults);
      if (asked.isEmpty()) {
        complain("it could not be asked for");
        return;
      }
      then = asked.get();
    }
    Instant until =
        world.time().instant().plusSeconds(5 + world.random().nextInt(weather.calm() ? 1 : 90));
    run(until, () -> false);
    faults.end();
    calmSince = world.time().instant();
    doneSince = Optional.empty();
    wake();
    world.say("faults are over");
    if (!runUntilDone(CONVERGENCE)) {
      complain("not done long after faults stopped");
    } else if (scenario == Scenario.DELETE) {
      nothingRuns();
    } else {
      compare((scenario.endsInFirstState() ? first : then).spec());
      compareUnits();
    }
    world.checks().atTheEnd();
  }

  // ---- what is asked of a cluster that is there ----

  /**
   * Begins the faults, and asks for the change. Returns the cluster file that the owner wants in
   * the end, or nothing if the change could not be requested.
   */
  private Optional<SpecText> ask(SpecText first, SpecText then, FaultRates weather, Faults faults) {
    RecoveryScenarios disaster = new RecoveryScenarios(world, owner);
    if (scenario == Scenario.RECOVER) {
      // The faults begin later, because the coordinator must first have heard of the survivor.
      Optional<SpecText> wanted =
          disaster.recover(
              first, (most, so) -> run(world.time().instant().plus(most), so::getAsBoolean));
      world.setWeather(weather);
      faults.begin();
      return wanted;
    }
    String snapshot = scenario == Scenario.RESTORE ? snapshot(disaster) : "";
    // Quorate takes over only if all members answer. So if this always happened during the faults,
    // the members would often move only after them.
    if (scenario.isSetUpByHand() && world.random().nextBoolean()) {
      owner.applies(first.text());
    }

    world.setWeather(weather);
    if (scenario.losesAHost()) {
      loseTheLast(first);
    }
    faults.begin();
    world.time().pass(Duration.ofMillis(world.random().nextInt(5000)));
    if (scenario.isSetUpByHand()) {
      owner.applies(first.text());
    }
    change(then, disaster, snapshot);
    later(first, disaster, snapshot);
    return Optional.of(then);
  }

  /**
   * Saves a snapshot, and then lets the cluster continue for a while, so that it has newer writes
   * than the snapshot.
   */
  private String snapshot(RecoveryScenarios disaster) {
    String snapshot = disaster.snapshotNow();
    boolean unused =
        run(world.time().instant().plusMillis(1000 + world.random().nextInt(5000)), () -> false);
    return snapshot;
  }

  private void seed(SpecText file) {
    RecoveryScenarios disaster = new RecoveryScenarios(world, owner);
    String snapshot = disaster.someSnapshot();
    owner.appliesWithSeed(file.text(), snapshot, RecoveryScenarios.content(snapshot));
  }

  private void change(SpecText then, RecoveryScenarios disaster, String snapshot) {
    world.say("the owner asks for %s".formatted(scenario));
    switch (scenario) {
      case DELETE -> owner.deletes();
      case RESTART -> owner.restarts();
      case AUTHORITIES -> owner.replacesAuthorities(Phase.START);
      case RESTORE -> disaster.restores(snapshot);
      default -> owner.applies(then.text());
    }
  }

  /** Plans what the owner does some time after the first request. */
  private void later(SpecText first, RecoveryScenarios disaster, String snapshot) {
    Duration soon = Duration.ofMillis(world.random().nextInt(30_000));
    if (scenario.changesMind()) {
      owner.plans(soon, () -> owner.applies(scenario.firstText(first)));
    }
    if (scenario == Scenario.AUTHORITIES) {
      Phase next = world.random().nextInt(3) == 0 ? Phase.REVERT : Phase.FINISH;
      owner.plans(soon, () -> owner.replacesAuthorities(next));
    }
    if (scenario == Scenario.PAUSE) {
      owner.plans(soon, owner::pauses);
      Duration later = soon.plusMillis(world.random().nextInt(60_000));
      owner.plans(later, owner::resumes);
    }
    if (scenario == Scenario.RESTORE && world.random().nextInt(3) == 0) {
      owner.plans(soon, () -> disaster.restores(snapshot));
    }
  }

  private void wake() {
    world.coordinator().ifPresent(SimCoordinator::wake);
  }

  private void loseTheLast(SpecText first) {
    HostName last = first.spec().members().getLast().host();
    world.host(last).loseForGood();
  }

  // ---- time ----

  private void write() {
    boolean unused = world.etcd().write(CLIENT, ++writes);
    world.time().after(WRITES, this::write);
  }

  /**
   * Runs the checks again and again. They also run while the coordinator waits for a host, because
   * everything else continues then.
   */
  private void check() {
    world.time().after(LOOK, this::check);
    world.checks().always();
  }

  private boolean runUntilDone(Duration most) {
    return run(world.time().instant().plus(most), this::done);
  }

  private interface Question {
    boolean answered();
  }

  private boolean run(Instant until, Question question) {
    Instant nextResume = world.time().instant().plus(Duration.ofMinutes(2));
    Instant nextLook = world.time().instant();
    while (world.time().step(until) && world.checks().violations().isEmpty()) {
      Instant now = world.time().instant();
      if (now.isBefore(nextLook)) {
        continue;
      }
      nextLook = now.plus(LOOK);
      if (question.answered()) {
        return true;
      }
      if (world.weather().calm() && now.isAfter(nextResume)) {
        nextResume = now.plus(Duration.ofMinutes(2));
        if (refusing()) {
          owner.resumesAfterFailure();
        }
      }
    }
    return false;
  }

  private Optional<ClusterWorker.Latest> latest() {
    return world.coordinator().flatMap(SimCoordinator::latest);
  }

  private boolean refusing() {
    return latest().filter(l -> l.decision() instanceof Decision.Refuse).isPresent();
  }

  /**
   * True if the cluster has been done for a while. One moment is not enough: a coordinator that has
   * just started may not have heard of all hosts yet.
   */
  private boolean done() {
    boolean now = owner.hasAsked() && doneNow();
    if (!now) {
      doneSince = Optional.empty();
      return false;
    }
    doneSince = doneSince.or(() -> Optional.of(world.time().instant()));
    return world.time().instant().isAfter(doneSince.get().plus(SETTLED));
  }

  private boolean doneNow() {
    Optional<Cluster> cluster = world.store().clusters().find(Scenario.CLUSTER);
    if (cluster.isEmpty()) {
      return true;
    }
    return latest()
            .filter(l -> l.decision() instanceof Decision.Done)
            .filter(l -> l.view().now().isAfter(calmSince))
            .isPresent()
        && cluster.filter(c -> c.applied() == c.intent().revision()).isPresent();
  }

  // ---- the end ----

  private void complain(String what) {
    if (world.checks().violations().isEmpty()) {
      world
          .checks()
          .violations()
          .add(
              "%s: %s; resumed %d times"
                  .formatted(
                      what,
                      latest().map(l -> l.decision().toString()).orElse("no decision"),
                      owner.resumed()));
    }
  }

  private void compareUnits() {
    for (SimHost host : world.hosts().values()) {
      if (host.agent()
          .formerUnit()
          .filter(unit -> unit.process().isPresent() != scenario.endsInFirstState())
          .isPresent()) {
        world.checks().found("done, but the wrong unit runs on " + host.name());
      }
    }
  }

  private void nothingRuns() {
    List<String> running =
        world.hosts().values().stream()
            .flatMap(host -> host.agent().process().stream())
            .map(ModelProcess::describe)
            .toList();
    if (!running.isEmpty()) {
      world.checks().violations().add("deleted, but %s run".formatted(running));
    }
  }

  /** Compares the members that really run with the cluster specification. */
  private void compare(ClusterSpec wanted) {
    Set<String> wish =
        wanted.members().stream()
            .map(m -> m.name() + " " + wanted.version() + " " + m.address())
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> truth =
        world.hosts().values().stream()
            .flatMap(host -> host.agent().process().stream())
            .filter(ModelProcess::serving)
            .map(ModelProcess::describe)
            .collect(Collectors.toCollection(TreeSet::new));
    if (!wish.equals(truth)) {
      world
          .checks()
          .violations()
          .add("done, but %s run where %s are wanted".formatted(truth, wish));
    }
    int members = world.etcd().members(world.etcd().servingClusters().getFirst());
    if (members != wanted.members().size()) {
      world.checks().violations().add("done, but etcd lists %d members".formatted(members));
    }
  }
}
