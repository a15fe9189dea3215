package io.quorate.coordinator.plan.gate;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Gate;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Optional;

@Explanation(
    does =
        """
        Holds a step that stops or adds a member while etcd has raised an alarm. The owner can
        accept a full database with `--accept alarm.nospace`. The steps of `quorate alarm clear` are not
        held.
        """,
    why =
        """
        A restart would hide the cause, and a corrupt member could be the next one to serve. With a
        full database, the change may be what repairs the cluster.
        """)
public final class AlarmGate implements Gate {
  @Override
  public Optional<Problem> hold(Step step, Situation situation) {
    boolean isAffected =
        !situation.stoppedBy(step).isEmpty()
            || step instanceof Step.AddLearner
            || step instanceof Step.Promote;
    return isAffected && situation.mustServe() ? unacceptedAlarm(situation) : Optional.empty();
  }

  /** The first alarm that the owner has not accepted. */
  public static Optional<Problem> unacceptedAlarm(Situation situation) {
    return situation.seen().etcd().alarms().stream()
        .filter(a -> !situation.toleratesAlarm(a.kind()))
        .findFirst()
        .map(
            a ->
                Problem.of(
                    Code.Q3009,
                    "alarm %s of member %s".formatted(a.kind(), Long.toHexString(a.memberId())),
                    a.kind().equals(Situation.NOSPACE)
                        ? "quorate alarm clear %s; or raise quota-backend-bytes in the file and apply it with --accept alarm.nospace"
                            .formatted(situation.wanted().cluster())
                        : "quorate explain Q3009"));
  }
}
