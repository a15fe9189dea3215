package io.quorate.coordinator.group;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.LoggerFactory;

/** Work that is repeated, also after it has failed. */
public interface Repeated {

  void run() throws IOException;

  /** Runs the work now and after each pause. Logs a failure only if its reason is new. */
  static void on(ScheduledExecutorService timer, Duration pause, String what, Repeated work) {
    AtomicReference<String> reported = new AtomicReference<>("");
    Runnable attempt =
        () -> {
          try {
            work.run();
            reported.set("");
          } catch (IOException | RuntimeException | Error e) {
            if (!e.toString().equals(reported.getAndSet(e.toString()))) {
              LoggerFactory.getLogger(Repeated.class)
                  .warn("cannot {} at the moment: {}", what, e.toString());
            }
          }
        };
    var unused = timer.scheduleWithFixedDelay(attempt, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
  }
}
