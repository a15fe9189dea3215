package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.HostView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.plan.ConflictingClaims;
import io.quorate.coordinator.service.check.MemberChecks;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.session.AgentIdentities;
import io.quorate.coordinator.session.TokenTerms;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.HostConfigs;
import io.quorate.coordinator.store.Hosts.Host;
import io.quorate.coordinator.store.Hosts.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows hosts, lets new ones join, and takes members off hosts that leave. */
public class HostService {

  private final ServiceContext context;
  private final JoinTokens tokens;
  private final AgentIdentities identities;
  private final MemberService members;

  public HostService(
      ServiceContext context,
      JoinTokens tokens,
      AgentIdentities identities,
      MemberService members) {
    this.context = context;
    this.tokens = tokens;
    this.identities = identities;
    this.members = members;
  }

  public List<HostView> all() {
    return context.store().hosts().list().stream().map(this::view).toList();
  }

  public HostView host(String name) {
    return view(find(name));
  }

  private Host find(String name) {
    HostName legal = HostName.of(name);
    return context
        .store()
        .hosts()
        .find(legal)
        .orElseThrow(
            () ->
                Problem.of(Code.Q1201, "host %s has not joined".formatted(legal))
                    .withRemedy("quorate host token --host " + legal)
                    .withRemedy("quorate host list")
                    .asException());
  }

  public HostView.Token token(TokenTerms terms, Caller by) {
    return tokens.create(terms, by.name());
  }

  /**
   * Closes the host's connection and refuses it from now on. Refuses with Q1211 while the host has
   * members, unless {@code withMembers} is set: these members continue to run, but Quorate no
   * longer manages them.
   */
  public HostView revoke(String name, boolean withMembers, Caller by) {
    Host host = find(name);
    List<String> users = users(host.name());
    if (!users.isEmpty() && !withMembers) {
      throw Problem.of(
              Code.Q1211, "host %s has members of %s".formatted(name, String.join(", ", users)))
          .withState("nothing was changed")
          .withRemedy("quorate host drain %s --to HOST".formatted(name))
          .withRemedy(
              "if its key may be stolen: quorate host revoke %s --confirm=%s".formatted(name, name))
          .asException();
    }
    identities.revoke(
        host.name(),
        by.name(),
        users.isEmpty()
            ? "its agent is refused from now on"
            : "its agent is refused from now on, although the host has members of "
                + String.join(", ", users));
    forgetConflictingClaims(host.name());
    return host(name);
  }

  /**
   * If two hosts claim the same member and one of them is revoked, the claim of the other counts.
   */
  private void forgetConflictingClaims(HostName host) {
    HostConfigs configs = context.store().hostConfigs();
    for (Cluster cluster : context.store().clusters().list()) {
      ConflictingClaims.in(configs.of(cluster.name())).stream()
          .flatMap(claims -> claims.of(host).stream())
          .forEach(claim -> configs.forget(host, claim.document().id()));
    }
  }

  private List<String> users(HostName host) {
    return context.store().clusters().on(host).stream()
        .filter(c -> memberOn(c, host).isPresent())
        .map(c -> c.name().value())
        .toList();
  }

  /** Members of watched clusters do not count, because Quorate cannot move them. */
  private static Optional<ClusterSpec.Member> memberOn(Cluster cluster, HostName host) {
    return cluster.spec().members().stream()
        .filter(m -> !cluster.spec().isWatched() && m.host().equals(host))
        .findFirst();
  }

  /**
   * Moves the member of one cluster off the host, to one of the named hosts or else to a spare
   * host. Call it again until no member is left.
   */
  public HostView.Stage drain(String name, List<String> to, Caller by) {
    HostName host = find(name).name();
    hosts(to).forEach(new MemberChecks(context)::requireJoined);
    return stage(
        host,
        occupied(host),
        cluster -> {
          ClusterSpec.Member member = memberOn(cluster, host).orElseThrow();
          HostName target = DrainTarget.target(cluster.spec(), host, hosts(to), carried());
          Requests.Move move =
              new Requests.Move(target.value(), Optional.empty(), Optional.empty());
          String of = cluster.name().value();
          String why = members.way(of, member.name().value(), move).why();
          return new Begun(
              members.move(of, member.name().value(), move, by),
              why.isEmpty()
                  ? "%s moves to %s".formatted(member.name(), target)
                  : "a new member on %s replaces %s, because %s"
                      .formatted(target, member.name(), why));
        });
  }

  /**
   * Gives the member of one cluster on the host its new address. Call it again until no member is
   * left.
   */
  public HostView.Stage readdress(String name, String address, Caller by) {
    HostName host = find(name).name();
    List<Cluster> behind =
        context.store().clusters().on(host).stream()
            .filter(
                c ->
                    memberOn(c, host)
                        .filter(m -> !m.address().equals(address) || unfinished(c))
                        .isPresent())
            .toList();
    return stage(
        host,
        behind,
        cluster ->
            new Begun(
                members.readdress(
                    cluster, memberOn(cluster, host).orElseThrow().name(), address, by),
                ""));
  }

