package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.store.DocumentStore.Document;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores who did what, when, and with what outcome. Records are only added. Each record contains
 * the hash of the record before it, so that an edit, a deletion and a change of order can be
 * detected; see {@link AuditChain}.
 *
 * <p>{@link #append} throws an exception if the record cannot be written. Callers record an action
 * before they carry it out, so an action that cannot be recorded does not happen.
 */
public final class Audit {
  private static final int PAGE = 1000;
  private static final String NUMBER = "%012d";

  /**
   * Higher than the number of any record. Even the next number has only the 12 digits of {@link
   * #NUMBER}, so that the order of the ids is the order of the numbers.
   */
  static final long LARGEST = 999_999_999_998L;

  private static final Kind<Entry> KIND =
      new Kind<>("audit", Entry.class, entry -> NUMBER.formatted(entry.index()));

  private final StoreChanges changes;
  private final OnDiskRecords<Entry> entries;

  /** The newest record. {@link #headVersion} is the version of its document in the store. */
  private Optional<Entry> head = Optional.empty();

  private long headVersion;

  public record Entry(
      long index,
      Instant at,
      String who,
      String what,
      String subject,
      String outcome,
      String detail,
      String previousHash,
      String hash) {}

  /**
   * The first place where the chain of records is broken.
   *
   * @param index the number of the record that is missing, was changed, or does not follow the
   *     record before it
   */
  public record ChainBreak(long index, String why) {}

  Audit(StoreChanges changes) {
    this.changes = changes;
    this.entries = new OnDiskRecords<>(changes, KIND, Audit::unreadable);
  }

  static List<Kind<?>> stored() {
    return List.of(KIND);
  }

  /**
   * Finds the newest record, which the next one continues. Must be called once, before any record
   * is added.
   */
  void findHead() {
    List<Document> newest = changes.documents().last(KIND.begin(), KIND.end(), 1);
    head = newest.stream().map(entries::read).findFirst();
    headVersion = newest.stream().mapToLong(Document::version).sum();
  }

  /**
   * Stands for a record that cannot be read. New records can still be added after it. {@link
   * #verify} reports it, because it has no valid hash.
   */
  private static Entry unreadable(String id, String reason) {
    long index = id.matches("[0-9]{1,12}") ? Long.parseLong(id) : 0;
    return new Entry(index, Instant.EPOCH, "", "", "", "", "cannot be read: " + reason, "", "");
  }

  public Entry append(
      Instant at, String who, String what, String subject, String outcome, String detail) {
    try {
      return changes.make(
          change -> {
            Entry next = AuditChain.next(head, at, who, what, subject, outcome, detail);
            // If somebody has deleted the newest record from the database, nothing is added.
            head.ifPresent(last -> change.expect(KIND.key(KIND.id().apply(last)), headVersion));
            change.expect(KIND.key(KIND.id().apply(next)), 0);
            entries.put(change, next);
            change.afterwards(
                version -> {
                  head = Optional.of(next);
                  headVersion = version;
                });
            return next;
          });
    } catch (QuorateException e) {
      throw notRecorded(what, e);
    }
  }

  private static QuorateException notRecorded(String what, QuorateException why) {
    Problem problem =
        Problem.of(Code.Q1310, "'%s' cannot be recorded, so it is not done".formatted(what))
            .withCause(why.problem().sentence())
            .withState("nothing was changed");
    for (String cause : why.problem().causes()) {
      problem = problem.withCause(cause);
    }
    for (String remedy : why.problem().remedies()) {
      problem = problem.withRemedy(remedy);
    }
    return new QuorateException(problem, why);
  }

  /** Returns the records after the given number, in their order. */
  public List<Entry> list(long afterIndex, int limit) {
    return entries.first(NUMBER.formatted(Math.clamp(afterIndex, 0L, LARGEST) + 1), "", limit);
  }

  /**
   * Checks the whole chain, and returns the first place where it is broken, or empty if there is
   * none. Reads the records in pages, so that others can use the store in between.
   */
  public Optional<ChainBreak> verify() {
    AuditChain.Verifier verifier = new AuditChain.Verifier();
    String from = "";
    List<Entry> page;
    do {
      page = entries.first(from, "", PAGE);
      for (Entry entry : page) {
        Optional<ChainBreak> broken = verifier.follow(entry);
        if (broken.isPresent()) {
          return broken;
        }
      }
      from = page.isEmpty() ? "" : NUMBER.formatted(page.getLast().index()) + "\0";
    } while (page.size() == PAGE);
    return Optional.empty();
  }

  /**
   * Returns the newest record. An operator can keep its hash in another place. It shows later
   * whether records at the end were deleted.
   */
  public Optional<Entry> head() {
    String newest = changes.read(() -> head).map(KIND.id()).orElse("");
    return entries.last("", newest, "", 1).stream().findFirst();
  }
}
