package io.quorate.coordinator.service.adopt;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.CheckedHost;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.common.model.OperationOutcome.Verdict;
import io.quorate.common.model.Setting;
import io.quorate.common.pki.Pem;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.MemberConfigs;
import io.quorate.coordinator.plan.NextVersion;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Begins to manage a cluster that Quorate has only watched. Nothing restarts: the members go on
 * under their former units until they have to restart for another reason.
 *
 * <ol>
 *   <li>Collect everything that speaks against it, and refuse with all of it at once. The file must
 *       describe what runs, because the members will be configured from it.
 *   <li>Let the hosts check that they can use the units, data and certificates that are there.
 *   <li>Store the new revision together with the first configurations of the members.
 * </ol>
 */
public final class Takeover {
  private final ServiceContext context;
  private final WatchedClusters watched;
  private final HostOperations operations;
  private final DirectConnection direct;

  public Takeover(
      ServiceContext context,
      WatchedClusters watched,
      HostOperations operations,
      DirectConnection direct) {
    this.context = context;
    this.watched = watched;
    this.operations = operations;
    this.direct = direct;
  }

  /** True if the file lets Quorate manage a cluster that it only watches. */
  public boolean concerns(ClusterSpec wanted) {
    return !wanted.isWatched() && watched.isOnlyWatched(wanted.cluster());
  }

  /**
   * Returns the first configurations of the members, by host. Refuses with Q1321 if Quorate cannot
   * manage the cluster. Changes nothing.
   */
  public SortedMap<HostName, MemberConfig> prepare(ClusterSpec wanted) {
    Cluster existing = context.cluster(wanted.cluster().value());
    List<EtcdOnHost> processes = watched.find(wanted, existing);
    refuseIfAny(wanted, obstacles(wanted, existing, processes));
    List<FormerMember> members = members(wanted, processes);
    refuseIfAny(wanted, unreachable(members));
    FormerUnit.Authorities authorities = authorities(members.getFirst());
    Intent intent = Intents.withAuthorities(existing.intent(), authorities.first());
    Situation situation = new Situation(wanted, context.observer().view(wanted, intent));
    if (situation.seen().etcd().authEnabled()) {
      refuseIfAny(wanted, List.of("etcd's own authentication is enabled"));
    }
    SortedMap<HostName, MemberConfig> configs = configs(situation, members, authorities);
    refuseIfAny(wanted, refusals(configs));
    return configs;
  }

  private List<String> obstacles(ClusterSpec wanted, Cluster existing, List<EtcdOnHost> processes) {
    String clusterId = Long.toHexString(existing.intent().foundation().clusterId());
    if (processes.stream().anyMatch(process -> !process.clusterId().equals(clusterId))) {
      return List.of(
          "it is another cluster than before, perhaps restored from a snapshot. Let Quorate forget it, and adopt it again");
    }
    return obstacles(wanted, processes);
  }

  private List<String> obstacles(ClusterSpec wanted, List<EtcdOnHost> processes) {
    List<String> obstacles = new ArrayList<>();
    Set<String> running =
        processes.stream().map(EtcdOnHost::ownName).collect(Collectors.toCollection(TreeSet::new));
    wanted.members().stream()
        .map(member -> member.name().value())
        .filter(name -> !running.contains(name))
        .forEach(name -> obstacles.add(name + " does not run, or does not answer"));
    processes.stream()
        .flatMap(process -> process.members().stream())
        .filter(listed -> MemberName.ifLegal(listed.name()).flatMap(wanted::member).isEmpty())
        .map(listed -> listed.name().isEmpty() ? listed.id() : listed.name())
        .distinct()
        .forEach(name -> obstacles.add("the file does not have the member " + name));
    if (processes.isEmpty()) {
      return obstacles;
    }
    Http http = description(wanted, processes).http().orElse(Http.NONE);
    Http inFile = wanted.http().orElse(Http.NONE);
    if (!http.equals(inFile)) {
      obstacles.add("http is %s in etcd, and %s in the file".formatted(http, inFile));
    }
    if (!obstacles.isEmpty()) {
      return obstacles;
    }
    for (FormerMember member : members(wanted, processes)) {
      if (member.listed().learner()) {
        obstacles.add(member.wanted().name() + " is a learner, and has no vote yet");
      }
      member
          .obstacles(wanted.version())
          .forEach(obstacle -> obstacles.add(member.wanted().name() + " " + obstacle));
      if (usesPaths(wanted.layout(), member.directories())) {
        obstacles.add(
            "paths in the file are for new data, so they must not be the directories of "
                + member.wanted().name());
      }
    }
    // Otherwise one host could make all others trust an authority of its own.
    obstacles.addAll(differences(wanted, processes, FormerMember::authoritiesForPeers, "members"));
    obstacles.addAll(
        differences(wanted, processes, FormerMember::authoritiesForClients, "clients"));
    obstacles.addAll(differences(wanted, processes));
    return obstacles;
  }

  private static boolean usesPaths(ClusterSpec.Layout layout, MemberConfig.Directories former) {
    return Stream.of(former.data(), former.wal())
        .anyMatch(
            path -> path.equals(layout.dataDirectory()) || path.equals(layout.walDirectory()));
  }

  private static List<String> differences(
      ClusterSpec wanted,
      List<EtcdOnHost> processes,
      Function<FormerMember, Set<X509Certificate>> authorities,
      String whom) {
    List<FormerMember> members = members(wanted, processes);
    Set<X509Certificate> first = authorities.apply(members.getFirst());
    return members.stream()
        .filter(member -> !authorities.apply(member).equals(first))
        .map(
            member ->
                "%s and %s trust different authorities for %s"
                    .formatted(members.getFirst().wanted().name(), member.wanted().name(), whom))
        .toList();
  }

