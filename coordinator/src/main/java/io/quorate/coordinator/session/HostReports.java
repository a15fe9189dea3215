package io.quorate.coordinator.session;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.coordinator.observe.Agents.HostNews;
import io.quorate.coordinator.observe.Agents.LastContact;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Keeps the last report of each host, and tells listeners when it changes. */
final class HostReports {
  private final Map<HostName, LastContact> hosts = new ConcurrentHashMap<>();
  private final List<Consumer<HostNews>> listeners = new CopyOnWriteArrayList<>();

  Optional<LastContact> seen(HostName host) {
    return Optional.ofNullable(hosts.get(host));
  }

  void onReport(Consumer<HostNews> listener) {
    listeners.add(listener);
  }

  /** The report from an earlier connection is kept until the host sends a new one. */
  void connected(HostName host, LastContact now) {
    hosts.merge(host, now, (before, fresh) -> fresh.withFormerReport(before.report()));
    tell(new HostNews(host, true, Set.of()));
  }

  void reported(HostName host, HostReport report, Instant at) {
    Optional<HostReport> before = lastReport(host);
    boolean hasChanged = before.filter(it -> hasSameState(it, report)).isEmpty();
    Set<ClusterName> troubled = new HashSet<>(hasChanged ? clusters(report) : Set.of());
    report.healthyClusters().forEach(troubled::remove);
    hosts.computeIfPresent(host, (name, contact) -> contact.reported(report, at));
    tell(new HostNews(host, hasChanged, troubled));
  }

  void disconnected(HostName host, Instant at) {
    hosts.computeIfPresent(host, (name, before) -> before.disconnected(at));
    tell(new HostNews(host, true, lastReport(host).map(HostReports::clusters).orElse(Set.of())));
  }

  private Optional<HostReport> lastReport(HostName host) {
    return seen(host).flatMap(LastContact::report);
  }

  private static boolean hasSameState(HostReport one, HostReport other) {
    return one.generation() == other.generation()
        && one.members().equals(other.members())
        && one.healthyClusters().equals(other.healthyClusters());
  }

  private static Set<ClusterName> clusters(HostReport report) {
    return report.members().stream()
        .map(member -> member.id().cluster())
        .collect(Collectors.toSet());
  }

  private void tell(HostNews news) {
    listeners.forEach(listener -> listener.accept(news));
  }
}
