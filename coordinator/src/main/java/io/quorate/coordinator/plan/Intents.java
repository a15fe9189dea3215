package io.quorate.coordinator.plan;

import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Seed;
import io.quorate.coordinator.plan.Intent.Control;
import io.quorate.coordinator.plan.Intent.Foundation;
import io.quorate.coordinator.spec.ClusterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Computes the new {@link Intent} after a decision. The coordinator uses this for the stored intent
 * and {@link Effects} for the predicted one, so a preview cannot differ from what happens.
 */
public final class Intents {
  /**
   * Who has paused the clusters after the coordinator was restored from a backup. This is not the
   * name of an operator, and every operator may end this pause.
   */
  public static final String RESTORED_COORDINATOR = "coordinator restored";

  private static final int KEPT_SNAPSHOTS = 50;

  private Intents() {}

  /**
   * For a new cluster.
   *
   * @param token becomes the lineage of the founding members' data. It must never have been used
   *     before: with an old token, data of a former cluster would be accepted.
   */
  public static Intent declared(String token, String by, Instant now) {
    return new Intent(
        1,
        new Foundation(token, new Seed.Empty(), List.of(), false, 0, List.of()),
        new Control(Intent.Mode.RUNNING, by, "", List.of(), false, now),
        Optional.empty(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * For a new revision of the specification. It ends a pause, an abort or a failure of the previous
   * rollout. Data that was packed for a move is dropped, because its member may have run since, and
   * would lose what it wrote.
   */
  public static Intent revised(
      Intent intent,
      Optional<ClusterSpec> previous,
      List<MemberName> limit,
      String by,
      Instant now) {
    return changed(
        intent,
        next -> {
          next.revision++;
          next.databaseWork = Optional.empty();
          next.control = new Control(Intent.Mode.RUNNING, by, "", limit, false, now);
          next.previous = previous;
          next.learnersGivenUp = new TreeMap<>();
          next.exports = List.of();
          next.failure = Optional.empty();
        });
  }

  /** For the return to the previous revision after a failure. */
  public static Intent turnedBack(Intent intent, String reason, Instant now) {
    Intent next = revised(intent, Optional.empty(), List.of(), "quorate", now);
    return withControl(
        next, new Control(Intent.Mode.RUNNING, "quorate", reason, List.of(), true, now));
  }

  public static Intent withControl(Intent intent, Control control) {
    return changed(intent, next -> next.control = control);
  }

  /** Limits the rollout to some members. An empty limit means all members. */
  public static Intent limited(Intent intent, List<MemberName> limit) {
    Control was = intent.control();
    return withControl(
        intent,
        new Control(was.mode(), was.by(), was.reason(), limit, was.turningBack(), was.since()));
  }

  public static Intent withFailure(Intent intent, Optional<Intent.Failure> failure) {
    return changed(intent, next -> next.failure = failure);
  }

  public static Intent withFoundation(Intent intent, Foundation foundation) {
    return changed(intent, next -> next.foundation = foundation);
  }

  public static Intent withDatabaseWork(Intent intent, Optional<DatabaseWork> work) {
    return changed(intent, next -> next.databaseWork = work);
  }

  /** The step is about to be carried out. */
  public static Intent begun(Intent intent, Step.OnDatabase step) {
    return withDatabaseWork(intent, intent.databaseWork().map(work -> work.before(step)));
  }

  /** Etcd has confirmed the step. */
  public static Intent confirmed(Intent intent, Step.OnDatabase step) {
    return withDatabaseWork(intent, intent.databaseWork().flatMap(work -> work.after(step)));
  }

  public static Intent withIsolation(Intent intent, Optional<Intent.Isolation> isolation) {
    return changed(intent, next -> next.isolation = isolation);
  }

  /** An operator has resumed the rollout: forget the failure, and try failed learners again. */
  public static Intent resumed(Intent intent, Control control) {
    return changed(
        intent,
        next -> {
          next.control = control;
          next.databaseWork = next.databaseWork.map(DatabaseWork::resumed);
          next.learnersGivenUp = new TreeMap<>();
          next.failure = Optional.empty();
        });
  }

  /** The cluster is as specified: forget what was only needed during the rollout. */
  public static Intent reached(Intent intent, Instant now) {
    Control control = intent.control();
    return changed(
        intent,
        next -> {
          next.control =
              new Control(control.mode(), control.by(), "", List.of(), false, control.since());
          next.previous = Optional.empty();
          next.learnersGivenUp = new TreeMap<>();
          next.exports = List.of();
          next.failure = Optional.empty();
          next.formerAuthoritiesExpired = false;
          next.isolation = Optional.empty();
        });
  }

  /** Asks for one more restart of these members, although their configuration has not changed. */
  public static Intent restarted(Intent intent, List<MemberName> members) {
    return withRestarts(intent, raised(intent.restarts(), members));
  }

  /** Changes how many restarts were requested for each member. */
  public static Intent withRestarts(Intent intent, SortedMap<MemberName, Long> restarts) {
    return changed(intent, next -> next.restarts = restarts);
  }

  /** Asks for new keys and certificates. They need no restart. */
  public static Intent rotated(Intent intent, List<MemberName> members) {
    return changed(intent, next -> next.certificates = raised(intent.certificates(), members));
  }

  /** Changes which certificate authorities the members are to use. */
  public static Intent withAuthorities(Intent intent, TrustedAuthorities authorities) {
    return changed(
        intent,
        next -> {
          next.authorities = Optional.of(authorities);
          next.formerAuthoritiesExpired = false;
        });
  }

  /** The same if the present authorities have expired. */
  public static Intent withAuthoritiesAfterExpired(Intent intent, TrustedAuthorities authorities) {
    return changed(
        intent,
        next -> {
          next.authorities = Optional.of(authorities);
          next.formerAuthoritiesExpired = true;
        });
  }

  private static SortedMap<MemberName, Long> raised(
      SortedMap<MemberName, Long> counters, List<MemberName> members) {
    SortedMap<MemberName, Long> raised = new TreeMap<>(counters);
    members.forEach(m -> raised.merge(m, 1L, Long::sum));
    return raised;
  }

  /** Adds a snapshot, or replaces what is known about it. */
  public static Intent saved(Intent i, Intent.SnapshotInfo snapshot) {
    return withSnapshots(
        i,
        all -> {
          all.removeIf(s -> s.id().equals(snapshot.id()));
          all.add(snapshot);
          return all.size() > KEPT_SNAPSHOTS
              ? all.subList(all.size() - KEPT_SNAPSHOTS, all.size())
              : all;
        });
  }

  private static Intent withSnapshots(
      Intent intent, UnaryOperator<List<Intent.SnapshotInfo>> change) {
    return changed(
        intent, next -> next.snapshots = change.apply(new ArrayList<>(intent.snapshots())));
  }

  /** The packed data of a member has arrived. It replaces an older copy. */
  public static Intent exported(Intent i, Intent.Exported exported) {
    List<Intent.Exported> all = new ArrayList<>(i.exports());
    all.removeIf(e -> e.member().equals(exported.member()));
    all.add(exported);
    return changed(i, next -> next.exports = all);
  }

  /** A learner was removed because it made no progress. */
  public static Intent gaveUp(Intent i, MemberName learner) {
    SortedMap<MemberName, Integer> learnersGivenUp = new TreeMap<>(i.learnersGivenUp());
    learnersGivenUp.merge(learner, 1, Integer::sum);
    return changed(i, next -> next.learnersGivenUp = learnersGivenUp);
  }

  /** The cluster serves. It must never be founded again. */
  public static Intent formed(Intent intent, long clusterId, List<MemberName> members) {
    Foundation foundation = intent.foundation();
    return withFoundation(
        withIsolation(intent, Optional.empty()),
        new Foundation(
            foundation.token(),
            foundation.seed(),
            foundation.supersedes(),
            true,
            clusterId,
            members));
  }

  /**
   * Restores the foundation that the cluster had before its recovery. The control stays, so a
   * rollout that was requested in the meantime continues.
   */
  private static Intent calledOff(Intent intent, long clusterId, Instant now) {
    Foundation recovery = intent.foundation();
    Foundation foundation =
        new Foundation(recovery.token(), new Seed.Empty(), List.of(), true, clusterId, List.of());
    Control was = intent.control();
    Control control =
        new Control(Intent.Mode.RUNNING, was.by(), "", was.limit(), was.turningBack(), now);
    return withFailure(withControl(withFoundation(intent, foundation), control), Optional.empty());
  }

  /** Carries out a decision of the planner. */
  public static Intent apply(Intent intent, Step.Decided decided, Instant now) {
    return switch (decided) {
      case Step.Decided.Formed(long id, List<MemberName> members) -> formed(intent, id, members);
      case Step.Decided.Recovered(long id) -> formed(intent, id, intent.foundation().founders());
      case Step.Decided.CalledOff(long id, String why) -> calledOff(intent, id, now);
      case Step.Decided.TurnedBack(String reason) -> turnedBack(intent, reason, now);
      case Step.Decided.ClientsRejected(TrustedAuthorities authorities, String why) ->
          withAuthorities(intent, authorities);
      case Step.Decided.Repair(MemberName member) -> restarted(intent, List.of(member));
    };
  }

  private static Intent changed(Intent intent, Consumer<Draft> change) {
    Draft next = new Draft(intent);
    change.accept(next);
    return next.intent();
  }

  /** A copy of an intent that can be changed. */
  private static final class Draft {
    private long revision;
    private Foundation foundation;
    private Control control;
    private Optional<ClusterSpec> previous;
    private SortedMap<MemberName, Long> restarts;
    private SortedMap<MemberName, Long> certificates;
    private SortedMap<MemberName, Integer> learnersGivenUp;
    private List<Intent.SnapshotInfo> snapshots;
    private List<Intent.Exported> exports;
    private Optional<Intent.Failure> failure;
    private Optional<TrustedAuthorities> authorities;
    private boolean formerAuthoritiesExpired;
    private Optional<DatabaseWork> databaseWork;
    private Optional<Intent.Isolation> isolation;

    private Draft(Intent from) {
      revision = from.revision();
      foundation = from.foundation();
      control = from.control();
      previous = from.previous();
      restarts = from.restarts();
      certificates = from.certificates();
      learnersGivenUp = from.learnersGivenUp();
      snapshots = from.snapshots();
      exports = from.exports();
      failure = from.failure();
      authorities = from.authorities();
      formerAuthoritiesExpired = from.formerAuthoritiesExpired();
      databaseWork = from.databaseWork();
      isolation = from.isolation();
    }

    private Intent intent() {
      return new Intent(
          revision,
          foundation,
          control,
          previous,
          restarts,
          certificates,
          learnersGivenUp,
          snapshots,
          exports,
          failure,
          authorities,
          formerAuthoritiesExpired,
          databaseWork,
          isolation);
    }
  }
}
