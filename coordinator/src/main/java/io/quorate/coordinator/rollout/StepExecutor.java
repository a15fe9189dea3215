package io.quorate.coordinator.rollout;

import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Executes one step: it sends configurations or operations to hosts, changes etcd's members, or
 * saves a decision.
 *
 * <p>What a host is to do is stored before it is sent. After a crash between the two, the host gets
 * it when it connects again. This class does not check whether a step has worked: the next
 * observation of the cluster shows that, also after a crash.
 */
public final class StepExecutor {
  /**
   * Long enough to copy a large database from a slow disk. An operation without an outcome after
   * this time has failed.
   */
  static final Duration OPERATION_TIME = Duration.ofMinutes(30);

  private final Store store;
  private final Agents agents;
  private final EtcdAdmin etcd;
  private final ClusterObserver observer;
  private final InstantSource clock;
  private final OperationIds operations;
  private Instant replacementsFrom = Instant.MIN;

  /** The coordinator's epoch, and a source of new ids for operations. */
  public record OperationIds(long epoch, Supplier<String> newId) {}

  public StepExecutor(
      Store store,
      Agents agents,
      EtcdAdmin etcd,
      ClusterObserver observer,
      InstantSource clock,
      OperationIds operations) {
    this.store = store;
    this.agents = agents;
    this.etcd = etcd;
    this.observer = observer;
    this.clock = clock;
    this.operations = operations;
  }

  /** A new one for each cluster, because it remembers which event it has written last. */
  LostMemberReplacer lostMemberReplacer() {
    return new LostMemberReplacer(store, agents, clock, replacementsFrom);
  }

  /**
   * After a failover, agents need time to find this coordinator. Must be called before the first
   * worker is created.
   */
  public void considerNoHostLostBefore(Instant moment) {
    replacementsFrom = moment;
  }

  /**
   * Returns why etcd has refused the step, or empty if the step was sent. A refused step can be
   * tried again.
   */
  public Optional<String> execute(Cluster cluster, ClusterView view, Step step) {
    Instant now = clock.instant();
    return switch (step) {
      case Step.Configure configure -> {
        store.hostConfigs().issue(configure.configs(), now);
        configure.configs().keySet().forEach(agents::push);
        yield Optional.empty();
      }
      case Step.Forget(HostName host, MemberConfig.Id id) -> {
        store.hostConfigs().forget(host, id);
        agents.push(host);
        yield Optional.empty();
      }
      case Step.SaveSnapshot(MemberName member, HostName host) ->
          send(cluster, member, host, new Operation.SaveSnapshot(id(cluster, member)));
      case Step.ExportData(MemberName member, HostName host, String lineage) ->
          send(cluster, member, host, new Operation.ExportData(id(cluster, member), lineage));
      case Step.Note(Step.Decided decided) -> {
        saveDecision(cluster, decided, now);
        yield Optional.empty();
      }
      case Step.AddLearner add -> refusal(etcd.addLearner(access(cluster), add.peerUrl()));
      case Step.Promote promote -> refusal(etcd.promote(access(cluster), promote.id()));
      case Step.RemoveMember remove -> removeMember(cluster, view, remove);
      case Step.UpdatePeerUrl update ->
          refusal(etcd.updatePeerUrl(access(cluster), update.id(), update.peerUrl()));
      case Step.MoveLeader move -> refusal(etcd.moveLeader(access(cluster), move.toId()));
      case Step.Downgrade downgrade -> downgrade(access(cluster), downgrade);
      case Step.OnDatabase work -> maintain(cluster, view, work);
    };
  }

  /** Tells the hosts that Quorate does not manage this cluster any more. */
  void forgetReturnedMembers(Cluster watched) {
    store.forgetReturnedMembers(watched).forEach(agents::push);
  }

  private Optional<String> send(
      Cluster cluster, MemberName member, HostName host, Operation.Task task) {
    Instant now = clock.instant();
    Operation operation =
        new Operation(
            OutcomeRecorder.STEP_PREFIX + operations.newId().get(),
            operations.epoch(),
            now.plus(OPERATION_TIME),
            task);
    store
        .operations()
        .add(
            new SentOperations.Sent(
                operation,
                host,
                Optional.of(cluster.name()),
                Optional.of(member),
                now,
                Optional.empty(),
                Optional.empty()));
    agents.send(host, operation);
    return Optional.empty();
  }