  /**
   * @param note how the member moves, for the operator
   */
  private record Begun(Changed change, String note) {}

  /**
   * Changes one cluster at a time. While its rollout is under way, the same answer is given again.
   */
  private HostView.Stage stage(HostName host, List<Cluster> left, Function<Cluster, Begun> change) {
    List<String> names = left.stream().map(c -> c.name().value()).toList();
    Optional<Changed> underWay = left.stream().flatMap(c -> underWay(c).stream()).findFirst();
    if (underWay.isPresent() || left.isEmpty()) {
      return new HostView.Stage(host.value(), underWay, names, "");
    }
    Begun begun = change.apply(left.getFirst());
    return new HostView.Stage(host.value(), Optional.of(begun.change()), names, begun.note());
  }

  private Optional<Changed> underWay(Cluster cluster) {
    return context
        .store()
        .activity()
        .open(cluster.name())
        .map(r -> new Changed(cluster.name().value(), true, r.toRevision(), Optional.of(r.id())));
  }

  private boolean unfinished(Cluster cluster) {
    return cluster.applied() != cluster.intent().revision();
  }

  /**
   * The clusters whose file names the host, or whose rollout is still removing a member from it.
   * Old data on a host that is gone does not count: the host sets it aside when it returns.
   */
  private List<Cluster> occupied(HostName host) {
    return context.store().clusters().list().stream()
        .filter(
            c ->
                memberOn(c, host).isPresent()
                    || (context.store().hostConfigs().of(c.name()).containsKey(host)
                        && underWay(c).isPresent()))
        .toList();
  }

  private static List<HostName> hosts(List<String> names) {
    return names.stream().map(HostName::of).toList();
  }

  private Map<HostName, Long> carried() {
    return context.store().clusters().list().stream()
        .flatMap(c -> c.spec().members().stream())
        .collect(Collectors.groupingBy(ClusterSpec.Member::host, Collectors.counting()));
  }

  private HostView view(Host host) {
    Optional<Agents.LastContact> seen = context.agents().seen(host.name());
    Optional<HostReport> report = seen.flatMap(Agents.LastContact::report);
    return new HostView(
        host.name().value(),
        state(host, seen),
        seen.map(Agents.LastContact::lastSeen),
        Optional.of(host.joined()),
        seen.map(Agents.LastContact::agentVersion).orElse(""),
        seen.map(Agents.LastContact::facts)
            .map(
                f ->
                    new HostView.Facts(
                        f.os(),
                        f.kernel(),
                        f.architecture(),
                        f.cpus(),
                        f.memoryBytes(),
                        f.serviceManager(),
                        f.addresses())),
        seen.map(s -> s.clockOffsetMillis() / 1000.0),
        seen.map(Agents.LastContact::certificateNotAfter),
        report.map(HostReport::members).orElse(List.of()).stream()
            .map(HostService::member)
            .toList(),
        report.map(HostReport::disks).orElse(List.of()).stream().map(HostService::disk).toList(),
        report.map(HostReport::members).orElse(List.of()).stream()
            .flatMap(m -> m.data().setAside().stream())
            .toList(),
        findings(report));
  }

  private static HostView.State state(Host host, Optional<Agents.LastContact> seen) {
    if (host.state() == State.REVOKED) {
      return HostView.State.REVOKED;
    }
    return seen.map(s -> s.connected() ? HostView.State.CONNECTED : HostView.State.DISCONNECTED)
        .orElse(HostView.State.NEVER_SEEN);
  }

  private static HostView.Member member(HostReport.Member member) {
    return new HostView.Member(
        member.id().cluster().value(),
        member.id().member().value(),
        member.unit().state().name().toLowerCase(java.util.Locale.ROOT),
        member.unit().restarts(),
        member.unit().running().executableVersion());
  }

  private static HostView.Disk disk(HostReport.Disk disk) {
    return new HostView.Disk(
        disk.cluster().value(),
        disk.purpose(),
        disk.path(),
        disk.space().device(),
        new HostView.Space(
            disk.space().fileSystem(),
            disk.space().totalBytes(),
            disk.space().freeBytes(),
            disk.space().freeInodes()),
        disk.fsync().samples() == 0
            ? Optional.empty()
            : Optional.of(
                new HostView.Fsync(
                    disk.fsync().p50Micros() / 1e6,
                    disk.fsync().p99Micros() / 1e6,
                    disk.fsync().maxMicros() / 1e6,
                    disk.fsync().all().counts(),
                    disk.fsync().all().sumMicros() / 1e6)),
        new HostView.Rates(
            disk.rates().readBytesPerSecond(),
            disk.rates().writtenBytesPerSecond(),
            disk.rates().busyRatio()));
  }

  private static List<Finding> findings(Optional<HostReport> report) {
    return report.map(HostReport::members).orElse(List.of()).stream()
        .flatMap(
            m ->
                m.problems().stream()
                    .map(p -> Finding.of(p.code(), p.sentence(), m.id().toString(), p.remedy())))
        .toList();
  }
}
