package io.quorate.agent.observe;

import io.quorate.agent.observe.HostCounters.DeviceNumber;
import io.quorate.agent.observe.WatchedDirectory.Purpose;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostReport.Disk;
import io.quorate.common.model.HostReport.Fsync;
import io.quorate.common.model.HostReport.Load;
import io.quorate.common.model.HostReport.Rates;
import io.quorate.common.model.HostReport.Space;
import io.quorate.common.model.OperationOutcome.DiskReading;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the host: its disks, processors and memory.
 *
 * <ul>
 *   <li>Rates of disks cover the time between the last two samples (see {@link DiskRates}). The
 *       processor use covers the time since the previous call of {@link #load}.
 *   <li>The observer finds out only once a minute on which file system and disk a directory is.
 *   <li>All times come from a monotonic clock. Otherwise a disk could look busy because somebody
 *       has set the clock.
 * </ul>
 */
public final class HostObserver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostObserver.class);
  private static final long PLACES_KEPT = Duration.ofMinutes(1).toNanos();

  private static final int MEASUREMENTS_AT_ONCE = 4;

  /** How long {@link #close} waits for a disk that hangs. */
  public static final Duration LONGEST_CLOSE = Duration.ofSeconds(5);

  private static final Comparator<WatchedDirectory> ORDER =
      Comparator.comparing(WatchedDirectory::cluster).thenComparing(WatchedDirectory::purpose);

  private final String serviceManager;
  private final LongSupplier nanoTime;
  private final Path proc;
  private final BlockDevices devices;
  private final Supplier<HostCounters> counters;
  private final Set<Integer> measuring = ConcurrentHashMap.newKeySet();
  private final DiskRates rates = new DiskRates();
  private final Map<WatchedDirectory, Place> places = new HashMap<>();
  private final Map<Path, FsyncProbe> probes = new HashMap<>();

  /** Told to end, but their files may still exist. */
  private final List<FsyncProbe> endingProbes = new ArrayList<>();

  private List<WatchedDirectory> watched = List.of();
  private @Nullable HostCounters loaded;
  private HostCounters.@Nullable Cpu cpuBefore;
  private double cpuRatio;

  /** Where a directory is, how many free inodes it has, and when the observer found this out. */
  private record Place(long lookedUp, Location location, long freeInodes) {}

  /**
   * @param serviceManager the name in {@link HostFacts}: {@code systemd} or {@code supervised}
   */
  public HostObserver(String serviceManager) {
    this(serviceManager, System::nanoTime, Path.of("/proc"), Path.of("/sys"), OshiCounters::new);
  }

  HostObserver(
      String serviceManager,
      LongSupplier nanoTime,
      Path proc,
      Path sys,
      Supplier<HostCounters> counters) {
    this.serviceManager = serviceManager;
    this.nanoTime = nanoTime;
    this.proc = proc;
    this.devices = new BlockDevices(sys);
    this.counters = counters;
  }

  public HostFacts facts() {
    return HostFactsReader.read(proc, serviceManager);
  }

  /** Returns the addresses at which other hosts may reach this host. */
  public static List<String> addresses() {
    return HostFactsReader.addresses();
  }

  /**
   * Watches these directories from now on, and no others. Measures syncs in the file system of each
   * WAL directory.
   */
  public synchronized void watch(Set<WatchedDirectory> directories) {
    watched = directories.stream().sorted(ORDER).toList();
    places.keySet().retainAll(directories);
    Map<Path, FsyncProbe> unwanted = new HashMap<>(probes);
    for (WatchedDirectory directory : watched) {
      if (directory.purpose() == Purpose.WAL) {
        Path path = probePath(directory);
        if (unwanted.remove(path) == null) {
          FsyncProbe probe = new FsyncProbe(path, nanoTime);
          probes.put(path, probe);
          probe.start();
        }
      }
    }
    endingProbes.removeIf(FsyncProbe::hasEnded);
    unwanted.forEach(
        (path, probe) -> {
          probe.close();
          probes.remove(path);
          endingProbes.add(probe);
        });
  }

  public synchronized List<Disk> disks() {
    return observe(this::disk);
  }

  /** The same with details, which take too long to calculate for each report. */
  public synchronized List<DiskReading> readings() {
    return observe(this::reading);
  }

  private interface Description<T> {
    T of(WatchedDirectory directory, Place place) throws IOException;
  }

  private <T> List<T> observe(Description<T> description) {
    if (watched.isEmpty()) {
      return List.of();
    }
    long now = nanoTime.getAsLong();
    Map<DeviceNumber, HostCounters.Disk> counts = counters().disks();
    if (rates.due(now)) {
      rates.sample(now, counts);
    }
    List<T> disks = new ArrayList<>();
    for (WatchedDirectory directory : watched) {
      try {
        disks.add(description.of(directory, place(directory, now, counts)));
      } catch (IOException e) {
        LOG.warn("cannot observe {}: {}", directory.path(), e.toString());
      }
    }
    return disks;
  }

  /**
   * Returns the load of the host. The processor use covers the time since the previous call, and is
   * 0 at the first call.
   */
  public synchronized Load load() {
    HostCounters.Cpu cpu = counters().cpu();
    HostCounters.Cpu before = cpuBefore;
    if (before != null && cpu.allTicks() > before.allTicks()) {
      cpuRatio =
          (double) (cpu.busyTicks() - before.busyTicks()) / (cpu.allTicks() - before.allTicks());
    }
    cpuBefore = cpu;
    return new Load(
        Math.clamp(cpuRatio, 0, 1),
        HostFactsReader.kilobytes(proc.resolve("meminfo"), "MemAvailable"),
        HostFactsReader.kilobytes(proc.resolve("self/status"), "VmRSS"));
  }

  /**
   * Measures immediately, on the caller's thread, how long synced appends take in a directory, or
   * in its nearest parent that exists. This is for a directory in which etcd is to be installed.
   * The file for the measurement is removed afterwards.
   */
  public Fsync measure(Path directory, int appends, Duration longest) throws IOException {
    Path existing = Location.nearestExisting(directory.toAbsolutePath().normalize());
    // The same few names are used each time, so a file that a kill has left does not stay.
    for (int number = 1; number <= MEASUREMENTS_AT_ONCE; number++) {
      if (measuring.add(number)) {
        try {
          return FsyncProbe.burst(
              existing.resolve(".quorate-probe-" + number), appends, longest, nanoTime);
        } finally {
          measuring.remove(number);
        }
      }
    }
    throw new IOException(
        "%d other measurements have not ended yet".formatted(MEASUREMENTS_AT_ONCE));
  }

  /**
   * Stops measuring and removes the files of the probes. Does not wait long for a disk that hangs.
   */
  @Override
  public synchronized void close() {
    watch(Set.of());
    long deadline = System.nanoTime() + LONGEST_CLOSE.toNanos();
    try {
      for (FsyncProbe probe : endingProbes) {
        probe.awaitRemoved(Duration.ofNanos(deadline - System.nanoTime()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Disk disk(WatchedDirectory directory, Place place) throws IOException {
    Location location = place.location;
    FileStore store = Files.getFileStore(location.existing());
    Space space =
        new Space(
            location.mount().fileSystem(),
            location.device().map(Location.Device::path).orElse(""),
            store.getTotalSpace(),
            store.getUsableSpace(),
            place.freeInodes);
    return new Disk(
        directory.cluster(),
        directory.purpose().text(),
        directory.path().toString(),
        space,
        location.device().map(rates::of).orElse(new Rates(0, 0, 0)),
        probe(directory, store).map(FsyncProbe::latencies).orElseGet(Fsync::none));
  }

  private DiskReading reading(WatchedDirectory directory, Place place) throws IOException {
    Optional<Location.Device> device = place.location.device();
    Optional<FsyncProbe> probe = probe(directory, Files.getFileStore(place.location.existing()));
    return new DiskReading(
        disk(directory, place),
        device.map(it -> devices.kind(it.disks())).orElse(""),
        device.flatMap(rates::writeLatency),
        probe.map(FsyncProbe::recentSyncs).orElse(List.of()));
  }

  /**
   * Returns the probe of a WAL directory. Returns none for other directories, and until the probe
   * can write to the file system of the WAL.
   */
  private Optional<FsyncProbe> probe(WatchedDirectory directory, FileStore store)
      throws IOException {
    if (directory.purpose() != Purpose.WAL) {
      return Optional.empty();
    }
    Path path = probePath(directory);
    FsyncProbe probe = probes.get(path);
    return probe != null && isOn(store, path.getParent()) ? Optional.of(probe) : Optional.empty();
  }

  private Place place(
      WatchedDirectory directory, long now, Map<DeviceNumber, HostCounters.Disk> counts)
      throws IOException {
    Place known = places.get(directory);
    if (known == null
        || now - known.lookedUp > PLACES_KEPT
        || !Files.exists(known.location.existing())) {
      Mounts mounts = Mounts.read(proc.resolve("self/mountinfo"));
      Location location = Location.of(directory.path(), mounts, devices, counts);
      known = new Place(now, location, HostFactsReader.freeInodes(location.existing()));
      places.put(directory, known);
    }
    return known;
  }

  /**
   * Returns the path of the probe's file for a WAL directory.
   *
   * <ul>
   *   <li>Usually the file is beside the WAL directory, or beside the data directory if that
   *       contains the WAL. A file in the data directory would make it look used.
   *   <li>If that is another file system, because the WAL directory is a mount point or a link, the
   *       file is in the WAL directory itself. etcd's log is one level deeper.
   * </ul>
   */
  private Path probePath(WatchedDirectory wal) {
    Path beside = wal.path();
    for (WatchedDirectory other : watched) {
      if (beside.startsWith(other.path())) {
        beside = other.path();
      }
    }
    String name = ".%s-%s.quorate-probe".formatted(wal.cluster(), wal.purpose().text());
    Path path = beside.resolveSibling(name);
    try {
      boolean elsewhere =
          Files.exists(wal.path()) && !isOn(Files.getFileStore(wal.path()), path.getParent());
      return elsewhere ? wal.path().resolve(name) : path;
    } catch (IOException e) {
      LOG.debug("cannot tell on which file system {} is: {}", wal.path(), e.toString());
      return path;
    }
  }

  private static boolean isOn(FileStore store, @Nullable Path directory) throws IOException {
    return directory != null
        && Files.exists(directory)
        && Files.getFileStore(directory).equals(store);
  }

  private HostCounters counters() {
    HostCounters known = loaded;
    if (known == null) {
      known = counters.get();
      loaded = known;
    }
    return known;
  }
}
