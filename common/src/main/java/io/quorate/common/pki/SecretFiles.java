package io.quorate.common.pki;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Writes and reads files with secrets. Other users can never read such a file, not even while it is
 * being created. After a crash it has either its old or its new content, never a part of it.
 *
 * <ol>
 *   <li>The text is written to a new file beside the old one. The new file has mode 0600 from the
 *       beginning.
 *   <li>The new file is synced and then renamed, so that it replaces the old one.
 *   <li>The directory is synced, so that the new name survives a loss of power.
 * </ol>
 */
public final class SecretFiles {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

  private SecretFiles() {}

  public static void write(Path file, String text) throws IOException {
    publish(writeBeside(file, text), file);
  }

  /**
   * Like {@link #write}, but the file keeps its owner, group and mode, because other programs may
   * read it.
   */
  public static void replace(Path file, String text) throws IOException {
    publish(writeAlike(file, text), file);
  }

  /** Throws the exception with which {@link #replace} would fail now. Does not change the file. */
  public static void checkReplaceable(Path file) throws IOException {
    Files.delete(writeAlike(file, "test"));
  }

  private static Path writeAlike(Path file, String text) throws IOException {
    PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
    Path fresh = writeBeside(file, text);
    PosixFileAttributeView attributes =
        Files.getFileAttributeView(fresh, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    attributes.setGroup(old.group());
    attributes.setPermissions(old.permissions());
    attributes.setOwner(old.owner());
    return fresh;
  }

  private static Path writeBeside(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling("." + file.getFileName() + ".new");
    Files.deleteIfExists(fresh); // left behind by a crash
    try (FileChannel channel =
        FileChannel.open(
            fresh,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(OWNER_ONLY))) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    return fresh;
  }

  private static void publish(Path fresh, Path file) throws IOException {
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    sync(file.resolveSibling("."));
  }

  public static Optional<String> read(Path file) throws IOException {
    return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        ? Optional.of(Files.readString(file))
        : Optional.empty();
  }

  public static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      sync(file.resolveSibling("."));
    }
  }

  /** Creates the directory and its missing parents. Only the owner has access. */
  public static void makeDirectory(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
  }

  /**
   * Makes sure that files which were created, renamed or deleted in the directory remain so after a
   * loss of power.
   */
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
