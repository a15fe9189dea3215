package io.quorate.coordinator.service.context;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Setting;
import io.quorate.coordinator.spec.ClusterSpec;

/**
 * Protects the cluster that is the coordinators' store. While it has no quorum, no coordinator
 * could finish or undo a change.
 */
public final class StoreCluster {

  private StoreCluster() {}

  /** Refuses a specification with which the cluster would need a coordinator to serve again. */
  public static void requireSuitable(ClusterSpec spec) {
    if (spec.isWatched() || spec.http().isPresent()) {
      throw unsuitable(spec, "must be managed by Quorate, and use https");
    }
    if (spec.members().size() < 3) {
      throw unsuitable(spec, "needs at least three members");
    }
    if (spec.policies().afterPowerLoss() != MemberConfig.AfterPowerLoss.MAJORITY) {
      throw unsuitable(spec, "needs 'afterPowerLoss: majority'");
    }
    if (spec.certificates().validity().toDays() < 30) {
      throw unsuitable(spec, "needs certificates that are valid for at least 30 days");
    }
    if (String.valueOf(spec.settings().get("auto-compaction-retention")).matches("0+[a-z]*")) {
      throw unsuitable(spec, "needs automatic compaction");
    }
    requireAtLeast(spec, "max-txn-ops", 128);
    requireAtLeast(spec, "max-request-bytes", 1536 << 10);
    requireAtLeast(spec, "quota-backend-bytes", 128 << 20);
  }

  private static void requireAtLeast(ClusterSpec spec, String setting, long least) {
    if (spec.settings().get(setting) instanceof Setting.Whole(long value) && value < least) {
      throw unsuitable(spec, "needs %s of at least %d".formatted(setting, least));
    }
  }

  private static QuorateException unsuitable(ClusterSpec spec, String need) {
    return Problem.of(
            Code.Q1327,
            "as the store of the coordinators, %s %s".formatted(spec.cluster(), need),
            "change its cluster file")
        .withState("nothing was changed")
        .asException();
  }

  static QuorateException refusal(ClusterName cluster) {
    return Problem.of(
            Code.Q1327,
            "%s is the store of the coordinators, which cannot work without it".formatted(cluster),
            "first move their state: quorate-coordinator migrate --to sqlite")
        .withState("nothing was changed")
        .asException();
  }
}
