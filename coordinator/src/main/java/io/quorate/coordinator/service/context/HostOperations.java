package io.quorate.coordinator.service.context;

import io.quorate.common.error.Code;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.store.SentOperations.Sent;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends operations to hosts, mostly for requests that wait for the outcome. */
public class HostOperations {
  /** The longest time that a request waits for an operation, for example for a drill. */
  public static final Duration LONGEST = Duration.ofMinutes(30);

  private static final Duration WRONG_CLOCK = Duration.ofDays(1);

  private final ServiceContext context;
  private final long epoch;
  private final Duration timeout;
  private final Map<String, CompletableFuture<OperationOutcome>> waiting =
      new ConcurrentHashMap<>();

  public HostOperations(ServiceContext context, long epoch, Duration timeout) {
    this.context = context;
    this.epoch = epoch;
    this.timeout = timeout;
  }

  /** A task that changes nothing, and the host that is to answer it. */
  public record Question(HostName host, Operation.Task task) {}

  /**
   * Asks all hosts at the same time. Returns the answers in the order of the questions. If a host
   * is not connected or does not answer in time, its answer is a failure with Q3003.
   */
  public Map<Question, OperationOutcome.Result> ask(List<Question> questions) {
    return ask(questions, timeout);
  }

  public Map<Question, OperationOutcome.Result> ask(List<Question> questions, Duration longest) {
    Instant end = context.now().plus(longest);
    Map<Question, String> ids = new LinkedHashMap<>();
    try {
      questions.stream()
          .distinct()
          .filter(question -> isConnected(question.host()))
          .forEach(question -> ids.put(question, send(question, end)));
      Map<Question, OperationOutcome.Result> answers = new LinkedHashMap<>();
      for (Question question : questions) {
        answers.put(
            question,
            Optional.ofNullable(ids.get(question))
                .map(waiting::get)
                .flatMap(answer -> await(answer, Duration.between(context.now(), end)))
                .map(OperationOutcome::result)
                .orElseGet(() -> silence(question.host())));
      }
      return answers;
    } finally {
      ids.values().forEach(waiting::remove);
      ids.values().forEach(context.store().operations()::forget);
    }
  }

  private boolean isConnected(HostName host) {
    return context.agents().seen(host).filter(Agents.LastContact::connected).isPresent();
  }

  private static OperationOutcome.Failed silence(HostName host) {
    return new OperationOutcome.Failed(
        Code.Q3003, "host %s did not answer".formatted(host), "quorate host describe " + host);
  }

  private String send(Question question, Instant end) {
    // A host whose clock is wrong must answer too, and a late answer does no harm.
    Operation operation =
        new Operation("ask-" + context.newId(8), epoch, end.plus(WRONG_CLOCK), question.task());
    waiting.put(operation.id(), new CompletableFuture<>());
    context.store().operations().addQuestion(operation, question.host(), context.now());
    context.agents().send(question.host(), operation);
    return operation.id();
  }

  public Optional<OperationOutcome> run(
      HostName host,
      Optional<ClusterName> cluster,
      Optional<MemberName> member,
      Operation.Task task) {
    return run(host, cluster, member, task, timeout);
  }

  /** Returns empty if there was no outcome in time. An outcome that arrives later is stored. */
  public Optional<OperationOutcome> run(
      HostName host,
      Optional<ClusterName> cluster,
      Optional<MemberName> member,
      Operation.Task task,
      Duration timeout) {
    Instant now = context.now();
    // A snapshot gets the id of the operation that saved it.
    String kind =
        switch (task) {
          case Operation.SaveSnapshot save -> "snap-";
          case Operation.SalvageData salvage -> "data-";
          default -> "ask-";
        };
    Operation operation = new Operation(kind + context.newId(8), epoch, now.plus(timeout), task);
    CompletableFuture<OperationOutcome> outcome = new CompletableFuture<>();
    waiting.put(operation.id(), outcome);
    try {
      send(operation, host, cluster, member, now);
      return await(outcome, timeout);
    } finally {
      waiting.remove(operation.id());
    }
  }

  /** Sends an operation and does not wait. Its outcome will be in the store. */
  public void send(String id, HostName host, Operation.Task task, Duration timeout) {
    Instant now = context.now();
    Operation operation = new Operation(id, epoch, now.plus(timeout), task);
    send(operation, host, Optional.empty(), Optional.empty(), now);
  }

  private void send(
      Operation operation,
      HostName host,
      Optional<ClusterName> cluster,
      Optional<MemberName> member,
      Instant now) {
    context
        .store()
        .operations()
        .add(new Sent(operation, host, cluster, member, now, Optional.empty(), Optional.empty()));
    context.agents().send(host, operation);
  }

  /** The simulator overrides this, because it has only one thread and its own time. */
  protected Optional<OperationOutcome> await(
      CompletableFuture<OperationOutcome> outcome, Duration timeout) {
    try {
      return Optional.of(outcome.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Must be called for each outcome after it has been stored. */
  public void arrived(OperationOutcome outcome) {
    CompletableFuture<OperationOutcome> someone = waiting.get(outcome.operationId());
    if (someone != null) {
      someone.complete(outcome);
    }
  }
}
