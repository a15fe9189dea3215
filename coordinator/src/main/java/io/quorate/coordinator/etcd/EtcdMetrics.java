package io.quorate.coordinator.etcd;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Some of a member's own metrics. All count since its process has started.
 *
 * @param walSyncs how long the syncs of the write-ahead log took
 * @param commits how long the commits of the database took
 * @param roundTrips how long the other members took to answer
 */
public record EtcdMetrics(Buckets walSyncs, Buckets commits, Buckets roundTrips) {
  private static final Pattern BUCKET =
      Pattern.compile(
          "le=\"(\\d{1,9}(?:\\.\\d{1,20})?|\\+Inf)\"} (\\d{1,20}(?:\\.\\d{1,20})?(?:e\\+\\d{1,2})?)$");
  private static final int MOST_BUCKETS = 1_000;

  /** Reads the text format of Prometheus. Ignores each line that it does not understand. */
  public static EtcdMetrics parse(String text) {
    return new EtcdMetrics(
        buckets(text, "etcd_disk_wal_fsync_duration_seconds"),
        buckets(text, "etcd_disk_backend_commit_duration_seconds"),
        buckets(text, "etcd_network_peer_round_trip_time_seconds"));
  }

  private static Buckets buckets(String text, String name) {
    SortedMap<Double, Long> upTo = new TreeMap<>();
    text.lines()
        .filter(line -> line.startsWith(name + "_bucket{"))
        .limit(MOST_BUCKETS)
        .map(BUCKET::matcher)
        .filter(Matcher::find)
        .forEach(
            bucket ->
                upTo.merge(
                    Double.parseDouble(bucket.group(1).replace("+Inf", "Infinity")),
                    (long) Math.min(Double.parseDouble(bucket.group(2)), 1e15),
                    Long::sum));
    return new Buckets(upTo);
  }

  /**
   * A histogram.
   *
   * @param upTo for some numbers of seconds, how many measurements were not longer
   */
  public record Buckets(SortedMap<Double, Long> upTo) {
    public Buckets {
      upTo = Collections.unmodifiableSortedMap(new TreeMap<>(upTo));
    }

    public long count() {
      return countUpTo(Double.POSITIVE_INFINITY);
    }

    public long countUpTo(double seconds) {
      return upTo.entrySet().stream()
          .filter(it -> it.getKey() <= seconds)
          .mapToLong(Map.Entry::getValue)
          .max()
          .orElse(0);
    }

    /** The upper bound of the bucket with this percentile, or else the largest finite bound. */
    public double percentile(int percent) {
      double bound = 0;
      for (Map.Entry<Double, Long> bucket : upTo.headMap(Double.POSITIVE_INFINITY).entrySet()) {
        bound = bucket.getKey();
        if (100.0 * bucket.getValue() >= (double) percent * count()) {
          break;
        }
      }
      return bound;
    }
  }
}
