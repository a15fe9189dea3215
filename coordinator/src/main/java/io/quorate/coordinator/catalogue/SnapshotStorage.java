package io.quorate.coordinator.catalogue;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.files.FileDigests;
import io.quorate.coordinator.files.PrivateFiles;
import io.quorate.coordinator.store.Snapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Stores the coordinator's snapshots.
 *
 * <ul>
 *   <li>The file is in a {@link BlobStore}, so that hosts can fetch it by its digest.
 *   <li>A hard link in {@code snapshots/CLUSTER/} gives it a name that people and backup tools can
 *       read.
 *   <li>A record in the store describes the snapshot. The snapshot exists only when it has this
 *       record.
 * </ul>
 *
 * <p>All methods can be called from any thread, but not on an event loop, because they wait for the
 * disk.
 */
public final class SnapshotStorage implements Snapshots.SnapshotFileStore {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,127}");

  private final Path directory;
  private final BlobStore blobs;
  private final Snapshots records;

  /** Digests of snapshots that were checked while they arrived, and have no record yet. */
  private final Set<String> foundRight = ConcurrentHashMap.newKeySet();

  public SnapshotStorage(Path directory, BlobStore blobs, Snapshots records) {
    this.directory = directory;
    this.blobs = blobs;
    this.records = records;
  }

  @Override
  public boolean holds(String sha256) {
    return blobs.find(sha256).isPresent();
  }

  /**
   * Starts to receive a snapshot piece by piece. The caller must close the result in any case.
   *
   * @param limit the largest size in bytes. A larger snapshot is refused
   */
  public IncomingSnapshot receive(long limit) throws IOException {
    return new IncomingSnapshot(
        blobs, blobs.incoming().resolve(UUID.randomUUID().toString()), limit);
  }

  /**
   * Stores the file of a received snapshot. Its content was checked while it arrived, so {@link
   * #add} does not read it again.
   */
  public Blob keep(IncomingSnapshot incoming) throws IOException {
    Blob blob = incoming.keep();
    foundRight.add(blob.sha256());
    return blob;
  }

  @Override
  public synchronized Snapshots.Snapshot add(Snapshots.Snapshot snapshot, Instant now) {
    try {
      Optional<Problem> problem =
          foundRight.remove(snapshot.sha256()) ? Optional.empty() : problem(snapshot);
      if (problem.isPresent()) {
        dropUnlessShared(snapshot);
        throw problem.get().asException();
      }
      link(snapshot);
      Snapshots.Snapshot good = verified(snapshot, now);
      records.save(good);
      return good;
    } catch (IOException e) {
      throw PrivateFiles.failed(directory, e);
    }
  }

  /**
   * Reads the complete file again, and records whether it is good. Refuses with Q3501 if it is not.
   */
  public synchronized Snapshots.Snapshot verify(String id, Instant now) {
    Snapshots.Snapshot snapshot =
        records
            .find(id)
            .orElseThrow(
                () ->
                    Problem.of(Code.Q3503, "there is no such snapshot")
                        .withRemedy("quorate snapshot list")
                        .asException());
    try {
      Optional<Problem> problem = problem(snapshot);
      records.save(problem.isPresent() ? unverified(snapshot) : verified(snapshot, now));
      if (problem.isPresent()) {
        throw problem.get().asException();
      }
      return verified(snapshot, now);
    } catch (IOException e) {
      throw PrivateFiles.failed(directory, e);
    }
  }

  /** Returns the directory for files that are passed to {@link #take} afterwards. */
  public Path incoming() {
    return blobs.incoming();
  }

  /**
   * Adds a file that was not saved from a member. A database that was copied from a data directory
   * has no hash at its end. It is accepted only with {@code skipHashCheck}, and never counts as
   * good.
   */
  public synchronized Snapshots.Snapshot take(
      Path file, Snapshots.Snapshot described, boolean skipHashCheck, Instant now) {
    try {
      Blob blob = new Blob(FileDigests.of(file), Files.size(file));
      Optional<Problem> problem = SnapshotFile.problem(file, blob.sha256());
      Optional<Problem> refusal =
          skipHashCheck && problem.isPresent() ? SnapshotFile.databaseProblem(file) : problem;
      if (refusal.isPresent()) {
        throw refusal.get().asException();
      }
      blobs.adopt(file, blob);
      Snapshots.Snapshot snapshot =
          new Snapshots.Snapshot(
              described.id(),
              described.cluster(),
              described.origin(),
              now,
              blob.sha256(),
              blob.size(),
              described.content(),
              problem.isPresent() ? Optional.empty() : Optional.of(now),
              Optional.empty());
      link(snapshot);
      records.save(snapshot);
      return snapshot;
    } catch (IOException e) {
      throw PrivateFiles.failed(directory, e);
    }
  }

  /**
   * Returns whether the file has not changed since it was stored. This says nothing about whether
   * it is a good snapshot.
   */
  public boolean intact(Snapshots.Snapshot snapshot) {
    blobs.fetchIfMissing(snapshot.sha256());
    return blobs.intact(snapshot.sha256());
  }

  /**
   * Deletes the snapshots that need not be kept, except those in use, for example by a running
   * restore. Returns the deleted snapshots.
   *
   * <p>First the readable name is deleted, then the record, then the file. If the coordinator stops
   * in between, the next call or the next start deletes the rest.
   */
  public synchronized List<Snapshots.Snapshot> prune(
      ClusterName cluster, SnapshotRetention retention, Instant now, Predicate<String> inUse) {
    List<Snapshots.Snapshot> removed = new ArrayList<>();
    for (Snapshots.Snapshot snapshot : retention.expired(records.list(cluster), now)) {
      if (!inUse.test(snapshot.sha256())) {
        try {
          Files.deleteIfExists(name(snapshot));
        } catch (IOException e) {
          throw PrivateFiles.failed(directory, e);
        }
        records.remove(snapshot.id());
        dropUnlessShared(snapshot);
        removed.add(snapshot);
      }
    }
    return List.copyOf(removed);
  }

  /**
   * Runs the body while no snapshots are deleted. For example, a restore must not choose a snapshot
   * that is being deleted.
   */
  public synchronized void withPruningPaused(Runnable body) {
    body.run();
  }

  /**
   * Returns the id if it can be part of a file name. Other text could lead out of the directory.
   */
  private static String checked(String id) {
    if (!ID.matcher(id).matches()) {
      throw Problem.of(Code.Q1306, "not the id of a snapshot").asException();
    }
    return id;
  }

  private void link(Snapshots.Snapshot snapshot) throws IOException {
    Path name = name(snapshot);
    PrivateFiles.ensureDirectory(directory);
    PrivateFiles.ensureDirectory(directory.resolve(snapshot.cluster().value()));
    blobs.linkTo(snapshot.sha256(), name);
  }

  /** Gives readable names to the snapshots that have come from another coordinator. */
  public synchronized void addMissingNames() throws IOException {
    for (Snapshots.Snapshot snapshot : records.all()) {
      if (holds(snapshot.sha256())) {
        link(snapshot);
      }
    }
  }

  /** Returns the path of the hard link with the readable name. */
  public Path name(Snapshots.Snapshot snapshot) {
    return directory
        .resolve(snapshot.cluster().value())
        .resolve(
            "%s-%s-revision-%d-%s.db"
                .formatted(
                    snapshot.cluster(),
                    TIME.format(snapshot.at()),
                    snapshot.content().revision(),
                    checked(snapshot.id())));
  }

  /** Deletes the file, unless another snapshot has the same content. */
  private void dropUnlessShared(Snapshots.Snapshot snapshot) {
    if (!records.digests().contains(snapshot.sha256())) {
      blobs.remove(snapshot.sha256());
    }
  }

  private Optional<Problem> problem(Snapshots.Snapshot snapshot) throws IOException {
    blobs.fetchIfMissing(snapshot.sha256());
    return SnapshotFile.problem(blobs.file(snapshot.sha256()), snapshot.sha256());
  }

  private static Snapshots.Snapshot verified(Snapshots.Snapshot snapshot, Instant now) {
    return snapshot.withVerified(Optional.of(now));
  }

  private static Snapshots.Snapshot unverified(Snapshots.Snapshot snapshot) {
    return snapshot.withVerified(Optional.empty());
  }
}
