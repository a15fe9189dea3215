package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.apiv1.RolloutView;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.service.change.RolloutControl;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.view.RolloutViews;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.util.List;
import java.util.Optional;

/** Shows rollouts, and pauses, resumes or aborts them. */
public class RolloutService {
  private final ServiceContext context;
  private final RolloutControl control;
  private final RolloutViews views;

  public RolloutService(ServiceContext context) {
    this.context = context;
    this.control = new RolloutControl(context);
    this.views = new RolloutViews(context);
  }

  /** The rollout that is under way, or else the last one; empty if there never was one. */
  public Optional<RolloutView> latest(String cluster) {
    return activity().rollouts(context.cluster(cluster).name(), 1).stream()
        .findFirst()
        .map(views::of);
  }

  public RolloutView rollout(String cluster, long id) {
    return activity()
        .rollout(ClusterName.of(cluster), id)
        .map(views::of)
        .orElseThrow(
            () ->
                Problem.of(Code.Q1314, "%s has no rollout %d".formatted(cluster, id))
                    .withRemedy("quorate rollout history " + cluster)
                    .asException());
  }

  /** The newest first, without their steps. */
  public List<RolloutView> history(String cluster, int limit) {
    return activity().rollouts(ClusterName.of(cluster), limit).stream()
        .map(views::withoutSteps)
        .toList();
  }

  public RolloutView pause(String cluster, String reason, Caller by) {
    control.pause(underWay(cluster), by, reason);
    return latest(cluster).orElseThrow();
  }

  public RolloutView resume(String cluster, String reason, Caller by) {
    control.resume(underWay(cluster), by, reason);
    return latest(cluster).orElseThrow();
  }

  /**
   * @param back whether the cluster returns to the revision that it reached last, through the same
   *     gates
   */
  public RolloutView abort(String cluster, String reason, boolean back, Caller by) {
    control.abort(underWay(cluster), by, reason, back);
    return latest(cluster).orElseThrow();
  }

  private ActivityLog activity() {
    return context.store().activity();
  }

  private Cluster underWay(String cluster) {
    Cluster found = context.cluster(cluster);
    if (!RolloutControl.isUnfinished(found, activity().open(found.name()))) {
      throw Problem.of(Code.Q1306, "no rollout of %s is under way".formatted(cluster))
          .withRemedy("quorate rollout history " + cluster)
          .asException();
    }
    if (activity().rollouts(found.name(), 1).isEmpty()) {
      // The coordinator ended after it had stored the revision, and before it recorded the rollout.
      long unused =
          activity()
              .begin(
                  new ActivityLog.Rollout(
                      0,
                      found.name(),
                      "Change " + cluster,
                      found.applied(),
                      found.intent().revision(),
                      ActivityLog.RolloutState.RUNNING,
                      context.now(),
                      Optional.empty(),
                      found.by(),
                      0));
    }
    return found;
  }
}
