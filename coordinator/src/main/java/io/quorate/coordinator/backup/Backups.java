package io.quorate.coordinator.backup;

import io.quorate.common.error.Code;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.Seed;
import io.quorate.coordinator.backup.BackupSchedule.OtherActivity;
import io.quorate.coordinator.catalogue.SnapshotRetention;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.SnapshotSource;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.rollout.StepExecutor;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.SentOperations.Sent;
import io.quorate.coordinator.store.Snapshots;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the snapshots that are due, and deletes those that need not be kept any more.
 *
 * <p>It looks at all clusters every few seconds. {@link BackupSchedule} decides when to save, and
 * {@link SnapshotRetention} decides what to delete. It only sends the operation and does not wait
 * for the host. The cluster's worker records the outcome.
 */
public final class Backups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
  private static final Duration LOOK = Duration.ofSeconds(3);
  private static final Duration RECENT = Duration.ofSeconds(15);
  private static final Duration SAVING_TIME = Duration.ofMinutes(60);
  private static final Duration ENDING = Duration.ofSeconds(10);
  private static final Duration REMEMBERED = Duration.ofDays(1);

  private final Store store;
  private final Workers workers;
  private final Agents agents;
  private final SnapshotStorage storage;
  private final InstantSource clock;
  private final StepExecutor.OperationIds ids;
  private final Set<String> told = new HashSet<>();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread;

  public Backups(
      Store store,
      Workers workers,
      Agents agents,
      SnapshotStorage storage,
      InstantSource clock,
      StepExecutor.OperationIds ids) {
    this.store = store;
    this.workers = workers;
    this.agents = agents;
    this.storage = storage;
    this.clock = clock;
    this.ids = ids;
    this.thread = Thread.ofVirtual().name("backups").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closing.await(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          turn();
        } catch (RuntimeException e) {
          LOG.error("backups could not be looked after, and will be tried again", e);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Looks at every cluster once. */
  void turn() {
    for (Cluster cluster : store.clusters().list()) {
      try {
        look(cluster);
      } catch (RuntimeException e) {
        LOG.error("backups of {} could not be looked after", cluster.name(), e);
      }
    }
    store.operations().forgetFinished(clock.instant().minus(REMEMBERED));
  }

  private void look(Cluster cluster) {
    if (cluster.deleting() || !cluster.intent().foundation().formed()) {
      return;
    }
    Instant now = clock.instant();
    SnapshotAttempts attempts = SnapshotAttempts.of(store, cluster);
    attempts.failed(now).filter(s -> told.add(s.operation().id())).ifPresent(s -> tell(cluster, s));
    ClusterSpec.Backup wanted = cluster.spec().backup();
    wanted
        .every()
        .map(every -> schedule(cluster, every, attempts, now))
        .filter(schedule -> schedule.saveNow(now, otherwise(cluster, attempts, now)))
        .ifPresent(due -> save(cluster, now));
    // If a record cannot be read, it may describe a restore that still needs a snapshot.
    if (store.setAside().knowsAllFiles()
        && (wanted.every().isPresent() || wanted.keepFor().isPresent())) {
      prune(cluster, new SnapshotRetention(wanted.keep(), wanted.keepFor()), now);
    }
  }

  /** Returns the schedule for the cluster's present state. The cluster's status uses it too. */
  public static BackupSchedule schedule(
      Cluster cluster, Duration every, SnapshotAttempts attempts, Instant now) {
    return new BackupSchedule(
        every, cluster.changed(), attempts.lastGood(), attempts.failed(now).map(Sent::at));
  }

  private OtherActivity otherwise(Cluster cluster, SnapshotAttempts attempts, Instant now) {
    if (attempts.saving(now)) {
      return OtherActivity.SAVING;
    }
    boolean changing =
        workers
            .latest(cluster.name())
            .map(Latest::decision)
            .map(d -> d instanceof Decision.Act || d instanceof Decision.Wait)
            // Before its first turn, the worker does not know whether a rollout is under way.
            .orElse(true);
    return changing ? OtherActivity.CHANGING : OtherActivity.QUIET;
  }

  private void save(Cluster cluster, Instant now) {
    Optional<ClusterView> recent =
        workers
            .latest(cluster.name())
            .map(Latest::view)
            .filter(view -> view.now().plus(RECENT).isAfter(now));
    if (recent.isEmpty()) {
      workers.wakeSoon(cluster.name()); // a member may have fallen behind since the last turn
      return;
    }
    Optional<ClusterSpec.Member> from =
        SnapshotSource.of(new Situation(cluster.spec(), recent.get()));
    if (from.isEmpty()) {
      return; // the next look tries again, and the status shows a snapshot that is overdue
    }
    ClusterSpec.Member member = from.get();
    Operation operation =
        new Operation(
            "backup-" + ids.newId().get(),
            ids.epoch(),
            now.plus(SAVING_TIME),
            new Operation.SaveSnapshot(new MemberConfig.Id(cluster.name(), member.name())));
    store
        .operations()
        .add(
            new Sent(
                operation,
                member.host(),
                Optional.of(cluster.name()),
                Optional.of(member.name()),
                now,
                Optional.empty(),
                Optional.empty()));
    agents.send(member.host(), operation);
  }

  private void tell(Cluster cluster, Sent failed) {
    event(
        cluster,
        ActivityLog.Severity.WARNING,
        Optional.of(Code.Q2108),
        "no snapshot from %s: %s".formatted(failed.host(), SnapshotAttempts.reason(failed)));
  }

  private void prune(Cluster cluster, SnapshotRetention retention, Instant now) {
    for (Snapshots.Snapshot gone : storage.prune(cluster.name(), retention, now, this::inUse)) {
      store.operations().forget(gone.id());
      event(
          cluster,
          ActivityLog.Severity.INFO,
          Optional.empty(),
          "snapshot %s of %s is no longer kept".formatted(gone.id(), gone.at()));
    }
  }

  /** Returns whether a restore or a drill that has not ended needs the snapshot's file. */
  private boolean inUse(String sha256) {
    List<Cluster> clusters = store.clusters().list();
    boolean restoring =
        clusters.stream()
            .map(c -> c.intent().foundation())
            .filter(f -> !f.formed())
            .anyMatch(f -> f.seed() instanceof Seed.Snapshot seed && seed.sha256().equals(sha256));
    return restoring
        || clusters.stream()
            .flatMap(c -> store.operations().of(c.name()).stream())
            .filter(o -> o.outcome().isEmpty())
            .map(o -> o.operation().task())
            .anyMatch(
                t -> t instanceof Operation.DrillSnapshot drill && drill.sha256().equals(sha256));
  }

  private void event(
      Cluster cluster, ActivityLog.Severity severity, Optional<Code> code, String text) {
    store
        .activity()
        .add(
            new ActivityLog.Event(
                0,
                clock.instant(),
                Optional.of(cluster.name()),
                severity,
                code,
                cluster.name().value(),
                text));
  }

  @Override
  public void close() {
    closing.countDown();
    try {
      if (thread.isAlive()) {
        boolean ended = thread.join(ENDING);
        LOG.debug("ended: {}", ended);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
