package io.quorate.coordinator.service.check;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Seed;
import io.quorate.coordinator.apiv1.CheckReport;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.CheckReport.Result;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.MemberConfigs;
import io.quorate.coordinator.plan.NextVersion;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Checks before a change whether it can succeed. The coordinator checks what it knows about each
 * host, and asks hosts that will get a new member to check themselves. All hosts are asked at the
 * same time.
 *
 * <p>A change only runs the checks that can refuse it. {@code quorate check} also inspects the
 * operating systems, and the connections between the members that run already.
 */
public final class Preflight {
  private static final int RETRIES = 3;

  /** The size of etcd's write-ahead log, in addition to the database: two segments. */
  private static final long WAL_BYTES = 128L << 20;

  private final ServiceContext context;

  private final HostInspection hosts;
  private final HostChecks hostChecks;
  private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();

  public Preflight(ServiceContext context, HostOperations operations) {
    this.context = context;
    this.hosts = new HostInspection(operations);
    this.hostChecks = new HostChecks(context);
  }

  /** Refuses with Q1313 if a check fails that is not ignored. */
  public void require(ClusterSpec wanted, String operation, List<String> ignore) {
    List<Check> failed =
        check(wanted, operation, ignore, false).checks().stream()
            .filter(c -> c.result() == Result.FAIL)
            .toList();
    if (failed.isEmpty()) {
      return;
    }
    Check first = failed.getFirst();
    Problem problem =
        Problem.of(
            Code.Q1313,
            failed.size() == 1
                ? "a preflight check failed: " + first.detail()
                : failed.size() + " preflight checks failed");
    for (Check check : failed) {
      problem =
          problem.withCause(
              "%s %s %s: %s".formatted(check.code(), check.host(), check.name(), check.detail()));
    }
    for (String remedy : failed.stream().map(Check::remedy).distinct().toList()) {
      problem = remedy.isEmpty() ? problem : problem.withRemedy(remedy);
    }
    throw problem
        .withState("nothing was changed")
        .withRemedy("or accept one by name: --ignore " + first.name())
        .asException();
  }

  /**
   * Checks whether every host can create its member from the foundation, before anything is
   * stopped. Refuses with the code of the first check that fails.
   */
  public void requireHostsCanStartFrom(Cluster cluster, Intent.Foundation foundation) {
    Intent intent = Intents.withFoundation(cluster.intent(), foundation);
    ClusterSpec wanted = cluster.spec();
    Situation situation = new Situation(wanted, context.observer().view(wanted, intent));
    NextVersion next = NextVersion.of(situation);
    List<Check> checks = new ArrayList<>();
    Map<HostName, MemberConfig> configs = new TreeMap<>();
    for (ClusterSpec.Member member : wanted.members()) {
      checkHost(member, situation, next, checks, configs);
      next.configs()
          .filter(d -> situation.connected(member.host()) && d.missing(member).isEmpty())
          .ifPresent(
              d -> configs.put(member.host(), d.of(member).withRun(MemberConfig.Run.PREPARED)));
    }
    checks.addAll(hosts.ofMembers(configs));
    for (Check check : checks) {
      if (check.result() == Result.FAIL) {
        throw Problem.of(
                check.code().isEmpty() ? Code.Q1313 : Code.valueOf(check.code()),
                "%s: %s".formatted(check.host(), check.detail()))
            .withState("nothing was changed")
            .withRemedy(
                check.remedy().isEmpty() ? "quorate host describe " + check.host() : check.remedy())
            .asException();
      }
    }
  }

  public CheckReport check(ClusterSpec wanted, String operation, List<String> ignore) {
    return check(wanted, operation, ignore, true);
  }

  private CheckReport check(
      ClusterSpec wanted, String operation, List<String> ignore, boolean isComplete) {
    Optional<Cluster> existing = context.store().clusters().find(wanted.cluster());
    Intent intent =
        existing.map(Cluster::intent).orElseGet(() -> Intents.declared("check", "check", now()));
    ClusterView view = viewWithRetries(wanted, intent);
    Situation situation = new Situation(wanted, view);
    List<Check> checks = new ArrayList<>();
    NextVersion next = NextVersion.of(situation);
    next.refusal()
        .ifPresentOrElse(
            problem -> checks.add(CheckResults.failed("", "version.path", problem)),
            () -> checks.add(CheckResults.passed("", "version.path", "etcd " + wanted.version())));
    existing.ifPresent(
        cluster -> ClusterChecks.of(cluster, wanted, view, now()).forEach(checks::add));
    Map<HostName, MemberConfig> newMembers = new TreeMap<>();
    for (ClusterSpec.Member member : wanted.members()) {
      checkHost(member, situation, next, checks, newMembers);
    }
    checks.addAll(hosts.of(situation, newMembers, isComplete));
    checks.stream()
        .filter(c -> c.result() == Result.FAIL)
        .forEach(c -> failures.computeIfAbsent(c.name(), name -> new LongAdder()).increment());
    return new CheckReport(
        wanted.cluster().value(),
        operation,
        checks.stream().map(c -> ignore.contains(c.name()) ? CheckResults.ignored(c) : c).toList());
  }

