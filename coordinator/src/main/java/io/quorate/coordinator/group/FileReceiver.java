package io.quorate.coordinator.group;

import io.quorate.coordinator.catalogue.Blob;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.files.DiskReserve;
import io.quorate.coordinator.files.FileDigests;
import io.quorate.coordinator.files.PrivateFiles;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores a file that another coordinator sends. It is kept only if there is room, and if its
 * content has the expected digest.
 */
final class FileReceiver {

  private FileReceiver() {}

  /**
   * Must be called on the event loop of the stream.
   *
   * @param length the header Content-Length, which also ends the stream
   */
  static Future<Void> receive(
      Vertx vertx,
      ReadStream<Buffer> body,
      @Nullable String length,
      BlobStore blobs,
      String sha256) {
    Pipe<Buffer> pipe = body.pipe();
    Path file = blobs.incoming().resolve(UUID.randomUUID().toString());
    return vertx
        .executeBlocking(() -> create(file, length, blobs), false)
        .compose(name -> vertx.fileSystem().open(name, new OpenOptions()))
        .compose(pipe::to)
        .compose(written -> vertx.executeBlocking(() -> keep(file, blobs, sha256), false))
        .eventually(() -> vertx.executeBlocking(() -> Files.deleteIfExists(file), false))
        .mapEmpty();
  }

  private static String create(Path file, @Nullable String length, BlobStore blobs)
      throws IOException {
    if (length == null || !length.matches("[0-9]{1,12}")) {
      throw new IOException("the length of the file is missing");
    }
    DiskReserve.require(blobs.incoming(), Long.parseLong(length));
    PrivateFiles.create(file).close();
    return file.toString();
  }

  private static Blob keep(Path file, BlobStore blobs, String sha256) throws IOException {
    if (!FileDigests.of(file).equals(sha256)) {
      throw new IOException("the copy of %s is damaged".formatted(sha256));
    }
    Blob blob = new Blob(sha256, Files.size(file));
    blobs.adopt(file, blob);
    return blob;
  }
}
