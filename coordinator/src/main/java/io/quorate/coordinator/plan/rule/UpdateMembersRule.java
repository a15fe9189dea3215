package io.quorate.coordinator.plan.rule;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.MemberConfigs;
import io.quorate.coordinator.plan.MemberProcess;
import io.quorate.coordinator.plan.NextVersion;
import io.quorate.coordinator.plan.Rule;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.rules.VersionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

@Explanation(
    does =
        """
        Applies to members whose configuration or process is not as specified.

        1. Fetch and unpack the release on all hosts.
        2. Apply everywhere what needs no restart.
        3. For a downgrade, use etcd's own procedure: enable it, and wait until all data is ready.
        4. Save a snapshot if the last one is too old.
        5. Remove voters that are no longer specified, if they are dead or should have stopped.
        6. Restart one member after the other: first those that are down, then the canary, then the
           followers, and at last the leader, after leadership has moved to an updated member.

        Refuses a release that is not in the catalogue, other directories than those that have the
        data, and an old version of etcd that cannot accept http and https at the same port.
        """,
    why =
        """
        A release that cannot be fetched must not leave a member stopped. The canary shows a bad
        change while all others still work. Because the leader comes last, leadership moves only
        once.
        """)
final class UpdateMembersRule implements Rule {
  @Override
  public Optional<Decision> decide(Situation situation) {
    return update(situation, member -> true);
  }

  /** The same for some of the members only. */
  Optional<Decision> update(Situation situation, Predicate<ClusterSpec.Member> condition) {
    List<Change> changes =
        changes(situation).stream().filter(c -> condition.test(c.member)).toList();
    if (changes.isEmpty()) {
      return DowngradeRule.cancelIfUnwanted(situation);
    }
    NextVersion next = NextVersion.of(situation);
    if (next.configs().isEmpty()) {
      return Rule.refuse(next.refusal().orElseThrow());
    }
    for (Change change : changes) {
      Optional<Problem> obstacle =
          next.configs()
              .get()
              .missing(change.member)
              .or(() -> otherDirectories(change))
              .or(() -> unreliableHttp(change));
      if (obstacle.isPresent()) {
        return Rule.refuse(obstacle.get());
      }
    }
    return fetchReleases(changes)
        .or(() -> changeWithoutRestart(changes))
        .or(() -> new DowngradeRule().decide(situation))
        .or(() -> saveSnapshot(changes, situation))
        .or(() -> removeBlockingVoters(changes, situation))
        .or(() -> restart(changes, situation));
  }

  /**
   * A member that is not as specified.
   *
   * @param target the configuration that it should have
   * @param drifted true if the member has that configuration, but its process was started with
   *     another one, because somebody has changed something on the host
   */
  private record Change(
      ClusterSpec.Member member, Placement placement, MemberConfig target, boolean drifted) {
    MemberConfig issued() {
      return Situation.issuedConfig(placement);
    }

    /**
     * Compares the target with the running process, not with the configuration that was sent. After
     * a crash of the coordinator these can differ, and the member would never be restarted.
     */
    boolean needsRestart() {
      String current =
          MemberProcess.exists(placement)
              ? MemberProcess.fingerprint(placement)
              : issued().fingerprint();
      return drifted
          || !target.fingerprint().equals(current)
          || issued().conduct().run() != MemberConfig.Run.RUNNING;
    }
  }

