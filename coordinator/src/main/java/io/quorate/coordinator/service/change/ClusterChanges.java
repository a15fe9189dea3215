package io.quorate.coordinator.service.change;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.rollout.UnfinishedRollout;
import io.quorate.coordinator.service.check.Preflight;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecText;
import io.quorate.coordinator.store.ActivityLog.Rollout;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;

/**
 * Changes clusters. Each change becomes a new revision, or it is refused and changes nothing.
 *
 * <ol>
 *   <li>To apply the same file again changes nothing. It resumes a rollout that was stopped, and
 *       replaces the limit of a rollout that was limited to some members.
 *   <li>While a rollout is under way, another file is refused.
 *   <li>If two changes are based on the same revision, the first one wins and the second is
 *       refused.
 *   <li>The new revision is stored before anything acts on it.
 * </ol>
 */
public final class ClusterChanges {
  private final ServiceContext context;
  private final Preflight preflight;
  private final RolloutControl control;
  private final SnapshotStorage storage;

  /**
   * A cluster file to apply.
   *
   * @param basedOn the revision that the file was written for
   * @param ignore names of preflight checks that may fail
   * @param limit members that the rollout is limited to; empty for all
   * @param seed the snapshot with which a new cluster begins
   */
  public record FileChange(
      String text,
      String fileName,
      Optional<Long> basedOn,
      List<String> ignore,
      List<String> limit,
      Optional<String> seed) {
    public FileChange {
      ignore = List.copyOf(ignore);
      limit = List.copyOf(limit);
    }
  }

  public ClusterChanges(ServiceContext context, Preflight preflight, SnapshotStorage storage) {
    this.context = context;
    this.preflight = preflight;
    this.control = new RolloutControl(context);
    this.storage = storage;
  }

  public Changed apply(FileChange change, Caller by) {
    ClusterSpec wanted = context.read(change.text(), change.fileName());
    List<MemberName> limit = change.limit().stream().map(MemberName::of).toList();
    for (MemberName member : limit) {
      if (wanted.member(member).isEmpty()) {
        throw Problem.of(Code.Q1314, "%s has no member %s".formatted(wanted.cluster(), member))
            .withState("nothing was changed")
            .asException();
      }
    }
    return context
        .store()
        .clusters()
        .find(wanted.cluster())
        .map(existing -> revise(existing, wanted, change, limit, by))
        .orElseGet(() -> create(wanted, change, by));
  }

  private Changed create(ClusterSpec wanted, FileChange change, Caller by) {
    context.refuseIfUnreadable(wanted.cluster());
    if (change.basedOn().filter(r -> r != 0).isPresent()) {
      throw Problem.of(Code.Q1304, "%s does not exist any more".formatted(wanted.cluster()))
          .withState("nothing was changed")
          .asException();
    }
    preflight.require(wanted, "deploy", change.ignore());
    Instant now = context.now();
    Intent declared = Intents.declared(wanted.cluster() + "-" + context.newId(8), by.name(), now);
    String deploy = "Deploy %s %s".formatted(wanted.cluster(), wanted.version());
    if (change.seed().isEmpty()) {
      store(change, wanted, declared, by, now);
      return startRollout(wanted, 0, 1, deploy, by, now);
    }
    String seed = change.seed().get();
    // The snapshot must not be deleted before the cluster that needs it is in the store.
    storage.withPruningPaused(() -> store(change, wanted, seeded(declared, wanted, seed), by, now));
    return startRollout(wanted, 0, 1, deploy + " from " + seed, by, now);
  }

  private void store(FileChange change, ClusterSpec wanted, Intent intent, Caller by, Instant now) {
    context
        .store()
        .clusters()
        .create(
            new Cluster(wanted.cluster(), change.text(), wanted, intent, 0, false, now, by.name()));
  }

  /**
   * A new cluster that begins with the data of a snapshot: its first member is made from it, and
   * the others join as learners.
   */
  private Intent seeded(Intent declared, ClusterSpec wanted, String snapshot) {
    Intent.Foundation foundation = declared.foundation();
    return Intents.withFoundation(
        declared,
        new Intent.Foundation(
            foundation.token(),
            SnapshotSeeds.of(context, storage, wanted, snapshot),
            List.of(),
            false,
            0,
            List.of(wanted.members().getFirst().name())));
  }

