package io.quorate.agent.observe;

import io.quorate.common.model.HostReport.Fsync;
import io.quorate.common.model.HostReport.Histogram;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Records how long appends take. {@link #summary} has exact percentiles of the last minute. {@link
 * #all} counts all appends that have ended, grouped by how long they took.
 *
 * <p>If the current append has taken a second or more, the summary includes it with the time that
 * it has taken so far. Otherwise a disk that hangs would look fast, because its slow append does
 * not end.
 */
final class LatencyWindow {
  private static final long SPAN = Duration.ofMinutes(1).toNanos();
  private static final long HANGING = Duration.ofSeconds(1).toNanos();

  private final long[] endedAt;
  private final long[] nanos;
  private int next;
  private int filled;
  private boolean underWay;
  private long startedAt;
  private final long[] counts = new long[Histogram.BOUNDS_MICROS.size() + 1];
  private long sumMicros;

  /**
   * @param capacity at least the highest possible number of appends in the longest time that is
   *     asked for
   */
  LatencyWindow(int capacity) {
    endedAt = new long[capacity];
    nanos = new long[capacity];
  }

  synchronized void started(long now) {
    underWay = true;
    startedAt = now;
  }

  synchronized void ended(long now) {
    underWay = false;
    endedAt[next] = now;
    nanos[next] = now - startedAt;
    next = (next + 1) % nanos.length;
    filled = Math.min(filled + 1, nanos.length);
    count(TimeUnit.NANOSECONDS.toMicros(now - startedAt));
  }

  private void count(long micros) {
    counts[bucket(micros)]++;
    sumMicros += micros;
  }

  private static int bucket(long micros) {
    return (int) Histogram.BOUNDS_MICROS.stream().filter(bound -> micros > bound).count();
  }

  synchronized Histogram all() {
    return Arrays.stream(counts).sum() == 0
        ? Histogram.none()
        : new Histogram(Arrays.stream(counts).boxed().toList(), sumMicros);
  }

  /** Discards the current append. A failed append says nothing about the speed of the disk. */
  synchronized void failed() {
    underWay = false;
  }

  Fsync summary(long now) {
    return summarize(recent(now, SPAN));
  }

  /** The same for another time. Its histogram counts only the appends of this time. */
  Fsync summary(long now, Duration span) {
    long[] recent = recent(now, span.toNanos());
    long[] recentCounts = new long[counts.length];
    Arrays.stream(recent)
        .forEach(each -> recentCounts[bucket(TimeUnit.NANOSECONDS.toMicros(each))]++);
    long sum = TimeUnit.NANOSECONDS.toMicros(Arrays.stream(recent).sum());
    return summarize(recent)
        .withAll(new Histogram(Arrays.stream(recentCounts).boxed().toList(), sum));
  }

  private synchronized long[] recent(long now, long span) {
    long[] recent = new long[filled + 1];
    int count = 0;
    for (int i = 0; i < filled; i++) {
      if (now - endedAt[i] <= span) {
        recent[count++] = nanos[i];
      }
    }
    if (underWay && now - startedAt >= HANGING) {
      recent[count++] = now - startedAt;
    }
    return Arrays.copyOf(recent, count);
  }

  private static Fsync summarize(long[] nanos) {
    if (nanos.length == 0) {
      return Fsync.none();
    }
    Arrays.sort(nanos);
    return new Fsync(
        nanos.length,
        percentile(nanos, 50),
        percentile(nanos, 90),
        percentile(nanos, 99),
        percentile(nanos, 100));
  }

  /** Uses the nearest rank, so the result is always a latency that was really measured. */
  private static long percentile(long[] sorted, int percent) {
    int rank = Math.ceilDiv(percent * sorted.length, 100);
    return TimeUnit.NANOSECONDS.toMicros(sorted[rank - 1]);
  }
}
