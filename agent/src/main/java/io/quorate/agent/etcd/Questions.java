package io.quorate.agent.etcd;

import java.time.Duration;
import java.util.List;

/** Questions to several members at the same time, each on a thread of its own. */
public final class Questions {
  private Questions() {}

  /**
   * Waits until all members have answered, but not longer than the limit for all of them together:
   * a member may answer as slowly as it likes.
   */
  public static void await(List<Thread> questions, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    try {
      for (Thread question : questions) {
        if (!question.join(Duration.ofNanos(Math.max(1, end - System.nanoTime())))) {
          question.interrupt(); // closes the socket on which the thread waits
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
