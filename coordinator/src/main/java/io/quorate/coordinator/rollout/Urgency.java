package io.quorate.coordinator.rollout;

import java.time.Duration;

/**
 * How soon a cluster needs its next turn, the most urgent last. Each turn asks all members, and the
 * coordinator cannot do that for thousands of clusters every few seconds.
 */
enum Urgency {
  /** The cluster is healthy, and its agents will report if that changes. */
  ROUTINE(4),
  /** The cluster is not known to be healthy, or one of its hosts has reported a change. */
  ATTENTION(10),
  /** An agent has just reported that its member is not healthy, or has disconnected. */
  TROUBLE(10),
  /** A running rollout waits. Its connections to the members stay open, so its turns are cheap. */
  ROLLOUT(50),
  /** A step was executed, an operation has ended, or an operator has requested something. */
  IMMEDIATE(Integer.MAX_VALUE);

  private final int turnsPerSecond;

  /**
   * @param turnsPerSecond for all clusters together
   */
  Urgency(int turnsPerSecond) {
    this.turnsPerSecond = turnsPerSecond;
  }

  long nanosBetweenTurns() {
    return Duration.ofSeconds(1).toNanos() / turnsPerSecond;
  }

  boolean isAtLeast(Urgency other) {
    return compareTo(other) >= 0;
  }

  Urgency orHigher(Urgency other) {
    return isAtLeast(other) ? this : other;
  }
}
