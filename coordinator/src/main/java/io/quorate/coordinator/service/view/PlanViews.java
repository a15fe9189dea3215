package io.quorate.coordinator.service.view;

import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.PlanView;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Effects;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.Preview;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.rollout.StepTexts;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The preview in words and numbers. */
public final class PlanViews {
  /** Rough times for the estimate, as measured in the lab; people want minutes, not digits. */
  private static final Duration RESTART = Duration.ofSeconds(2);

  private static final Duration OTHER_STEP = Duration.ofSeconds(1);

  private PlanViews() {}

  public static PlanView of(
      String id,
      Optional<Cluster> before,
      ClusterSpec wanted,
      Intent intent,
      ClusterView view,
      Instant now) {
    Preview preview = Preview.of(wanted, view);
    List<PlanView.Step> steps = new ArrayList<>();
    ClusterView walked = view;
    for (Step step : preview.steps()) {
      if (!(step instanceof Step.Note)) {
        Optional<String> noReturn = PointOfNoReturn.after(walked, step);
        steps.add(
            new PlanView.Step(
                steps.size() + 1,
                step.getClass().getSimpleName(),
                StepTexts.subject(step),
                StepTexts.label(step) + noReturn.map(" (%s)"::formatted).orElse(""),
                step.describe() + noReturn.map("; "::concat).orElse("")));
      }
      walked = Effects.apply(walked, step);
    }
    List<PlanView.Change> changes =
        new ArrayList<>(SpecChanges.between(before.map(Cluster::spec), wanted));
    if (before.filter(PlanViews::isPausedSinceRestore).isPresent()) {
      // Otherwise the plan for an unchanged file would be empty, and nobody would apply it.
      changes.add(
          new PlanView.Change(
              PlanView.Kind.CHANGE,
              wanted.cluster().value(),
              "rollouts",
              "paused",
              "running",
              "ends the pause after the coordinator's restore"));
    }
    return new PlanView(
        id,
        wanted.cluster().value(),
        before.isEmpty(),
        before.map(c -> c.intent().revision()).orElse(0L),
        StatusViews.quorum(new Situation(wanted, view)),
        changes,
        steps,
        gates(wanted),
        totals(changes, preview, wanted),
        Finding.reasons(preview.end().reasons()),
        now);
  }

  private static boolean isPausedSinceRestore(Cluster cluster) {
    Intent.Control control = cluster.intent().control();
    return !cluster.spec().isWatched()
        && control.mode() == Intent.Mode.PAUSED
        && control.by().equals(Intents.RESTORED_COORDINATOR);
  }

  private static List<String> gates(ClusterSpec wanted) {
    ClusterSpec.Gates gates = wanted.rollout().gates();
    return List.of(
        "in sync (lag <=%d)".formatted(gates.maximumLag()),
        "fsync p99 <=%d ms".formatted(gates.maximumFsyncP99().toMillis()),
        "one member down at most",
        "soak %d s".formatted(wanted.rollout().soak().toSeconds()));
  }

  static boolean restarts(Step step) {
    return step instanceof Step.Configure c
        && (c.purpose() == Step.Purpose.RESTART || c.purpose() == Step.Purpose.START);
  }

  public static Duration estimate(Step step, ClusterSpec wanted) {
    return restarts(step) ? RESTART.plus(wanted.rollout().soak()) : OTHER_STEP;
  }

  private static PlanView.Totals totals(
      List<PlanView.Change> changes, Preview preview, ClusterSpec wanted) {
    int restarts = (int) preview.steps().stream().filter(PlanViews::restarts).count();
    int moves = (int) preview.steps().stream().filter(s -> s instanceof Step.MoveLeader).count();
    Duration all =
        preview.steps().stream()
            .map(s -> estimate(s, wanted))
            .reduce(Duration.ZERO, Duration::plus);
    return new PlanView.Totals(
        count(changes, PlanView.Kind.CHANGE),
        count(changes, PlanView.Kind.ADD),
        count(changes, PlanView.Kind.REMOVE),
        restarts,
        moves,
        all.toSeconds());
  }

  private static int count(List<PlanView.Change> changes, PlanView.Kind kind) {
    return (int) changes.stream().filter(c -> c.kind() == kind).count();
  }
}
