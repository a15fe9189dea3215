package io.quorate.coordinator.plan;

import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.spec.ClusterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster specification and the observed state side by side, with the questions that rules and
 * gates ask about them.
 *
 * <p>Three sources describe a member, and they can disagree: etcd's member list and the answers of
 * its endpoints, the reports of the hosts, and the configurations that the hosts were sent. Each
 * method says which of them it uses. A new instance is made for each decision.
 */
public final class Situation {
  /** The alarm that etcd raises when its database has reached the quota. */
  public static final String NOSPACE = "NOSPACE";

  /** The alarm that etcd raises when it finds that the data of its members differs. */
  public static final String CORRUPT = "CORRUPT";

  private final ClusterSpec wanted;
  private final ClusterView seen;
  private @Nullable NextVersion nextVersion;

  public Situation(ClusterSpec wanted, ClusterView seen) {
    this.wanted = wanted;
    this.seen = seen;
  }

  public ClusterSpec wanted() {
    return wanted;
  }

  public ClusterView seen() {
    return seen;
  }

  public Intent intent() {
    return seen.intent();
  }

  public boolean formed() {
    return seen.intent().foundation().formed();
  }

  /**
   * True if the cluster serves clients, so that no step may cost its quorum. False before it has
   * formed, and while it is restored, recovered or deleted: its owner has then confirmed by the
   * cluster's name that it may stop. Also false while its members reject each other, because all
   * their certificates have expired.
   */
  public boolean mustServe() {
    return formed()
        && intent().control().mode() != Intent.Mode.DELETING
        && !isStoppedByExpiredAuthorities();
  }

  /** True if the owner has asked for new authorities, and the members do not serve without them. */
  public boolean isStoppedByExpiredAuthorities() {
    return intent().formerAuthoritiesExpired() && seen.etcd().members().isEmpty();
  }

  /** Computed only once, because almost every rule asks for it. */
  NextVersion nextVersion() {
    NextVersion known = nextVersion;
    if (known == null) {
      known = NextVersion.find(this);
      nextVersion = known;
    }
    return known;
  }

  /** The certificate authorities that the members are to use. */
  public TrustedAuthorities authorities() {
    return intent()
        .authorities()
        .orElseGet(
            () ->
                seen.placements().stream()
                    .filter(Placement::wasSetUpWithoutQuorate)
                    .findFirst()
                    .map(Placement::firstAuthorities)
                    .orElse(TrustedAuthorities.FIRST));
  }

  /**
   * The members that must accept each other. If a host was lost and another member has taken the
   * place of its member, the old one does not count. Its host may never hear of new authorities.
   */
  public List<Placement> membersInUse() {
    return seen.placements().stream()
        .filter(placement -> placement.issued().isPresent())
        .filter(placement -> issuedConfig(placement).conduct().run() != MemberConfig.Run.RETIRED)
        .filter(
            placement ->
                isSpecified(placement) || connected(placement.host()) || mayBeInCluster(placement))
        .toList();
  }

  private boolean isSpecified(Placement placement) {
    return wanted
        .member(placement.member())
        .filter(member -> member.host().equals(placement.host()))
        .isPresent();
  }

  private boolean mayBeInCluster(Placement placement) {
    boolean isListed = seen.etcd().members().isEmpty() || entry(placement.member()).isPresent();
    return isListed
        && seen.placements(placement.member()).stream()
            .noneMatch(other -> isSpecified(other) && MemberProcess.exists(other));
  }

  /**
   * The members that already reject some clients, because they no longer trust an authority that
   * other members still trust. None if these authorities have expired, because then no member
   * accepts their clients.
   */
  public List<Placement> rejectingOldClients() {
    if (intent().formerAuthoritiesExpired()) {
      return List.of();
    }
    List<Placement> running =
        membersInUse().stream()
            .filter(
                placement -> issuedConfig(placement).conduct().run() == MemberConfig.Run.RUNNING)
            .toList();
    return running.stream()
        .filter(
            one -> running.stream().anyMatch(other -> !clients(one).includesAll(clients(other))))
        .toList();
  }

  private static Trust clients(Placement placement) {
    return issuedConfig(placement).authorities().clients();
  }

  // ---- from etcd: the member list and the answers of the endpoints ----

  /** Etcd's member list; empty if no quorum has answered. */
  public List<EtcdView.Member> listedMembers() {
    return seen.etcd().members().map(EtcdView.MemberList::members).orElse(List.of());
  }

