package io.quorate.coordinator;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Ends the process if the coordinator cannot be closed, for example because a network thread hangs.
 * That loses nothing, like any crash, and systemd starts a new process if one is wanted.
 */
final class CloseDeadline {
  private static final int SECONDS = 20;

  private CloseDeadline() {}

  static void run(Runnable close) {
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      ScheduledFuture<?> halt = timer.schedule(CloseDeadline::halt, SECONDS, TimeUnit.SECONDS);
      try {
        close.run();
      } finally {
        halt.cancel(false);
      }
    }
  }

  private static void halt() {
    // Not through the log: the thread that hangs may hold its lock.
    System.err.printf(
        "ERROR Q1308: the coordinator did not close within %d s; the process ends%n", SECONDS);
    Runtime.getRuntime().halt(1);
  }
}
