package io.quorate.coordinator.group;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.Election;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.Installation;
import io.quorate.coordinator.store.etcd.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the election on a thread of its own, for as long as the process runs. It also
 * notices if the store no longer fits this coordinator, for example because the coordinator was
 * removed. Then it stays out of the election, and says why.
 */
public final class Candidate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  /** Longer than the start of a coordinator with a large store. */
  private static final Duration STUCK = Duration.ofMinutes(2);

  private final Election election;
  private final Self self;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("election").factory());
  private volatile Optional<Term> term = Optional.empty();
  private volatile Optional<ControlKeys> seen = Optional.empty();
  private volatile Redirection redirection =
      new Redirection(List.of(), "this coordinator is starting");
  private volatile boolean letsOthersGoFirst;
  private volatile long lastReady = System.nanoTime();
  private long lastOccupied = System.nanoTime();
  private String lastActive = "";

  /**
   * @param installation the id that the store must have
   */
  public record Self(String address, String version, String installation) {

    /** Refuses with Q1326 if this coordinator may not use the store. */
    public Installation requireFits(ControlKeys seen) {
      Installation found = seen.installationInUse(installation);
      if (!found.coordinators().contains(address)) {
        throw Problem.of(
                Code.Q1326,
                "%s is not one of the coordinators %s"
                    .formatted(address, String.join(", ", found.coordinators())))
            .withState("nothing was changed")
            .withRemedy("quorate coordinator add " + address)
            .withRemedy("or correct --advertise")
            .asException();
      }
      return found;
    }
  }

  public Candidate(EtcdStore store, Self self) {
    this.election = new Election(store, self.address());
    this.self = self;
  }

  public void start() {
    var unused =
        timer.scheduleWithFixedDelay(this::step, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Present while this coordinator is active. */
  public Optional<Term> term() {
    return term.filter(Term::holds);
  }

  /** The last answer of the store that has fitted this coordinator. */
  public Optional<ControlKeys> seen() {
    return seen;
  }

  public Redirection redirection() {
    return redirection;
  }

  /** Ends the term, and gives the others a head start until this coordinator wins again. */
  public void stepDown() {
    letsOthersGoFirst = true;
    term.ifPresent(Term::end);
  }

  /**
   * The thread that starts the coordinator must call this regularly. If it hangs, for example on a
   * disk, the term ends.
   */
  public void confirmReady() {
    lastReady = System.nanoTime();
  }

  private void campaign(ControlKeys now, List<String> all) throws EtcdKeys.Failed {
    if (System.nanoTime() - lastReady > STUCK.toNanos()) {
      stepDown();
    } else if (now.active().isPresent()) {
      lastOccupied = System.nanoTime();
      lastActive = now.active().get();
    } else if (System.nanoTime() - lastOccupied >= placeInLine(now, all) * HEAD_START.toNanos()) {
      Optional<Term> won = election.campaign(now);
      if (won.isPresent()) {
        letsOthersGoFirst = false;
        lastOccupied = System.nanoTime();
        term = won;
      }
    }
  }

  /**
   * The coordinators try in the order in which the agents know them. So most agents find the next
   * active one with their first attempt.
   */
  private int placeInLine(ControlKeys now, List<String> all) {
    List<String> line =
        all.stream()
            .filter(it -> !it.equals(lastActive))
            .filter(it -> it.equals(self.address()) || now.isRunning(it))
            .toList();
    int place = line.indexOf(self.address());
    return letsOthersGoFirst ? line.size() + 1 : place < 0 ? line.size() : place;
  }

  private void step() {
    try {
      ControlKeys now = election.observe();
      List<String> all = self.requireFits(now).coordinators();
      seen = Optional.of(now);
      if (!election.announce(now, self.version())) {
        report(all, "another process runs as %s, or has just ended".formatted(self.address()));
        return;
      }
      campaign(now, all);
      Optional<String> active = term().map(own -> self.address()).or(now::active);
      report(
          Stream.concat(active.filter(all::contains).stream(), all.stream()).distinct().toList(),
          active.map(it -> "the active coordinator is " + it).orElse("no coordinator is active"));
    } catch (EtcdKeys.Failed e) {
      Problem problem = EtcdStore.unusable(e);
      if (report(redirection.addresses(), problem.sentence() + "; " + problem.remedy())) {
        LOG.warn("{} caused by {}", problem.code(), e.getMessage());
      }
    } catch (QuorateException e) {
      election.resign();
      report(redirection.addresses(), e.getMessage() + "; " + e.problem().remedy());
    } catch (RuntimeException e) {
      LOG.error("unexpected error; please report it", e);
    }
  }

  /** Returns true if the reason is new. */
  private boolean report(List<String> addresses, String reason) {
    boolean isNew = !reason.equals(redirection.reason());
    redirection = new Redirection(addresses, reason);
    if (isNew) {
      LOG.info("{}", reason);
    }
    return isNew;
  }

  @Override
  public void close() {
    timer.close();
    election.resign();
  }
}
