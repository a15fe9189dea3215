package io.quorate.coordinator.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Reads and writes the keys and leases of the etcd cluster that is the coordinators' store. Each
 * call blocks, and is a single attempt with a deadline. Reads are linearizable. Keys and values are
 * ASCII.
 */
public interface EtcdKeys {

  /**
   * @param revision of the last change
   * @param lease 0 if the key has none
   */
  record Entry(String key, String value, long revision, long lease) {}

  /**
   * @param limit 0 to count the keys only
   * @param revision 0 for the newest
   */
  record Range(String from, String before, int limit, boolean backwards, long revision) {

    public static Range of(String key) {
      return new Range(key, key + "\0", 1, false, 0);
    }
  }

  /**
   * @param count of all keys in the range, also beyond the limit
   * @param revision the newest of the whole cluster
   */
  record Page(List<Entry> entries, long count, long revision) {}

  sealed interface Mutation {}

  record Put(String key, String value, long lease) implements Mutation {}

  record Delete(String from, String before) implements Mutation {}

  /** A call that etcd has refused, or has not answered. */
  final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isFinal;

    public Failed(String reason, boolean isFinal) {
      super(reason);
      this.isFinal = isFinal;
    }

    /**
     * True if etcd has finished with the call, and would refuse it again. Otherwise it may still
     * take effect.
     */
    public boolean isFinal() {
      return isFinal;
    }
  }

  Page read(Range range) throws Failed;

  /**
   * Makes all mutations if these keys have these revisions; 0 stands for a missing key.
   *
   * @return the new revision, or empty if a key has another revision
   */
  OptionalLong write(Map<String, Long> expected, List<Mutation> mutations) throws Failed;

  /** Returns the id of a new lease. */
  long grant(Duration length) throws Failed;

  /** Returns false if the lease has expired. */
  boolean renew(long lease) throws Failed;

  /** Also deletes the keys of the lease. */
  void revoke(long lease) throws Failed;

  /** Returns the same keys with another deadline for each call. */
  EtcdKeys within(Duration deadline);
}
