package io.quorate.coordinator.rollout;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.Planner;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.ActivityLog.Rollout;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Snapshots;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads one cluster to its specification, one turn after the other. Each turn does this:
 *
 * <ol>
 *   <li>Record the outcomes of finished operations in the intent.
 *   <li>Observe the cluster and ask the planner for a decision. If a record of the cluster cannot
 *       be read, the planner would decide without knowing everything. The worker then does not ask
 *       it, and refuses every change (Q3027).
 *   <li>If an operator has requested something else in the meantime, start again. A new rollout may
 *       have begun, and this turn must not write its old decision into the records of that rollout.
 *   <li>If the cluster is as specified and no rollout is running, check whether a spare host must
 *       replace a lost member.
 *   <li>Carry out the decision:
 *       <ul>
 *         <li>A step is recorded first and executed then. A later turn finds out whether it worked.
 *         <li>A wait or a refusal is recorded with its reasons. If a step has failed, or if the
 *             rollout makes no progress until its deadline, the intent gets a failure. The rollout
 *             then stops until an operator answers.
 *         <li>If nothing is left to do, the revision is marked as applied. If Quorate only watches
 *             the cluster, its hosts no longer need member configurations.
 *       </ul>
 * </ol>
 *
 * No turn depends on what an earlier turn kept in memory. If the coordinator is killed at any
 * point, a new worker continues from the store and from what it observes.
 */
