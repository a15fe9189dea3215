package io.quorate.coordinator.service.inspect;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.etcd.EtcdMetrics;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What was collected for a diagnosis.
 *
 * @param log of all members in the last {@link #SPAN}, the oldest line first
 * @param events of the same time
 * @param checks of the hosts and their connections that have not passed
 */
record Evidence(
    Situation situation,
    List<LogEntry> log,
    List<ActivityLog.Event> events,
    List<Check> checks,
    List<DiskView.Disk> disks,
    Map<MemberName, EtcdMetrics> metrics) {
  static final Duration SPAN = Duration.ofMinutes(15);

  private static final int LONGEST_QUOTE = 400;

  ClusterName cluster() {
    return situation.wanted().cluster();
  }

  List<LogEntry> logOf(ClusterSpec.Member member) {
    return log.stream().filter(entry -> entry.member().equals(member.name().value())).toList();
  }

  List<LogEntry> linesWith(String sign) {
    return log.stream().filter(entry -> LogParser.ownWords(entry).contains(sign)).toList();
  }

  List<Check> checksNamed(String... names) {
    return checks.stream().filter(check -> List.of(names).contains(check.name())).toList();
  }

  /** Positive if the clock of the member's host is ahead of the coordinator's. */
  Duration clockOffset(ClusterSpec.Member member) {
    return Duration.ofMillis(
        situation
            .seen()
            .host(member.host())
            .filter(ClusterView.HostView::connected)
            .map(ClusterView.HostView::clockOffsetMillis)
            .orElse(0L));
  }

  /** Says how many such lines there are, and quotes the newest one. */
  static String quote(List<LogEntry> lines) {
    return "%s logged%s: %s"
        .formatted(
            lines.getLast().member(),
            lines.size() == 1 ? "" : " (one of %d such lines)".formatted(lines.size()),
            shorten(lines.getLast().message()));
  }

  /** Keeps both ends, because etcd writes the error last. */
  static String shorten(String line) {
    return line.length() <= LONGEST_QUOTE
        ? line
        : line.substring(0, LONGEST_QUOTE / 2)
            + " … "
            + line.substring(line.length() - LONGEST_QUOTE / 2);
  }
}
