package io.quorate.coordinator.rollout;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.ActivityLog.Rollout;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.ActivityLog.Severity;
import io.quorate.coordinator.store.ActivityLog.StepEntry;
import io.quorate.coordinator.store.ActivityLog.StepState;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes the rollouts of one cluster, their steps and the events into the activity log, where
 * operators read them. The planner never reads these records.
 *
 * <p>A step is recorded as running when it begins. It is recorded as done when the planner chooses
 * the next step or has nothing left to do, because the planner only continues after a step has had
 * its effect.
 */
final class RolloutJournal {
  /** Reasons for which an operator wants the rollout to wait. They have no deadline. */
  private static final Set<Code> WITHOUT_DEADLINE =
      Set.of(Code.Q3005, Code.Q3006, Code.Q3017, Code.Q3020);

  private final Store store;
  private final InstantSource clock;
  private final Instant created;
  private Optional<Problem> lastReason = Optional.empty();
  private Optional<Step> currentStep = Optional.empty();
  private Optional<ClusterWorker.Latest> latest = Optional.empty();

  RolloutJournal(Store store, InstantSource clock) {
    this.store = store;
    this.clock = clock;
    this.created = clock.instant();
  }

  Optional<Rollout> openRollout(Cluster cluster) {
    return store.activity().open(cluster.name());
  }

  /** True if an operator has requested something since this cluster was read from the store. */
  boolean hasNewRequest(Cluster read) {
    return store
        .clusters()
        .find(read.name())
        .filter(stored -> hasSameRequests(stored, read))
        .isEmpty();
  }

  /**
   * Compares only what operators request. The other parts of the intent are written by the turns
   * themselves, so they may differ.
   */
  static boolean hasSameRequests(Cluster one, Cluster other) {
    Intent a = one.intent();
    Intent b = other.intent();
    return a.revision() == b.revision()
        && one.deleting() == other.deleting()
        && one.spec().equals(other.spec())
        && a.control().equals(b.control())
        && a.restarts().equals(b.restarts())
        && a.certificates().equals(b.certificates())
        && a.isolation().equals(b.isolation())
        && a.authorities().equals(b.authorities());
  }

  /** Records the end of the previous step and the begin of this one, unless it is repeated. */
  void beginStep(Cluster cluster, Step step) {
    Rollout rollout = openOrNewRollout(cluster);
    if (rollout.state() != RolloutState.RUNNING) {
      store.activity().save(with(rollout, RolloutState.RUNNING, Optional.empty()));
    }
    List<StepEntry> steps = store.activity().steps(rollout.id());
    boolean isRepeated =
        runningStep(steps).filter(s -> s.text().equals(step.describe())).isPresent();
    if (isRepeated) {
      return;
    }
    if (step instanceof Step.Note(Step.Decided decided) && decided.endsRollout()) {
      endRunningStep(steps, StepState.FAILED, decided.describe());
      addEvent(
          cluster,
          Severity.WARNING,
          Optional.of(decided instanceof Step.Decided.CalledOff ? Code.Q3511 : Code.Q2033),
          cluster.name().value(),
          decided.describe());
      lastReason = Optional.empty();
      return;
    }
    if (step instanceof Step.Note(Step.Decided.TurnedBack(String reason))) {
      endRunningStep(steps, StepState.FAILED, reason);
    } else {
      endRunningStep(steps, StepState.DONE, currentResult());
    }
    currentStep = Optional.of(step);
    store
        .activity()
        .save(
            new StepEntry(
                rollout.id(),
                steps.size() + 1,
                step.getClass().getSimpleName(),
                StepTexts.subject(step),
                step.describe(),
                StepState.RUNNING,
                clock.instant(),
                Optional.empty(),
                ""));
    addEvent(cluster, Severity.INFO, Optional.empty(), StepTexts.subject(step), step.describe());
    lastReason = Optional.empty();
  }

  void recordRefusedStep(Cluster cluster, Step step, String reason) {
    addEvent(
        cluster,
        Severity.WARNING,
        Optional.of(Code.Q3304),
        StepTexts.subject(step),
        "etcd refused to %s: %s".formatted(step.describe(), reason));
  }

