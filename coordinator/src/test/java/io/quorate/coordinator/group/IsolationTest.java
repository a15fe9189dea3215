package io.quorate.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IsolationTest {
  private long nanos;
  private final Isolation isolation = new Isolation(() -> nanos);

  private boolean later(int connected, boolean hasSuccessor) {
    nanos += Isolation.PATIENCE.toNanos();
    return isolation.mustStepDown(connected, 10, hasSuccessor);
  }

  @Test
  void aCoordinatorStepsDownOnceForEachLossOfMostAgents() {
    for (int loss = 0; loss < 2; loss++) {
      assertFalse(later(5, true));
      assertFalse(later(4, false));
      assertTrue(later(4, true));
      isolation.termBegins();
      assertFalse(later(0, true));
    }
  }

  @Test
  void itStaysWhileMoreAgentsArrive() {
    assertFalse(later(1, true));
    assertFalse(later(2, true));
    assertTrue(later(2, true));
  }
}