  private Changed revise(
      Cluster existing, ClusterSpec wanted, FileChange change, List<MemberName> limit, Caller by) {
    long revision = existing.intent().revision();
    RolloutControl.refuseIfDeleting(existing);
    if (!wanted.isWatched() && !isTakenOver(existing)) {
      context.managedCluster(existing.name().value());
    }
    if (change.seed().isPresent()) {
      throw Problem.of(
              Code.Q1304, "%s exists; a seed is for a new cluster".formatted(existing.name()))
          .withState("nothing was changed")
          .withRemedy(
              "quorate snapshot restore %s %s".formatted(existing.name(), change.seed().get()))
          .asException();
    }
    RolloutControl.refuseIfPausedByOther(existing, by);
    if (existing.spec().equals(wanted)) {
      return reapply(existing, limit, by);
    }
    if (change.basedOn().filter(r -> r != revision).isPresent()) {
      throw conflict(existing, change.basedOn().get());
    }
    refuseIfUnderWay(existing);
    if (wanted.isWatched()) {
      new FormerUnitsReturn(context).require(existing, wanted);
    } else {
      preflight.require(wanted, "upgrade", change.ignore());
    }
    Instant now = context.now();
    update(
        existing,
        c ->
            c.revised(
                change.text(),
                wanted,
                Intents.revised(c.intent(), previous(c), limit, by.name(), now),
                now,
                by.name()));
    return startRollout(
        wanted, existing.applied(), revision + 1, title(existing.spec(), wanted), by, now);
  }

  private boolean isTakenOver(Cluster cluster) {
    return context.store().hostConfigs().of(cluster.name()).values().stream()
        .anyMatch(issued -> issued.document().conduct().formerUnit().isPresent());
  }

  /**
   * Begins to manage a cluster that was only watched.
   *
   * @param members the first configurations of its members
   */
  public Changed manage(
      ClusterSpec wanted, FileChange change, SortedMap<HostName, MemberConfig> members, Caller by) {
    Cluster existing = context.cluster(wanted.cluster().value());
    long revision = existing.intent().revision();
    if (change.basedOn().filter(r -> r != revision).isPresent()) {
      throw conflict(existing, change.basedOn().get());
    }
    Instant now = context.now();
    Cluster unused =
        context
            .store()
            .manage(
                existing.name(),
                c -> {
                  if (c.intent().revision() != revision) {
                    throw conflict(c, revision);
                  }
                  Intent revised =
                      Intents.revised(c.intent(), Optional.of(c.spec()), List.of(), by.name(), now);
                  return c.revised(
                      change.text(),
                      wanted,
                      Intents.withAuthorities(
                          revised, members.values().iterator().next().firstAuthorities()),
                      now,
                      by.name());
                },
                members,
                now);
    members.keySet().forEach(context.agents()::push);
    return startRollout(
        wanted, existing.applied(), revision + 1, "Manage " + wanted.cluster(), by, now);
  }

  /**
   * Returns the last specification that was reached completely. An aborted rollout returns to it.
   */
  private static Optional<ClusterSpec> previous(Cluster cluster) {
    boolean reachedBefore =
        cluster.applied() == cluster.intent().revision()
            || cluster.intent().control().turningBack();
    return reachedBefore ? Optional.of(cluster.spec()) : cluster.intent().previous();
  }

  private Changed reapply(Cluster existing, List<MemberName> limit, Caller by) {
    long revision = existing.intent().revision();
    Optional<Rollout> open = context.store().activity().open(existing.name());
    if (existing.applied() != revision && !existing.intent().control().limit().equals(limit)) {
      update(existing, c -> c.withIntent(Intents.limited(c.intent(), limit)));
    }
    if (RolloutControl.stopped(existing, open)) {
      control.resume(existing, by, "");
      return new Changed(existing.name().value(), true, revision, open.map(Rollout::id));
    }
    context.workers().wake(existing.name());
    return new Changed(existing.name().value(), false, revision, open.map(Rollout::id));
  }

  /**
   * Starts a rollout for a change that is not in the cluster file, for example a restart. This is
   * refused if an earlier change of the file is not finished, because the rollout would finish it
   * too.
   */
  public Changed changeOutsideFile(
      Cluster existing, String title, UnaryOperator<Cluster> change, Caller by) {
    refuseIfUnfinished(existing, by);
    Instant now = context.now();
    update(
        existing,
        c -> {
          // Somebody may have paused the cluster, or begun another such change, since it was read.
          if (!c.intent().control().since().equals(existing.intent().control().since())) {
            throw Problem.of(
                    Code.Q1304,
                    "%s has just requested something else for %s"
                        .formatted(c.intent().control().by(), c.name()),
                    "quorate rollout status " + c.name())
                .withState("nothing was changed")
                .asException();
          }
          return running(c, change, by, now);
        });
    Cluster after = context.cluster(existing.name().value());
    return startRollout(
        after.spec(), existing.applied(), after.intent().revision(), title, by, now);
  }

  /** Applies a changed cluster file as an operator would. */
  public Changed edit(Cluster cluster, SpecText text, Caller by) {
    return apply(
        new FileChange(
            text.text(),
            cluster.name() + ".yaml",
            Optional.of(cluster.intent().revision()),
            List.of(),
            List.of(),
            Optional.empty()),
        by);
  }

  /** Refuses unless the cluster is as its file says. */
  public void refuseIfUnfinished(Cluster cluster, Caller by) {
    RolloutControl.refuseIfDeleting(cluster);
    refuseIfUnderWay(cluster);
    RolloutControl.refuseIfPausedByOther(cluster, by);
    refuseIfNotApplied(cluster);
  }

