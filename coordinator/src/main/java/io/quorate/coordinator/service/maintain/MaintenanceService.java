package io.quorate.coordinator.service.maintain;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.AlarmsView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.plan.DatabaseWork;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.Preview;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.rules.VersionRules;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Compacts and defragments databases, and clears alarms. Each of these is a rollout, so all gates
 * apply.
 */
public class MaintenanceService {
  private static final String DEFRAGMENTATION_HAZARD = "version.defrag";

  /** A rollout waits for these. For any other reason, the request is refused at once. */
  private static final Set<Code> BRIEF_WAITS =
      Set.of(Code.Q3001, Code.Q3002, Code.Q3004, Code.Q3005, Code.Q3008, Code.Q3011, Code.Q3013);

  private final ServiceContext context;
  private final ClusterChanges changes;
  private final DataComparison comparison;

  public MaintenanceService(
      ServiceContext context, ClusterChanges changes, DataComparison comparison) {
    this.context = context;
    this.changes = changes;
    this.comparison = comparison;
  }

  public Changed compact(String name, long keptRevisions, Caller by) {
    Cluster cluster = context.managedCluster(name);
    return start(
        cluster, "Compact " + name, withWork(DatabaseWork.compaction(keptRevisions), cluster), by);
  }

  public Changed defragment(String name, Requests.Defragment request, Caller by) {
    Cluster cluster = context.managedCluster(name);
    changes.refuseIfUnfinished(cluster, by);
    Situation situation = observe(cluster);
    List<MemberName> members = request.all() ? specified(cluster) : fragmented(situation);
    if (members.isEmpty()) {
      requireQuorum(situation);
      return unchanged(cluster);
    }
    Optional<Problem> hazard =
        hazard(cluster.spec()).filter(it -> !request.accept().contains(DEFRAGMENTATION_HAZARD));
    if (hazard.isPresent()) {
      throw refusal(hazard.get());
    }
    return start(
        cluster,
        "Defragment " + name,
        withWork(DatabaseWork.defragmentation(members), cluster),
        by);
  }

  /** The members in whose database more is free than the cluster file allows. */
  static List<MemberName> fragmented(Situation situation) {
    ClusterSpec.Maintenance limits =
        situation.wanted().maintenance().orElse(ClusterSpec.Maintenance.ON_COMMAND);
    return situation.wanted().members().stream()
        .map(ClusterSpec.Member::name)
        .filter(
            member ->
                situation
                    .database(member)
                    .filter(it -> limits.isFragmented(it.bytes(), it.inUseBytes()))
                    .isPresent())
        .toList();
  }

  private static Optional<Problem> hazard(ClusterSpec spec) {
    return VersionRules.fixOfDefragmentation(spec.version())
        .filter(fixed -> !spec.policies().accepted().contains(DEFRAGMENTATION_HAZARD))
        .map(
            fixed ->
                Problem.of(
                        Code.Q3207,
                        "etcd %s can corrupt a member that falls far behind while it is defragmented"
                            .formatted(spec.version()))
                    .withRemedy("upgrade to %s or later".formatted(fixed))
                    .withRemedy(
                        "or, when there are few writes: quorate defrag %s --accept %s"
                            .formatted(spec.cluster(), DEFRAGMENTATION_HAZARD)));
  }

  public AlarmsView alarms(String name) {
    Situation situation = observe(context.cluster(name));
    requireQuorum(situation);
    return new AlarmsView(
        name,
        situation.seen().etcd().alarms().stream().map(alarm -> view(alarm, situation)).toList());
  }

  private static AlarmsView.Alarm view(EtcdView.Alarm alarm, Situation situation) {
    String member =
        situation
            .seen()
            .etcd()
            .members()
            .flatMap(list -> list.byId(alarm.memberId()))
            .map(EtcdView.Member::name)
            .orElse("");
    return new AlarmsView.Alarm(alarm.kind(), member, Long.toHexString(alarm.memberId()));
  }

  /** Removes the cause of each alarm first. CORRUPT goes first, and then needs a new member. */
  public Changed clearAlarms(String name, Caller by) {
    Cluster cluster = context.managedCluster(name);
    Situation situation = observe(cluster);
    requireQuorum(situation);
    if (situation.hasAlarm(Situation.CORRUPT)) {
      return clearCorruption(situation, cluster, by);
    }
    return situation.hasAlarm(Situation.NOSPACE)
        ? repairFullDatabase(situation, cluster, by)
        : unchanged(cluster);
  }

  /** No member can fall behind while etcd refuses writes, so this is safe with every version. */
  private Changed repairFullDatabase(Situation situation, Cluster cluster, Caller by) {
    List<MemberName> members =
        situation.listedMembers().stream()
            .flatMap(entry -> situation.nameOf(entry).stream())
            .toList();
    UnaryOperator<Intent> repair =
        withWork(DatabaseWork.clearing(List.of(Situation.NOSPACE), members), cluster);
    return joinRollout(cluster, repair)
        .orElseGet(
            () -> start(cluster, "Repair the full database of " + cluster.name(), repair, by));
  }

