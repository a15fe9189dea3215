package io.quorate.coordinator.service.view;

import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.RolloutView;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Preview;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.rollout.StepTexts;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.store.ActivityLog.Rollout;
import io.quorate.coordinator.store.ActivityLog.StepEntry;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates the views of rollouts. The steps that were begun come from the store. While a rollout is
 * under way, the planner adds the steps that are still to come, and the reasons why it waits.
 */
public final class RolloutViews {
  private final ServiceContext context;

  public RolloutViews(ServiceContext context) {
    this.context = context;
  }

  public RolloutView of(Rollout rollout) {
    Optional<Cluster> cluster = context.store().clusters().find(rollout.cluster());
    return cluster.isPresent() && rollout.ended().isEmpty()
        ? underWay(rollout, cluster.get())
        : ended(rollout, begunSteps(rollout));
  }

  public RolloutView withoutSteps(Rollout rollout) {
    RolloutView whole = ended(rollout, begunSteps(rollout));
    return view(rollout, whole.state(), whole.progress(), List.of(), List.of());
  }

  private static RolloutView ended(Rollout rollout, List<RolloutView.Step> steps) {
    return view(
        rollout,
        state(rollout, new Decision.Done()),
        new RolloutView.Progress(steps.size(), steps.size(), Optional.empty(), Optional.empty()),
        steps,
        List.of());
  }

  private RolloutView underWay(Rollout rollout, Cluster cluster) {
    // Do not ask etcd if that can be avoided: the metrics contain the rollouts of all clusters.
    Latest latest = context.lastObservation(cluster).orElseGet(() -> context.latest(cluster));
    List<RolloutView.Step> begun = begunSteps(rollout);
    List<Step> next = nextSteps(begun, cluster, latest);
    List<RolloutView.Step> all = new ArrayList<>(begun);
    for (Step step : next) {
      all.add(notBegun(step, all.size() + 1));
    }
    int done = (int) begun.stream().filter(step -> step.ended().isPresent()).count();
    Optional<Long> secondsLeft = secondsLeft(begun, next, cluster);
    if (!isUpToDate(latest, cluster)) {
      return view(
          rollout,
          requestedState(cluster),
          new RolloutView.Progress(done, all.size(), secondsLeft, Optional.empty()),
          all,
          List.of());
    }
    boolean waits = !latest.decision().reasons().isEmpty();
    return view(
        rollout,
        state(rollout, latest.decision()),
        new RolloutView.Progress(
            done, all.size(), secondsLeft, waits ? Optional.of(latest.since()) : Optional.empty()),
        all,
        Finding.reasons(latest.decision().reasons()));
  }

  /** False if an operator has paused, resumed or aborted, and the worker has not seen it yet. */
  private static boolean isUpToDate(Latest latest, Cluster cluster) {
    return latest.cluster().intent().control().equals(cluster.intent().control())
        && latest.cluster().intent().failure().equals(cluster.intent().failure());
  }

  private static RolloutView.State requestedState(Cluster cluster) {
    return switch (cluster.intent().control().mode()) {
      case PAUSED -> RolloutView.State.PAUSED;
      case ABORTED -> RolloutView.State.ABORTED;
      case RUNNING, DELETING -> RolloutView.State.RUNNING;
    };
  }

  /** The steps that the planner would take from now on, without the one that is running. */
  private static List<Step> nextSteps(
      List<RolloutView.Step> begun, Cluster cluster, Latest latest) {
    List<String> running =
        begun.stream()
            .filter(step -> step.state() == RolloutView.StepState.RUNNING)
            .map(RolloutView.Step::text)
            .toList();
    return Preview.remaining(cluster.spec(), latest.view(), latest.underWay()).steps().stream()
        .filter(step -> !(step instanceof Step.Note) && !running.contains(step.describe()))
        .toList();
  }

  private static RolloutView.Step notBegun(Step step, int number) {
    return new RolloutView.Step(
        number,
        step.getClass().getSimpleName(),
        StepTexts.subject(step),
        RolloutView.StepState.WAITING,
        step.describe(),
        Optional.empty(),
        Optional.empty());
  }

  /** The estimate of the plan, corrected by the time that finished steps of the same kind took. */
  private static Optional<Long> secondsLeft(
      List<RolloutView.Step> begun, List<Step> next, Cluster cluster) {
    if (next.isEmpty()) {
      return Optional.empty();
    }
    long millis = 0;
    for (Step step : next) {
      String kind = step.getClass().getSimpleName();
      Duration usual = PlanViews.estimate(step, cluster.spec());
      millis +=
          (long)
              begun.stream()
                  .filter(s -> s.kind().equals(kind) && !s.subject().contains(","))
                  .filter(s -> s.started().isPresent() && s.ended().isPresent())
                  .mapToLong(s -> Duration.between(s.started().get(), s.ended().get()).toMillis())
                  .average()
                  .orElse((double) usual.toMillis());
    }
    return Optional.of(millis / 1000);
  }

  private static RolloutView.State state(Rollout rollout, Decision decision) {
    return switch (rollout.state()) {
      case RUNNING ->
          decision instanceof Decision.Wait ? RolloutView.State.WAITING : RolloutView.State.RUNNING;
      case PAUSED -> RolloutView.State.PAUSED;
      case DONE -> RolloutView.State.DONE;
      case FAILED -> RolloutView.State.FAILED;
      case ABORTED -> RolloutView.State.ABORTED;
    };
  }

  private static RolloutView view(
      Rollout rollout,
      RolloutView.State state,
      RolloutView.Progress progress,
      List<RolloutView.Step> steps,
      List<Finding> holds) {
    return new RolloutView(
        rollout.id(),
        rollout.cluster().value(),
        rollout.title(),
        rollout.fromRevision(),
        rollout.toRevision(),
        state,
        rollout.started(),
        rollout.ended(),
        rollout.by(),
        progress,
        steps,
        holds);
  }

  private List<RolloutView.Step> begunSteps(Rollout rollout) {
    return context.store().activity().steps(rollout.id()).stream()
        .map(RolloutViews::begun)
        .toList();
  }

  private static RolloutView.Step begun(StepEntry entry) {
    return new RolloutView.Step(
        entry.number(),
        entry.kind(),
        entry.subject(),
        switch (entry.state()) {
          case RUNNING -> RolloutView.StepState.RUNNING;
          case DONE -> RolloutView.StepState.DONE;
          case FAILED -> RolloutView.StepState.FAILED;
        },
        description(entry),
        Optional.of(entry.started()),
        entry.ended());
  }

  private static String description(StepEntry entry) {
    if (entry.outcome().isEmpty()) {
      return entry.text();
    }
    return switch (entry.state()) {
      case DONE -> entry.outcome();
      case RUNNING, FAILED -> entry.text() + ": " + entry.outcome();
    };
  }
}
