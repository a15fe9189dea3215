package io.quorate.coordinator.rollout;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/**
 * Limits how many turns all clusters together take in a second. Each {@link Urgency} has its own
 * queue, so clusters never wait for less urgent ones. All times are nanoseconds of a monotonic
 * clock.
 */
final class TurnSchedule {
  private final Map<Urgency, Long> nextFree = new EnumMap<>(Urgency.class);

  /** The queues of this urgency and of the lower ones begin at this time. */
  synchronized void postpone(Urgency urgency, long until) {
    EnumSet.range(Urgency.ROUTINE, urgency).forEach(queue -> nextFree.put(queue, until));
  }

  private synchronized long reserve(Urgency urgency, long now) {
    long time = now + Math.max(0, nextFree.getOrDefault(urgency, now) - now);
    nextFree.put(urgency, time + urgency.nanosBetweenTurns());
    return time;
  }

  /**
   * The reservations of one cluster, at most one in each queue. The cluster keeps a reservation
   * while it takes other turns. Otherwise a single host could make a queue as long as it likes.
   */
  final class Reservations {
    private final Map<Urgency, Long> times = new EnumMap<>(Urgency.class);

    /**
     * Returns 0 if the cluster may take a turn now, and otherwise how long it must wait. The less
     * urgent queues count too, because they may be shorter.
     */
    long timeUntilTurn(Urgency urgency, long now) {
      long shortest = Long.MAX_VALUE;
      for (Urgency queue : List.copyOf(EnumSet.range(Urgency.ROUTINE, urgency)).reversed()) {
        long left = times.computeIfAbsent(queue, it -> reserve(it, now)) - now;
        if (left <= 0) {
          times.remove(queue);
          return 0;
        }
        shortest = Math.min(shortest, left);
      }
      return shortest;
    }
  }
}
