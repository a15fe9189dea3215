package io.quorate.agent.observe;

import io.quorate.agent.observe.HostCounters.DeviceNumber;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the paths and the disks of block devices in sysfs. There, the directory of a partition is
 * inside the directory of its disk. Logical volumes and RAID arrays list the devices that they
 * consist of in a directory named {@code slaves}.
 */
final class BlockDevices {
  private final Path byNumber;

  /**
   * @param sys where sysfs is mounted
   */
  BlockDevices(Path sys) {
    byNumber = sys.resolve("dev/block");
  }

  /**
   * Returns the usual path of a device, such as {@code /dev/sda1} or {@code /dev/mapper/data}.
   * Empty if there is no block device with this number.
   */
  Optional<String> path(DeviceNumber number) throws IOException {
    Optional<Path> directory = directory(number);
    if (directory.isEmpty()) {
      return Optional.empty();
    }
    Path mapped = directory.get().resolve("dm/name");
    return Optional.of(
        Files.exists(mapped)
            ? "/dev/mapper/" + Files.readString(mapped).strip()
            : "/dev/" + name(directory.get()).replace('!', '/'));
  }

  /** Returns the whole disks on which a device is stored. They are busy when the device is busy. */
  Set<DeviceNumber> disks(DeviceNumber number) throws IOException {
    Set<DeviceNumber> disks = new LinkedHashSet<>();
    Optional<Path> directory = directory(number);
    if (directory.isPresent()) {
      collectDisks(directory.get(), disks);
    }
    return disks;
  }

  /** Returns {@code rotating} if one of the disks is, {@code ssd} if none is, or an empty text. */
  String kind(Set<DeviceNumber> disks) {
    try {
      for (DeviceNumber disk : disks) {
        if (Files.readString(byNumber.resolve(disk + "/queue/rotational")).startsWith("1")) {
          return "rotating";
        }
      }
      return disks.isEmpty() ? "" : "ssd";
    } catch (IOException e) {
      return "";
    }
  }

  private Optional<Path> directory(DeviceNumber number) throws IOException {
    try {
      return Optional.of(byNumber.resolve(number.toString()).toRealPath());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static void collectDisks(Path directory, Set<DeviceNumber> disks) throws IOException {
    if (Files.exists(directory.resolve("partition"))) {
      collectDisks(directory.resolve("..").toRealPath(), disks);
      return;
    }
    boolean lowest = true;
    Path slaves = directory.resolve("slaves");
    if (Files.isDirectory(slaves)) {
      try (DirectoryStream<Path> below = Files.newDirectoryStream(slaves)) {
        for (Path slave : below) {
          collectDisks(slave.toRealPath(), disks);
          lowest = false;
        }
      }
    }
    if (lowest) {
      disks.add(DeviceNumber.parse(Files.readString(directory.resolve("dev")).strip()));
    }
  }

  private static String name(Path directory) {
    Path name = directory.getFileName();
    return name == null ? "" : name.toString();
  }
}
