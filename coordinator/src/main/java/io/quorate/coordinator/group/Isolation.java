package io.quorate.coordinator.group;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides when the active coordinator steps down because most agents cannot reach it, although it
 * reaches the store.
 *
 * <p>The agents may simply be off, and then no other coordinator does better. So each coordinator
 * steps down only once, until it has been connected with most of them again.
 */
public final class Isolation {
  /**
   * The first agents need up to half a minute to leave a frozen coordinator and to find this one.
   */
  static final Duration PATIENCE = Duration.ofSeconds(45);

  private final LongSupplier nanos;
  private boolean hasSteppedDown;
  private long lastProgress;
  private long lastConnected;

  public Isolation(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void termBegins() {
    lastProgress = nanos.getAsLong();
    lastConnected = 0;
  }

  public boolean mustStepDown(long connected, long joined, boolean hasSuccessor) {
    boolean reachesEnough = 2 * connected >= joined;
    if (reachesEnough || connected > lastConnected) {
      lastProgress = nanos.getAsLong();
    }
    lastConnected = connected;
    boolean stepsDown =
        hasSuccessor && !hasSteppedDown && nanos.getAsLong() - lastProgress >= PATIENCE.toNanos();
    hasSteppedDown = stepsDown || (hasSteppedDown && !reachesEnough);
    return stepsDown;
  }
}