public final class ClusterWorker {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWorker.class);
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(1);

  private final ClusterName name;
  private final Store store;
  private final ClusterObserver observer;
  private final StepExecutor executor;
  private final RolloutJournal journal;
  private final LostMemberReplacer lostMembers;
  private final InstantSource clock;
  private final Snapshots.SnapshotFileStore snapshotFiles;

  private volatile Optional<Latest> latest = Optional.empty();
  private volatile Optional<Problem> failure = Optional.empty();
  private Optional<RefusedStep> refusedStep = Optional.empty();
  private Optional<Step> underWay = Optional.empty();
  private volatile Urgency urgency;

  /**
   * What the last turn observed and decided.
   *
   * @param underWay the step that was executed last; its effect may not be complete yet
   * @param since when the cluster began to wait, or to be refused, for the present reason
   */
  public record Latest(
      Cluster cluster,
      ClusterView view,
      Decision decision,
      Optional<Step> underWay,
      Instant since) {
    private Optional<Code> reason() {
      return decision.reasons().stream().map(Problem::code).findFirst();
    }

    /**
     * Keeps the start time of the previous turn if the reason is the same. Only the codes are
     * compared, because the sentences contain numbers that change with every turn.
     */
    private Latest continuing(Optional<Latest> previous) {
      return previous
          .filter(p -> p.reason().equals(reason()))
          .map(p -> new Latest(cluster, view, decision, underWay, p.since))
          .orElse(this);
    }
  }

  /** When the next turn is due. */
  public enum Pace {
    AT_ONCE,
    SOON,
    /** The cluster is as specified. Only check it from time to time. */
    IDLE,
    /** The cluster was deleted. There is no next turn. */
    GONE
  }

  private record RefusedStep(Step step, String reason, Instant at) {}

  /**
   * @param snapshotFiles the files of the snapshots. A snapshot is recorded only after its file has
   *     arrived.
   */
  public ClusterWorker(
      ClusterName name,
      Store store,
      ClusterObserver observer,
      StepExecutor executor,
      InstantSource clock,
      Snapshots.SnapshotFileStore snapshotFiles) {
    this.name = name;
    this.snapshotFiles = snapshotFiles;
    this.store = store;
    this.observer = observer;
    this.executor = executor;
    this.lostMembers = executor.lostMemberReplacer();
    this.journal = new RolloutJournal(store, clock);
    this.clock = clock;
    this.urgency = store.activity().open(name).isPresent() ? Urgency.ROLLOUT : Urgency.ATTENTION;
  }

  public Optional<Latest> latest() {
    return latest;
  }

  /** The step that was executed last; empty once the cluster is as specified. */
  Optional<Step> lastStep() {
    return underWay;
  }

  /**
   * Records the outcomes of finished operations in the cluster's intent. An API request that waits
   * for an outcome also calls this, so it need not wait for the next turn.
   */
  public static Cluster recordOutcomes(
      Store store, Cluster cluster, Snapshots.SnapshotFileStore snapshotFiles, Instant now) {
    return OutcomeRecorder.record(store, cluster, snapshotFiles, now);
  }

  /** Takes one turn. Synchronized, because two turns at a time could execute two steps. */
  public synchronized Pace turn() {
    urgency = Urgency.ATTENTION.orHigher(urgency); // stays if the turn fails
    Pace pace = observeAndAct();
    failure = Optional.empty();
    urgency =
        pace == Pace.AT_ONCE ? Urgency.IMMEDIATE : latest.map(this::urgencyAfter).orElse(urgency);
    return pace;
  }

  Urgency urgency() {
    return urgency;
  }

  private Urgency urgencyAfter(Latest turn) {
    if (turn.decision() instanceof Decision.Done) {
      return observer.isHealthyAndMonitored(turn.view()) ? Urgency.ROUTINE : Urgency.ATTENTION;
    }
    boolean isRunning =
        journal
            .openRollout(turn.cluster())
            .filter(it -> it.state() == ActivityLog.RolloutState.RUNNING)
            .isPresent();
    return isRunning ? Urgency.ROLLOUT : Urgency.ATTENTION;
  }

  private Pace observeAndAct() {
    Optional<Cluster> found = store.clusters().find(name);
    if (found.isEmpty()) {
      latest = Optional.empty();
      return Pace.GONE;
    }
    Cluster cluster = recordOutcomes(store, found.get(), snapshotFiles, clock.instant());
    ClusterView view = observer.view(cluster.spec(), cluster.intent());
    // Ask for unreadable records last: some are only discovered by the reads above.
    List<Problem> unreadable = store.setAside().holds(name);
    Decision decision =
        unreadable.isEmpty()
            ? delayRefusedStep(Planner.next(cluster.spec(), view))
            : new Decision.Refuse(unreadable, false);
    // Keep this order: first read the open rollout, then check for new requests. A request is
    // stored before its rollout begins. So if there is no new request yet, the rollout that was
    // read belongs to the request that this turn has observed.
    Optional<Rollout> open = journal.openRollout(cluster);
    if (journal.hasNewRequest(cluster)) {
      return Pace.AT_ONCE;
    }
    Optional<Latest> previous = latest;
    latest =
        Optional.of(
            new Latest(cluster, view, decision, underWay, clock.instant()).continuing(previous));
    journal.recordChanges(previous, latest.get());
    boolean isAtRest =
        cluster.applied() == cluster.intent().revision() && journal.openRollout(cluster).isEmpty();
    if (isAtRest && unreadable.isEmpty() && lostMembers.replaceIfLost(cluster, view)) {
      return Pace.AT_ONCE;
    }
    return switch (decision) {
      case Decision.Act(Step step) -> execute(cluster, view, step);
      case Decision.Wait wait -> waitFor(cluster, open, wait);
      case Decision.Refuse refuse -> refuse(cluster, open, refuse);
      case Decision.Done done -> {
        if (cluster.spec().isWatched()) {
          executor.forgetReturnedMembers(cluster);
        }
        yield finish(cluster, open);
      }
    };
  }

  /**
   * Reports that a turn has thrown an exception. Only a new reason becomes an event, because the
   * turn is repeated and may fail for the same reason many times.
   */
  void turnFailed(Throwable reason) {
    String sentence =
        "the coordinator cannot manage %s at the moment and will try again: %s"
            .formatted(
                name,
                reason instanceof QuorateException refusal
                    ? refusal.problem().code() + " " + refusal.problem().sentence()
                    : reason.getClass().getSimpleName());
    Optional<Problem> hold =
        Optional.of(Problem.of(Code.Q1308, sentence, "journalctl -u quorate-coordinator -n 200"));
    if (!failure.equals(hold)) {
      failure = hold;
      LOG.error("a turn of cluster {} failed", name, reason);
      store
          .activity()
          .add(
              new ActivityLog.Event(
                  0,
                  clock.instant(),
                  Optional.of(name),
                  ActivityLog.Severity.ERROR,
                  Optional.of(Code.Q1308),
                  name.value(),
                  sentence));
    }
  }

  /** Why the last turn threw an exception; empty if it did not. */
  Optional<Problem> failure() {
    return failure;
  }

  private Pace refuse(Cluster cluster, Optional<Rollout> open, Decision.Refuse refuse) {
    journal.recordRefusal(cluster, open, refuse);
    if (refuse.failed() && open.isPresent() && cluster.intent().failure().isEmpty()) {
      saveFailure(refuse.reasons().getFirst(), "a change of a member");
    }
    return Pace.SOON;
  }

  /** Waits a moment before etcd is asked again for a step that it has just refused. */
  private Decision delayRefusedStep(Decision decision) {
    if (decision instanceof Decision.Act(Step step)
        && refusedStep.isPresent()
        && refusedStep.get().step().equals(step)
        && Duration.between(refusedStep.get().at(), clock.instant()).compareTo(PAUSE_AFTER_REFUSAL)
            < 0) {
      return new Decision.Wait(
          Optional.of(step),
          List.of(
              Problem.of(
                  Code.Q3304,
                  "etcd refused to %s: %s; trying again"
                      .formatted(step.describe(), refusedStep.get().reason()))));
    }
    return decision;
  }

  private Pace execute(Cluster cluster, ClusterView view, Step step) {
    journal.beginStep(cluster, step);
    underWay = Optional.of(step);
    Optional<String> refusal = executor.execute(cluster, view, step);
    refusedStep = refusal.map(reason -> new RefusedStep(step, reason, clock.instant()));
    if (refusal.isPresent()) {
      journal.recordRefusedStep(cluster, step, refusal.get());
      return Pace.SOON;
    }
    return Pace.AT_ONCE;
  }

  private Pace waitFor(Cluster cluster, Optional<Rollout> open, Decision.Wait wait) {
    journal.recordWait(cluster, open, wait);
    Optional<Problem> missedDeadline = journal.missedDeadline(cluster, open, wait);
    missedDeadline.ifPresent(
        hold -> saveFailure(hold, wait.wanted().map(Step::describe).orElse("wait")));
    return Pace.SOON;
  }

  /**
   * Stops the rollout until an operator answers. It must not continue by itself even if the reason
   * disappears, because nobody has looked at the cause yet.
   */
  private void saveFailure(Problem reason, String step) {
    Intent.Failure newFailure = new Intent.Failure(reason, step, clock.instant());
    store
        .clusters()
        .update(name, c -> c.withIntent(Intents.withFailure(c.intent(), Optional.of(newFailure))));
  }

  private Pace finish(Cluster cluster, Optional<Rollout> open) {
    underWay = Optional.empty();
    if (cluster.intent().control().mode() == Intent.Mode.DELETING) {
      open.ifPresent(rollout -> journal.finishRollout(cluster, rollout));
      store.clusters().delete(name);
      latest = Optional.empty();
      return Pace.GONE;
    }
    if (cluster.applied() == cluster.intent().revision() && open.isEmpty()) {
      return Pace.IDLE;
    }
    Instant now = clock.instant();
    store
        .clusters()
        .update(
            name,
            c ->
                RolloutJournal.hasSameRequests(c, cluster)
                    ? c.withIntent(Intents.reached(c.intent(), now))
                        .withApplied(cluster.intent().revision())
                    : c);
    open.ifPresent(rollout -> journal.finishRollout(cluster, rollout));
    return Pace.AT_ONCE;
  }
}
