package io.quorate.coordinator.spec;

import io.quorate.coordinator.spec.ClusterSpec.Maintenance;
import io.quorate.coordinator.spec.rules.Quantities;
import io.quorate.coordinator.spec.yaml.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads {@code maintenance}. */
final class MaintenanceReader {
  static final List<String> KEYS =
      List.of("window", "freePercent", "freeBytes", "repairFullDatabase", "compareEvery");

  private MaintenanceReader() {}

  static Optional<Maintenance> read(Section root) {
    if (root.value("maintenance").isEmpty()) {
      return Optional.empty();
    }
    Section section = root.section("maintenance", KEYS);
    Maintenance defaults = Maintenance.ON_COMMAND;
    return Optional.of(
        new Maintenance(
            section.read(
                "window",
                "a time in UTC such as '02:00-04:00' or 'sat,sun 22:00-06:00'",
                MaintenanceWindow::parse),
            section
                .wholeNumber("freePercent", 5, 99)
                .map(Long::intValue)
                .orElse(defaults.freePercent()),
            section
                .read(
                    "freeBytes",
                    "a size of at least 1MiB, such as 100MiB",
                    text -> Quantities.size(text).filter(bytes -> bytes >= 1 << 20))
                .orElse(defaults.freeBytes()),
            section.trueOrFalse("repairFullDatabase", defaults.repairFullDatabase()),
            section.duration("compareEvery", Duration.ofMinutes(1), Duration.ofDays(31))));
  }
}
