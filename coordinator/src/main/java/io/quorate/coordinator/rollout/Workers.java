package io.quorate.coordinator.rollout;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link ClusterWorker} of each cluster in a virtual thread of its own.
 *
 * <p>A worker takes its next turn when somebody wakes it, or after a pause, but not before the
 * {@link TurnSchedule} allows it. If a turn throws an exception, the worker reports it ({@link
 * #failure}) and repeats the turn after a pause, which doubles each time. The other clusters are
 * not affected.
 */
public class Workers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(5);
  private static final Duration FIRST_FAILURE_PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST_FAILURE_PAUSE = Duration.ofMinutes(1);

  private final Function<ClusterName, ClusterWorker> newWorker;
  private final Consumer<Step> afterStep;
  private final Map<ClusterName, Running> running = new ConcurrentHashMap<>();

  /** For each host, the workers whose last turn has observed it. */
  private final Map<HostName, Set<Running>> observersOfHost = new ConcurrentHashMap<>();

  private final TurnSchedule schedule = new TurnSchedule();
  private volatile boolean closed;

  public Workers(Function<ClusterName, ClusterWorker> newWorker) {
    this(newWorker, step -> {});
  }

  /**
   * @param afterStep called after a step was executed and before the next turn. Tests stop the
   *     coordinator there.
   */
  public Workers(Function<ClusterName, ClusterWorker> newWorker, Consumer<Step> afterStep) {
    this.newWorker = newWorker;
    this.afterStep = afterStep;
  }

  /** Lets the worker of a cluster take a turn at once. Starts it first if there is none. */
  public void wake(ClusterName cluster) {
    wake(cluster, Urgency.IMMEDIATE);
  }

  private void wake(ClusterName cluster, Urgency urgency) {
    if (!closed) {
      running.computeIfAbsent(cluster, this::start).wake(urgency);
    }
  }

  /**
   * Lets the worker of a cluster take a turn soon, but after the more urgent clusters. Starts it
   * first if there is none.
   */
  public void wakeSoon(ClusterName cluster) {
    wake(cluster, Urgency.ATTENTION);
  }

  /**
   * Starts the workers after a start of the coordinator. Only urgent turns are taken while the
   * agents connect, because their handshakes need the processor.
   */
  public void resume(List<ClusterName> clusters, Duration untilAgentsAreBack) {
    Duration withReserve = untilAgentsAreBack.plus(untilAgentsAreBack.dividedBy(4));
    schedule.postpone(Urgency.ATTENTION, System.nanoTime() + withReserve.toNanos());
    clusters.forEach(this::wakeSoon);
  }

  /** Wakes the workers of the clusters that use this host. */
  public void hostReported(Agents.HostNews news) {
    // By name, because a worker may not have observed its hosts yet.
    news.troubled().stream()
        .map(running::get)
        .filter(Objects::nonNull)
        .forEach(it -> it.wake(Urgency.TROUBLE));
    Urgency urgency = news.hasChanged() ? Urgency.ATTENTION : Urgency.ROUTINE;
    observersOf(news.host()).forEach(it -> it.wake(urgency));
  }

  /** True if a rollout is running in a cluster that uses this host. */
  public boolean isInRollout(HostName host) {
    return observersOf(host).stream()
        .anyMatch(it -> it.worker.urgency().isAtLeast(Urgency.ROLLOUT));
  }

  private Set<Running> observersOf(HostName host) {
    return observersOfHost.getOrDefault(host, Set.of());
  }

  public Optional<ClusterWorker.Latest> latest(ClusterName cluster) {
    return Optional.ofNullable(running.get(cluster)).flatMap(r -> r.worker.latest());
  }

  /** Why the last turn of the cluster's worker threw an exception; empty if it did not. */
  public Optional<Problem> failure(ClusterName cluster) {
    return Optional.ofNullable(running.get(cluster)).flatMap(r -> r.worker.failure());
  }

  private Running start(ClusterName cluster) {
    Running started = new Running(newWorker.apply(cluster), schedule.new Reservations());
    started.thread =
        Thread.ofVirtual().name("cluster-" + cluster).start(() -> run(cluster, started));
    return started;
  }

  private void run(ClusterName cluster, Running me) {
    Duration failurePause = FIRST_FAILURE_PAUSE;
    while (me.awaitTurn() && !closed) {
      ClusterWorker.Pace pace;
      Duration pause;
      try {
        pace = me.worker.turn();
        if (pace == ClusterWorker.Pace.AT_ONCE) {
          me.worker.lastStep().ifPresent(afterStep);
        }
        pause = pace == ClusterWorker.Pace.IDLE ? IDLE_PAUSE : PAUSE;
        failurePause = FIRST_FAILURE_PAUSE;
      } catch (RuntimeException | Error e) {
        reportFailure(me, e);
        if (!me.pauseFully(failurePause)) {
          return;
        }
        failurePause = doubled(failurePause);
        continue;
      }
      updateObservedHosts(me);
      if (pace == ClusterWorker.Pace.GONE) {
        running.remove(cluster, me);
        return;
      }
      if (pace != ClusterWorker.Pace.AT_ONCE && !me.pauseUntilWoken(pause)) {
        return;
      }
    }
  }

  /** The worker of a deleted cluster observes no hosts, so this also removes its entries. */
  private void updateObservedHosts(Running me) {
    Set<HostName> hosts =
        me.worker.latest().map(latest -> latest.view().hosts().keySet()).orElse(Set.of());
    if (hosts.equals(me.hosts)) {
      return;
    }
    me.hosts.forEach(host -> observersOf(host).remove(me));
    hosts.forEach(
        host -> observersOfHost.computeIfAbsent(host, n -> ConcurrentHashMap.newKeySet()).add(me));
    me.hosts = Set.copyOf(hosts);
  }

  /** The event itself may fail, for example if the disk is full. The worker must go on then. */
  private static void reportFailure(Running failed, Throwable reason) {
    if (reason instanceof QuorateException refusal && refusal.problem().code() == Code.Q1325) {
      return; // another coordinator continues
    }
    try {
      failed.worker.turnFailed(reason);
    } catch (RuntimeException e) {
      LOG.error("an event could not be stored", e);
    }
  }

  private static Duration doubled(Duration pause) {
    Duration twice = pause.multipliedBy(2);
    return twice.compareTo(LONGEST_FAILURE_PAUSE) > 0 ? LONGEST_FAILURE_PAUSE : twice;
  }

  /** Waits until the turns that are running have ended, but at most ten seconds for each. */
  @Override
  public void close() {
    closed = true;
    running.values().forEach(Running::end);
    for (Running each : running.values()) {
      Thread thread = each.thread;
      if (thread != null) {
        try {
          thread.join(Duration.ofSeconds(10));
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
  }

  /** A worker with its thread, which other threads can wake. */
  private static final class Running {
    private final ClusterWorker worker;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final TurnSchedule.Reservations reservations;
    private Optional<Urgency> woken = Optional.empty();
    private Set<HostName> hosts = Set.of();
    private boolean ending;
    private volatile @org.jspecify.annotations.Nullable Thread thread;

    private Running(ClusterWorker worker, TurnSchedule.Reservations reservations) {
      this.reservations = reservations;
      this.worker = worker;
    }

    /** If a turn is running, the next one follows without a pause, so no change is missed. */
    private void wake(Urgency urgency) {
      lock.lock();
      try {
        if (woken.filter(before -> before.isAtLeast(urgency)).isEmpty()) {
          woken = Optional.of(urgency);
          changed.signalAll();
        }
      } finally {
        lock.unlock();
      }
    }

    private void end() {
      lock.lock();
      try {
        ending = true;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }

    /** Waits until the schedule allows a turn. Returns false if the thread must end. */
    private boolean awaitTurn() {
      Urgency own = worker.urgency();
      lock.lock();
      try {
        while (!ending) {
          long left =
              reservations.timeUntilTurn(own.orHigher(woken.orElse(own)), System.nanoTime());
          if (left == 0) {
            woken = Optional.empty();
            return true;
          }
          long unused = changed.awaitNanos(left);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        lock.unlock();
      }
      return false;
    }

    /** Returns false if the thread was interrupted and must end. */
    private boolean pauseUntilWoken(Duration longest) {
      return pause(longest, true);
    }

    /**
     * Does not end early when the worker is woken: hosts report every few seconds, and would make
     * the pause after a failure useless. Returns false if the thread was interrupted and must end.
     */
    private boolean pauseFully(Duration pause) {
      return pause(pause, false);
    }

    private boolean pause(Duration longest, boolean untilWoken) {
      lock.lock();
      try {
        long left = longest.toNanos();
        while (!ending && !(woken.isPresent() && untilWoken) && left > 0) {
          left = changed.awaitNanos(left);
        }
        return true;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      } finally {
        lock.unlock();
      }
    }
  }
}
