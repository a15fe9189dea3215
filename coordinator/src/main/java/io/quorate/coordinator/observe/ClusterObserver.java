package io.quorate.coordinator.observe;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.ClusterView.Catalogue;
import io.quorate.coordinator.plan.ClusterView.HostView;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.plan.ClusterView.PendingOperation;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Releases;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects everything that is known about a cluster: from the store, from the agents' reports, and
 * from etcd itself, which is asked each time.
 */
public final class ClusterObserver {
  private final Store store;
  private final Agents agents;
  private final EtcdAdmin etcd;
  private final EtcdCredentials accesses;
  private final WatchedMembers watched;
  private final InstantSource clock;

  public ClusterObserver(
      Store store,
      Agents agents,
      EtcdAdmin etcd,
      EtcdCredentials accesses,
      ForeignEtcds foreign,
      InstantSource clock) {
    this.store = store;
    this.agents = agents;
    this.etcd = etcd;
    this.accesses = accesses;
    this.watched = new WatchedMembers(foreign);
    this.clock = clock;
  }

  /**
   * Returns the present state of the cluster. The agents' reports are read after etcd has answered,
   * so the reports are the newer part.
   */
  public ClusterView view(ClusterSpec wanted, Intent intent) {
    Map<HostName, Issued> issued = store.hostConfigs().of(wanted.cluster());
    EtcdView said = ask(wanted.cluster(), issued);
    List<Placement> placements = new ArrayList<>(placements(issued));
    watched(wanted.cluster())
        .ifPresent(
            cluster ->
                watched.placements(cluster).stream()
                    .filter(placement -> !issued.containsKey(placement.host()))
                    .forEach(placements::add));
    return new ClusterView(
        clock.instant(),
        intent,
        placements,
        said,
        hosts(wanted, issued.keySet()),
        catalogue(),
        operations(wanted.cluster()));
  }

  /** True if all members are healthy, and their agents would report it if that changed. */
  public boolean isHealthyAndMonitored(ClusterView view) {
    return view.etcd().endpoints().stream().allMatch(EtcdView.Endpoint::healthy)
        && view.placements().stream().allMatch(this::isHealthyForAgent);
  }

  private boolean isHealthyForAgent(Placement member) {
    return agents
        .seen(member.host())
        .filter(Agents.LastContact::connected)
        .flatMap(Agents.LastContact::report)
        .flatMap(
            report ->
                member.report().map(it -> report.healthyClusters().contains(it.id().cluster())))
        .orElse(false);
  }

  private EtcdView ask(ClusterName cluster, Map<HostName, Issued> issued) {
    Optional<EtcdAccess> access = access(cluster, issued);
    return access
        .map(a -> etcd.observe(a, clock.instant()))
        .orElseGet(() -> EtcdView.nothing(clock.instant()));
  }

