package io.quorate.coordinator.plan.rule;

import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.NextVersion;
import io.quorate.coordinator.plan.Rule;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.rules.VersionRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

@Explanation(
    does =
        """
        Applies to a voter that stays on its host and gets another address or peer port, or changes
        between http and https.

        1. Add the new address to its certificates. This needs no restart. If members are to use
           http, first tell all hosts.
        2. If the member is the leader, move leadership to another one. Tell the cluster the new
           address.
        3. Restart the member with the new address.
        """,
    why =
        """
        As soon as the cluster knows the new address, the other members look for the member there.
        The certificates must cover both addresses during the change.
        """)
final class AddressChangeRule implements Rule {
  @Override
  public Optional<Decision> decide(Situation situation) {
    for (ClusterSpec.Member member : mostUrgentFirst(situation)) {
      Optional<EtcdView.Member> entry = situation.entry(member.name()).filter(e -> !e.learner());
      Optional<MemberConfig> issued =
          situation
              .placement(member)
              .flatMap(Placement::issued)
              .map(i -> i.document())
              .filter(c -> c.conduct().run() == MemberConfig.Run.RUNNING);
      if (entry.isEmpty() || issued.isEmpty()) {
        continue;
      }
      String url = situation.peerUrl(member);
      if (!issued.get().endpoints().peerUrl().equals(url) || !isListedAt(url, entry.get())) {
        return changeAddress(member, entry.get(), issued.get(), situation);
      }
    }
    return Optional.empty();
  }

  private static boolean isListedAt(String url, EtcdView.Member entry) {
    return entry.peerUrls().equals(List.of(url));
  }

  /** True if the cluster knows another URL than the one at which the member listens. */
  private static boolean isStarted(ClusterSpec.Member member, Situation situation) {
    return situation
        .placement(member)
        .flatMap(Placement::issued)
        .map(issued -> issued.document().endpoints().peerUrl())
        .filter(url -> situation.entry(member).filter(entry -> !isListedAt(url, entry)).isPresent())
        .isPresent();
  }

  /**
   * A member that is down may need the change to start. And as soon as the cluster knows the new
   * address of a member, this member has to restart.
   */
  private static List<ClusterSpec.Member> mostUrgentFirst(Situation situation) {
    List<MemberName> limit = situation.intent().control().limit();
    return situation.inUpdateOrder().stream()
        .filter(
            member ->
                limit.isEmpty() || limit.contains(member.name()) || isStarted(member, situation))
        .sorted(
            Comparator.comparing((ClusterSpec.Member member) -> situation.healthy(member.name()))
                .thenComparing(member -> !isStarted(member, situation)))
        .toList();
  }

  private static Optional<Decision> changeAddress(
      ClusterSpec.Member member, EtcdView.Member entry, MemberConfig issued, Situation situation) {
    NextVersion next = NextVersion.of(situation);
    if (next.configs().isEmpty()) {
      return Rule.refuse(next.refusal().orElseThrow());
    }
    Optional<Problem> missing = next.configs().get().missing(member);
    if (missing.isPresent()) {
      return Rule.refuse(missing.get());
    }
    SortedMap<HostName, MemberConfig> expectingHttp = expectingHttp(situation);
    if (!expectingHttp.isEmpty()) {
      return Rule.act(new Step.Configure(Step.Purpose.ADJUST, expectingHttp));
    }
    if (!issued.certificates().names().contains(member.address())
        && !issued.endpoints().address().equals(member.address())) {
      return configure(
          Step.Purpose.ADJUST, member, issued.withCertificates(alsoFor(member.address(), issued)));
    }
    // The other members lose the connection until the member listens at the new address.
    if (situation.isLeader(member.name())) {
      Optional<Step> leaderMove =
          LeaderTransfer.moveAway(
              situation,
              member.name(),
              situation.wanted().members().stream().map(ClusterSpec.Member::name).toList());
      if (leaderMove.isPresent()) {
        return Rule.act(leaderMove.get());
      }
    }
    String url = situation.peerUrl(member);
    if (!isListedAt(url, entry)) {
      return Rule.act(new Step.UpdatePeerUrl(member.name(), entry.id(), url));
    }
    MemberConfig wanted = next.configs().get().of(member);
    // UpdateMembersRule decides about the version: not each one accepts both http and https.
    MemberConfig target =
        VersionRules.failsWithHttpBesideHttps(wanted.releases().running().version())
            ? wanted.withReleases(issued.releases())
            : wanted;
    // The certificates keep the old address until the member is healthy. UpdateMembersRule then
    // removes it, which needs no restart.
    return configure(
        Step.Purpose.RESTART,
        member,
        target.withCertificates(alsoFor(issued.endpoints().address(), target)));
  }

  /**
   * The agents ask members without TLS only if their configuration says that some use http. They
   * must know it before the first member does: after a power failure, they ask each other.
   */
  private static SortedMap<HostName, MemberConfig> expectingHttp(Situation situation) {
    SortedMap<HostName, MemberConfig> configs = new TreeMap<>();
    for (ClusterSpec.Member member : situation.wanted().members()) {
      situation
          .placement(member)
          .flatMap(Placement::issued)
          .map(issued -> issued.document())
          .filter(config -> config.endpoints().http().isEmpty())
          .filter(config -> situation.endpoints(member).http().isPresent())
          .ifPresent(config -> configs.put(member.host(), config.withHttp(Http.NONE)));
    }
    return configs;
  }

  /** The certificates of this configuration with one more address, if they do not have it. */
  private static MemberConfig.Certificates alsoFor(String address, MemberConfig config) {
    MemberConfig.Certificates certificates = config.certificates();
    List<String> names = new ArrayList<>(certificates.names());
    if (!names.contains(address) && !config.endpoints().address().equals(address)) {
      names.add(address);
    }
    return new MemberConfig.Certificates(
        names,
        certificates.keyAlgorithm(),
        certificates.validity(),
        certificates.serial(),
        certificates.authorities());
  }

  private static Optional<Decision> configure(
      Step.Purpose purpose, ClusterSpec.Member member, MemberConfig config) {
    return Rule.act(new Step.Configure(purpose, new TreeMap<>(Map.of(member.host(), config))));
  }
}
