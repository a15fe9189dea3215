package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.Failed;
import io.quorate.common.model.OperationOutcome.LogText;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Stores the operations that were sent to hosts, with their outcomes. */
public final class SentOperations {
  private static final Kind<Sent> KIND = new Kind<>("operation", Sent.class, SentOperations::id);

  /**
   * The largest number of characters that are stored of a log. The record must fit into one commit,
   * even if each character takes several bytes there.
   */
  private static final int LONGEST_LOG = 128 * 1024;

  private static final String OF_HOST = "host/";
  private static final String WITH_ID = "id/";

  private final StoreChanges changes;
  private final InMemoryRecords<Sent> operations;

  /**
   * Only in memory, by their ids. Nobody needs the answer after the request that waits for it has
   * ended.
   */
  private final Map<String, Sent> questions = new ConcurrentHashMap<>();

  public record Sent(
      Operation operation,
      HostName host,
      Optional<ClusterName> cluster,
      Optional<MemberName> member,
      Instant at,
      Optional<OperationOutcome> outcome,
      Optional<Instant> finished) {
    private Sent finished(OperationOutcome newOutcome, Instant when) {
      return new Sent(
          operation, host, cluster, member, at, Optional.of(newOutcome), Optional.of(when));
    }
  }

  SentOperations(StoreChanges changes) {
    this.changes = changes;
    this.operations = new InMemoryRecords<>(changes, KIND, SentOperations::groups);
  }

  /**
   * Returns the id of a record. Refuses a record whose outcome contains a wrong digest, because the
   * digest becomes the name of a file.
   */
  private static String id(Sent sent) {
    if (!sent.outcome().flatMap(OperationOutcome::sha256).stream().allMatch(Snapshots::isDigest)) {
      throw new IllegalArgumentException("its outcome does not contain the digest of a file");
    }
    return sent.cluster().map(ClusterName::value).orElse("") + "/" + sent.operation().id();
  }

  private static List<String> groups(Sent sent) {
    return Stream.concat(
            Stream.of(OF_HOST + sent.host(), WITH_ID + sent.operation().id()),
            sent.cluster().map(ClusterName::value).stream())
        .toList();
  }

  List<InMemoryRecords<?>> held() {
    return List.of(operations);
  }

  public void add(Sent sent) {
    changes.make(
        change -> {
          if (find(sent.operation().id()).isPresent()) {
            throw new IllegalStateException("operation id used twice");
          }
          operations.put(change, sent);
          return sent;
        });
  }

  /**
   * Adds an operation that is not stored, and belongs to no cluster. The caller must {@link
   * #forget} it.
   */
  public void addQuestion(Operation operation, HostName host, Instant at) {
    questions.put(
        operation.id(),
        new Sent(
            operation,
            host,
            Optional.empty(),
            Optional.empty(),
            at,
            Optional.empty(),
            Optional.empty()));
  }

  /**
   * Records the outcome of an operation. Only the first outcome counts. Returns false if this one
   * is ignored, because there was one before or the operation is unknown.
   */
  public boolean finish(OperationOutcome outcome, Instant at) {
    Sent question = questions.get(outcome.operationId());
    if (question != null) {
      return question.outcome().isEmpty()
          && questions.replace(outcome.operationId(), question, question.finished(outcome, at));
    }
    return changes.make(
        change -> {
          Optional<Sent> open =
              stored(outcome.operationId()).filter(sent -> sent.outcome().isEmpty());
          open.ifPresent(sent -> operations.put(change, sent.finished(storable(outcome), at)));
          return open.isPresent();
        });
  }

  /**
   * Changes an outcome so that it can be stored. Of a log that is too long, only the end is kept. A
   * wrong digest turns the outcome into a failure.
   */
  private static OperationOutcome storable(OperationOutcome outcome) {
    if (!outcome.sha256().stream().allMatch(Snapshots::isDigest)) {
      Failed failed =
          new Failed(Code.Q1319, "the host reported an invalid digest for the uploaded file", "");
      return new OperationOutcome(outcome.operationId(), outcome.epoch(), failed);
    }
    return outcome.result() instanceof LogText(String text) && text.length() > LONGEST_LOG
        ? new OperationOutcome(
            outcome.operationId(),
            outcome.epoch(),
            new LogText(text.substring(text.length() - LONGEST_LOG)))
        : outcome;
  }

  public Optional<Sent> find(String id) {
    return Optional.ofNullable(questions.get(id)).or(() -> stored(id));
  }

  private Optional<Sent> stored(String id) {
    return operations.in(WITH_ID + id).stream().findFirst();
  }

  /** Removes an operation whose result is stored elsewhere or is not needed any more. */
  public void forget(String id) {
    if (questions.remove(id) != null) {
      return;
    }
    changes.make(
        change -> {
          find(id).ifPresent(sent -> operations.remove(change, id(sent)));
          return id;
        });
  }

  /**
   * Removes all operations that finished before the given time. By then their results are stored
   * elsewhere.
   */
  public void forgetFinished(Instant before) {
    changes.makeEach(
        operations.all().stream()
            .filter(sent -> sent.finished().filter(before::isAfter).isPresent())
            .toList(),
        (change, sent) -> operations.remove(change, id(sent)));
  }

  /** Returns the operations of a host that have no outcome yet, the oldest first. */
  public List<Sent> open(HostName host) {
    Stream<Sent> asked = questions.values().stream().filter(sent -> sent.host().equals(host));
    return sorted(Stream.concat(operations.in(OF_HOST + host).stream(), asked).toList())
        .filter(s -> s.outcome().isEmpty())
        .toList();
  }

  /** Returns the operations of a cluster, the oldest first. */
  public List<Sent> of(ClusterName cluster) {
    return sorted(operations.in(cluster.value())).toList();
  }

  private static Stream<Sent> sorted(List<Sent> all) {
    return all.stream().sorted(Comparator.comparing(Sent::at));
  }
}
