package io.quorate.coordinator.store;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.SnapshotContent;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stores the records of the snapshots that the coordinator has. A {@link SnapshotFileStore} manages
 * their files.
 */
public final class Snapshots {
  private static final Kind<Snapshot> KIND = new Kind<>("snapshot", Snapshot.class, Snapshots::id);
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
  private static final String WITH_ID = "id/";

  private final StoreChanges changes;
  private final InMemoryRecords<Snapshot> snapshots;

  /** Manages the files of the snapshots. */
  public interface SnapshotFileStore {
    boolean holds(String sha256);

    /**
     * Checks the hash of a snapshot whose file has arrived, and records the snapshot. If the hash
     * is wrong, deletes the file and refuses with Q3501. If the snapshot was already recorded, this
     * replaces its record, and so loses the result of its last drill.
     */
    Snapshot add(Snapshot snapshot, Instant now);
  }

  /**
   * @param verified when the hash was last found right
   * @param drilled the last successful drill
   */
  public record Snapshot(
      String id,
      ClusterName cluster,
      Origin origin,
      Instant at,
      String sha256,
      long size,
      SnapshotContent content,
      Optional<Instant> verified,
      Optional<Drill> drilled) {
    public Snapshot withVerified(Optional<Instant> when) {
      return new Snapshot(id, cluster, origin, at, sha256, size, content, when, drilled);
    }

    public Snapshot withDrill(Drill drill) {
      return new Snapshot(
          id, cluster, origin, at, sha256, size, content, verified, Optional.of(drill));
    }
  }

  /** A successful trial restore, and how long it took. */
  public record Drill(Instant at, Duration took) {}

  public record Origin(MemberName member, EtcdVersion version, long clusterId) {}

  Snapshots(StoreChanges changes) {
    this.changes = changes;
    this.snapshots =
        new InMemoryRecords<>(
            changes,
            KIND,
            snapshot -> List.of(snapshot.cluster().value(), WITH_ID + snapshot.id()));
  }

  /**
   * Returns the id of a record. Refuses a record with a wrong digest, because the digest is the
   * name of a file.
   */
  private static String id(Snapshot snapshot) {
    if (!isDigest(snapshot.sha256())) {
      throw new IllegalArgumentException("this is not the digest of a snapshot");
    }
    return snapshot.cluster() + "/" + snapshot.id();
  }

  static boolean isDigest(String text) {
    return SHA256.matcher(text).matches();
  }

  List<InMemoryRecords<?>> held() {
    return List.of(snapshots);
  }

  /** Returns the snapshots of a cluster, the newest first. */
  public List<Snapshot> list(ClusterName cluster) {
    return snapshots.in(cluster.value()).stream()
        .sorted(Comparator.comparing(Snapshot::at).reversed().thenComparing(Snapshot::id))
        .toList();
  }

  public Optional<Snapshot> find(String id) {
    return snapshots.in(WITH_ID + id).stream().findFirst();
  }

  /**
   * Returns the digests of all snapshots, also of clusters that do not exist yet or any more. Their
   * files must be kept.
   */
  public Set<String> digests() {
    return snapshots.all().stream().map(Snapshot::sha256).collect(Collectors.toSet());
  }

  /** Adds the snapshot, or replaces its record. */
  public void save(Snapshot snapshot) {
    changes.make(
        change -> {
          snapshots.put(change, snapshot);
          return snapshot;
        });
  }

  public void remove(String id) {
    changes.make(
        change -> {
          find(id).ifPresent(one -> snapshots.remove(change, id(one)));
          return id;
        });
  }

  /** Also the snapshots of clusters that were deleted or forgotten. */
  public List<Snapshot> all() {
    return snapshots.all();
  }
}