  public List<EtcdView.Member> voters() {
    return listedMembers().stream().filter(m -> !m.learner()).toList();
  }

  public List<MemberName> voterNames() {
    return voters().stream().flatMap(v -> nameOf(v).stream()).toList();
  }

  public boolean isVoter(MemberName name) {
    return voters().stream().anyMatch(v -> nameOf(v).filter(name::equals).isPresent());
  }

  public int quorum() {
    return voters().size() / 2 + 1;
  }

  /** True while etcd's own downgrade is enabled. Etcd ends it when all members have the version. */
  public boolean downgrading() {
    return seen.etcd().downgrade().filter(EtcdView.Downgrade::enabled).isPresent();
  }

  /**
   * The entry of a specified member in etcd's list. A member that has never started has no name
   * there, so its peer URL identifies it.
   */
  public Optional<EtcdView.Member> entry(ClusterSpec.Member member) {
    return entry(member.name())
        .or(
            () ->
                listedMembers().stream()
                    .filter(e -> e.name().isEmpty() && e.peerUrls().contains(peerUrl(member)))
                    .findFirst());
  }

  public Optional<EtcdView.Member> entry(MemberName name) {
    return listedMembers().stream().filter(e -> e.name().equals(name.value())).findFirst();
  }

  /** The opposite of {@link #entry}: the name of a member in etcd's list. */
  public Optional<MemberName> nameOf(EtcdView.Member entry) {
    if (!entry.name().isEmpty()) {
      return MemberName.ifLegal(entry.name());
    }
    return wanted.members().stream()
        .filter(m -> entry.peerUrls().contains(peerUrl(m)))
        .map(ClusterSpec.Member::name)
        .findFirst();
  }

  public Optional<EtcdView.Endpoint> endpoint(MemberName name) {
    return seen.etcd().endpoint(name);
  }

  /**
   * True if the member answers, serves linearizable reads and reports no errors, except for an
   * alarm that the owner has accepted.
   */
  public boolean healthy(MemberName name) {
    return endpoint(name).map(e -> e.healthy() || hasOnlyToleratedAlarms(e)).orElse(false);
  }

  public boolean healthy(EtcdView.Member entry) {
    return nameOf(entry).map(this::healthy).orElse(false);
  }

  private boolean hasOnlyToleratedAlarms(EtcdView.Endpoint endpoint) {
    List<String> tolerated = Stream.of(NOSPACE, CORRUPT).filter(this::toleratesAlarm).toList();
    return !tolerated.isEmpty()
        && endpoint.linearizable()
        && endpoint.status().stream()
            .flatMap(s -> s.errors().stream())
            .allMatch(
                error -> tolerated.stream().anyMatch(kind -> error.contains("alarm:" + kind)));
  }

  /**
   * True if this alarm does not hold a step. The owner can accept a full database: it still serves
   * reads and can restart, and a rollout with a larger quota may be what repairs it. A running
   * maintenance tolerates a full database too, and the alarms that it is to clear.
   */
  public boolean toleratesAlarm(String alarm) {
    boolean isRunning =
        intent().control().mode() == Intent.Mode.RUNNING && intent().failure().isEmpty();
    Optional<DatabaseWork> work = intent().databaseWork().filter(it -> isRunning);
    return alarm.equals(NOSPACE)
        ? work.isPresent() || wanted.policies().accepted().contains("alarm.nospace")
        : work.filter(it -> it.alarms().contains(alarm)).isPresent();
  }

  /**
   * True if the member's data is wrong, so that nothing may be copied from it. It may still run.
   */
  public boolean isIsolated(MemberName name) {
    return intent()
        .isolation()
        .filter(it -> it.member().equals(name))
        .filter(it -> entry(name).stream().allMatch(entry -> entry.id() == it.id()))
        .isPresent();
  }

  public boolean hasAlarm(String kind) {
    return seen.etcd().alarms().stream().anyMatch(alarm -> alarm.kind().equals(kind));
  }

  /** Empty if the member does not answer. */
  public Optional<EtcdView.Database> database(MemberName name) {
    return endpoint(name).flatMap(EtcdView.Endpoint::status).map(EtcdView.Status::database);
  }

