package io.quorate.coordinator.service.view;

import io.quorate.common.error.Code;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.backup.SnapshotAttempts;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.MemberProcess;
import io.quorate.coordinator.plan.Quotas;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Creates the status of clusters from what their workers saw last. */
public final class StatusViews {
  /** The cluster serves, but Quorate does not manage it at the moment. */
  private static final Set<String> NOT_MANAGED = Set.of(Code.Q1308.name(), Code.Q3027.name());

  /** From the start of a process until it must answer. */
  private static final Duration LONGEST_START = Duration.ofMinutes(2);

  private final ServiceContext context;
  private final BiFunction<ClusterName, TrustedAuthorities, Optional<Instant>> firstAuthorityEnd;

  /**
   * @param firstAuthorityEnd returns when the first of these authorities ends
   */
  public StatusViews(
      ServiceContext context,
      BiFunction<ClusterName, TrustedAuthorities, Optional<Instant>> firstAuthorityEnd) {
    this.context = context;
    this.firstAuthorityEnd = firstAuthorityEnd;
  }

  public ClusterStatus of(Cluster cluster, Latest latest) {
    ClusterView view = latest.view();
    Situation situation = new Situation(cluster.spec(), view);
    List<ClusterStatus.Member> members = new ArrayList<>();
    for (ClusterSpec.Member member : cluster.spec().members()) {
      members.add(member(member, situation));
    }
    for (ClusterSpec.Member member : leaving(situation)) {
      members.add(member(member, situation));
    }
    if (cluster.spec().isWatched()) {
      situation.listedMembers().stream()
          .filter(entry -> situation.nameOf(entry).flatMap(cluster.spec()::member).isEmpty())
          .map(StatusViews::withoutAgent)
          .forEach(members::add);
    }
    ClusterStatus.Quorum quorum = quorum(situation);
    List<Finding> findings =
        new ClusterFindings(
                cluster,
                situation,
                latest.decision(),
                SnapshotAttempts.of(context.store(), cluster),
                firstAuthorityEnd(cluster.name(), situation))
            .all();
    Stream.concat(
            context.workers().failure(cluster.name()).stream(),
            // The worker says so as well, but only from its first turn on.
            context.store().setAside().holds(cluster.name()).stream())
        .map(hold -> Finding.of(hold, ""))
        .filter(finding -> !findings.contains(finding))
        .forEach(findings::add);
    return new ClusterStatus(
        cluster.name().value(),
        health(situation, quorum, findings),
        cluster.spec().isWatched(),
        cluster.spec().version().toString(),
        cluster.intent().revision(),
        cluster.applied(),
        cluster.intent().foundation().clusterId() == 0
            ? ""
            : Long.toHexString(cluster.intent().foundation().clusterId()),
        quorum,
        context.store().activity().rollouts(cluster.name(), 1).stream()
            .filter(r -> r.state() != ActivityLog.RolloutState.DONE)
            .findFirst()
            .map(r -> new ClusterStatus.Rollout(r.id(), r.title(), r.state().name())),
        lastBackup(cluster),
        view.etcd().asked(),
        members,
        findings);
  }

  private Optional<Instant> firstAuthorityEnd(ClusterName cluster, Situation situation) {
    return situation.membersInUse().stream()
        .map(member -> Situation.issuedConfig(member).authorities())
        .distinct()
        .flatMap(used -> firstAuthorityEnd.apply(cluster, used).stream())
        .min(Instant::compareTo);
  }

  /**
   * Members that the cluster file no longer has. They are shown, because they count for the quorum
   * until they have been removed.
   */
  private static List<ClusterSpec.Member> leaving(Situation situation) {
    return situation.seen().placements().stream()
        .filter(p -> situation.wanted().member(p.member()).isEmpty())
        .filter(p -> p.issued().isPresent() && situation.entry(p.member()).isPresent())
        .map(
            p -> {
              MemberConfig.Endpoints endpoints = Situation.issuedConfig(p).endpoints();
              return new ClusterSpec.Member(
                  p.member(),
                  p.host(),
                  endpoints.address(),
                  endpoints.clientPort(),
                  endpoints.peerPort());
            })
        .toList();
  }

  /** A member that the cluster file does not have, because its host has no agent yet. */
  private static ClusterStatus.Member withoutAgent(EtcdView.Member entry) {
    return new ClusterStatus.Member(
        entry.name(),
        "",
        Long.toHexString(entry.id()),
        entry.learner() ? ClusterStatus.Role.LEARNER : ClusterStatus.Role.VOTER,
        ClusterStatus.State.UNKNOWN,
        "",
        new ClusterStatus.Database(0, 0, 0),
        0,
        Optional.empty(),
        new ClusterStatus.Agent(false, "", Optional.empty()),
        Optional.empty(),
        first(entry.clientUrls()),
        first(entry.peerUrls()));
  }