  private static List<Change> changes(Situation situation) {
    List<Change> changes = new ArrayList<>();
    Optional<MemberConfigs> configs = NextVersion.of(situation).configs();
    for (ClusterSpec.Member member : situation.wanted().members()) {
      Optional<Placement> placement =
          situation.placement(member).filter(p -> p.issued().isPresent());
      if (placement.isEmpty()) {
        continue; // it moves or is new, so other rules take care of it
      }
      MemberConfig issued = Situation.issuedConfig(placement.get());
      MemberConfig target =
          configs.filter(c -> c.missing(member).isEmpty()).map(c -> c.of(member)).orElse(issued);
      boolean repairsDrift = target.conduct().drift() == MemberConfig.Drift.REPAIR;
      boolean drifted = target.equals(issued) && MemberProcess.runsOtherConfig(placement.get());
      // What is refused counts as a change, so that the refusal is shown.
      boolean refused =
          configs.map(c -> c.isReleaseMissing(member, issued.releases().running())).orElse(true);
      if (!target.equals(issued) || (drifted && repairsDrift) || refused) {
        changes.add(new Change(member, placement.get(), target, drifted));
      }
    }
    return changes;
  }

  /**
   * Nobody moves the data to another directory. The member would stop, and could not start there.
   */
  private static Optional<Problem> otherDirectories(Change change) {
    MemberConfig.Directories now = change.issued().directories();
    return change.target.directories().equals(now)
        ? Optional.empty()
        : Optional.of(
            Problem.of(
                Code.Q3028,
                "the data of %s is in %s, and its log in %s; they cannot be changed"
                    .formatted(change.member.name(), now.data(), now.wal()),
                "set the former paths in the cluster file"));
  }

  /** In its former unit, the member only accepts http, and that works. */
  private static Optional<Problem> unreliableHttp(Change change) {
    EtcdVersion version = change.target.releases().running().version();
    boolean acceptsBoth =
        !change.target.conduct().usesFormerUnit()
            && change.target.endpoints().usesHttp(Http::clients);
    return acceptsBoth && VersionRules.failsWithHttpBesideHttps(version)
        ? Optional.of(
            Problem.of(
                Code.Q3202,
                "clients of %s use http, and etcd %s often rejects them when it also accepts https"
                    .formatted(change.member.name(), version),
                "choose a newer version in the cluster file, at least 3.4.25 or 3.5.8"))
        : Optional.empty();
  }

  /** Fetches the new release on all hosts, while the members keep running the old one. */
  private static Optional<Decision> fetchReleases(List<Change> changes) {
    SortedMap<HostName, MemberConfig> configs = new TreeMap<>();
    for (Change change : changes) {
      MemberConfig.Releases issued = change.issued().releases();
      MemberConfig.Releases target = change.target.releases();
      if (!issued.running().equals(target.running()) && !issued.staged().equals(target.staged())) {
        configs.put(
            change.member.host(),
            change
                .issued()
                .withReleases(new MemberConfig.Releases(issued.running(), target.staged())));
      }
    }
    return configure(Step.Purpose.STAGE, configs);
  }

  private static Optional<Decision> changeWithoutRestart(List<Change> changes) {
    SortedMap<HostName, MemberConfig> configs = new TreeMap<>();
    for (Change change : changes) {
      if (!change.target.equals(change.issued()) && !change.needsRestart()) {
        configs.put(change.member.host(), change.target);
      }
    }
    return configure(Step.Purpose.ADJUST, configs);
  }

  private static Optional<Decision> configure(
      Step.Purpose purpose, SortedMap<HostName, MemberConfig> configs) {
    return configs.isEmpty() ? Optional.empty() : Rule.act(new Step.Configure(purpose, configs));
  }

  private static Optional<Decision> saveSnapshot(List<Change> changes, Situation situation) {
    boolean stopsMember =
        changes.stream().anyMatch(c -> c.needsRestart() && MemberProcess.exists(c.placement));
    return stopsMember ? SafetySnapshot.saveIfNeeded(situation) : Optional.empty();
  }

  /**
   * Removes voters that are no longer specified if no other voter could restart because of them:
   * gates hold every restart while a voter is dead or about to stop.
   */
  private static Optional<Decision> removeBlockingVoters(
      List<Change> changes, Situation situation) {
    return changes.stream().noneMatch(Change::needsRestart)
        ? Optional.empty()
        : RemoveMemberRule.removeUnfinished(situation)
            .or(() -> RemoveMemberRule.removeDead(situation));
  }

