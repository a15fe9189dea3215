package io.quorate.coordinator.plan.rule;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.DatabaseWork;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Quotas;
import io.quorate.coordinator.plan.Rule;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.spec.ClusterSpec;
import java.util.Comparator;
import java.util.Optional;

@Explanation(
    does =
        """
        Applies while a maintenance of the databases is requested.
        1. Compact the history.
        2. Defragment one member after the other: the followers first, and the leader after
           leadership has moved. A member must not be more than `maximumLag` entries behind. If a
           member does not confirm its defragmentation, it is asked once more, and no other member
           begins. After that the maintenance has failed.
        3. Clear the alarms. If a database is still nearly full, the maintenance has failed instead.
        """,
    why =
        """
        A member does not serve while it is defragmented, so the gates treat that like a restart. The
        leader would stall all writes, and nobody would elect another one. Some releases corrupt a
        member that catches up at the same time.
        """)
final class DatabaseRule implements Rule {
  private static final int MOST_ATTEMPTS = 2;

  @Override
  public Optional<Decision> decide(Situation situation) {
    return situation
        .intent()
        .databaseWork()
        .flatMap(
            work ->
                work.keptRevisions()
                    .flatMap(kept -> Rule.act(new Step.Compact(kept)))
                    .or(
                        () ->
                            next(work, situation)
                                .flatMap(member -> defragment(member, work, situation)))
                    .or(
                        () ->
                            work.alarms().stream()
                                .findFirst()
                                .flatMap(kind -> clear(kind, situation))));
  }

  private static Optional<MemberName> next(DatabaseWork work, Situation situation) {
    return work.unconfirmed()
        .or(
            () ->
                work.toDefragment().stream()
                    .filter(situation::isVoter)
                    .min(Comparator.comparing(situation::isLeader)));
  }

  private static Optional<Decision> defragment(
      MemberName member, DatabaseWork work, Situation situation) {
    ClusterName cluster = situation.wanted().cluster();
    if (work.attempts() >= MOST_ATTEMPTS) {
      return Rule.fail(
          Problem.of(
              Code.Q3304,
              "%s has not confirmed its defragmentation".formatted(member),
              "quorate events %1$s; quorate logs %1$s %2$s".formatted(cluster, member)));
    }
    long maximumLag = situation.wanted().rollout().gates().maximumLag();
    if (situation.lag(member).filter(lag -> lag <= maximumLag).isEmpty()) {
      return Rule.hold(
          Problem.of(
              Code.Q3004,
              "%s is defragmented only after it has caught up with the leader".formatted(member)));
    }
    Optional<Step> leaderMove =
        situation.isLeader(member)
            ? LeaderTransfer.moveAway(situation, member, situation.voterNames())
            : Optional.empty();
    return Rule.act(leaderMove.orElseGet(() -> new Step.Defragment(member)));
  }

  private static Optional<Decision> clear(String kind, Situation situation) {
    return situation.voterNames().stream()
        .filter(member -> kind.equals(Situation.NOSPACE))
        .flatMap(member -> stillFull(member, situation).stream())
        .findFirst()
        .map(Rule::fail)
        .orElseGet(() -> Rule.act(new Step.ClearAlarm(kind)));
  }

  /** The next writes would raise the alarm again. */
  private static Optional<Problem> stillFull(MemberName member, Situation situation) {
    ClusterSpec wanted = situation.wanted();
    return situation
        .database(member)
        .filter(database -> Quotas.isNearlyFull(database, wanted))
        .map(
            database ->
                Problem.of(
                        Code.Q2104,
                        "without any history, the database of %s still has %d MiB, and its quota is %d MiB"
                            .formatted(
                                member, database.bytes() >> 20, Quotas.of(database, wanted) >> 20))
                    .withRemedy(
                        "delete keys, or raise quota-backend-bytes in the file and apply it with --accept alarm.nospace")
                    .withRemedy("then: quorate alarm clear " + wanted.cluster()));
  }
}
