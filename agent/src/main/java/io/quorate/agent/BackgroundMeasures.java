package io.quorate.agent;

import io.quorate.agent.discover.ForeignMembers;
import io.quorate.agent.etcd.DataPlaces;
import io.quorate.agent.host.Layout;
import io.quorate.agent.observe.HostObserver;
import io.quorate.agent.observe.WatchedDirectory;
import io.quorate.agent.observe.WatchedDirectory.Purpose;
import io.quorate.agent.operate.Disks;
import io.quorate.agent.reconcile.HostMeasures;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.HostReport.Disk;
import io.quorate.common.model.HostReport.Load;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disks and the load of the host in a thread of its own, because even a request for
 * the free space of a file system can hang for as long as its disk hangs. Reports contain the
 * latest measurement. The disks are left out if their measurement is older than {@link #TOO_OLD}.
 * The load is always reported.
 */
public final class BackgroundMeasures implements HostMeasures, Disks, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundMeasures.class);
  static final Duration PERIOD = Duration.ofSeconds(5);
  static final long TOO_OLD = Duration.ofSeconds(30).toNanos();

  private final HostObserver observer;
  private final Layout layout;
  private final LongSupplier nanoTime;
  private final Semaphore wake = new Semaphore(0);
  private final Thread thread;
  private volatile Set<WatchedDirectory> wanted = Set.of();
  private volatile Supplier<List<ForeignMembers.Directory>> foreign = List::of;
  private volatile Seen seen;
  private volatile boolean closed;

  private record Seen(long at, List<Disk> disks, Load load) {}

  /** Takes over the observer, and closes it at the end. */
  public BackgroundMeasures(HostObserver observer, Layout layout) {
    this(observer, layout, System::nanoTime);
  }

  BackgroundMeasures(HostObserver observer, Layout layout, LongSupplier nanoTime) {
    this.observer = observer;
    this.layout = layout;
    this.nanoTime = nanoTime;
    this.seen = new Seen(nanoTime.getAsLong(), List.of(), new Load(0, 0, 0));
    this.thread = Thread.ofPlatform().daemon().name("measures").start(this::run);
  }

  @Override
  public List<Disk> disks(List<MemberConfig> members) {
    Set<ClusterName> managed =
        members.stream().map(member -> member.id().cluster()).collect(Collectors.toSet());
    Set<WatchedDirectory> directories =
        Stream.concat(
                members.stream()
                    .filter(member -> member.conduct().run() != MemberConfig.Run.RETIRED)
                    .flatMap(this::directories),
                foreign.get().stream()
                    .filter(directory -> !managed.contains(directory.cluster()))
                    .map(BackgroundMeasures::foreignDirectory))
            .collect(Collectors.toSet());
    if (!directories.equals(wanted)) {
      wanted = directories;
      wake.release();
    }
    Seen last = seen;
    return nanoTime.getAsLong() - last.at > TOO_OLD
        ? List.of()
        : last.disks.stream().filter(disk -> isOf(disk, directories)).toList();
  }

  @Override
  public Load load() {
    return seen.load;
  }

  @Override
  public List<OperationOutcome.DiskReading> readings() {
    return observer.readings();
  }

  @Override
  public HostReport.Fsync measure(Path directory, int appends, Duration longest)
      throws IOException {
    return observer.measure(directory, appends, longest);
  }

  /** Also measures the disks of members that Quorate does not manage. */
  void measure(Supplier<List<ForeignMembers.Directory>> directories) {
    foreign = directories;
  }

  private static WatchedDirectory foreignDirectory(ForeignMembers.Directory directory) {
    return new WatchedDirectory(
        directory.cluster(),
        directory.isLog() ? Purpose.FOREIGN_WAL : Purpose.DATA,
        directory.path());
  }

  private Stream<WatchedDirectory> directories(MemberConfig member) {
    DataPlaces places = DataPlaces.of(member, layout);
    return Stream.of(
        new WatchedDirectory(member.id().cluster(), Purpose.DATA, places.data()),
        new WatchedDirectory(member.id().cluster(), Purpose.WAL, places.named()),
        new WatchedDirectory(member.id().cluster(), Purpose.SCRATCH, layout.scratch()));
  }

  private static boolean isOf(Disk disk, Set<WatchedDirectory> directories) {
    return directories.stream()
        .anyMatch(
            d -> d.cluster().equals(disk.cluster()) && d.path().toString().equals(disk.path()));
  }

  private void run() {
    try {
      while (!closed) {
        wake.tryAcquire(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        wake.drainPermits();
        look();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      observer.close();
    }
  }

  /**
   * If a measurement fails or hangs, the previous one stays until it is too old for {@link #disks}.
   */
  private void look() {
    try {
      observer.watch(wanted);
      List<Disk> disks = observer.disks();
      seen = new Seen(nanoTime.getAsLong(), disks, observer.load());
    } catch (RuntimeException e) {
      LOG.warn("cannot look at the host", e);
    }
  }

  /** Waits for the probes to remove their files, but not long for a disk that hangs. */
  @Override
  public void close() {
    closed = true;
    wake.release();
    try {
      thread.join(HostObserver.LONGEST_CLOSE.plusSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