  private static Optional<Decision> restart(List<Change> changes, Situation situation) {
    List<MemberName> limit = situation.intent().control().limit();
    List<Change> outdated = changes.stream().filter(Change::needsRestart).toList();
    List<Change> allowed =
        outdated.stream().filter(c -> limit.isEmpty() || limit.contains(c.member.name())).toList();
    if (outdated.isEmpty()) {
      return Optional.empty();
    }
    if (allowed.isEmpty()) {
      return Rule.hold(
          Problem.of(
              Code.Q3017,
              "the rollout is limited to %s; %s still has to be changed"
                  .formatted(limit, outdated.get(0).member.name()),
              "quorate apply without --limit"));
    }
    Change next = first(allowed, situation);
    if (next.drifted) {
      // The host has this configuration already and would do nothing. This decision changes the
      // configuration, so that it asks for a restart.
      return Rule.act(new Step.Note(new Step.Decided.Repair(next.member.name())));
    }
    if (situation.isLeader(next.member.name()) && MemberProcess.exists(next.placement)) {
      Optional<Step> leaderMove = moveLeader(next, outdated, situation);
      if (leaderMove.isPresent()) {
        return Rule.act(leaderMove.get());
      }
    }
    return Rule.act(
        new Step.Configure(
            MemberProcess.exists(next.placement) ? Step.Purpose.RESTART : Step.Purpose.START,
            new TreeMap<>(Map.of(next.member.host(), next.target))));
  }

  /**
   * Members that are down come first: the cluster gets its reserve back, and nothing is stopped.
   */
  private static Change first(List<Change> changes, Situation situation) {
    Optional<Change> unhealthy =
        changes.stream().filter(c -> !situation.healthy(c.member.name())).findFirst();
    return unhealthy
        .or(
            () ->
                situation.inUpdateOrder().stream()
                    .flatMap(m -> changes.stream().filter(c -> c.member.equals(m)))
                    .findFirst())
        .orElseThrow();
  }

  /**
   * Prefers a new leader that is updated already, because leadership would have to move once more
   * before the other one restarts. There is none if the leader is the canary, or the only member
   * that the rollout is limited to.
   */
  private static Optional<Step> moveLeader(
      Change leader, List<Change> outdated, Situation situation) {
    List<MemberName> notUpdated = outdated.stream().map(c -> c.member.name()).toList();
    List<MemberName> all =
        situation.wanted().members().stream().map(ClusterSpec.Member::name).toList();
    List<MemberName> updated = all.stream().filter(n -> !notUpdated.contains(n)).toList();
    return LeaderTransfer.moveAway(situation, leader.member.name(), updated)
        .or(() -> LeaderTransfer.moveAway(situation, leader.member.name(), all));
  }

  /**
   * For a cluster without quorum: starts a member that has failed, if its specified configuration
   * differs from the one it has failed with.
   *
   * <p>A member that is only starting is left alone. The quorum waits for this member, and a
   * configuration that was never tried could break it too.
   */
  Optional<Decision> restartFailedMember(Situation situation) {
    return changes(situation).stream()
        .filter(c -> !c.target.fingerprint().equals(c.issued().fingerprint()))
        .filter(c -> c.issued().conduct().run() == MemberConfig.Run.RUNNING)
        .filter(c -> situation.connected(c.member.host()) && c.placement.received())
        .filter(c -> situation.endpoint(c.member.name()).flatMap(e -> e.status()).isEmpty())
        .filter(c -> MemberProcess.unitState(c.placement) == HostReport.UnitState.FAILED)
        .findFirst()
        .flatMap(
            c ->
                Rule.act(
                    new Step.Configure(
                        Step.Purpose.START, new TreeMap<>(Map.of(c.member.host(), c.target)))));
  }
}
