package io.quorate.coordinator.rollout;

import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Optional;

/**
 * Decides from the observed cluster whether a step has reached its goal.
 *
 * <p>The answer is empty if the observation cannot show it. {@link RolloutJournal} uses the answer
 * when the planner refuses the following step: a step that has reached its goal then stays recorded
 * as done.
 */
final class StepGoal {
  private StepGoal() {}

  static Optional<Boolean> isReached(Step step, Situation situation) {
    return switch (step) {
      case Step.Configure configure ->
          Optional.of(
              configure.requiredConfigs().entrySet().stream()
                  .allMatch(
                      e -> isApplied(configure.purpose(), e.getKey(), e.getValue(), situation)));
      case Step.Forget forget ->
          Optional.of(
              situation.seen().placement(forget.member().member(), forget.host()).stream()
                  .allMatch(p -> p.issued().isEmpty()));
      case Step.AddLearner add ->
          memberList(situation).map(list -> list.byPeerUrl(add.peerUrl()).isPresent());
      case Step.Promote promote ->
          memberList(situation)
              .map(list -> list.byId(promote.id()).filter(m -> !m.learner()).isPresent());
      case Step.RemoveMember remove ->
          memberList(situation).map(list -> list.byId(remove.id()).isEmpty());
      case Step.UpdatePeerUrl update ->
          memberList(situation).map(list -> list.byPeerUrl(update.peerUrl()).isPresent());
      // If another member leads now, the step may still have worked: the leader may have changed
      // again since.
      case Step.MoveLeader move ->
          Optional.of(true).filter(isLeader -> situation.isLeader(move.to()));
      case Step.SaveSnapshot save -> Optional.empty();
      case Step.ExportData export -> Optional.empty();
      case Step.Downgrade downgrade -> Optional.empty();
      case Step.OnDatabase work -> Optional.empty();
      case Step.Note note -> Optional.of(true);
    };
  }

  /** Etcd's member list; empty if no quorum has answered. */
  private static Optional<EtcdView.MemberList> memberList(Situation situation) {
    return situation.seen().etcd().members();
  }

  /** True if the host has applied the configuration and, if the step starts etcd, it is healthy. */
  private static boolean isApplied(
      Step.Purpose purpose, HostName host, MemberConfig config, Situation situation) {
    boolean hasConverged =
        situation
            .seen()
            .placement(config.id().member(), host)
            .filter(p -> p.converged() && Situation.issuedConfig(p).equals(config))
            .isPresent();
    return hasConverged && (!mustServe(purpose) || situation.healthy(config.id().member()));
  }

  private static boolean mustServe(Step.Purpose purpose) {
    return switch (purpose) {
      case FORM, FORCE, START, RESTART -> true;
      case PREPARE, STAGE, ADJUST, JOIN, STOP, RETIRE, RESTORE, SALVAGE -> false;
    };
  }
}