  /**
   * If the member is still specified and is only a learner, it is removed because it made no
   * progress. The intent counts these learners, so that the planner does not try for ever.
   */
  private Optional<String> removeMember(
      Cluster cluster, ClusterView view, Step.RemoveMember remove) {
    boolean isFailedLearner =
        cluster.spec().member(remove.member()).isPresent()
            && view.etcd()
                .members()
                .flatMap(l -> l.byId(remove.id()))
                .filter(m -> m.learner())
                .isPresent();
    EtcdResult<EtcdResult.Nothing> result = etcd.removeMember(access(cluster), remove.id());
    // Without an answer, etcd may have removed the learner. So that counts, too.
    if (isFailedLearner && !(result instanceof EtcdResult.Refused)) {
      store
          .clusters()
          .update(cluster.name(), c -> c.withIntent(Intents.gaveUp(c.intent(), remove.member())));
    }
    return refusal(result);
  }

  /** Waits until etcd has finished, because no observation shows whether it is still working. */
  private Optional<String> maintain(Cluster cluster, ClusterView view, Step.OnDatabase step) {
    EtcdAccess access = access(cluster);
    store.clusters().update(cluster.name(), c -> c.withIntent(Intents.begun(c.intent(), step)));
    Optional<String> refusal =
        switch (step) {
          case Step.Compact(long kept) -> refusal(etcd.compact(access, kept));
          case Step.Defragment(MemberName member) -> refusal(etcd.defragment(access, member));
          case Step.ClearAlarm(String kind) -> clearAlarms(access, view, kind);
        };
    if (refusal.isEmpty()) {
      store
          .clusters()
          .update(cluster.name(), c -> c.withIntent(Intents.confirmed(c.intent(), step)));
    }
    return refusal;
  }

  /** Etcd has one alarm for each member that has raised it. */
  private Optional<String> clearAlarms(EtcdAccess access, ClusterView view, String kind) {
    return view.etcd().alarms().stream()
        .filter(alarm -> alarm.kind().equals(kind))
        .flatMap(alarm -> refusal(etcd.disarm(access, alarm)).stream())
        .findFirst();
  }

  /** Etcd first validates the downgrade, which changes nothing. */
  private Optional<String> downgrade(EtcdAccess access, Step.Downgrade step) {
    if (step.action() == Step.DowngradeAction.CANCEL) {
      return refusal(etcd.cancelDowngrade(access));
    }
    Optional<String> objection = refusal(etcd.validateDowngrade(access, step.minor()));
    return objection.isPresent() ? objection : refusal(etcd.enableDowngrade(access, step.minor()));
  }

  private void saveDecision(Cluster cluster, Step.Decided decided, Instant now) {
    if (decided instanceof Step.Decided.TurnedBack(String reason)) {
      PreviousRevision.returnTo(
          store, cluster, new PreviousRevision.Cause(reason, "quorate", true), now);
      return;
    }
    store
        .clusters()
        .update(cluster.name(), c -> c.withIntent(Intents.apply(c.intent(), decided, now)));
    if (decided.endsRollout()) {
      // End the rollout only after the intent is stored. Otherwise, after a crash between the two,
      // it would continue although it is shown as aborted.
      store
          .activity()
          .open(cluster.name())
          .ifPresent(r -> UnfinishedRollout.end(store, r, RolloutState.ABORTED, now));
    }
  }

  private EtcdAccess access(Cluster cluster) {
    Map<HostName, ClusterView.Issued> issued = store.hostConfigs().of(cluster.name());
    return observer
        .access(cluster.name(), issued)
        .orElseThrow(
            () -> new IllegalStateException("no member of %s runs".formatted(cluster.name())));
  }

  /** Empty if etcd has done what it was asked for. */
  private static <T> Optional<String> refusal(EtcdResult<T> result) {
    return switch (result) {
      case EtcdResult.Ok<T> ok -> Optional.empty();
      case EtcdResult.Refused<T> refused -> Optional.of(refused.text());
      case EtcdResult.Unknown<T> unknown -> Optional.of("no answer: " + unknown.text());
    };
  }

  private static MemberConfig.Id id(Cluster cluster, MemberName member) {
    return new MemberConfig.Id(cluster.name(), member);
  }
}
