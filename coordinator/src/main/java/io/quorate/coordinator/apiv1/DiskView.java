package io.quorate.coordinator.apiv1;

import java.util.List;
import java.util.Optional;

/**
 * The disks of members.
 *
 * @param findings why details are missing
 */
public record DiskView(List<Disk> disks, List<Finding> findings) {
  public DiskView {
    disks = List.copyOf(disks);
    findings = List.copyOf(findings);
  }

  /**
   * The disk of one directory.
   *
   * @param purpose {@code data} or {@code wal}
   */
  public record Disk(
      String host,
      String cluster,
      String purpose,
      String path,
      Device device,
      List<Latencies> latencies) {
    public Disk {
      latencies = List.copyOf(latencies);
    }
  }

  /**
   * @param path empty if the device is unknown. All rates are 0 then
   * @param kind {@code ssd} or {@code rotating}, as the kernel says; empty if it is unknown
   */
  public record Device(
      String path,
      String kind,
      String fileSystem,
      long totalBytes,
      long freeBytes,
      double readBytesPerSecond,
      double writtenBytesPerSecond,
      double busyRatio,
      Optional<Double> writeLatencySeconds) {}

  /**
   * How long syncs took. Percentiles of etcd's own measurements are the upper bounds of its
   * buckets.
   *
   * @param counts for up to 1 ms, 2 ms, 4 ms and so on until 1024 ms, and for more
   */
  public record Latencies(
      String source,
      long samples,
      double p50Seconds,
      double p90Seconds,
      double p99Seconds,
      double maxSeconds,
      List<Long> counts) {
    public Latencies {
      counts = List.copyOf(counts);
    }
  }

  /** The result of testing a directory. */
  public record Probe(
      String host,
      String directory,
      Latencies latencies,
      double syncsPerSecond,
      Suitability suitability) {}

  /** For which load a disk is good enough, by the numbers in etcd's documentation. */
  public enum Suitability {
    HEAVY,
    ORDINARY,
    LIGHT,
    NONE
  }
}
