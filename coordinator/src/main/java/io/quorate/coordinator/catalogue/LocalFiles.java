package io.quorate.coordinator.catalogue;

import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The large files on this machine.
 *
 * @param releases releases of etcd, and packages of the agent
 * @param data snapshots, and copies of members' data
 * @param snapshots the directory with the readable names of the snapshots
 */
public record LocalFiles(BlobStore releases, BlobStore data, Path snapshots) {

  /**
   * This is inside the snapshot directory, because the readable names are hard links to its files.
   */
  private static final String HIDDEN = ".store";

  /** The caller must have locked the data directory. */
  public static LocalFiles open(Path dataDirectory, Path snapshots) {
    return new LocalFiles(
        BlobStore.open(dataDirectory.resolve("blobs")),
        BlobStore.open(snapshots.resolve(HIDDEN)),
        snapshots);
  }

  public Path uploads() {
    return snapshots.resolve(HIDDEN).resolve("uploads");
  }

  /**
   * Deletes the readable names of the stored snapshots. A coordinator on standby does not read the
   * records, so it would not know which name to delete together with a file.
   */
  public void removeReadableNames() throws IOException {
    Set<Object> stored = new HashSet<>();
    for (String sha256 : data.digests()) {
      stored.add(Files.readAttributes(data.file(sha256), BasicFileAttributes.class).fileKey());
    }
    try (Stream<Path> clusters = Files.list(snapshots)) {
      for (Path cluster :
          clusters
              .filter(it -> ClusterName.ifLegal(it.getFileName().toString()).isPresent())
              .toList()) {
        try (Stream<Path> names =
            Files.find(
                cluster,
                1,
                (name, it) ->
                    stored.contains(it.fileKey())
                        && name.getFileName().toString().contains("-revision-"))) {
          for (Path name : names.toList()) {
            Files.delete(name);
          }
        }
      }
    }
  }

  /**
   * Gives a second name to data that a restored store does not know, because the next start would
   * delete it. Returns these names.
   */
  public List<Path> keepUnlisted(Set<String> listed) throws IOException {
    Path directory = snapshots.resolve("from_before_restore");
    List<Path> kept = new ArrayList<>();
    for (String sha256 : data.digests()) {
      if (!listed.contains(sha256)) {
        PrivateFiles.ensureDirectory(directory);
        kept.add(directory.resolve(sha256));
        data.linkTo(sha256, kept.getLast());
      }
    }
    return kept;
  }
}
