package io.quorate.agent.observe;

import io.quorate.agent.observe.HostCounters.DeviceNumber;
import io.quorate.common.model.HostReport.Disk;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import oshi.hardware.CentralProcessor.TickType;
import oshi.util.driver.linux.proc.CpuStat;
import oshi.util.driver.linux.proc.DiskStats;
import oshi.util.driver.linux.proc.DiskStats.IoStat;

/**
 * Reads the counters with the classes of OSHI that only read {@code /proc}. OSHI's usual class for
 * disks asks udev through a native library. This takes three times as much work and five megabytes
 * more memory, and finds nothing on a host without udev.
 */
final class OshiCounters implements HostCounters {
  /** The size of a sector in diskstats, whatever the size of the disk's own sectors is. */
  private static final long SECTOR_BYTES = 512;

  @Override
  public Map<DeviceNumber, Disk> disks() {
    Map<DeviceNumber, Disk> disks = new HashMap<>();
    for (Map<IoStat, Long> line : DiskStats.getDiskStats().values()) {
      disks.put(
          new DeviceNumber(value(line, IoStat.MAJOR), value(line, IoStat.MINOR)),
          new Disk(
              value(line, IoStat.READS_SECTOR) * SECTOR_BYTES,
              value(line, IoStat.WRITES_SECTOR) * SECTOR_BYTES,
              value(line, IoStat.IO_MS),
              value(line, IoStat.WRITES),
              value(line, IoStat.WRITES_MS)));
    }
    return disks;
  }

  @Override
  public Cpu cpu() {
    long[] ticks = CpuStat.getSystemCpuLoadTicks();
    long all = Arrays.stream(ticks).sum();
    long idle = ticks[TickType.IDLE.getIndex()] + ticks[TickType.IOWAIT.getIndex()];
    return new Cpu(all - idle, all);
  }

  private static long value(Map<IoStat, Long> line, IoStat field) {
    return line.getOrDefault(field, 0L);
  }
}
