package io.quorate.agent.observe;

import io.quorate.agent.observe.HostCounters.DeviceNumber;
import io.quorate.common.model.HostReport.Rates;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Calculates how much is read from and written to disks, and how busy they are, from the difference
 * of the last two samples. The next sample is {@link #due} after a second at the earliest. So
 * several callers cannot make the measured time too short for each other.
 */
final class DiskRates {
  private static final long SHORTEST = Duration.ofSeconds(1).toNanos();
  private static final Rates UNKNOWN = new Rates(0, 0, 0);

  private @Nullable Sample before;
  private @Nullable Sample latest;

  private record Sample(long nanos, Map<DeviceNumber, HostCounters.Disk> disks) {
    double secondsSince(Sample earlier) {
      return (nanos - earlier.nanos) / 1e9;
    }
  }

  boolean due(long nanos) {
    return latest == null || nanos - latest.nanos >= SHORTEST;
  }

  void sample(long nanos, Map<DeviceNumber, HostCounters.Disk> disks) {
    before = latest;
    latest = new Sample(nanos, Map.copyOf(disks));
  }

  /**
   * Returns how many bytes per second are read from and written to the device itself. The
   * utilization is that of the busiest disk on which the device is stored.
   */
  Rates of(Location.Device device) {
    Sample earlier = before;
    Sample later = latest;
    if (earlier == null || later == null) {
      return UNKNOWN;
    }
    HostCounters.Disk from = earlier.disks.get(device.number());
    HostCounters.Disk to = later.disks.get(device.number());
    if (from == null || to == null) {
      return UNKNOWN;
    }
    double seconds = later.secondsSince(earlier);
    return new Rates(
        grown(from.readBytes(), to.readBytes()) / seconds,
        grown(from.writtenBytes(), to.writtenBytes()) / seconds,
        busiest(device.disks(), earlier, later));
  }

  /** The mean time of the device's writes; empty if there were none. */
  Optional<Duration> writeLatency(Location.Device device) {
    HostCounters.Disk from = before == null ? null : before.disks.get(device.number());
    HostCounters.Disk to = latest == null ? null : latest.disks.get(device.number());
    return from == null || to == null || to.writes() <= from.writes()
        ? Optional.empty()
        : Optional.of(
            Duration.ofMillis(grown(from.writeMillis(), to.writeMillis()))
                .dividedBy(to.writes() - from.writes()));
  }

  private static double busiest(Set<DeviceNumber> disks, Sample earlier, Sample later) {
    double busiest = 0;
    for (DeviceNumber disk : disks) {
      HostCounters.Disk from = earlier.disks.get(disk);
      HostCounters.Disk to = later.disks.get(disk);
      if (from != null && to != null) {
        double busySeconds = grown(from.busyMillis(), to.busyMillis()) / 1000.0;
        busiest = Math.max(busiest, Math.min(1, busySeconds / later.secondsSince(earlier)));
      }
    }
    return busiest;
  }

  /**
   * Returns 0 if the counter went back. It was reset or has overflowed, so the real growth is
   * unknown.
   */
  private static long grown(long from, long to) {
    return Math.max(0, to - from);
  }
}
