package io.quorate.coordinator.catalogue;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.files.FileDigests;
import io.quorate.coordinator.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores files under the SHA-256 of their content. The coordinator has two such stores: one for
 * releases, and one for the data of clusters.
 *
 * <ul>
 *   <li>{@code sha256/} contains the complete files. A file gets its name there only after all its
 *       bytes are on the disk and their digest is known.
 *   <li>{@code incoming/} contains files that are still being written. It is emptied at each start.
 * </ul>
 *
 * <p>All methods can be called from any thread, but not on an event loop, because they wait for the
 * disk.
 */
public final class BlobStore {
  private static final Logger LOG = LoggerFactory.getLogger(BlobStore.class);
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  private final Path finished;
  private final Path incoming;
  private final Optional<Copies> copies;

  /** The copies of these files on other coordinators. */
  public interface Copies {

    /** Copies a new file to them as far as possible. Does not throw. */
    void spread(String sha256);

    /** Fetches a file that is missing here. Throws Q1329 if no running coordinator has it. */
    void fetch(String sha256);
  }

  private BlobStore(Path finished, Path incoming, Optional<Copies> copies) {
    this.finished = finished;
    this.incoming = incoming;
    this.copies = copies;
  }

  /** Returns the same files, for the active one of several coordinators. */
  public BlobStore with(Copies others) {
    return new BlobStore(finished, incoming, Optional.of(others));
  }

  void fetchIfMissing(String sha256) {
    if (Files.notExists(file(sha256))) {
      copies.ifPresent(others -> others.fetch(sha256));
    }
  }

  /**
   * Opens the store, or creates it if there is none. Deletes the unfinished files of an earlier
   * process.
   */
  public static BlobStore open(Path root) {
    BlobStore store =
        new BlobStore(root.resolve("sha256"), root.resolve("incoming"), Optional.empty());
    try {
      for (Path directory : List.of(root, store.finished, store.incoming)) {
        PrivateFiles.ensureDirectory(directory);
      }
      store.deleteIncoming();
      return store;
    } catch (IOException e) {
      throw PrivateFiles.failed(root, e);
    }
  }

  /**
   * Returns the directory for files that are passed to {@link #adopt} afterwards. It is on the same
   * file system.
   */
  public Path incoming() {
    return incoming;
  }

  /**
   * Stores the content of a stream. If the stream has more than {@code limit} bytes, it is refused
   * with Q1306. In this case, and if the stream fails, nothing is kept.
   */
  public Blob put(InputStream in, long limit) {
    Path file = incoming.resolve(UUID.randomUUID().toString());
    try {
      MessageDigest digest = FileDigests.sha256();
      long size = 0;
      try (FileChannel out = PrivateFiles.create(file)) {
        byte[] buffer = new byte[FileDigests.BUFFER];
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
          size += read;
          if (size > limit) {
            throw tooLarge(limit);
          }
          digest.update(buffer, 0, read);
          PrivateFiles.writeAll(out, ByteBuffer.wrap(buffer, 0, read));
        }
        out.force(true);
      }
      Blob blob = new Blob(FileDigests.hex(digest), size);
      publish(file, blob);
      return blob;
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    } finally {
      discard(file);
    }
  }

  /**
   * Moves a file into the store. The file must be on the same file system, and the caller must have
   * calculated its digest.
   */
  public void adopt(Path file, Blob blob) {
    try {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
      publish(file, blob);
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  /** Returns the path of a stored file, for example to send it to a host. */
  public Optional<Path> path(String sha256) {
    fetchIfMissing(sha256);
    return find(sha256).map(blob -> file(sha256));
  }

  public Optional<Blob> find(String sha256) {
    try {
      Path file = file(sha256);
      return Files.exists(file)
          ? Optional.of(new Blob(sha256, Files.size(file)))
          : Optional.empty();
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  /**
   * Returns whether the file exists and still has the content that its name promises. A disk can
   * damage a file after it was written.
   */
  public boolean intact(String sha256) {
    try {
      return Files.exists(file(sha256)) && FileDigests.of(file(sha256)).equals(sha256);
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  /**
   * Creates a hard link to a stored file, on the same file system. Does nothing if the name exists.
   */
  public void linkTo(String sha256, Path name) {
    try {
      if (Files.notExists(name)) {
        Files.createLink(name, file(sha256));
        PrivateFiles.syncName(name);
      }
    } catch (IOException e) {
      throw PrivateFiles.failed(name, e);
    }
  }

  public void remove(String sha256) {
    try {
      Path file = file(sha256);
      Files.deleteIfExists(file);
      PrivateFiles.syncName(file);
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  /** Deletes the files that are not referenced, and returns their digests. */
  public List<String> deleteUnreferenced(Predicate<String> referenced) {
    try (Stream<Path> files = Files.list(finished)) {
      List<String> removed = new ArrayList<>();
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (isBlob(file) && !referenced.test(name)) {
          Files.delete(file);
          removed.add(name);
        }
      }
      return List.copyOf(removed);
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  public Set<String> digests() {
    try (Stream<Path> files = Files.list(finished)) {
      return files
          .filter(BlobStore::isBlob)
          .map(file -> file.getFileName().toString())
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  /** Returns files among the stored ones that do not belong there. The store never changes them. */
  public List<Path> strange() {
    try (Stream<Path> files = Files.list(finished)) {
      return files.filter(file -> !isBlob(file)).toList();
    } catch (IOException e) {
      throw PrivateFiles.failed(finished, e);
    }
  }

  private static boolean isBlob(Path file) {
    return SHA256.matcher(file.getFileName().toString()).matches()
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
  }

  void publish(Path file, Blob blob) throws IOException {
    Path name = file(blob.sha256());
    if (Files.exists(name)) {
      Files.delete(file);
    } else {
      PrivateFiles.publish(file, name);
    }
    copies.ifPresent(others -> others.spread(blob.sha256()));
  }

  static RuntimeException tooLarge(long limit) {
    return Problem.of(Code.Q1306, "more than the %d bytes that are taken".formatted(limit))
        .withState("nothing was added")
        .asException();
  }

  /**
   * Returns the digest if it is a valid one. It becomes the name of a file, so other text could
   * lead out of the directory.
   */
  static String checked(String sha256) {
    if (!SHA256.matcher(sha256).matches()) {
      throw Problem.of(Code.Q1306, "a SHA-256 is 64 lower-case hex digits").asException();
    }
    return sha256;
  }

  /** Returns the path that a file with this digest has, whether it exists or not. */
  Path file(String sha256) {
    return finished.resolve(checked(sha256));
  }

  private static void discard(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw PrivateFiles.failed(file, e);
    }
  }

  /**
   * Empties the directory for unfinished files. If a file cannot be deleted, the coordinator starts
   * anyway, because the file does no harm there.
   */
  private void deleteIncoming() {
    try (Stream<Path> files = Files.walk(incoming)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.equals(incoming)) {
          Files.delete(file);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("{} could not be emptied", incoming, e);
    }
  }
}
