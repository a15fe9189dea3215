package io.quorate.coordinator.plan.gate;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Gate;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

@Explanation(
    does =
        """
        Holds a step that stops or removes a voter if the remaining healthy voters would be no
        quorum. A voter that is configured to stop counts as stopped. A voter that is already down
        may be restarted. A cluster of one or two members needs `allowDowntime: true` for a restart,
        and for a defragmentation unless its database is full.
        """,
    why =
        """
        Without a quorum the cluster accepts no writes.
        """)
final class QuorumGate implements Gate {
  @Override
  public Optional<Problem> hold(Step step, Situation situation) {
    if (!situation.mustServe() || !canStopVoter(step)) {
      return Optional.empty();
    }
    Optional<Problem> tooManyStops = tooManyStops(step, situation);
    if (tooManyStops.isPresent()) {
      return tooManyStops;
    }
    List<MemberName> stopped =
        situation.stoppedBy(step).stream().filter(situation::isVoter).toList();
    if (stopped.isEmpty()) {
      return Optional.empty();
    }
    boolean isRemoval = step instanceof Step.RemoveMember;
    int voters = situation.voters().size();
    if (isRemoval && voters == 1) {
      return Optional.of(Problem.of(Code.Q3402, "%s is the last member".formatted(stopped.get(0))));
    }
    long remaining = situation.healthyVotersExcept(stopped);
    // After a removal the cluster has one voter less, and may need a smaller quorum.
    int needed = isRemoval ? (voters - 1) / 2 + 1 : situation.quorum();
    if (remaining >= needed || (!isRemoval && areAllDown(stopped, situation))) {
      return Optional.empty();
    }
    // Not for a removal: the cluster would stay without a quorum, not only for the time of a
    // restart.
    boolean repairsFullDatabase =
        step instanceof Step.Defragment && situation.hasAlarm(Situation.NOSPACE);
    boolean allowsDowntime =
        (situation.wanted().policies().allowDowntime() || repairsFullDatabase) && voters <= 2;
    if (allowsDowntime && !isRemoval) {
      return Optional.empty();
    }
    Problem hold =
        voters <= 2 && !isRemoval
            ? Problem.of(
                Code.Q3103,
                "a cluster of %d cannot serve while %s %s"
                    .formatted(
                        voters,
                        stopped.get(0),
                        step instanceof Step.Defragment ? "is defragmented" : "restarts"),
                "set allowDowntime: true in its file, or grow it to three first")
            : Problem.of(
                Code.Q3102,
                "without %s only %d voters would be healthy, and %d are needed"
                    .formatted(stopped.get(0), remaining, needed),
                "quorate status " + situation.wanted().cluster());
    return Optional.of(hold);
  }

  /**
   * Returns a problem if this step and earlier steps together stop too many voters for longer than
   * a restart, as in a move. An earlier stop counts even if its host has not carried it out yet,
   * because it may do so at any moment.
   */
  private static Optional<Problem> tooManyStops(Step step, Situation situation) {
    if (!(step instanceof Step.Configure configure)) {
      return Optional.empty();
    }
    List<MemberName> earlier = situation.votersConfiguredToStop();
    List<MemberName> additional =
        configure.configs().values().stream()
            .filter(c -> c.conduct().run() == MemberConfig.Run.STOPPED)
            .map(c -> c.id().member())
            .filter(m -> situation.isVoter(m) && !earlier.contains(m))
            .toList();
    if (additional.isEmpty() || earlier.isEmpty()) {
      return Optional.empty();
    }
    List<MemberName> all = new ArrayList<>(earlier);
    all.addAll(additional);
    long remaining = situation.healthyVotersExcept(all);
    return remaining >= situation.quorum()
        ? Optional.empty()
        : Optional.of(
            Problem.of(
                Code.Q3102,
                "%s is stopped already; without %s only %d voters would be healthy, and %d are needed"
                    .formatted(
                        earlier.getFirst(), additional.getFirst(), remaining, situation.quorum()),
                "quorate status " + situation.wanted().cluster()));
  }

  /** Only these steps can take a voter away, even if just for a moment. */
  private static boolean canStopVoter(Step step) {
    return step instanceof Step.Configure
        || step instanceof Step.RemoveMember
        || step instanceof Step.UpdatePeerUrl
        || step instanceof Step.Defragment;
  }

  /** Restarting members that are down costs nothing, and may bring the quorum back. */
  private static boolean areAllDown(List<MemberName> stopped, Situation situation) {
    return stopped.stream().allMatch(situation::isDown);
  }
}