  private static String first(List<String> urls) {
    return urls.isEmpty() ? "" : urls.getFirst();
  }

  /** For a cluster whose status cannot be determined. The other clusters are still shown. */
  public ClusterStatus unknown(ClusterName cluster, Finding why) {
    return new ClusterStatus(
        cluster.value(),
        ClusterStatus.Health.UNKNOWN,
        false,
        "",
        0,
        0,
        "",
        new ClusterStatus.Quorum(0, 0, 0, 0),
        Optional.empty(),
        Optional.empty(),
        context.now(),
        List.of(),
        List.of(why));
  }

  private static Optional<Instant> lastBackup(Cluster cluster) {
    return cluster.intent().snapshots().stream()
        .filter(Intent.SnapshotInfo::verified)
        .map(Intent.SnapshotInfo::at)
        .max(Instant::compareTo);
  }

  static ClusterStatus.Quorum quorum(Situation situation) {
    int voters =
        situation.voters().isEmpty()
            ? situation.wanted().members().size()
            : situation.voters().size();
    int healthy = (int) situation.voters().stream().filter(situation::healthy).count();
    int needed = voters / 2 + 1;
    return new ClusterStatus.Quorum(voters, healthy, needed, Math.max(0, healthy - needed));
  }

  static ClusterStatus.Health health(
      Situation situation, ClusterStatus.Quorum quorum, List<Finding> findings) {
    if (!situation.formed()) {
      return ClusterStatus.Health.FORMING;
    }
    boolean answered =
        situation.seen().etcd().endpoints().stream().anyMatch(e -> e.status().isPresent());
    if (!answered && situation.seen().hosts().values().stream().noneMatch(h -> h.connected())) {
      return ClusterStatus.Health.UNKNOWN;
    }
    // A healthy member has just served a read, for which etcd needs a quorum.
    boolean serves = !situation.runningAsBefore().isEmpty() && quorum.healthy() > 0;
    if (quorum.healthy() < quorum.needed() && !serves) {
      return couldServe(situation, quorum)
          ? ClusterStatus.Health.UNKNOWN
          : ClusterStatus.Health.UNAVAILABLE;
    }
    if (quorum.healthy() < quorum.voters()) {
      return quorum.healthy() + unreachable(situation) < quorum.voters()
          ? ClusterStatus.Health.DEGRADED
          : ClusterStatus.Health.WARNING;
    }
    return findings.stream()
            .anyMatch(f -> f.code().startsWith("Q21") || NOT_MANAGED.contains(f.code()))
        ? ClusterStatus.Health.WARNING
        : ClusterStatus.Health.HEALTHY;
  }

  /** Returns how many voters only an agent could reach that is not there. They probably serve. */
  private static long unreachable(Situation situation) {
    return situation.voters().stream()
        .filter(
            voter ->
                situation
                    .nameOf(voter)
                    .flatMap(situation.wanted()::member)
                    .map(member -> isUnreachable(member, situation))
                    .orElse(situation.wanted().isWatched()))
        .count();
  }

  private static boolean isUnreachable(ClusterSpec.Member member, Situation situation) {
    Optional<Placement> placement = situation.placement(member);
    return placement.filter(Placement::runsAsBefore).isPresent()
        && !(situation.connected(member.host()) && hasReported(placement));
  }

  /**
   * True if nothing is known yet about so many members that the cluster could have its quorum. This
   * is so for some seconds after the coordinator's start, until the agents have connected.
   */
  private static boolean couldServe(Situation situation, ClusterStatus.Quorum quorum) {
    boolean hasNoLeader =
        situation.seen().etcd().endpoints().stream()
            .flatMap(endpoint -> endpoint.status().stream())
            .anyMatch(status -> status.leaderId() == 0);
    long unknown =
        situation.wanted().members().stream()
            .filter(member -> !situation.healthy(member.name()))
            .filter(member -> !hasReported(situation.placement(member)))
            .count();
    return !hasNoLeader && quorum.healthy() + unknown >= quorum.needed();
  }

