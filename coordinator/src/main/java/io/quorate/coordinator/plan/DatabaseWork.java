package io.quorate.coordinator.plan;

import io.quorate.common.model.MemberName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is left of a maintenance of the databases, in the order in which it is done.
 *
 * @param keptRevisions how much of the history a compaction keeps; empty if none is left to do
 * @param toDefragment the members that are not defragmented yet
 * @param attempts how often the first of these members was asked. If it was asked at all, it may
 *     still be working, so no other member may begin
 * @param alarms the kinds of alarms that are cleared at the end
 */
public record DatabaseWork(
    Optional<Long> keptRevisions,
    List<MemberName> toDefragment,
    int attempts,
    List<String> alarms) {
  public DatabaseWork {
    toDefragment = List.copyOf(toDefragment);
    alarms = List.copyOf(alarms);
  }

  public static DatabaseWork compaction(long keptRevisions) {
    return new DatabaseWork(Optional.of(keptRevisions), List.of(), 0, List.of());
  }

  public static DatabaseWork defragmentation(List<MemberName> members) {
    return new DatabaseWork(Optional.empty(), members, 0, List.of());
  }

  /** For a full database, this first frees all space that can be freed. */
  public static DatabaseWork clearing(List<String> alarms, List<MemberName> members) {
    return alarms.contains(Situation.NOSPACE)
        ? new DatabaseWork(Optional.of(0L), members, 0, alarms)
        : new DatabaseWork(Optional.empty(), List.of(), 0, alarms);
  }

  /** The member that was asked to defragment, and has not confirmed it. */
  public Optional<MemberName> unconfirmed() {
    return toDefragment.stream()
        .filter(member -> attempts > 0 && keptRevisions.isEmpty())
        .findFirst();
  }

  /** A member that may still be working for an earlier request stays the first one. */
  public DatabaseWork replacing(Optional<DatabaseWork> earlier) {
    return earlier
        .flatMap(DatabaseWork::unconfirmed)
        .filter(toDefragment::contains)
        .map(member -> withFirst(member, 1))
        .orElse(this);
  }

  private DatabaseWork withFirst(MemberName member, int newAttempts) {
    List<MemberName> order =
        Stream.concat(Stream.of(member), toDefragment.stream()).distinct().toList();
    return new DatabaseWork(keptRevisions, order, newAttempts, alarms);
  }

  /** This must be stored before the step is carried out. */
  public DatabaseWork before(Step.OnDatabase step) {
    if (!(step instanceof Step.Defragment(MemberName member))
        || keptRevisions.isPresent()
        || !toDefragment.contains(member)) {
      return this; // also if this is new work, which has replaced the work of the step
    }
    return withFirst(member, attempts + 1);
  }

  /** What is left after etcd has confirmed the step; empty if nothing is. */
  public Optional<DatabaseWork> after(Step.OnDatabase step) {
    DatabaseWork left =
        switch (step) {
          case Step.Compact compact ->
              new DatabaseWork(Optional.empty(), toDefragment, attempts, alarms);
          case Step.Defragment(MemberName member) ->
              unconfirmed().equals(Optional.of(member))
                  ? new DatabaseWork(
                      keptRevisions, toDefragment.subList(1, toDefragment.size()), 0, alarms)
                  : this;
          // Members that are still to be defragmented now have left the cluster.
          case Step.ClearAlarm(String kind) ->
              new DatabaseWork(
                  keptRevisions,
                  List.of(),
                  0,
                  alarms.stream().filter(other -> !other.equals(kind)).toList());
        };
    return Optional.of(left)
        .filter(
            it ->
                it.keptRevisions.isPresent() || !it.toDefragment.isEmpty() || !it.alarms.isEmpty());
  }

  /** An operator has resumed the rollout after a failure. The same member is asked again. */
  DatabaseWork resumed() {
    return new DatabaseWork(keptRevisions, toDefragment, Math.min(attempts, 1), alarms);
  }
}