  /**
   * Returns how to reach the members that are to run or were stopped. Members that were only
   * prepared, or are retired, are not asked. Returns empty if there is no member to ask.
   */
  public Optional<EtcdAccess> access(ClusterName cluster, Map<HostName, Issued> issued) {
    Map<MemberName, EtcdAccess.Target> targets = new LinkedHashMap<>();
    watched(cluster).stream()
        .flatMap(known -> watched.targets(known).stream())
        .forEach(target -> targets.put(target.member(), target));
    List<Placement> placements = new ArrayList<>(placements(issued));
    // While a member moves, two hosts have a configuration for it. The running one must come last,
    // because it replaces the other one below.
    placements.sort(Comparator.comparing(p -> configuredRun(p) == MemberConfig.Run.RUNNING));
    for (Placement placement : placements) {
      MemberConfig.Run run = configuredRun(placement);
      if (run == MemberConfig.Run.RUNNING || run == MemberConfig.Run.STOPPED) {
        target(placement).ifPresent(target -> targets.put(target.member(), target));
      }
    }
    boolean isDirect =
        targets.values().stream().anyMatch(target -> !EtcdAccess.isSocket(target.clientUrl()));
    return targets.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new EtcdAccess(
                cluster,
                List.copyOf(targets.values()),
                isDirect ? accesses.of(cluster) : Optional.empty()));
  }

  /** A member that still runs as before Quorate does not accept the coordinator's certificate. */
  private Optional<EtcdAccess.Target> target(Placement placement) {
    MemberConfig document = Situation.issuedConfig(placement);
    MemberName member = placement.member();
    return placement.runsAsBefore()
        ? store
            .clusters()
            .find(document.id().cluster())
            .flatMap(cluster -> watched.target(cluster, member, placement.host()))
        : Optional.of(new EtcdAccess.Target(member, document.endpoints().clientUrl()));
  }

  private static MemberConfig.Run configuredRun(Placement placement) {
    return Situation.issuedConfig(placement).conduct().run();
  }

  private Optional<Cluster> watched(ClusterName cluster) {
    return store.clusters().find(cluster).filter(known -> known.spec().isWatched());
  }

  private List<Placement> placements(Map<HostName, Issued> issued) {
    return issued.entrySet().stream()
        .map(
            e -> {
              MemberConfig.Id id = e.getValue().document().id();
              Optional<HostReport> report =
                  agents.seen(e.getKey()).flatMap(Agents.LastContact::report);
              return new Placement(
                  id.member(),
                  e.getKey(),
                  Optional.of(e.getValue()),
                  report.map(HostReport::generation).orElse(0L),
                  report.flatMap(r -> r.member(id)));
            })
        .toList();
  }

  private SortedMap<HostName, HostView> hosts(ClusterSpec wanted, Set<HostName> issued) {
    Set<HostName> names = new LinkedHashSet<>(issued);
    wanted.members().forEach(m -> names.add(m.host()));
    names.addAll(wanted.policies().spares());
    SortedMap<HostName, HostView> hosts = new TreeMap<>();
    for (HostName name : names) {
      if (store.hosts().find(name).isPresent()) {
        agents
            .seen(name)
            .ifPresentOrElse(
                seen -> hosts.put(name, host(name, seen)),
                () ->
                    hosts.put(
                        name,
                        new HostView(
                            name, false, Instant.EPOCH, architecture(name), 0, List.of())));
      }
    }
    return hosts;
  }

  /**
   * Returns the architecture of a host that has not connected since this coordinator started. It is
   * taken from the host's last configuration.
   */
  private String architecture(HostName host) {
    return store.hostConfigs().current(host, 0).members().stream()
        .map(m -> m.releases().running().architecture())
        .findFirst()
        .orElse(ClusterView.UNKNOWN_ARCHITECTURE);
  }

  private static HostView host(HostName name, Agents.LastContact seen) {
    return new HostView(
        name,
        seen.connected(),
        seen.lastSeen(),
        seen.since(),
        seen.facts().architecture(),
        seen.clockOffsetMillis(),
        seen.report().map(HostReport::disks).orElse(List.of()));
  }

  private Catalogue catalogue() {
    List<Release> releases = new ArrayList<>();
    SortedMap<String, String> executables = new TreeMap<>();
    for (Releases.Entry entry : store.releases().list()) {
      releases.add(entry.release());
      Optional.ofNullable(entry.executables().get("etcd"))
          .ifPresent(digest -> executables.put(entry.release().sha256(), digest));
    }
    return new Catalogue(releases, executables);
  }

  private List<PendingOperation> operations(ClusterName cluster) {
    Instant now = clock.instant();
    return store.operations().of(cluster).stream()
        .filter(o -> o.outcome().isEmpty() && o.operation().expires().isAfter(now))
        .filter(o -> o.member().isPresent())
        .map(ClusterObserver::pending)
        .toList();
  }

  private static PendingOperation pending(SentOperations.Sent sent) {
    return new PendingOperation(
        sent.operation().id(),
        sent.operation().task().getClass().getSimpleName(),
        sent.host(),
        sent.member().orElseThrow(),
        sent.at());
  }
}
