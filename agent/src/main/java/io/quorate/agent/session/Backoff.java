package io.quorate.agent.session;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Decides how long the agent waits before it tries to connect again. The limit for a round through
 * all coordinators starts at 100 ms and doubles after each wait, up to 5 s. Each wait is a random
 * time between half of the limit and the whole limit, so that the agents do not all come back at
 * the same moment.
 *
 * <p>Thousands of agents would still try more often than a coordinator can answer, and then hardly
 * any handshake would complete. So the coordinator tells its agents how long it needs for all their
 * handshakes, and they spread their attempts over this time.
 */
final class Backoff {
  private static final long FIRST_MILLIS = 100;
  private static final long LAST_MILLIS = 5_000;
  private static final long LONGEST_SPREAD_MILLIS = 60_000;
  private static final long FAILOVER_MILLIS = 11_000;

  private final RandomGenerator random;
  private long ceiling = FIRST_MILLIS;
  private long spread;
  private long spreadCeiling;

  Backoff(RandomGenerator random) {
    this.random = random;
  }

  void spreadOver(long millis) {
    spread = Math.clamp(millis, 0, LONGEST_SPREAD_MILLIS);
  }

  /**
   * The first wait after a stream has ended, which may have happened to all agents. In a large
   * fleet, the wait also gives the next coordinator time to start.
   */
  Duration afterLostStream() {
    spreadCeiling = spread / 8;
    return Duration.ofMillis(Math.min(2 * spread, FAILOVER_MILLIS) + random.nextLong(spread + 1));
  }

  /** The wait after an attempt that has failed. */
  Duration next(int coordinators) {
    long limit = Math.max(ceiling / coordinators, spreadCeiling);
    ceiling = Math.min(LAST_MILLIS, ceiling * 2);
    spreadCeiling = Math.min(spread / 3, spreadCeiling * 2);
    return Duration.ofMillis(limit / 2 + random.nextLong(limit / 2 + 1));
  }

  /** Starts again with the shortest wait, because a coordinator has accepted the agent. */
  void reset() {
    spreadCeiling = 0;
    ceiling = FIRST_MILLIS;
  }

  /** Continues with the longest wait, because a coordinator has refused the agent. */
  void useLongestWait() {
    ceiling = LAST_MILLIS;
  }
}