  private ClusterStatus.Member member(ClusterSpec.Member member, Situation situation) {
    Optional<Placement> placement = situation.placement(member);
    Optional<EtcdView.Status> status =
        situation.endpoint(member.name()).flatMap(EtcdView.Endpoint::status);
    MemberConfig.Endpoints endpoints = situation.endpoints(member);
    Optional<Agents.LastContact> agent = context.agents().seen(member.host());
    return new ClusterStatus.Member(
        member.name().value(),
        member.host().value(),
        situation.entry(member).map(e -> Long.toHexString(e.id())).orElse(""),
        role(member, situation),
        state(member, placement, situation),
        status
            .map(s -> s.versions().server().toString())
            .or(
                () ->
                    placement
                        .flatMap(Placement::report)
                        .map(r -> r.unit().running().executableVersion()))
            .orElse(""),
        status
            .map(
                s ->
                    new ClusterStatus.Database(
                        s.database().bytes(),
                        s.database().inUseBytes(),
                        Quotas.of(s.database(), situation.wanted())))
            .orElseGet(() -> new ClusterStatus.Database(0, 0, 0)),
        situation.lag(member.name()).orElse(0L),
        fsync(member, situation),
        new ClusterStatus.Agent(
            agent.map(Agents.LastContact::connected).orElse(false),
            agent.map(Agents.LastContact::agentVersion).orElse(""),
            agent.map(Agents.LastContact::lastSeen)),
        placement
            .flatMap(Placement::report)
            .flatMap(
                r ->
                    r.certificates().stream()
                        .map(HostReport.Certificate::notAfter)
                        .min(Instant::compareTo)),
        situation
            .entry(member)
            .filter(entry -> situation.wanted().isWatched() && !entry.clientUrls().isEmpty())
            .map(entry -> first(entry.clientUrls()))
            .orElseGet(endpoints::clientUrl),
        situation
            .entry(member)
            .filter(entry -> situation.wanted().isWatched())
            .map(entry -> first(entry.peerUrls()))
            .orElseGet(endpoints::peerUrl));
  }

  private static Optional<Double> fsync(ClusterSpec.Member member, Situation situation) {
    return situation
        .seen()
        .host(member.host())
        .flatMap(
            h ->
                h.disks().stream()
                    .filter(d -> d.cluster().equals(situation.wanted().cluster()))
                    .filter(d -> d.fsync().samples() > 0)
                    .map(d -> d.fsync().p99Micros() / 1e6)
                    .max(Double::compare));
  }

  private static ClusterStatus.Role role(ClusterSpec.Member member, Situation situation) {
    Optional<EtcdView.Member> entry = situation.entry(member);
    if (entry.isEmpty()) {
      return ClusterStatus.Role.NONE;
    }
    if (entry.get().learner()) {
      return ClusterStatus.Role.LEARNER;
    }
    return situation.isLeader(member.name()) ? ClusterStatus.Role.LEADER : ClusterStatus.Role.VOTER;
  }

  static ClusterStatus.State state(
      ClusterSpec.Member member, Optional<Placement> placement, Situation situation) {
    if (situation.healthy(member.name())) {
      boolean hasProblem =
          placement
              .flatMap(Placement::report)
              .map(r -> !r.problems().isEmpty() || !r.drifts().isEmpty())
              .orElse(false);
      return hasProblem ? ClusterStatus.State.WARNING : ClusterStatus.State.OK;
    }
    boolean connected = situation.connected(member.host());
    if (!connected && placement.filter(Placement::runsAsBefore).isPresent()) {
      return ClusterStatus.State.UNKNOWN;
    }
    if (!hasReported(placement) || (!connected && situation.endpoint(member.name()).isEmpty())) {
      return ClusterStatus.State.UNKNOWN;
    }
    return switch (MemberProcess.unitState(placement.get())) {
      case STARTING, RUNNING ->
          connected && !fails(placement.get()) && !hangs(placement.get(), situation)
              ? ClusterStatus.State.STARTING
              : ClusterStatus.State.DOWN;
      case STOPPED, STOPPING, ABSENT -> ClusterStatus.State.STOPPED;
      case FAILED -> ClusterStatus.State.DOWN;
    };
  }

  /** Whether the host has sent a report about its configuration since the coordinator's start. */
  private static boolean hasReported(Optional<Placement> placement) {
    return placement.filter(p -> p.seenGeneration() > 0).isPresent();
  }

  /** True if etcd said long ago that it had started, and does not answer now. */
  private static boolean hangs(Placement placement, Situation situation) {
    Instant longAgo = situation.seen().now().minus(LONGEST_START);
    return placement
        .report()
        .filter(r -> r.unit().state() == HostReport.UnitState.RUNNING)
        .filter(r -> r.unit().running().started().isBefore(longAgo))
        .isPresent();
  }

  /** Whether etcd has ended by itself at least once, and the agent reports a problem. */
  private static boolean fails(Placement placement) {
    return placement
        .report()
        .filter(r -> r.unit().restarts() > 0 && !r.problems().isEmpty())
        .isPresent();
  }
}
