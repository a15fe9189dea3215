package io.quorate.coordinator.plan.gate;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Gate;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Optional;

@Explanation(
    does =
        """
        Holds a step that stops a member or that needs etcd's help, while etcd's own authentication
        does not know the coordinator.
        """,
    why =
        """
        The change would stop half-way, for example when leadership has to move.
        """)
public final class LoginGate implements Gate {
  @Override
  public Optional<Problem> hold(Step step, Situation situation) {
    boolean needsLogin =
        !situation.stoppedBy(step).isEmpty()
            || switch (step) {
              case Step.MoveLeader move -> true;
              case Step.SaveSnapshot save -> true;
              case Step.AddLearner add -> true;
              case Step.Promote promote -> true;
              case Step.RemoveMember remove -> true;
              case Step.UpdatePeerUrl update -> true;
              case Step.Downgrade downgrade -> true;
              case Step.OnDatabase work -> true;
              case Step.Configure configure -> false;
              case Step.Forget forget -> false;
              case Step.ExportData export -> false;
              case Step.Note note -> false;
            };
    return needsLogin && situation.mustServe()
        ? loginRefused(situation.seen().etcd())
        : Optional.empty();
  }

  /** What to do if etcd's authentication does not know the coordinator; empty if it does. */
  public static Optional<Problem> loginRefused(EtcdView etcd) {
    return etcd.login() == EtcdView.Login.REFUSED
        ? Optional.of(
            Problem.of(
                Code.Q3026,
                "etcd's own authentication is enabled and has no user quorate-coordinator with the"
                    + " role root",
                "etcdctl user add quorate-coordinator --no-password; etcdctl user grant-role"
                    + " quorate-coordinator root; and the same for quorate-agent"))
        : Optional.empty();
  }
}
