package io.quorate.coordinator.store.etcd;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.EtcdKeys.Delete;
import io.quorate.coordinator.etcd.EtcdKeys.Entry;
import io.quorate.coordinator.etcd.EtcdKeys.Failed;
import io.quorate.coordinator.etcd.EtcdKeys.Mutation;
import io.quorate.coordinator.etcd.EtcdKeys.Page;
import io.quorate.coordinator.etcd.EtcdKeys.Put;
import io.quorate.coordinator.etcd.EtcdKeys.Range;
import io.quorate.coordinator.store.DocumentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * The time in which one process is active, and may write to the store. A term that has ended never
 * continues.
 *
 * <ol>
 *   <li>Each write has two conditions: the leader key is the one of this term, and the key {@code
 *       txn} is as this term left it. Each write also changes {@code txn}. So etcd applies a write
 *       at most once, and never after the next election.
 *   <li>If an answer is lost, the write is sent again. Then {@code txn} tells whether an attempt
 *       was applied.
 *   <li>If that stays unknown, the term ends, because the records in memory may differ from the
 *       store. The next active coordinator reads them again.
 * </ol>
 */
public final class Term {

  /** Shorter than the lease, because the clocks of two machines can run at different speeds. */
  private static final Duration LENGTH = Election.LEASE.minusMillis(250);

  /**
   * The previous coordinator's last call to a managed cluster can take 10 s. An observation must
   * follow it.
   */
  private static final Duration SETTLING = Duration.ofSeconds(15);

  private final EtcdStore store;
  private final long elected;
  private final long began;
  private final ReentrantLock writing = new ReentrantLock();
  private long lastWrite;
  private long writes;
  private long renewed;
  private boolean ended;
  private volatile ControlKeys seen;
  private Optional<Installation> installation = Optional.empty();

  Term(EtcdStore store, ControlKeys seen, long elected, long renewed) {
    this.store = store;
    this.seen = seen;
    this.elected = elected;
    this.lastWrite = elected;
    this.renewed = renewed;
    this.began = store.nanos().getAsLong();
  }

  public synchronized boolean holds() {
    ended |= store.hasPassed(LENGTH, renewed);
    return !ended;
  }

  public synchronized void end() {
    ended = true;
  }

  synchronized void extend(ControlKeys now, long asked) {
    if (holds() && now.revision(ControlKeys.LEADER) == elected) {
      seen = now;
      renewed = asked;
    } else {
      end();
    }
  }

  /** What the last renewal has read. */
  public ControlKeys seen() {
    return seen;
  }

  /**
   * Says why a managed etcd may not be changed now. It does not know terms, and would obey any
   * coordinator.
   */
  public Optional<String> objection() {
    if (!holds()) {
      return Optional.of("this coordinator is no longer active");
    }
    return store.hasPassed(SETTLING, began)
        ? Optional.empty()
        : Optional.of(
            "not asked yet, because a call of the previous coordinator may still be under way");
  }

  public DocumentStore documents(String prefix) {
    return new EtcdDocuments(store, prefix, 0, Optional.of(this));
  }

  /** The store must have an installation, and the caller must have checked its id. */
  public synchronized Installation installation() {
    if (installation.isEmpty()) {
      installation = seen.installationId().map(seen::installation);
    }
    return installation.orElseThrow();
  }

  public void change(UnaryOperator<Installation> change) {
    writing.lock();
    try {
      save(change.apply(installation()));
    } finally {
      writing.unlock();
    }
  }

  public void save(Installation next) {
    write(Map.of(), List.of(ControlKeys.schema(next, store.key())));
    synchronized (this) {
      installation = Optional.of(next);
    }
  }

  /** Deletes the installation and all its state. */
  public void clear() {
    write(
        Map.of(),
        List.of(
            new Delete(ControlKeys.SCHEMA, ControlKeys.SCHEMA + "\0"),
            new Delete(ControlKeys.STATE, ControlKeys.STATE + "~")));
  }

  Page read(Range range) {
    requireActive();
    try {
      return store.read(range, this::holds);
    } finally {
      requireActive(); // otherwise the page may contain writes of the next term
    }
  }

  private void requireActive() {
    if (!holds()) {
      throw notActive().asException();
    }
  }

  private static Problem notActive() {
    return Problem.of(
        Code.Q1325, "this coordinator is no longer the active one", "quorate coordinator list");
  }

  /** Returns the revision of the write. */
  long write(Map<String, Long> expected, List<Mutation> mutations) {
    writing.lock();
    try {
      requireActive();
      String id = elected + "-" + ++writes;
      Map<String, Long> conditions = new HashMap<>(expected);
      conditions.putAll(Map.of(ControlKeys.LEADER, elected, ControlKeys.TXN, lastWrite));
      List<Mutation> all = new ArrayList<>(mutations);
      all.add(new Put(ControlKeys.TXN, id, 0));
      lastWrite = send(id, conditions, all);
      return lastWrite;
    } finally {
      writing.unlock();
    }
  }

  private long send(String id, Map<String, Long> conditions, List<Mutation> mutations) {
    long start = store.nanos().getAsLong();
    for (boolean isFirst = true;
        holds() && !store.hasPassed(EtcdStore.PATIENCE, start);
        isFirst = false) {
      try {
        OptionalLong revision = store.keys().write(conditions, mutations);
        return revision.isPresent()
            ? revision.getAsLong()
            : afterRefusal(
                id,
                isFirst,
                Problem.of(
                    Code.Q1315,
                    "another process has changed the store",
                    "make sure that only coordinators write below /quorate/, and restart this one"));
      } catch (Failed e) {
        if (e.isFinal()) {
          return afterRefusal(id, isFirst, EtcdStore.unusable(e));
        }
      }
    }
    throw endWithUnknownOutcome();
  }

  /**
   * An earlier attempt may have been applied. And etcd applies the write that fills it, but reports
   * an error.
   */
  private long afterRefusal(String id, boolean wasOnlyAttempt, Problem refusal) {
    Optional<Entry> last;
    try {
      last = read(Range.of(ControlKeys.TXN)).entries().stream().findFirst();
    } catch (QuorateException e) {
      throw endWithUnknownOutcome();
    }
    if (last.isPresent() && last.get().value().equals(id)) {
      return last.get().revision();
    }
    boolean isUnchanged = last.isPresent() && last.get().revision() == lastWrite;
    throw isUnchanged && wasOnlyAttempt
        ? refusal.withState("nothing was changed").asException()
        : endWithUnknownOutcome();
  }

  private QuorateException endWithUnknownOutcome() {
    end();
    return notActive()
        .withState("the last change may or may not be stored")
        .withRemedy("check with quorate status, and repeat the command if necessary")
        .asException();
  }
}
