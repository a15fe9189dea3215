package io.quorate.coordinator;

import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.catalogue.Blob;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.ReferencedFiles;
import io.quorate.coordinator.session.UploadArea;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves files that hosts have uploaded into the store for cluster data, where each file is named
 * after the SHA-256 that the coordinator has calculated for it.
 *
 * <p>This happens when the outcome of the upload's operation arrives. It happens again at each
 * start, because the coordinator may have stopped between the outcome and the move.
 */
final class UploadedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(UploadedFiles.class);

  private final Store store;
  private final UploadArea uploads;
  private final BlobStore blobs;
  private final BlobStore data;

  UploadedFiles(Store store, UploadArea uploads, BlobStore blobs, BlobStore data) {
    this.store = store;
    this.uploads = uploads;
    this.blobs = blobs;
    this.data = data;
  }

  /**
   * To be called at each start, before anybody can add files.
   *
   * <ol>
   *   <li>Moves the uploads of all operations that belong to a cluster and have an outcome.
   *   <li>Deletes uploads, releases and cluster data that no record refers to. While a record
   *       cannot be read, nothing is deleted, because that record may refer to a file.
   *   <li>Notes files that are not Quorate's, and does not touch them.
   * </ol>
   *
   * <p>No failure here prevents the start. It is logged, and the files stay as they are.
   */
  void collectAllAndCleanUp() {
    store.clusters().list().stream()
        .flatMap(c -> store.operations().of(c.name()).stream())
        .map(SentOperations.Sent::outcome)
        .flatMap(Optional::stream)
        .forEach(this::collectUpload);
    Set<String> strange = new TreeSet<>();
    if (store.setAside().knowsAllFiles()) {
      attempt(
          "remove old uploads",
          () -> uploads.keepOnly(open()).forEach(file -> strange.add(file.toString())));
      Set<String> referenced = ReferencedFiles.all(store);
      attempt("remove old releases", () -> blobs.deleteUnreferenced(referenced::contains));
      attempt("remove old data", () -> data.deleteUnreferenced(referenced::contains));
    }
    for (BlobStore each : List.of(blobs, data)) {
      attempt(
          "look for strange files",
          () -> each.strange().forEach(file -> strange.add(file.toString())));
    }
    store.setAside().files(strange);
  }

  private interface Body {
    void run() throws IOException;
  }

  private static void attempt(String what, Body body) {
    try {
      body.run();
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not {}", what, e);
    }
  }

  /** Returns the ids of the operations that have no outcome yet. */
  private Set<String> open() {
    return store.clusters().list().stream()
        .flatMap(cluster -> store.operations().of(cluster.name()).stream())
        .filter(sent -> sent.outcome().isEmpty())
        .map(sent -> sent.operation().id())
        .collect(Collectors.toSet());
  }

  void collectUpload(OperationOutcome outcome) {
    attempt("take in what was uploaded for " + outcome.operationId(), () -> take(outcome));
  }

  /**
   * If the operation has failed, its file is deleted: the host found the error only after it had
   * sent the file.
   */
  private void take(OperationOutcome outcome) throws IOException {
    String id = outcome.operationId();
    Optional<Path> file = uploads.complete(id);
    Optional<String> sha256 = uploads.sha256(id);
    if (outcome.succeeded() && file.isPresent() && sha256.isPresent()) {
      data.adopt(file.get(), new Blob(sha256.get(), Files.size(file.get())));
    }
    uploads.discard(id);
  }
}
