package io.quorate.coordinator.plan.rule;

import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Rule;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.time.Duration;
import java.util.Optional;

/**
 * Saves a snapshot before a change that cannot be undone, unless there is a verified one that is
 * not older than {@code snapshotAge}.
 *
 * <p>If no healthy member has a connected host, the change goes on without a snapshot. It may be
 * the change that repairs the cluster.
 */
final class SafetySnapshot {
  private SafetySnapshot() {}

  static Optional<Decision> saveIfNeeded(Situation situation) {
    Duration maximumAge = situation.wanted().rollout().gates().snapshotAge();
    boolean hasRecentOne =
        situation.intent().snapshots().stream()
            .filter(Intent.SnapshotInfo::verified)
            .anyMatch(s -> situation.timeSince(s.at()).compareTo(maximumAge) <= 0);
    if (hasRecentOne || maximumAge.isZero()) {
      return Optional.empty();
    }
    return situation.inUpdateOrder().stream()
        .filter(m -> situation.healthy(m.name()) && situation.connected(m.host()))
        .filter(m -> !situation.isIsolated(m.name()))
        .findFirst()
        .flatMap(m -> Rule.act(new Step.SaveSnapshot(m.name(), m.host())));
  }
}