  public long healthyVotersExcept(List<MemberName> excluded) {
    return voters().stream()
        .filter(this::healthy)
        .filter(v -> nameOf(v).filter(excluded::contains).isEmpty())
        .count();
  }

  /** The leader; empty unless all members that answer name the same one. */
  public Optional<EtcdView.Member> leader() {
    List<Long> leaders =
        seen.etcd().endpoints().stream()
            .flatMap(e -> e.status().stream())
            .map(EtcdView.Status::leaderId)
            .distinct()
            .toList();
    if (leaders.size() != 1) {
      return Optional.empty();
    }
    return listedMembers().stream().filter(m -> m.id() == leaders.get(0)).findFirst();
  }

  public boolean isLeader(MemberName name) {
    return leader().flatMap(this::nameOf).filter(name::equals).isPresent();
  }

  /** How many entries of the leader's log the member has not applied yet; empty if unknown. */
  public Optional<Long> lag(MemberName name) {
    long leaderIndex =
        leader()
            .flatMap(this::nameOf)
            .flatMap(this::endpoint)
            .flatMap(EtcdView.Endpoint::status)
            .map(s -> s.raft().index())
            .orElse(0L);
    return endpoint(name)
        .flatMap(EtcdView.Endpoint::status)
        .filter(s -> leaderIndex > 0)
        .map(s -> Math.max(0, leaderIndex - s.raft().applied()));
  }

  /**
   * The cluster version, if it is of a newer minor version than the release. The release would then
   * refuse to start, so the members can no longer return to it by exchanging the program.
   */
  public Optional<EtcdVersion> clusterVersionAbove(EtcdVersion release) {
    return seen.etcd().endpoints().stream()
        .flatMap(e -> e.status().stream())
        .flatMap(s -> s.versions().cluster().stream())
        .filter(v -> !v.sameMinor(release) && v.compareTo(release) > 0)
        .max(Comparator.naturalOrder());
  }

  // ---- from the hosts: what they were sent and what they report ----

  /** The URL at which the other members are to reach this one next. */
  public String peerUrl(ClusterSpec.Member member) {
    return endpoints(member).peerUrl();
  }

  public MemberConfig.Endpoints endpoints(ClusterSpec.Member member) {
    return new MemberConfig.Endpoints(
        member.address(), member.clientPort(), member.peerPort(), http());
  }

  /**
   * What the members use http for next. A member that runs as before Quorate may have no
   * certificates. So as long as there is one, members that use http among each other go on with it.
   */
  private Optional<Http> http() {
    Http goal = wanted.http().orElse(Http.NONE);
    if (!formed()) {
      // The members start again, all with certificates. Until then, their configurations must stay
      // equal.
      boolean isKnown =
          seen.placements().stream()
              .flatMap(placement -> placement.issued().stream())
              .anyMatch(issued -> issued.document().endpoints().http().isPresent());
      return isKnown ? Optional.of(goal) : wanted.http();
    }
    List<Placement> usingHttp =
        membersInUse().stream()
            .filter(
                placement ->
                    issuedConfig(placement).endpoints().usesHttp(it -> !it.equals(Http.NONE)))
            .toList();
    boolean mustWait =
        usingHttp.stream()
            .anyMatch(
                placement ->
                    placement.runsAsBefore()
                        && issuedConfig(placement).conduct().run() == MemberConfig.Run.RUNNING
                        && issuedConfig(placement).endpoints().usesHttp(Http::peers));
    return usingHttp.isEmpty() && goal.equals(Http.NONE)
        ? Optional.empty()
        : Optional.of(new Http(goal.peers() || mustWait, goal.clients(), goal.local()));
  }

  public MemberConfig.Id id(MemberName name) {
    return new MemberConfig.Id(wanted.cluster(), name);
  }

  /** The member on the host that the specification names. It may also be on others, as it moves. */
  public Optional<Placement> placement(ClusterSpec.Member member) {
    return seen.placement(member.name(), member.host());
  }

  /**
   * Another member of the cluster on the host that the specification names for this one. A host has
   * at most one member of a cluster, so the other one must leave first.
   */
  public Optional<Placement> occupant(ClusterSpec.Member member) {
    return seen.placements().stream()
        .filter(p -> p.host().equals(member.host()) && !p.member().equals(member.name()))
        .filter(p -> p.issued().isPresent())
        .findFirst();
  }

