package io.quorate.coordinator.cli.inspect;

import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.cli.screen.ErrorScreen;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.cli.screen.ScreenText;
import io.quorate.coordinator.cli.screen.Table;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Shows disks, and the times of their syncs as percentiles and as a histogram. */
final class DiskScreen {
  private static final String BARS = "▁▂▃▄▅▆▇█";
  private static final String SCALE = "1ms 16ms  1s";

  private DiskScreen() {}

  static void draw(ScreenText paper, DiskView view) {
    Table devices =
        Table.of(
            "HOST",
            "CLUSTER",
            "USE",
            "DEVICE",
            "TYPE",
            ">FREE/SIZE",
            ">READ/s",
            ">WRITE/s",
            ">BUSY",
            ">WRITE TIME",
            "PATH");
    Table syncs =
        Table.of("HOST", "CLUSTER", "SYNCS", ">COUNT", ">p50", ">p90", ">p99", ">MAX", SCALE);
    for (DiskView.Disk disk : view.disks()) {
      DiskView.Device device = disk.device();
      boolean isKnown = !device.path().isEmpty();
      devices
          .cell(disk.host())
          .cell(disk.cluster())
          .cell(disk.purpose())
          .cell(device.path())
          .cell((device.kind() + " " + device.fileSystem()).strip())
          .cell(HumanFormat.size(device.freeBytes()) + "/" + HumanFormat.size(device.totalBytes()))
          .cell(isKnown ? HumanFormat.size((long) device.readBytesPerSecond()) : "")
          .cell(isKnown ? HumanFormat.size((long) device.writtenBytesPerSecond()) : "")
          .cell(isKnown ? Math.round(device.busyRatio() * 100) + "%" : "")
          .cell(device.writeLatencySeconds().map(DiskScreen::millis).orElse(""))
          .cell(disk.path())
          .end();
      disk.latencies()
          .forEach(it -> row(syncs.cell(disk.host()).cell(disk.cluster()).cell(it.source()), it));
    }
    if (devices.empty()) {
      paper.line(
          "No disks are measured, because there are no members. To test one: quorate disk probe HOST");
    } else {
      devices.draw(paper);
    }
    if (!syncs.empty()) {
      syncs.draw(paper.line(""));
    }
    view.findings().forEach(finding -> paper.line(ErrorScreen.finding(paper, finding)));
  }

  static void draw(ScreenText paper, DiskView.Probe probe) {
    Table table =
        Table.of("HOST", "DIRECTORY", ">SYNCS/s", ">COUNT", ">p50", ">p90", ">p99", ">MAX", SCALE);
    row(
        table
            .cell(probe.host())
            .cell(probe.directory())
            .cell(Long.toString(Math.round(probe.syncsPerSecond()))),
        probe.latencies());
    table.draw(paper);
    paper.line(
        switch (probe.suitability()) {
          case HEAVY ->
              "Good enough for a heavy load: p99 is below 10 ms, with at least 500 syncs per second.";
          case ORDINARY ->
              "Good enough for an ordinary load: p99 is below 10 ms. A heavy load needs 500 syncs per second.";
          case LIGHT ->
              "Only good enough for tests and a light load: etcd recommends a p99 below 10 ms.";
          case NONE -> "Too slow for etcd, which needs at least 50 syncs per second.";
        });
  }

  private static void row(Table table, DiskView.Latencies latencies) {
    table
        .cell(Long.toString(latencies.samples()))
        .cell(millis(latencies.p50Seconds()))
        .cell(millis(latencies.p90Seconds()))
        .cell(millis(latencies.p99Seconds()))
        .cell(millis(latencies.maxSeconds()))
        .cell(histogram(latencies.counts()))
        .end();
  }

  private static String millis(double seconds) {
    return seconds < 0.01
        ? String.format(Locale.ROOT, "%.1fms", seconds * 1000)
        : HumanFormat.latency(Optional.of(seconds));
  }

  /**
   * One character for each interval. Even a single slow sync has a bar, because those matter most.
   */
  private static String histogram(List<Long> counts) {
    double most = counts.stream().mapToLong(Long::longValue).max().orElse(0);
    return counts.stream()
        .limit(SCALE.length())
        .map(
            count ->
                count <= 0
                    ? "."
                    : String.valueOf(BARS.charAt((int) ((BARS.length() - 1) * (count / most)))))
        .collect(Collectors.joining());
  }
}
