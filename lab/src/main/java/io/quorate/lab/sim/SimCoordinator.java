package io.quorate.lab.sim;

import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.observe.EtcdCredentials;
import io.quorate.coordinator.observe.ForeignEtcds;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.rollout.ClusterWorker;
import io.quorate.coordinator.rollout.StepExecutor;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.store.Snapshots;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs one coordinator from its start until it dies. The worker, the planner and the services are
 * the real ones.
 */
final class SimCoordinator {
  private static final Duration SOON = Duration.ofMillis(400);
  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final Duration AFTER_A_BUG = Duration.ofSeconds(2);

  private final World world;
  private final SimAgentConnections link;
  private final ClusterWorker worker;
  private final SimApi api;
  private int requests;
  private boolean dead;
  private boolean turning;
  private boolean again;
  private int wakes;
  private String said = "";

  /**
   * @param store opened for this coordinator
   */
  SimCoordinator(World world, Store store) {
    this.world = world;
    long epoch = store.raiseEpoch();
    this.link = new SimAgentConnections(world, store, epoch, this::wake, this::arrived);
    Agents agents = CrashInjector.wrap(Agents.class, link, this::strikes);
    EtcdAdmin etcd =
        CrashInjector.wrap(
            EtcdAdmin.class,
            new UnreliableEtcd(world.etcd().admin(World.COORDINATOR), world),
            this::strikes);
    InstantSource clock = world.time();
    EtcdCredentials accesses = cluster -> Optional.empty();
    ClusterObserver observer =
        new ClusterObserver(
            store, agents, etcd, accesses, (host, member) -> tunnel(world.host(host)), clock);
    StepExecutor executor =
        new StepExecutor(
            store,
            agents,
            etcd,
            observer,
            clock,
            new StepExecutor.OperationIds(epoch, () -> epoch + "-" + world.nextNumber()));
    this.worker =
        new ClusterWorker(Scenario.CLUSTER, store, observer, executor, clock, storage(store));
    this.api =
        new SimApi(
            world,
            new ServiceContext(
                store,
                new OneWorker(),
                observer,
                agents,
                clock,
                bytes -> Long.toString(world.nextNumber())),
            epoch);
  }

  /** The coordinator reaches a member in its former unit only through the agent on its host. */
  private ForeignEtcds.Route tunnel(SimHost host) {
    boolean isConnected =
        host.agentUp() && world.etcd().network().connects(host.address(), World.COORDINATOR);
    return host.agent()
        .formerUnit()
        .filter(unit -> isConnected && unit.process().isPresent())
        .map(unit -> new ForeignEtcds.Route(unit.clientUrl(), true, unit.found()))
        .orElse(new ForeignEtcds.Route("https://0.0.0.0:1", isConnected, Optional.empty()));
  }

  private void arrived(OperationOutcome outcome) {
    api.arrived(outcome);
  }

  /** {@link Workers} has a thread for each worker. A history has one thread and one cluster. */
  private final class OneWorker extends Workers {
    OneWorker() {
      super(cluster -> worker);
    }

    @Override
    public void wake(ClusterName cluster) {
      SimCoordinator.this.wake();
    }

    @Override
    public void wakeSoon(ClusterName cluster) {
      wake(cluster);
    }

    @Override
    public Optional<ClusterWorker.Latest> latest(ClusterName cluster) {
      return worker.latest();
    }
  }

  /**
   * Handles a request of the owner. Returns false if the coordinator dies before it can answer, and
   * throws what it answers if it refuses.
   */
  boolean handle(Consumer<SimApi> request) {
    requests++;
    try {
      request.accept(api);
      return true;
    } catch (CrashInjector.Killed e) {
      world.coordinatorDied(this);
      return false;
    } catch (QuorateException refusal) {
      throw refusal;
    } catch (RuntimeException e) {
      world.checks().bug(e);
      return false;
    } finally {
      requests--;
    }
  }

  /** Returns a storage that accepts every snapshot, as if each file had arrived and was valid. */
  private static Snapshots.SnapshotFileStore storage(Store store) {
    return new Snapshots.SnapshotFileStore() {
      @Override
      public boolean holds(String sha256) {
        return true;
      }

      @Override
      public Snapshots.Snapshot add(Snapshots.Snapshot snapshot, Instant now) {
        Snapshots.Snapshot good = snapshot.withVerified(Optional.of(now));
        store.snapshots().save(good);
        return good;
      }
    };
  }

  private void tell() {
    String now = worker.latest().map(latest -> words(latest.decision())).orElse("gone");
    if (!now.equals(said)) {
      said = now;
      world.say("  > %s".formatted(now));
    }
  }

  private static String words(Decision decision) {
    return switch (decision) {
      case Decision.Act(Step step) -> step.describe();
      case Decision.Wait wait -> "waits: " + codes(wait.holds());
      case Decision.Refuse refuse -> "refuses: " + codes(refuse.reasons());
      case Decision.Done done -> "done";
    };
  }

  /**
   * Returns the reasons without the numbers that change all the time. So the trace contains each
   * wait only once.
   */
  private static String codes(List<Problem> holds) {
    return holds.stream()
        .map(hold -> hold.code() + " " + hold.sentence().replaceAll("\\d+ (s|min|of)\\b", "…"))
        .collect(Collectors.joining("; "));
  }

  /**
   * Decides whether the coordinator dies now. It can only die during a turn or during a request. A
   * coordinator that is dead already cannot continue.
   */
  boolean strikes() {
    return (turning || requests > 0) && (dead || world.happens(world.weather().coordinatorCrash()));
  }

  SimAgentConnections link() {
    return link;
  }

  Optional<ClusterWorker.Latest> latest() {
    return worker.latest();
  }

  void die() {
    dead = true;
    link.die();
  }

  /** Starts a turn. If a turn is running, another one follows it. */
  void wake() {
    int mine = ++wakes;
    world.time().after(Duration.ofMillis(2), () -> turn(mine));
  }

  private void turn(int mine) {
    if (dead || mine != wakes) {
      return;
    }
    if (turning) {
      again = true;
      return;
    }
    turning = true;
    again = false;
    Duration pause;
    try {
      pause =
          switch (worker.turn()) {
            case AT_ONCE -> Duration.ofMillis(1);
            case SOON -> SOON;
            case IDLE, GONE -> IDLE;
          };
      tell();
    } catch (CrashInjector.Killed e) {
      world.coordinatorDied(this);
      return;
    } catch (RuntimeException e) {
      world.checks().bug(e);
      pause = AFTER_A_BUG;
    } finally {
      turning = false;
    }
    if (again) {
      wake();
    } else if (mine == wakes) {
      int next = ++wakes;
      world.time().after(pause, () -> turn(next));
    }
  }
}