  /** Members on hosts where the specification does not have them, or not any more. */
  public List<Placement> unspecifiedPlacements() {
    return seen.placements().stream()
        .filter(p -> p.issued().isPresent())
        .filter(p -> wanted.member(p.member()).filter(m -> m.host().equals(p.host())).isEmpty())
        .toList();
  }

  /** The specified members that still run as before Quorate. */
  public List<MemberName> runningAsBefore() {
    return wanted.members().stream()
        .filter(member -> placement(member).filter(Placement::runsAsBefore).isPresent())
        .map(ClusterSpec.Member::name)
        .toList();
  }

  /** The newest configuration that the host was sent. Only for a placement that has one. */
  public static MemberConfig issuedConfig(Placement placement) {
    return placement
        .issued()
        .orElseThrow(() -> new IllegalStateException("nothing was issued to " + placement.host()))
        .document();
  }

  public boolean connected(HostName host) {
    return seen.host(host).map(ClusterView.HostView::connected).orElse(false);
  }

  /**
   * True if the member does not answer and its host confirms that etcd is not running. Only then is
   * it certain that a step on this member stops nothing: a member that merely does not answer the
   * coordinator may still serve the other members.
   */
  public boolean isDown(MemberName name) {
    boolean isSilent = endpoint(name).flatMap(EtcdView.Endpoint::status).isEmpty();
    return isSilent
        && seen.placements(name).stream()
            .filter(p -> p.report().isPresent() && connected(p.host()))
            .anyMatch(p -> MemberProcess.unitState(p) != HostReport.UnitState.RUNNING);
  }

  /**
   * The members that the step takes away from the cluster, even if only for a restart or a
   * defragmentation. Starting a member that does not run is not among them.
   */
  public List<MemberName> stoppedBy(Step step) {
    return switch (step) {
      case Step.Configure configure ->
          configure.configs().entrySet().stream()
              .filter(e -> stops(e.getKey(), e.getValue()))
              .map(e -> e.getValue().id().member())
              .toList();
      case Step.RemoveMember remove -> List.of(remove.member());
      case Step.Defragment defragment -> List.of(defragment.member());
      // The other members cannot reach it any more until it listens at the new address.
      case Step.UpdatePeerUrl update ->
          healthy(update.member()) && !listensAt(update.peerUrl(), update.member())
              ? List.of(update.member())
              : List.of();
      default -> List.of();
    };
  }

  private boolean listensAt(String peerUrl, MemberName member) {
    return seen.placements(member).stream()
        .flatMap(placement -> placement.issued().stream())
        .anyMatch(issued -> issued.document().endpoints().peerUrl().equals(peerUrl));
  }

  /** True if the host stops the member's process in order to apply this configuration. */
  public boolean stops(HostName host, MemberConfig config) {
    Optional<Placement> placement = seen.placement(config.id().member(), host);
    if (placement.isEmpty() || !MemberProcess.exists(placement.get())) {
      return false;
    }
    return config.conduct().run() != MemberConfig.Run.RUNNING
        || !config.fingerprint().equals(MemberProcess.fingerprint(placement.get()));
  }

  /** Voters that no host is to run any more, even if a host has not stopped its voter yet. */
  public List<MemberName> votersConfiguredToStop() {
    return voterNames().stream().filter(this::isConfiguredToStop).toList();
  }

  private boolean isConfiguredToStop(MemberName member) {
    List<MemberConfig> configs =
        seen.placements(member).stream()
            .filter(p -> p.issued().isPresent())
            .map(Situation::issuedConfig)
            .toList();
    return !configs.isEmpty()
        && configs.stream().noneMatch(c -> c.conduct().run() == MemberConfig.Run.RUNNING);
  }

  // ---- others ----

  public Duration timeSince(Instant instant) {
    return Duration.between(instant, seen.now());
  }

  /**
   * The specified members in the order in which they are restarted. The canary comes first, so that
   * a bad change shows while all others still work. The leader comes last, so that leadership moves
   * only once.
   */
  public List<ClusterSpec.Member> inUpdateOrder() {
    return wanted.members().stream()
        .sorted(
            Comparator.comparing((ClusterSpec.Member m) -> isLeader(m.name()))
                .thenComparing(m -> !wanted.rollout().canary().map(m.name()::equals).orElse(false)))
        .toList();
  }

  static <K, V> Optional<V> get(Map<K, V> map, K key) {
    return Optional.ofNullable(map.get(key));
  }
}
