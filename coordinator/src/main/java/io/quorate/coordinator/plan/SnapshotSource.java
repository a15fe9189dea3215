package io.quorate.coordinator.plan;

import io.quorate.coordinator.spec.ClusterSpec;
import java.util.Optional;

/**
 * Chooses the member from which a snapshot is saved.
 *
 * <p>The member must be healthy, its host connected, and its data at most {@code maximumLag}
 * entries behind the leader: a backup must not silently miss recent writes. Followers come before
 * the leader, because saving a snapshot slows its member down.
 */
public final class SnapshotSource {
  private SnapshotSource() {}

  public static Optional<ClusterSpec.Member> of(Situation situation) {
    long maximumLag = situation.wanted().rollout().gates().maximumLag();
    return situation.inUpdateOrder().stream()
        .filter(m -> situation.healthy(m.name()) && situation.isVoter(m.name()))
        .filter(m -> situation.connected(m.host()) && !situation.isIsolated(m.name()))
        .filter(m -> situation.lag(m.name()).filter(lag -> lag <= maximumLag).isPresent())
        .min(java.util.Comparator.comparing(m -> situation.isLeader(m.name())));
  }
}