  void recordWait(Cluster cluster, Optional<Rollout> open, Decision.Wait wait) {
    addReasonEvent(cluster, wait.holds().stream().findFirst(), Severity.INFO);
    RolloutState state =
        cluster.intent().control().mode() == Intent.Mode.PAUSED
            ? RolloutState.PAUSED
            : RolloutState.RUNNING;
    if (state == RolloutState.PAUSED && wait.holds().size() == 1) {
      // While a host still works on a step, the planner gives that as a second reason.
      open.ifPresent(
          r -> endRunningStep(store.activity().steps(r.id()), StepState.DONE, currentResult()));
    }
    saveState(open, state);
  }

  void recordRefusal(Cluster cluster, Optional<Rollout> open, Decision.Refuse refuse) {
    addReasonEvent(cluster, refuse.reasons().stream().findFirst(), Severity.ERROR);
    if (cluster.intent().control().mode() == Intent.Mode.ABORTED) {
      // As with a pause: a second reason means that a host still works on the step.
      boolean isStepFinished = refuse.reasons().size() == 1;
      open.ifPresent(r -> abortRollout(r, isStepFinished));
      return;
    }
    String reason = refuse.reasons().stream().findFirst().map(Problem::sentence).orElse("");
    boolean hasWorked = hasCurrentStepWorked(cluster, refuse);
    open.ifPresent(
        r ->
            endRunningStep(
                store.activity().steps(r.id()),
                hasWorked ? StepState.DONE : StepState.FAILED,
                hasWorked ? currentResult() : reason));
    saveState(open, RolloutState.FAILED);
  }

  /**
   * Decides whether the refusal concerns the current step or only the one after it. If the observed
   * cluster does not show whether the current step has worked, the step counts as done, unless the
   * planner or the intent reports a failure.
   */
  private boolean hasCurrentStepWorked(Cluster cluster, Decision.Refuse refuse) {
    boolean hasFailure = refuse.failed() || cluster.intent().failure().isPresent();
    return currentStep
        .flatMap(
            step ->
                latest.flatMap(
                    l -> StepGoal.isReached(step, new Situation(cluster.spec(), l.view()))))
        .orElse(!hasFailure && cluster.intent().foundation().formed());
  }

  void finishRollout(Cluster cluster, Rollout rollout) {
    endRunningStep(store.activity().steps(rollout.id()), StepState.DONE, currentResult());
    store.activity().save(with(rollout, RolloutState.DONE, Optional.of(clock.instant())));
    addEvent(
        cluster,
        Severity.INFO,
        Optional.empty(),
        cluster.name().value(),
        "revision %d is applied".formatted(cluster.intent().revision()));
    lastReason = Optional.empty();
  }

  /**
   * Returns a failure if the rollout has waited longer than its progress deadline. The time counts
   * from the begin of the newest step or from the operator's last decision, whichever is later. The
   * time before this coordinator started does not count: nobody could make progress, or another
   * clock measured it.
   */
  Optional<Problem> missedDeadline(Cluster cluster, Optional<Rollout> rollout, Decision.Wait wait) {
    Optional<Problem> reason = wait.holds().stream().findFirst();
    if (rollout.isEmpty() || reason.isEmpty() || WITHOUT_DEADLINE.contains(reason.get().code())) {
      return Optional.empty();
    }
    Instant lastProgress =
        store.activity().steps(rollout.get().id()).stream()
            .map(StepEntry::started)
            .max(Instant::compareTo)
            .orElse(rollout.get().started());
    Instant lastDecision = cluster.intent().control().since();
    Duration timeWithoutProgress =
        Duration.between(
            Collections.max(List.of(lastDecision, lastProgress, created)), clock.instant());
    return timeWithoutProgress.compareTo(cluster.spec().rollout().progressDeadline()) <= 0
        ? Optional.empty()
        : Optional.of(
            Problem.of(
                Code.Q3303,
                "no progress for %d min: %s (%s)"
                    .formatted(
                        timeWithoutProgress.toMinutes(),
                        reason.get().sentence(),
                        reason.get().code()),
                reason.get().remedy().isEmpty()
                    ? "quorate rollout resume " + cluster.name()
                    : reason.get().remedy() + "; then quorate rollout resume " + cluster.name()));
  }

