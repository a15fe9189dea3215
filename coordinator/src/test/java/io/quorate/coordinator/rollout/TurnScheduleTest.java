package io.quorate.coordinator.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TurnScheduleTest {
  private static final long SECOND = 1_000_000_000;

  /** A monotonic clock can have any value, and can overflow. */
  private final long now = Math.subtractExact(Long.MAX_VALUE, SECOND);

  private final TurnSchedule schedule = new TurnSchedule();

  private long waitOfAnotherCluster(Urgency urgency) {
    return schedule.new Reservations().timeUntilTurn(urgency, now);
  }

  private void enqueue(int clusters, Urgency urgency) {
    IntStream.range(0, clusters).forEach(i -> waitOfAnotherCluster(urgency));
  }

  @Test
  void thousandsOfClustersDoNotDelayMoreUrgentOnes() {
    for (Urgency urgency : Urgency.values()) {
      assertEquals(0, waitOfAnotherCluster(urgency));
      enqueue(3_000, urgency);
    }
    assertEquals(0, waitOfAnotherCluster(Urgency.IMMEDIATE));
  }

  @Test
  void healthyClustersTakeFourTurnsInASecond() {
    enqueue(3_000, Urgency.ROUTINE);
    assertEquals(750 * SECOND, waitOfAnotherCluster(Urgency.ROUTINE));
  }

  @Test
  void aClusterDoesNotWaitLongerBecauseItBecomesMoreUrgent() {
    enqueue(4, Urgency.ROUTINE);
    TurnSchedule.Reservations cluster = schedule.new Reservations();
    assertEquals(SECOND, cluster.timeUntilTurn(Urgency.ROUTINE, now));
    enqueue(1_000, Urgency.TROUBLE);
    assertEquals(SECOND, cluster.timeUntilTurn(Urgency.TROUBLE, now));
  }

  @Test
  void aHostThatReportsChangesWithoutEndHasOnlyOneReservationInEachQueue() {
    TurnSchedule.Reservations hostile = schedule.new Reservations();
    for (int i = 0; i < 1_000; i++) {
      Stream.of(Urgency.values()).forEach(urgency -> hostile.timeUntilTurn(urgency, now));
    }
    Stream.of(Urgency.values())
        .forEach(urgency -> assertTrue(waitOfAnotherCluster(urgency) < SECOND));
    assertEquals(0, hostile.timeUntilTurn(Urgency.ROUTINE, now + 2 * SECOND));
  }
}
