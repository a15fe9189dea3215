package io.quorate.agent.observe;

import io.quorate.common.model.HostReport.Fsync;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures continuously how long an append to a WAL takes on this file system. Every two seconds it
 * appends a small record to a file and syncs the file. It has its own thread, because a sync can
 * hang for as long as the disk does. If it cannot append (disk full, directory missing), there are
 * no measurements, and it tries again after half a minute.
 */
final class FsyncProbe implements AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(2);
  static final Duration AFTER_FAILURE = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(FsyncProbe.class);
  private static final int AN_HOUR_OF_APPENDS = 1_801;

  private final Path path;
  private final ProbeFile file;
  private final LongSupplier nanoTime;
  private final LatencyWindow window = new LatencyWindow(AN_HOUR_OF_APPENDS);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private boolean failing;

  FsyncProbe(Path path, LongSupplier nanoTime) {
    this.path = path;
    this.file = new ProbeFile(path);
    this.nanoTime = nanoTime;
    this.thread = Thread.ofPlatform().daemon().name("fsync-probe").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  Fsync latencies() {
    return window.summary(nanoTime.getAsLong()).withAll(window.all());
  }

  List<Fsync> recentSyncs() {
    return OperationOutcome.DiskReading.SPANS.stream()
        .map(span -> window.summary(nanoTime.getAsLong(), span))
        .toList();
  }

  /** Appends records without a pause, until there are so many or the time is over. */
  static Fsync burst(Path path, int appends, Duration longest, LongSupplier nanoTime)
      throws IOException {
    long begin = nanoTime.getAsLong();
    LatencyWindow window = new LatencyWindow(appends);
    try (ProbeFile file = new ProbeFile(path)) {
      for (int i = 0; i < appends && nanoTime.getAsLong() - begin < longest.toNanos(); i++) {
        file.prepare();
        window.started(nanoTime.getAsLong());
        file.append();
        window.ended(nanoTime.getAsLong());
      }
    }
    long end = nanoTime.getAsLong();
    return window.summary(end, Duration.ofNanos(end - begin));
  }

  /** Appends one record. Returns how long to wait before the next one. */
  Duration append() {
    try {
      file.prepare();
      window.started(nanoTime.getAsLong());
      file.append();
      window.ended(nanoTime.getAsLong());
      if (failing) {
        LOG.info("measuring syncs at {} again", path);
        failing = false;
      }
      return PERIOD;
    } catch (IOException e) {
      window.failed();
      if (!failing && e instanceof NoSuchFileException) {
        // This is normal before the agent has created the directories of the first member.
        LOG.debug("no directory for {} yet", path);
      } else if (!failing) {
        LOG.warn("cannot measure syncs at {}: {}", path, e.toString());
        failing = true;
      }
      remove();
      return AFTER_FAILURE;
    }
  }

  private void run() {
    try {
      Duration wait = append();
      while (!closed.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
        wait = append();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      remove();
    }
  }

  private void remove() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("cannot remove {}: {}", path, e.toString());
    }
  }

  /**
   * Tells the thread to end, and does not wait for it. The thread removes its file when its current
   * append has ended.
   */
  @Override
  public void close() {
    closed.countDown();
  }

  /** Returns whether the thread has removed its file and ended. */
  boolean hasEnded() {
    return !thread.isAlive();
  }

  /**
   * Waits until the thread has removed its file. Needed only if the whole process is about to end.
   */
  void awaitRemoved(Duration patience) throws InterruptedException {
    thread.join(patience);
  }
}
