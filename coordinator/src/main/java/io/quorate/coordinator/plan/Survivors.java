package io.quorate.coordinator.plan;

import io.quorate.common.model.MemberName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the members whose data a cluster can continue with after it has lost its quorum.
 *
 * <p>Only voters that still answer are candidates, because the others may have lost their data. The
 * member with the newest log comes first: by the term of its last entry, then by the index. A write
 * that was acknowledged is on a majority of the voters, so the newest log has it most likely.
 */
public final class Survivors {
  private Survivors() {}

  /** All candidates, the one with the newest log first. */
  public static List<EtcdView.Endpoint> ranked(Situation situation) {
    return situation.seen().etcd().endpoints().stream()
        .filter(e -> e.status().isPresent())
        .filter(e -> !e.status().get().learner() && !situation.isIsolated(e.member()))
        .sorted(
            Comparator.comparing((EtcdView.Endpoint e) -> raft(e).term())
                .thenComparing(e -> raft(e).index())
                .reversed())
        .toList();
  }

  public static EtcdView.Raft raft(EtcdView.Endpoint endpoint) {
    return endpoint.status().orElseThrow().raft();
  }

  /** The lineage of the member's data, as its host reports it. */
  public static Optional<String> lineage(MemberName survivor, Situation situation) {
    return situation.seen().placements(survivor).stream()
        .flatMap(p -> p.report().stream())
        .map(r -> r.data().lineage())
        .filter(l -> !l.isEmpty())
        .findFirst();
  }
}
