package io.quorate.coordinator.store.etcd;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.EtcdKeys.Failed;
import io.quorate.coordinator.etcd.EtcdKeys.Page;
import io.quorate.coordinator.etcd.EtcdKeys.Range;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.StoreKey;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Reads the store in etcd, which every coordinator may do. Only a {@link Term} writes.
 *
 * @param nanos a monotonic clock. The time of day plays no role for the store
 */
public record EtcdStore(EtcdKeys keys, StoreKey key, LongSupplier nanos) {

  /** Enough for an election in etcd, and for attempts with two members that do not answer. */
  static final Duration PATIENCE = Duration.ofSeconds(15);

  public ControlKeys control() {
    return new ControlKeys(read(ControlKeys.RANGE, () -> true), key);
  }

  /** Returns the documents with this prefix as they were at that moment. They cannot be changed. */
  public DocumentStore documentsAt(ControlKeys moment, String prefix) {
    return new EtcdDocuments(this, prefix, moment.revision(), Optional.empty());
  }

  /** Repeats a failed read for some time, but only while it is still wanted. */
  Page read(Range range, BooleanSupplier isWanted) {
    long start = nanos.getAsLong();
    while (true) {
      try {
        return keys.read(range);
      } catch (Failed e) {
        if (e.isFinal() || !isWanted.getAsBoolean() || hasPassed(PATIENCE, start)) {
          throw unusable(e).asException();
        }
      }
    }
  }

  boolean hasPassed(Duration time, long since) {
    return nanos.getAsLong() - since >= time.toNanos();
  }

  public static Problem unusable(Failed failure) {
    String reason = String.valueOf(failure.getMessage());
    return Problem.of(
            Code.Q1315,
            reason.contains("space exceeded")
                ? "the store in etcd is full"
                : "the store in etcd cannot be read or written")
        .withCause(reason)
        .withRemedy("repair the cluster of the store; see docs/several-coordinators.md");
  }
}
