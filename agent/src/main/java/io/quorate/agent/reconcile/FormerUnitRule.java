package io.quorate.agent.reconcile;

import io.quorate.agent.reconcile.MemberState.Units;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostReport.UnitState;
import io.quorate.common.model.MemberConfig;

/**
 * Decides what to do with the systemd unit that ran a member before Quorate.
 *
 * <ol>
 *   <li>As long as the member configuration says that this unit is in use, the agent changes
 *       nothing. If the member has already moved to Quorate's own unit, it returns: Quorate's unit
 *       is stopped, and the former unit gets the data back and is started.
 *   <li>Otherwise the member moves: the former unit is stopped, Quorate's unit gets the data, and
 *       takes the place of the former unit at boot.
 *   <li>The stamp in the data directory says which unit the data belongs to. It is written after
 *       the data has moved, and removed after it has returned. So each of the two continues if it
 *       was interrupted.
 * </ol>
 *
 * Guarantees: the two units never run at the same time, and exactly one of them starts after a
 * boot.
 */
final class FormerUnitRule {
  private FormerUnitRule() {}

  sealed interface Decision {
    /** The former unit runs the member, and nothing must be done. */
    record Keep() implements Decision {}

    record StopFormerUnit() implements Decision {}

    record LeaveFormerUnit() implements Decision {}

    record StopOwnUnit() implements Decision {}

    record ReturnToFormerUnit() implements Decision {}

    record Wait(String reason) implements Decision {}

    record Blocked(Problem problem) implements Decision {}

    /** The member has moved, so all other rules apply to it. */
    record HasMoved() implements Decision {}
  }

  static Decision decide(MemberConfig member, FormerUnit former, Units units) {
    return former.inUse() ? keepOrReturn(member, former, units) : leave(member, former, units);
  }

  private static Decision keepOrReturn(MemberConfig member, FormerUnit former, Units units) {
    if (!member.hasFormerData()) {
      // The former unit would start with data from before a restore.
      return new Decision.Blocked(
          Problem.of(
              Code.Q2012,
              "%s has other data since it left %s".formatted(member.id(), former.name())));
    }
    if (units.own().state() == UnitState.STOPPING) {
      return new Decision.Wait("waiting for etcd to stop");
    }
    if (isActive(units.own())) {
      return new Decision.StopOwnUnit();
    }
    if (units.formerData().stamp().isPresent()) {
      return new Decision.ReturnToFormerUnit();
    }
    return isActive(units.former())
        ? new Decision.Keep()
        : new Decision.Blocked(
            Problem.of(
                    Code.Q2023,
                    "%s does not run: its unit %s is stopped or has failed"
                        .formatted(member.id(), former.name()))
                .withRemedy("on the host: systemctl status " + former.name()));
  }

  private static Decision leave(MemberConfig member, FormerUnit former, Units units) {
    if (units.former().state() == UnitState.STOPPING) {
      return new Decision.Wait("waiting for %s to stop".formatted(former.name()));
    }
    boolean isUnmoved = units.formerData().stamp().isEmpty();
    boolean isWhole = units.formerData().whole();
    // Somebody may have given the former unit another directory since. Then it must not stop.
    boolean needsFormerData =
        member.hasFormerData() && member.conduct().run() == MemberConfig.Run.RUNNING;
    if (needsFormerData && isUnmoved && !isWhole) {
      return new Decision.Blocked(DataRule.incompleteData(member));
    }
    if (isActive(units.former())) {
      return new Decision.StopFormerUnit();
    }
    return units.former().enabled() || (isUnmoved && isWhole)
        ? new Decision.LeaveFormerUnit()
        : new Decision.HasMoved();
  }

  private static boolean isActive(ServiceState unit) {
    return unit.process().isPresent()
        || unit.state() == UnitState.RUNNING
        || unit.state() == UnitState.STARTING;
  }
}