  private static List<FormerMember> members(ClusterSpec wanted, List<EtcdOnHost> processes) {
    return processes.stream()
        .map(
            process ->
                new FormerMember(
                    wanted.member(MemberName.of(process.ownName())).orElseThrow(),
                    wanted.http(),
                    process.members().stream()
                        .filter(it -> process.memberId().equals(Optional.of(it.id())))
                        .findFirst()
                        .orElseThrow(),
                    process))
        .toList();
  }

  /**
   * Otherwise the members would get other settings at their next restart, and nobody expects it.
   */
  private List<String> differences(ClusterSpec wanted, List<EtcdOnHost> processes) {
    ClusterDescription description = description(wanted, processes);
    String file = description.describe().file();
    List<String> differences = new ArrayList<>();
    description
        .settingsNotInFile()
        .forEach(
            (setting, sentence) -> {
              if (!wanted.policies().accepted().contains(setting)) {
                differences.add(
                    "%s. To give it up at the next restart, write: accept: [%s]"
                        .formatted(sentence, setting));
              }
            });
    if (SpecFile.parse(file) instanceof SpecFile.Result.Accepted now) {
      SortedSet<String> names = new TreeSet<>(now.spec().settings().keySet());
      names.addAll(wanted.settings().keySet());
      for (String name : names) {
        String running = text(now.spec(), name);
        String inFile = text(wanted, name);
        if (!running.equals(inFile) && !description.settingsNotInFile().containsKey(name)) {
          differences.add("%s is %s in etcd, and %s in the file".formatted(name, running, inFile));
        }
      }
    }
    return differences;
  }

  private ClusterDescription description(ClusterSpec wanted, List<EtcdOnHost> processes) {
    return new ClusterDescription(wanted.cluster(), processes, List.of(), Map.of(), context.now());
  }

  private static String text(ClusterSpec spec, String setting) {
    return Optional.ofNullable(spec.settings().get(setting))
        .map(Setting::toString)
        .orElse("the default");
  }

  private List<String> unreachable(List<FormerMember> members) {
    return members.stream()
        .flatMap(
            member ->
                direct
                    .failure(member.endpoints(), List.copyOf(member.authoritiesForClients()))
                    .stream()
                    .map(
                        why ->
                            "the coordinator cannot connect to %s at %s: %s"
                                .formatted(
                                    member.wanted().name(), member.endpoints().clientUrl(), why)))
        .toList();
  }

  /** The authorities are the same for all members. */
  private static FormerUnit.Authorities authorities(FormerMember member) {
    return new FormerUnit.Authorities(
        Pem.encode(List.copyOf(member.authoritiesForPeers())),
        Pem.encode(List.copyOf(member.authoritiesForClients())));
  }

  private static SortedMap<HostName, MemberConfig> configs(
      Situation situation, List<FormerMember> members, FormerUnit.Authorities authorities) {
    NextVersion next = NextVersion.of(situation);
    MemberConfigs all =
        next.configs()
            .orElseThrow(
                () -> next.refusal().orElseThrow().withState("nothing was changed").asException());
    SortedMap<HostName, MemberConfig> configs = new TreeMap<>();
    for (FormerMember member : members) {
      Optional<Problem> missing = all.missing(member.wanted());
      if (missing.isPresent()) {
        throw missing.get().withState("nothing was changed").asException();
      }
      MemberConfig config = all.of(member.wanted());
      configs.put(
          member.wanted().host(),
          config.withFormerUnit(
              member.unit(situation.wanted().version(), config.data().lineage(), authorities),
              member.directories()));
    }
    return configs;
  }

  private List<String> refusals(SortedMap<HostName, MemberConfig> configs) {
    List<String> refusals = new ArrayList<>();
    configs.forEach(
        (host, config) ->
            refusal(host, config)
                .ifPresent(
                    why ->
                        refusals.add("%s on %s: %s".formatted(config.id().member(), host, why))));
    return refusals;
  }

  private Optional<String> refusal(HostName host, MemberConfig config) {
    Optional<OperationOutcome.Result> result =
        operations
            .run(host, Optional.empty(), Optional.empty(), new Operation.CheckHost(List.of(config)))
            .map(OperationOutcome::result);
    if (result.isPresent() && result.get() instanceof CheckedHost(List<HostCheck> checks)) {
      Optional<String> failed =
          checks.stream()
              .filter(check -> check.verdict() == Verdict.FAIL)
              .map(HostCheck::detail)
              .findFirst();
      boolean isKnown =
          checks.stream().anyMatch(check -> check.name().equals(HostCheck.FORMER_UNIT));
      return isKnown
          ? failed
          : Optional.of("its agent is too old for this: quorate host upgrade " + host);
    }
    return Optional.of("its agent did not answer");
  }

  private static void refuseIfAny(ClusterSpec wanted, List<String> obstacles) {
    if (obstacles.isEmpty()) {
      return;
    }
    Problem problem =
        Problem.of(
            Code.Q1321,
            obstacles.size() == 1
                ? "Quorate cannot manage %s yet: %s"
                    .formatted(wanted.cluster(), obstacles.getFirst())
                : "Quorate cannot manage %s yet, for %d reasons"
                    .formatted(wanted.cluster(), obstacles.size()));
    if (obstacles.size() > 1) {
      for (String obstacle : obstacles) {
        problem = problem.withCause(obstacle);
      }
    }
    throw problem.withState("nothing was changed").asException();
  }
}
