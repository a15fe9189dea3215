package io.quorate.coordinator.plan;

import io.quorate.common.model.Setting;
import io.quorate.coordinator.spec.ClusterSpec;

/**
 * The quota of a member's database. etcd 3.6 and later reports it. For older versions it is the
 * value in the cluster file, or etcd's default.
 */
public final class Quotas {
  public static final String SETTING = "quota-backend-bytes";
  private static final long DEFAULT_OF_ETCD = 2L << 30;

  private static final double NEARLY_FULL = 0.95;

  private Quotas() {}

  public static boolean isNearlyFull(EtcdView.Database database, ClusterSpec wanted) {
    return database.bytes() > of(database, wanted) * NEARLY_FULL;
  }

  public static long of(EtcdView.Database database, ClusterSpec wanted) {
    if (database.quotaBytes() > 0) {
      return database.quotaBytes();
    }
    return wanted.settings().get(SETTING) instanceof Setting.Whole(long bytes) && bytes > 0
        ? bytes
        : DEFAULT_OF_ETCD;
  }
}
