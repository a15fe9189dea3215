package io.quorate.coordinator.plan;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.common.model.Seed;
import io.quorate.common.model.Setting;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.rules.VersionRules;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Creates the configurations that the specified members are to have with one version of etcd.
 *
 * <p>Equal configurations make a host do nothing, so every part must stay equal until it really has
 * to change. Three parts need care:
 *
 * <ul>
 *   <li><b>Lineage.</b> It identifies the data, and a host never starts a member on data of another
 *       lineage. Founding members share the token of the foundation. A member that is added later
 *       has its id from etcd's member list. So data from an earlier membership can never be used
 *       again, which would make the member forget writes that it has acknowledged.
 *   <li><b>Seed.</b> It says where the first data comes from, and is dropped once the member runs.
 *   <li><b>Formation.</b> It lists the members that etcd contacts at its first start, and must
 *       match the member list at that moment. Afterwards etcd ignores it, so it is left as it was.
 *   <li><b>Former unit.</b> A member that was set up without Quorate keeps its directories. It goes
 *       on under its former unit until it has to restart for another reason.
 * </ul>
 */
public final class MemberConfigs {
  private final Situation situation;
  private final EtcdVersion version;
  private final SortedMap<String, Setting> settings;
  private final AuthorityChoice authorities;

  public MemberConfigs(
      Situation situation, EtcdVersion version, SortedMap<String, Setting> settings) {
    this.situation = situation;
    this.version = version;
    this.settings = settings;
    this.authorities = new AuthorityChoice(situation);
  }

  /** What is missing before this member can have a configuration; empty if nothing is. */
  public Optional<Problem> missing(ClusterSpec.Member member) {
    if (returning(member).isPresent()) {
      return Optional.empty();
    }
    Optional<ClusterView.HostView> host = situation.seen().host(member.host());
    if (host.isEmpty()) {
      return Optional.of(
          Problem.of(
              Code.Q1201,
              "host %s of member %s has not joined".formatted(member.host(), member.name()),
              "quorate host token --host " + member.host()));
    }
    if (host.get().architecture().equals(ClusterView.UNKNOWN_ARCHITECTURE)) {
      return Optional.of(
          Problem.of(
              Code.Q3003,
              "host %s of member %s has not connected yet".formatted(member.host(), member.name()),
              "quorate host describe " + member.host()));
    }
    if (release(member).isEmpty()) {
      return Optional.of(
          Problem.of(
              Code.Q1103,
              "etcd %s for %s is not in the catalogue"
                  .formatted(version, host.get().architecture()),
              "quorate release add etcd-v%s-linux-%s.tar.gz"
                  .formatted(version, host.get().architecture())));
    }
    return Optional.empty();
  }

  /**
   * True if the member is to run another release than now, and the catalogue does not have it. A
   * member can go on with a release that is no longer in the catalogue.
   */
  public boolean isReleaseMissing(ClusterSpec.Member member, Release running) {
    return !running.version().equals(version) && missing(member).isPresent();
  }

  public Optional<Release> release(ClusterSpec.Member member) {
    return situation
        .seen()
        .host(member.host())
        .flatMap(host -> situation.seen().release(version, host.architecture()));
  }

  /**
   * The configuration with which the member runs as specified. Rules change parts of it for the
   * steps on the way there. Only for a member for which nothing is {@link #missing}.
   */
  public MemberConfig of(ClusterSpec.Member member) {
    Optional<MemberConfig> returning = returning(member);
    if (returning.isPresent()) {
      return returning.get();
    }
    MemberConfig config = withoutFormerUnit(member);
    return issued(member)
        .flatMap(issued -> issued.conduct().formerUnit().map(unit -> stay(config, issued, unit)))
        .orElse(config);
  }

  private Optional<MemberConfig> issued(ClusterSpec.Member member) {
    return situation.placement(member).flatMap(Placement::issued).map(Issued::document);
  }

  /**
   * The configuration with which the member returns to its former unit, because Quorate is only to
   * watch the cluster. Empty if Quorate manages the cluster.
   */
  private Optional<MemberConfig> returning(ClusterSpec.Member member) {
    return issued(member)
        .filter(issued -> situation.wanted().isWatched() && issued.hasFormerData())
        .map(issued -> issued.withRun(MemberConfig.Run.RUNNING))
        .map(MemberConfigs::withFormerHttp)
        .flatMap(
            issued ->
                issued.conduct().formerUnit().map(unit -> withUnit(issued, issued, unit, true)));
  }

  /**
   * In their former units, members may use http again, and their agents must be able to ask them.
   */
  private static MemberConfig withFormerHttp(MemberConfig issued) {
    boolean usedHttp =
        issued.conduct().formerUnit().filter(FormerUnit::toldClientsHttp).isPresent();
    return usedHttp && issued.endpoints().http().isEmpty() ? issued.withHttp(Http.NONE) : issued;
  }

