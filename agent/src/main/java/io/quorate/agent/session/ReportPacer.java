package io.quorate.agent.session;

import java.time.Duration;

/**
 * Decides when a report is due: {@link #GATHER} after the first change, so that one report contains
 * all changes that come together, and at least once in each interval. All times are nanoseconds of
 * a monotonic clock.
 */
final class ReportPacer {
  static final Duration GATHER = Duration.ofMillis(50);

  private long interval;
  private boolean changed;
  private long changedAt;
  private long sentAt;

  ReportPacer(int intervalMillis, long now) {
    useInterval(intervalMillis);
    this.changed = true; // the coordinator has no report yet
    this.changedAt = now - GATHER.toNanos();
    this.sentAt = now;
  }

  void useInterval(int millis) {
    interval = Duration.ofMillis(Math.clamp(millis, 200, 60_000)).toNanos();
  }

  /** How late a regular report may be. */
  long toleranceMillis() {
    return Duration.ofNanos(interval).toMillis() / 20;
  }

  void change(long now) {
    if (!changed) {
      changed = true;
      changedAt = now;
    }
  }

  boolean due(long now) {
    return now - sentAt >= interval || (changed && now - changedAt >= GATHER.toNanos());
  }

  void sent(long now) {
    changed = false;
    sentAt = now;
  }
}
