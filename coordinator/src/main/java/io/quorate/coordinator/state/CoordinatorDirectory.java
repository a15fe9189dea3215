package io.quorate.coordinator.state;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.files.DirectoryLock;
import io.quorate.coordinator.files.PrivateFiles;
import io.quorate.coordinator.pki.KeyDirectory;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.RecordJson;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.sqlite.SqliteStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Knows which store belongs to a data directory. If {@code store.json} exists, the store is in
 * etcd, and an SQLite file in the directory does not count. While {@code restore-unfinished}
 * exists, no store counts.
 */
public record CoordinatorDirectory(Path path) {
  private static final String STORE_FILE = "store.json";
  private static final String RESTORING = "restore-unfinished";
  private static final String LAST_INSTALLATION = "last-installation";

  /**
   * The database comes first: without its log, it would look complete and lack the last changes.
   */
  private static final List<String> SQLITE_STATE =
      List.of(SqliteStore.FILE, SqliteStore.FILE + "-wal", SqliteStore.FILE + "-shm", "pki");

  /** The content of {@code store.json}. */
  public record StoreFile(String installation, StoreAccess access) {}

  public Path pki() {
    return path.resolve("pki");
  }

  public DirectoryLock lock() throws IOException {
    PrivateFiles.ensureDirectory(path);
    return DirectoryLock.take(path);
  }

  public boolean usesEtcd() {
    return Files.exists(path.resolve(STORE_FILE), LinkOption.NOFOLLOW_LINKS);
  }

  public boolean hasDatabase() {
    return Files.exists(path.resolve(SqliteStore.FILE));
  }

  /** Refuses unless a coordinator may use SQLite here. */
  public void requireSqlite() {
    requireNoUnfinishedRestore();
    if (usesEtcd()) {
      throw refusal(
              "the state of %s has moved to etcd".formatted(path),
              "use --store etcd, or: quorate-coordinator migrate --to sqlite")
          .asException();
    }
    // A new, empty store would take all releases and snapshots for garbage.
    if (!hasDatabase() && Files.exists(path.resolve(LAST_INSTALLATION))) {
      throw refusal(
              "%s has used a store in etcd, but %s is missing".formatted(path, STORE_FILE),
              "copy it from another coordinator")
          .asException();
    }
  }

  public StoreFile storeFile() {
    requireNoUnfinishedRestore();
    Path file = path.resolve(STORE_FILE);
    try (InputStream in = Files.newInputStream(file)) {
      return RecordJson.read(
          new String(in.readNBytes(DocumentStore.MOST_BYTES), StandardCharsets.UTF_8),
          StoreFile.class);
    } catch (IOException | IllegalArgumentException e) {
      // The parser's message could quote the private key.
      throw refusal(
              file + " is missing, damaged or not readable",
              "copy store.json and store.key from another coordinator")
          .withRemedy("for the first coordinator: quorate-coordinator migrate --to etcd")
          .asException();
    }
  }

  public void save(StoreFile content) throws IOException {
    SecretFiles.write(path.resolve(STORE_FILE), RecordJson.write(content) + "\n");
  }

  /** True if a coordinator has run in this directory for another installation. */
  public boolean lastServedOtherThan(String installation) throws IOException {
    Path file = path.resolve(LAST_INSTALLATION);
    return Files.exists(file)
        && !Files.readString(file, StandardCharsets.ISO_8859_1).equals(installation);
  }

  public void serves(String installation) throws IOException {
    if (Files.notExists(path.resolve(LAST_INSTALLATION)) || lastServedOtherThan(installation)) {
      SecretFiles.write(path.resolve(LAST_INSTALLATION), installation);
    }
  }

  void deleteStoreFile() throws IOException {
    SecretFiles.delete(path.resolve(STORE_FILE));
  }

  /** Returns a random text that tells this directory from those of the other coordinators. */
  String id() throws IOException {
    Path file = path.resolve("directory-id");
    if (Files.notExists(file)) {
      SecretFiles.write(file, UUID.randomUUID().toString());
    }
    return Files.readString(file);
  }

  /**
   * Replaces the state of this directory, which then uses SQLite. The caller must have locked it.
   *
   * @param mark changes the restored store before any coordinator can use it. If it throws, the
   *     former state stays
   */
  public void restore(BackupFile backup, InstantSource clock, Consumer<Store> mark)
      throws IOException {
    backup.verify();
    CoordinatorDirectory staging = new CoordinatorDirectory(path.resolve("restoring"));
    deleteAll(staging.path());
    PrivateFiles.ensureDirectory(staging.path());
    try {
      staging.fillSqlite(backup);
      try (Store store = staging.openSqlite(clock)) {
        mark.accept(store);
      }
      SecretFiles.write(path.resolve(RESTORING), "");
      moveAside(Stream.concat(SQLITE_STATE.stream(), Stream.of(STORE_FILE)).toList());
      staging.move(staging.present(SQLITE_STATE), path);
      SecretFiles.delete(path.resolve(RESTORING));
    } finally {
      deleteAll(staging.path());
    }
  }

  /** The caller must have locked the directory. */
  public Store openSqlite(InstantSource clock) throws IOException {
    return new Store(SqliteStore.documentsOfLocked(path), clock);
  }

  void fillSqlite(WholeState state) throws IOException {
    moveAside(SQLITE_STATE);
    try (DocumentStore records = SqliteStore.documentsOfLocked(path)) {
      state.copyTo(records, new KeyDirectory(pki()));
    }
  }

  private List<String> present(List<String> names) {
    return names.stream().filter(name -> Files.exists(path.resolve(name))).toList();
  }

  private void moveAside(List<String> names) throws IOException {
    if (!present(names).isEmpty()) {
      move(present(names), Files.createTempDirectory(path, "replaced-"));
    }
  }

  private void move(List<String> names, Path target) throws IOException {
    for (String name : names) {
      PrivateFiles.publish(path.resolve(name), target.resolve(name));
    }
    SecretFiles.sync(path);
  }

  /** The backup that the migration to this installation makes first. */
  Path backupBefore(String installation) {
    return path.resolve("before-%s.backup".formatted(installation));
  }

  /**
   * Deletes the SQLite state with its unencrypted keys, if it was the source of this installation,
   * which must be in use.
   */
  public void deleteSourceOf(String installation) throws IOException {
    if (Files.exists(backupBefore(installation))) {
      for (String name : SQLITE_STATE) {
        deleteAll(path.resolve(name));
      }
    }
  }

  private static void deleteAll(Path root) throws IOException {
    if (Files.exists(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  public void requireNoUnfinishedRestore() {
    if (Files.exists(path.resolve(RESTORING))) {
      throw refusal(
              "a restore into %s was not finished".formatted(path),
              "run it again: quorate-coordinator restore --file FILE")
          .asException();
    }
  }

  private static Problem refusal(String sentence, String remedy) {
    return Problem.of(Code.Q1326, sentence, remedy).withState("nothing was changed");
  }
}