  /** How often each check has failed since this coordinator started, by its name. */
  public SortedMap<String, Long> failures() {
    SortedMap<String, Long> counted = new TreeMap<>();
    failures.forEach((name, count) -> counted.put(name, count.sum()));
    return counted;
  }

  /** Asks a cluster several times before it counts as unavailable. */
  private ClusterView viewWithRetries(ClusterSpec wanted, Intent intent) {
    ClusterView view = context.observer().view(wanted, intent);
    for (int retry = 0; retry < RETRIES; retry++) {
      if (view.etcd().members().isPresent() || !intent.foundation().formed()) {
        return view;
      }
      view = context.observer().view(wanted, intent);
    }
    return view;
  }

  private Instant now() {
    return context.now();
  }

  private void checkHost(
      ClusterSpec.Member member,
      Situation situation,
      NextVersion next,
      List<Check> checks,
      Map<HostName, MemberConfig> newMembers) {
    String host = member.host().value();
    Optional<ClusterView.HostView> seen = situation.seen().host(member.host());
    if (seen.isEmpty()) {
      checks.add(
          CheckResults.failed(
              host,
              "host.joined",
              Problem.of(
                  Code.Q1201,
                  "host %s has not joined".formatted(host),
                  "quorate host token --host " + host)));
      return;
    }
    checks.add(CheckResults.passed(host, "host.joined", ""));
    boolean hasMember = situation.placement(member).isPresent();
    if (!seen.get().connected()) {
      Problem problem =
          Problem.of(
              Code.Q3003,
              "the agent of %s is not connected".formatted(host),
              "quorate host describe " + host);
      checks.add(
          isUnchanged(member, situation, next)
              ? CheckResults.warned(host, "host.connected", problem)
              : CheckResults.failed(host, "host.connected", problem));
      return;
    }
    checks.add(CheckResults.passed(host, "host.connected", ""));
    checks.addAll(hostChecks.of(member, situation.wanted(), seen.get().clockOffsetMillis()));
    Optional<MemberConfigs> configs = next.configs();
    if (configs.isEmpty()) {
      return;
    }
    Optional<Problem> missing = configs.get().missing(member);
    missing.ifPresentOrElse(
        problem -> checks.add(CheckResults.failed(host, "release.catalogue", problem)),
        () -> checks.add(CheckResults.passed(host, "release.catalogue", "")));
    if (missing.isEmpty() && !hasMember) {
      MemberConfig config = configs.get().of(member).withRun(MemberConfig.Run.PREPARED);
      newMembers.put(
          member.host(),
          expectedCopy(member, situation)
              .map(copy -> config.withData(withCopy(config, copy)))
              .orElse(config));
    }
  }

  /** The approximate size of the data that is copied if the member comes from another host. */
  private static Optional<Seed.Copy> expectedCopy(ClusterSpec.Member member, Situation situation) {
    return situation
        .entry(member.name())
        .flatMap(e -> situation.endpoint(member.name()))
        .flatMap(EtcdView.Endpoint::status)
        .map(s -> new Seed.Copy("0".repeat(64), s.database().bytes() + WAL_BYTES));
  }

  private static MemberConfig.Data withCopy(MemberConfig config, Seed.Copy copy) {
    return new MemberConfig.Data(config.data().lineage(), copy, config.data().supersedes());
  }

  /**
   * Whether the host already has the wanted configuration, so that the change can start without it.
   */
  private static boolean isUnchanged(
      ClusterSpec.Member member, Situation situation, NextVersion next) {
    return next.configs()
        .filter(d -> d.missing(member).isEmpty())
        .map(d -> d.of(member))
        .filter(
            d ->
                situation
                    .placement(member)
                    .flatMap(ClusterView.Placement::issued)
                    .filter(i -> i.document().equals(d))
                    .isPresent())
        .isPresent();
  }
}