  private MemberConfig stay(MemberConfig config, MemberConfig issued, FormerUnit unit) {
    MemberConfig unmoved = withUnit(config, issued, unit, true);
    boolean needsRestart =
        !unit.inUse()
            || !unmoved.fingerprint().equals(issued.fingerprint())
            || needsCertificates(issued);
    return needsRestart && !mustReturn(issued, unit)
        ? withUnit(config, issued, unit, false)
        : unmoved;
  }

  /** True if the members are to use https among each other, and this one cannot do that yet. */
  private boolean needsCertificates(MemberConfig issued) {
    return issued.endpoints().usesHttp(Http::peers)
        && situation.wanted().http().filter(Http::peers).isEmpty();
  }

  /**
   * True if a rollout returns to the previous revision, and this member returns to its former unit.
   * It does so if it does not run since it has left this unit, or if clients use http and the
   * former version cannot accept https besides.
   */
  private boolean mustReturn(MemberConfig issued, FormerUnit unit) {
    return !unit.inUse()
        && situation.intent().control().turningBack()
        && canReturn(issued, situation)
        && (hasFailed(issued) || failsWithBothProtocols());
  }

  private boolean failsWithBothProtocols() {
    return situation.wanted().http().filter(Http::clients).isPresent()
        && VersionRules.failsWithHttpBesideHttps(version);
  }

  private boolean hasFailed(MemberConfig issued) {
    return !situation.healthy(issued.id().member())
        && situation.seen().placements(issued.id().member()).stream()
            .anyMatch(MemberConfigs::fails);
  }

  private static boolean fails(Placement placement) {
    return !MemberProcess.exists(placement)
        || placement.report().filter(it -> it.unit().restarts() > 0).isPresent();
  }

  /**
   * True if the former unit of the member could start with the present data, and if the other
   * members would accept its certificates and it theirs. It must still have its former address. If
   * it used http, it could not reach members that use https.
   */
  public static boolean canReturn(MemberConfig issued, Situation situation) {
    return issued.hasFormerData()
        && issued.certificates().authorities().isEmpty()
        && situation.authorities().equals(issued.firstAuthorities())
        && issued
            .conduct()
            .formerUnit()
            .filter(FormerUnit::hasAddress)
            .filter(unit -> unit.usedHttp() == issued.endpoints().usesHttp(Http::peers))
            .filter(
                unit ->
                    unit.usedHttp() == situation.wanted().http().filter(Http::peers).isPresent())
            .filter(unit -> situation.clusterVersionAbove(unit.version()).isEmpty())
            .isPresent();
  }

  private static MemberConfig withUnit(
      MemberConfig config, MemberConfig issued, FormerUnit unit, boolean inUse) {
    boolean keepsData =
        config.data().lineage().equals(issued.data().lineage())
            || config.data().seed() instanceof Seed.Forced;
    FormerUnit next =
        config.endpoints().isSamePlace(issued.endpoints()) ? unit : unit.withoutAddress();
    return config.withFormerUnit(
        next.withInUse(inUse), keepsData ? issued.directories() : config.directories());
  }

  private MemberConfig withoutFormerUnit(ClusterSpec.Member member) {
    Release release =
        release(member).orElseThrow(() -> new IllegalStateException("no release for " + member));
    ClusterSpec wanted = situation.wanted();
    return new MemberConfig(
        situation.id(member.name()),
        situation.endpoints(member),
        new MemberConfig.Directories(
            wanted.layout().dataDirectory(), wanted.layout().walDirectory()),
        new MemberConfig.Releases(release, List.of(release)),
        settings,
        data(member),
        formation(member),
        new MemberConfig.Certificates(
            wanted.certificates().names(),
            wanted.certificates().keyAlgorithm(),
            wanted.certificates().validity(),
            Situation.get(situation.intent().certificates(), member.name()).orElse(0L),
            authorities.next(issued(member))),
        new MemberConfig.Conduct(
            MemberConfig.Run.RUNNING,
            Situation.get(situation.intent().restarts(), member.name()).orElse(0L),
            wanted.policies().drift(),
            wanted.layout().unit(),
            acceptedQuorumLoss(member),
            wanted.policies().afterPowerLoss()));
  }

  /**
   * One or two voters have no quorum while one of them restarts. The host refuses such a restart
   * unless the owner allows downtime, so the configuration must say it. It also refuses to stop a
   * member that it cannot ask, because the certificates of this member have expired.
   */
  private Optional<String> acceptedQuorumLoss(ClusterSpec.Member member) {
    boolean hasExpiredAuthorities =
        situation.intent().formerAuthoritiesExpired()
            && issued(member)
                .filter(issued -> !issued.authorities().equals(situation.authorities()))
                .isPresent();
    if (hasExpiredAuthorities) {
      return Optional.of(MemberConfig.Conduct.EXPIRED);
    }
    ClusterSpec wanted = situation.wanted();
    int voters = Math.max(wanted.members().size(), situation.voters().size());
    return wanted.policies().allowDowntime() && voters <= 2
        ? Optional.of("allowDowntime")
        : Optional.empty();
  }