  /**
   * An unfinished rollout cannot end while there is an alarm, so the repair becomes a part of it.
   */
  private Optional<Changed> joinRollout(Cluster cluster, UnaryOperator<Intent> repair) {
    Optional<ActivityLog.Rollout> open =
        context
            .store()
            .activity()
            .open(cluster.name())
            .filter(
                it ->
                    cluster.applied() != cluster.intent().revision()
                        || it.state() == ActivityLog.RolloutState.RUNNING);
    if (open.isEmpty() || cluster.deleting()) {
      return Optional.empty();
    }
    context
        .store()
        .clusters()
        .update(cluster.name(), it -> it.withIntent(repair.apply(it.intent())));
    context.workers().wake(cluster.name());
    return Optional.of(
        new Changed(
            cluster.name().value(),
            true,
            cluster.intent().revision(),
            open.map(ActivityLog.Rollout::id)));
  }

  private Changed clearCorruption(Situation situation, Cluster cluster, Caller by) {
    Optional<Intent.Isolation> isolation =
        wrongMember(compare(situation), situation).or(cluster.intent()::isolation);
    UnaryOperator<Intent> clear =
        withWork(DatabaseWork.clearing(List.of(Situation.CORRUPT), List.of()), cluster);
    return startIsolation(
        cluster,
        "Clear the alarm CORRUPT of " + cluster.name(),
        intent -> Intents.withIsolation(clear.apply(intent), isolation),
        by);
  }

  /** Compares the data of the members, and stops the one whose data differs. */
  public Changed isolate(String name, Caller by) {
    Cluster cluster = context.managedCluster(name);
    Situation situation = observe(cluster);
    return isolate(cluster, compare(situation), situation, by);
  }

  Changed isolate(Cluster cluster, DataComparison.Result result, Situation situation, Caller by) {
    return wrongMember(result, situation)
        .map(
            it ->
                startIsolation(
                    cluster,
                    "Isolate " + it.member(),
                    intent -> Intents.withIsolation(intent, Optional.of(it)),
                    by))
        .orElseGet(() -> unchanged(cluster));
  }

  /** Stored even if a gate holds the stop, so that nothing is copied from the member meanwhile. */
  private Changed startIsolation(
      Cluster cluster, String title, UnaryOperator<Intent> change, Caller by) {
    return joinRollout(cluster, change)
        .orElseGet(
            () ->
                changes.changeOutsideFile(
                    cluster, title, it -> it.withIntent(change.apply(it.intent())), by));
  }

  /** Empty if all have the same data. Refuses unless exactly one member in all is wrong. */
  private static Optional<Intent.Isolation> wrongMember(
      DataComparison.Result result, Situation situation) {
    return switch (result) {
      case DataComparison.Same same -> Optional.empty();
      case DataComparison.NotCompared failure -> throw refusal(failure.problem());
      case DataComparison.Different(Optional<MemberName> wrong, String evidence) ->
          Optional.of(
              wrong
                  .filter(it -> situation.voterNames().stream().noneMatch(situation::isIsolated))
                  .map(
                      it ->
                          new Intent.Isolation(
                              it, situation.entry(it).orElseThrow().id(), evidence))
                  .orElseThrow(
                      () ->
                          refusal(
                              new DataComparison.Different(Optional.empty(), evidence)
                                  .problem(situation.wanted().cluster()))));
    };
  }

  public DataComparison.Result compare(Situation situation) {
    ClusterName name = situation.wanted().cluster();
    return context
        .observer()
        .access(name, context.store().hostConfigs().of(name))
        .map(access -> comparison.compare(access, situation))
        .orElseGet(() -> new DataComparison.NotCompared("no member runs"));
  }

  private Changed start(Cluster cluster, String title, UnaryOperator<Intent> change, Caller by) {
    changes.refuseIfUnfinished(cluster, by);
    Intent.Control running =
        new Intent.Control(Intent.Mode.RUNNING, by.name(), "", List.of(), false, context.now());
    Intent next =
        change.apply(
            Intents.resumed(Intents.withDatabaseWork(cluster.intent(), Optional.empty()), running));
    Preview preview = Preview.of(cluster.spec(), context.observer().view(cluster.spec(), next));
    for (Problem reason : preview.end().reasons()) {

      if (!BRIEF_WAITS.contains(reason.code())) {
        throw refusal(reason);
      }
    }
    return changes.changeOutsideFile(
        cluster, title, it -> it.withIntent(change.apply(it.intent())), by);
  }

  Situation observe(Cluster cluster) {
    return new Situation(cluster.spec(), context.observer().view(cluster.spec(), cluster.intent()));
  }

  private static void requireQuorum(Situation situation) {
    if (situation.listedMembers().isEmpty()) {
      ClusterName name = situation.wanted().cluster();
      throw refusal(
          Problem.of(
              Code.Q3101, "no quorum of %s answers".formatted(name), "quorate status " + name));
    }
  }

  private static UnaryOperator<Intent> withWork(DatabaseWork work, Cluster cluster) {
    return intent ->
        Intents.withDatabaseWork(
            intent, Optional.of(work.replacing(cluster.intent().databaseWork())));
  }

  private static List<MemberName> specified(Cluster cluster) {
    return cluster.spec().members().stream().map(ClusterSpec.Member::name).toList();
  }

  private static Changed unchanged(Cluster cluster) {
    return new Changed(
        cluster.name().value(), false, cluster.intent().revision(), Optional.empty());
  }

  private static QuorateException refusal(Problem problem) {
    return problem.withState("nothing was changed").asException();
  }
}
