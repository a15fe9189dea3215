package io.quorate.coordinator.plan.rule;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Rule;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

@Explanation(
    does =
        """
        Applies to a member whose data was found to differ from that of all others.
        1. If it is the leader, move leadership.
        2. Stop it. Its data stays where it is.
        3. Clear etcd's alarm CORRUPT, if an operator has asked for that.
        4. Refuse every change except one that replaces or removes this member.
        """,
    why =
        """
        Clients must not read wrong data, and the member must never send its data to another one.
        So it is also stopped before a new member replaces it.
        """)
final class IsolationRule implements Rule {
  @Override
  public Optional<Decision> decide(Situation situation) {
    return situation
        .intent()
        .isolation()
        .filter(
            it -> situation.entry(it.member()).filter(entry -> entry.id() == it.id()).isPresent())
        .flatMap(
            it ->
                stop(it.member(), situation)
                    .or(() -> clearAlarm(situation))
                    .or(() -> refuse(it, situation)));
  }

  private static Optional<Decision> stop(MemberName member, Situation situation) {
    Optional<Step> leaderMove =
        situation.isLeader(member)
            ? LeaderTransfer.moveAway(situation, member, situation.voterNames())
            : Optional.empty();
    return situation.seen().placements(member).stream()
        .filter(
            it ->
                it.issued().isPresent()
                    && Situation.issuedConfig(it).conduct().run() == MemberConfig.Run.RUNNING)
        .findFirst()
        .flatMap(running -> Rule.act(leaderMove.orElseGet(() -> stop(running))));
  }

  private static Step stop(Placement placement) {
    MemberConfig stopped = Situation.issuedConfig(placement).withRun(MemberConfig.Run.STOPPED);
    return new Step.Configure(Step.Purpose.STOP, new TreeMap<>(Map.of(placement.host(), stopped)));
  }

  private static Optional<Decision> clearAlarm(Situation situation) {
    return situation.toleratesAlarm(Situation.CORRUPT)
        ? Rule.act(new Step.ClearAlarm(Situation.CORRUPT))
        : Optional.empty();
  }

  private static Optional<Decision> refuse(Intent.Isolation isolation, Situation situation) {
    return situation
        .wanted()
        .member(isolation.member())
        .flatMap(
            member ->
                Rule.refuse(
                    Problem.of(
                        Code.Q2111,
                        "%s was stopped, because its data differs from that of the other members: %s"
                            .formatted(isolation.member(), isolation.evidence()),
                        "quorate member replace %s %s --with %s"
                            .formatted(
                                situation.wanted().cluster(), isolation.member(), member.host()))));
  }
}
