package io.quorate.coordinator.store.sqlite;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.files.DirectoryLock;
import io.quorate.coordinator.files.PrivateFiles;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.BiConsumer;

/**
 * Opens the store in the coordinator's data directory. The data is in {@code quorate.db}. The
 * coordinator keeps the file {@code coordinator.lock} locked as long as it runs, so that no other
 * coordinator can use the directory.
 *
 * <p>SQLite's native library is unpacked into the data directory, where other users cannot replace
 * it. This fails if the directory is mounted with noexec. Then set the system property {@code
 * org.sqlite.lib.path} to a directory that contains the library, which also saves the time for
 * unpacking, or {@code org.sqlite.tmpdir} to another directory for unpacking.
 */
public final class SqliteStore {
  public static final String FILE = "quorate.db";

  private SqliteStore() {}

  /** Opens the store, or creates it. Refuses with Q1311 while another coordinator uses it. */
  public static Store open(Path directory) {
    return new Store(documents(directory), InstantSource.system());
  }

  /** Opens the documents of a data directory that the caller has locked. */
  public static DocumentStore documentsOfLocked(Path directory) throws IOException {
    unpackNear(directory);
    PrivateFiles.ensure(directory.resolve(FILE));
    return new SqliteDocuments(directory.resolve(FILE), () -> {});
  }

  /**
   * Reads the keys and texts of all documents as they are at one moment, also while a coordinator
   * runs.
   */
  public static void readAll(Path directory, BiConsumer<String, String> reader) throws IOException {
    unpackNear(directory);
    SqliteDocuments.readAll(directory.resolve(FILE), reader);
  }

  static SqliteDocuments documents(Path directory) {
    DirectoryLock lock;
    Path file = directory.resolve(FILE);
    try {
      PrivateFiles.ensureDirectory(directory);
      lock = DirectoryLock.take(directory);
    } catch (IOException e) {
      throw cannotUse(directory, e);
    }
    try {
      unpackNear(directory);
      PrivateFiles.ensure(file);
      return new SqliteDocuments(file, lock);
    } catch (IOException e) {
      lock.close();
      throw cannotUse(directory, e);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static QuorateException cannotUse(Path directory, IOException cause) {
    return new QuorateException(
        Problem.of(Code.Q1315, "the data directory %s cannot be used".formatted(directory))
            .withCause(cause.toString())
            .withState("nothing was changed")
            .withRemedy("ls -ld %s".formatted(directory)),
        cause);
  }

  private static void unpackNear(Path directory) throws IOException {
    if (System.getProperty("org.sqlite.lib.path") == null
        && System.getProperty("org.sqlite.tmpdir") == null) {
      Path unpacked = directory.resolve("native");
      PrivateFiles.ensureDirectory(unpacked);
      System.setProperty("org.sqlite.tmpdir", unpacked.toString());
    }
  }
}