  private MemberConfig.Data data(ClusterSpec.Member member) {
    Intent.Foundation foundation = situation.intent().foundation();
    Optional<MemberConfig.Data> issued =
        situation.placement(member).flatMap(Placement::issued).map(i -> i.document().data());
    if (!foundation.formed()) {
      return new MemberConfig.Data(
          foundation.token(),
          foundation.seed(),
          superseded(foundation.supersedes(), issued, foundation.token()));
    }
    if (issued.isPresent() && isCurrentLineage(member, issued.get())) {
      return withoutUsedSeed(member, issued.get());
    }
    String lineage = situation.entry(member).map(e -> lineageOf(e.id())).orElse(foundation.token());
    return new MemberConfig.Data(lineage, new Seed.Empty(), superseded(List.of(), issued, lineage));
  }

  /**
   * Drops the copy from which a moved member has started. If its directory is lost later, the host
   * must not start it from this old copy again, because all writes since then would be missing.
   */
  private MemberConfig.Data withoutUsedSeed(ClusterSpec.Member member, MemberConfig.Data data) {
    boolean hasStartedFromCopy =
        data.seed() instanceof Seed.Copy
            && situation.healthy(member.name())
            && situation
                .placement(member)
                .flatMap(Placement::report)
                .filter(r -> r.data().lineage().equals(data.lineage()))
                .isPresent()
            && situation.seen().placements(member.name()).size() == 1;
    return hasStartedFromCopy
        ? new MemberConfig.Data(data.lineage(), new Seed.Empty(), data.supersedes())
        : data;
  }

  public static String lineageOf(long memberId) {
    return "member-" + Long.toHexString(memberId);
  }

  /**
   * True if the data that was issued still belongs to the member in etcd's list. It does not if the
   * member was removed and added again, because it then has a new id.
   */
  private boolean isCurrentLineage(ClusterSpec.Member member, MemberConfig.Data issued) {
    Optional<EtcdView.Member> entry = situation.entry(member);
    if (entry.isEmpty()) {
      return true;
    }
    if (issued.lineage().startsWith("member-")) {
      return issued.lineage().equals(lineageOf(entry.get().id()));
    }
    // A founding member. If it were added again, it would begin as a learner without a name.
    return !entry.get().name().isEmpty() && !entry.get().learner();
  }

  /** All lineages that the host may set aside: those named, and what it had before this one. */
  private static List<String> superseded(
      List<String> named, Optional<MemberConfig.Data> issued, String lineage) {
    Set<String> all = new LinkedHashSet<>(named);
    issued.ifPresent(
        data -> {
          all.addAll(data.supersedes());
          all.add(data.lineage());
        });
    all.remove(lineage);
    return new ArrayList<>(all);
  }

  private MemberConfig.Formation formation(ClusterSpec.Member member) {
    Intent.Foundation foundation = situation.intent().foundation();
    if (foundation.formed()) {
      Optional<MemberConfig.Formation> unchanged =
          situation
              .placement(member)
              .flatMap(Placement::issued)
              .filter(i -> hasStarted(member))
              .filter(i -> isCurrentLineage(member, i.document().data()))
              .map(i -> i.document().formation());
      return unchanged.orElseGet(
          () -> new MemberConfig.Formation(listedPeerUrls(), true, foundation.token()));
    }
    SortedMap<String, String> founders = new TreeMap<>();
    founders(situation).forEach(m -> founders.put(m.name().value(), situation.peerUrl(m)));
    return new MemberConfig.Formation(founders, false, foundation.token());
  }

  /** The member list has the name of a member only after its first start. */
  private boolean hasStarted(ClusterSpec.Member member) {
    return situation.entry(member).filter(e -> !e.name().isEmpty()).isPresent();
  }

  /**
   * The members that start together as a new cluster: all specified ones, or only the survivor of a
   * recovery.
   */
  public static List<ClusterSpec.Member> founders(Situation situation) {
    List<MemberName> named = situation.intent().foundation().founders();
    return situation.wanted().members().stream()
        .filter(m -> named.isEmpty() || named.contains(m.name()))
        .toList();
  }

  private SortedMap<String, String> listedPeerUrls() {
    SortedMap<String, String> members = new TreeMap<>();
    for (EtcdView.Member entry : situation.listedMembers()) {
      String name =
          situation
              .nameOf(entry)
              .map(Object::toString)
              .orElse("unnamed-" + Long.toHexString(entry.id()));
      entry.peerUrls().forEach(url -> members.put(name, url));
    }
    return members;
  }
}