  /**
   * Repairs a cluster that does not serve. This ends every other rollout of the cluster. If its
   * data is replaced, the caller has already confirmed the cluster's name.
   */
  public Changed repair(Cluster existing, String title, UnaryOperator<Cluster> change, Caller by) {
    RolloutControl.refuseIfDeleting(existing);
    Instant now = context.now();
    update(existing, c -> running(c, change, by, now));
    return startRollout(
        existing.spec(), existing.applied(), existing.intent().revision(), title, by, now);
  }

  /** Ends a pause, an abort or a failure. A maintenance that has stopped is not continued. */
  private static Cluster running(
      Cluster before, UnaryOperator<Cluster> change, Caller by, Instant now) {
    Cluster cluster =
        change.apply(
            before.withIntent(Intents.withDatabaseWork(before.intent(), Optional.empty())));
    Intent.Control control =
        new Intent.Control(Intent.Mode.RUNNING, by.name(), "", List.of(), false, now);
    Intent intent = Intents.withControl(cluster.intent(), control);
    return cluster.withIntent(Intents.withFailure(intent, Optional.empty()));
  }

  public Changed delete(Cluster existing, Caller by) {
    Instant now = context.now();
    update(
        existing,
        c ->
            c.withDeletion(
                Intents.withFailure(
                    Intents.withControl(
                        c.intent(),
                        new Intent.Control(
                            Intent.Mode.DELETING, by.name(), "", List.of(), false, now)),
                    Optional.empty()),
                now,
                by.name()));
    return startRollout(
        existing.spec(),
        existing.applied(),
        existing.intent().revision(),
        "Delete " + existing.name(),
        by,
        now);
  }

  Preflight preflight() {
    return preflight;
  }

  private void update(Cluster read, UnaryOperator<Cluster> change) {
    long revision = read.intent().revision();
    context
        .store()
        .clusters()
        .update(
            read.name(),
            c -> {
              if (c.intent().revision() != revision || c.deleting() != read.deleting()) {
                throw conflict(c, revision);
              }
              return change.apply(c);
            });
  }

  private Changed startRollout(
      ClusterSpec wanted, long from, long to, String title, Caller by, Instant now) {
    Optional<Rollout> open = context.store().activity().open(wanted.cluster());
    open.ifPresent(r -> UnfinishedRollout.end(context.store(), r, RolloutState.ABORTED, now));
    long id =
        context
            .store()
            .activity()
            .begin(
                new Rollout(
                    0,
                    wanted.cluster(),
                    title,
                    from,
                    to,
                    RolloutState.RUNNING,
                    now,
                    Optional.empty(),
                    by.name(),
                    0));
    context.workers().wake(wanted.cluster());
    return new Changed(wanted.cluster().value(), true, to, Optional.of(id));
  }

  private static String title(ClusterSpec before, ClusterSpec now) {
    if (now.isWatched() && !before.isWatched()) {
      return "Return the members of %s to their former units".formatted(now.cluster());
    }
    int versions = now.version().compareTo(before.version());
    if (versions != 0) {
      return "%s %s %s -> %s"
          .formatted(
              versions > 0 ? "Upgrade" : "Downgrade",
              now.cluster(),
              before.version(),
              now.version());
    }
    return before.members().equals(now.members())
        ? "Change " + now.cluster()
        : "Change the members of " + now.cluster();
  }

  private void refuseIfUnderWay(Cluster cluster) {
    Optional<Rollout> open = context.store().activity().open(cluster.name());
    boolean underWay = cluster.applied() != cluster.intent().revision() || open.isPresent();
    if (underWay && !RolloutControl.stopped(cluster, open)) {
      String name = cluster.name().value();
      throw Problem.of(
              Code.Q1307,
              "a rollout of %s to revision %d is under way"
                  .formatted(name, cluster.intent().revision()))
          .withState("nothing was changed")
          .withRemedy("quorate rollout status " + name + " --watch")
          .withRemedy("or stop it where it is: quorate rollout pause " + name)
          .asException();
    }
  }

  private static void refuseIfNotApplied(Cluster cluster) {
    if (cluster.applied() != cluster.intent().revision()) {
      String name = cluster.name().value();
      throw Problem.of(
              Code.Q1307,
              "revision %d of %s is not finished: its rollout has stopped"
                  .formatted(cluster.intent().revision(), name))
          .withState("nothing was changed")
          .withRemedy("quorate rollout resume " + name)
          .withRemedy("or go back: quorate rollout abort %s --back".formatted(name))
          .asException();
    }
  }

  private static QuorateException conflict(Cluster now, long basedOn) {
    return Problem.of(
            Code.Q1304,
            "%s is at revision %d, changed by %s at %s; this was based on revision %d"
                .formatted(now.name(), now.intent().revision(), now.by(), now.changed(), basedOn))
        .withState("nothing was changed")
        .withRemedy("quorate plan -f FILE")
        .asException();
  }
}