  /** Writes an event for each change between two observations. The first turn has only one. */
  void recordChanges(Optional<ClusterWorker.Latest> previous, ClusterWorker.Latest now) {
    latest = Optional.of(now);
    previous
        .map(p -> ObservedChange.between(p.view(), now.view()))
        .orElseGet(() -> ObservedChange.conflictsWithOldMembers(List.of(), now.view()))
        .forEach(c -> addEvent(now.cluster(), c.severity(), c.code(), c.subject(), c.text()));
  }

  /** Empty if an earlier coordinator process has begun the step: then the details are not known. */
  private String currentResult() {
    return currentStep.flatMap(s -> latest.map(l -> StepTexts.result(s, l))).orElse("");
  }

  /** A step without a rollout that an operator has requested belongs to a repair. */
  private Rollout openOrNewRollout(Cluster cluster) {
    return store
        .activity()
        .open(cluster.name())
        .orElseGet(
            () -> {
              Rollout repair =
                  new Rollout(
                      0,
                      cluster.name(),
                      "Repair " + cluster.name(),
                      cluster.applied(),
                      cluster.intent().revision(),
                      RolloutState.RUNNING,
                      clock.instant(),
                      Optional.empty(),
                      "quorate",
                      0);
              long id = store.activity().begin(repair);
              return store.activity().rollouts(cluster.name(), 1).stream()
                  .filter(r -> r.id() == id)
                  .findFirst()
                  .orElseThrow();
            });
  }

  /** The host completes a step that it has begun, but nobody records the result any more. */
  private void abortRollout(Rollout rollout, boolean isStepFinished) {
    endRunningStep(
        store.activity().steps(rollout.id()),
        isStepFinished ? StepState.DONE : StepState.FAILED,
        isStepFinished ? currentResult() : "the rollout was aborted before this step finished");
    store.activity().save(with(rollout, RolloutState.ABORTED, Optional.of(clock.instant())));
  }

  private void saveState(Optional<Rollout> open, RolloutState state) {
    open.filter(r -> r.state() != state)
        .ifPresent(r -> store.activity().save(with(r, state, Optional.empty())));
  }

  private void endRunningStep(List<StepEntry> steps, StepState state, String outcome) {
    runningStep(steps)
        .ifPresent(
            s ->
                store
                    .activity()
                    .save(
                        new StepEntry(
                            s.rollout(),
                            s.number(),
                            s.kind(),
                            s.subject(),
                            s.text(),
                            state,
                            s.started(),
                            Optional.of(clock.instant()),
                            outcome)));
  }

  private static Optional<StepEntry> runningStep(List<StepEntry> steps) {
    return steps.stream().filter(s -> s.state() == StepState.RUNNING).findFirst();
  }

  private static Rollout with(Rollout r, RolloutState state, Optional<Instant> ended) {
    return new Rollout(
        r.id(),
        r.cluster(),
        r.title(),
        r.fromRevision(),
        r.toRevision(),
        state,
        r.started(),
        ended,
        r.by(),
        r.plannedSteps());
  }

  /**
   * Writes an event only if the code is new. The same reason returns with every turn, and the
   * numbers in its sentence change.
   */
  private void addReasonEvent(Cluster cluster, Optional<Problem> reason, Severity severity) {
    boolean isNew =
        reason.isPresent() && lastReason.map(r -> r.code() != reason.get().code()).orElse(true);
    lastReason = reason;
    if (isNew) {
      addEvent(
          cluster,
          severity,
          Optional.of(reason.get().code()),
          cluster.name().value(),
          reason.get().sentence());
    }
  }

  private void addEvent(
      Cluster cluster, Severity severity, Optional<Code> code, String subject, String text) {
    store
        .activity()
        .add(
            new ActivityLog.Event(
                0, clock.instant(), Optional.of(cluster.name()), severity, code, subject, text));
  }
}
