package io.quorate.coordinator.plan.rule;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Chooses the new leader before the present one is stopped or removed. Etcd would elect one by
 * itself, but writes would fail until then.
 *
 * <p>The new leader must be a healthy voter. Among several, the one with the smallest lag is taken,
 * because etcd waits until the new leader has all entries.
 */
final class LeaderTransfer {
  private LeaderTransfer() {}

  static Optional<Step> moveAway(
      Situation situation, MemberName from, Collection<MemberName> candidates) {
    return situation.voters().stream()
        .filter(v -> situation.nameOf(v).filter(candidates::contains).isPresent())
        .filter(
            v ->
                situation
                    .nameOf(v)
                    .filter(n -> !n.equals(from) && !situation.isIsolated(n))
                    .isPresent())
        .filter(situation::healthy)
        .min(
            Comparator.comparing(
                    (EtcdView.Member v) ->
                        situation.nameOf(v).flatMap(situation::lag).orElse(Long.MAX_VALUE))
                .thenComparing(EtcdView.Member::name))
        .map(v -> new Step.MoveLeader(from, situation.nameOf(v).orElseThrow(), v.id()));
  }
}
