package io.quorate.coordinator.store;

import io.quorate.common.model.ClusterName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores texts under keys, each with a version. Quorate needs nothing else from a database. It uses
 * SQLite or etcd. The limits are those of etcd, so that the state can move between them.
 *
 * <p>Every method blocks, and can be called from any thread.
 */
public interface DocumentStore extends AutoCloseable {
  /**
   * The largest number of writes in one commit. etcd allows 128 operations, conditions included.
   */
  int MOST_WRITES = 100;

  /** The largest size of one commit, keys and texts together, in bytes. */
  int MOST_BYTES = 1 << 20;

  /**
   * @param version changes with each commit that writes the document
   */
  record Document(String key, long version, String text) {}

  /**
   * @param text empty to delete the document
   */
  record Write(String key, Optional<String> text) {
    private int bytes() {
      return key.length()
          + text.map(content -> content.getBytes(StandardCharsets.UTF_8).length).orElse(0);
    }
  }

  Optional<Document> get(String key);

  /**
   * Returns the first documents of a range, in the order of their keys.
   *
   * @param from the begin of the range, which belongs to it
   * @param before the end of the range, which does not belong to it
   */
  List<Document> first(String from, String before, int limit);

  /** Returns the last documents of such a range, the last one first. */
  List<Document> last(String from, String before, int limit);

  /**
   * Makes all writes or none of them. When this method returns, they are on the disk.
   *
   * @param expectedVersions the versions of documents as the caller knows them; 0 for a document
   *     that does not exist. If one differs, somebody else writes to the same store, and the commit
   *     is refused with Q1315
   * @return the version that all written documents have now
   */
  long commit(List<Write> writes, Map<String, Long> expectedVersions);

  /** The cluster that holds these documents, if Quorate manages it. */
  default Optional<ClusterName> cluster() {
    return Optional.empty();
  }

  @Override
  void close();

  /** True if one commit can make all these writes. */
  static boolean fits(List<Write> writes) {
    return writes.size() <= MOST_WRITES
        && writes.stream().mapToInt(Write::bytes).sum() <= MOST_BYTES;
  }
}
