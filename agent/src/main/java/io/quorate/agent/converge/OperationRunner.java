package io.quorate.agent.converge;

import io.quorate.agent.operate.Operations;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each operation once, and gives every request for it exactly one outcome.
 *
 * <ol>
 *   <li>If the agent refuses the operation, the outcome is the refusal.
 *   <li>If the operation was finished before, the outcome is the one in the journal.
 *   <li>If the operation is running, the request waits for its outcome.
 *   <li>Otherwise the operation starts now.
 * </ol>
 */
final class OperationRunner {
  private static final Logger LOG = LoggerFactory.getLogger(OperationRunner.class);

  private final Journal journal;
  private final Operations operations;
  private final InstantSource clock;

  /** For each running operation, by its id, who waits for the outcome. */
  private final Map<String, List<Consumer<OperationOutcome>>> running = new HashMap<>();

  OperationRunner(Journal journal, Operations operations, InstantSource clock) {
    this.journal = journal;
    this.operations = operations;
    this.clock = clock;
  }

  /** Returns at once; {@code onOutcome} is called from another thread. */
  void run(Operation operation, Consumer<OperationOutcome> onOutcome) {
    Thread.ofVirtual().name("operation").start(() -> answerOrPerform(operation, onOutcome));
  }

  /** Runs on the thread of the caller. */
  void answerOrPerform(Operation operation, Consumer<OperationOutcome> onOutcome) {
    Optional<OperationOutcome> known;
    synchronized (this) {
      known = storedOutcomeOrRefusal(operation);
      if (known.isEmpty()) {
        List<Consumer<OperationOutcome>> waiting = running.get(operation.id());
        if (waiting != null) {
          waiting.add(onOutcome);
          return;
        }
        running.put(operation.id(), new ArrayList<>(List.of(onOutcome)));
      }
    }
    if (known.isPresent()) {
      onOutcome.accept(known.get());
    } else {
      perform(operation);
    }
  }

  private Optional<OperationOutcome> storedOutcomeOrRefusal(Operation operation) {
    try {
      Optional<OperationOutcome> stored = journal.accept(operation);
      if (stored.isEmpty() && clock.instant().isAfter(operation.expires())) {
        throw Problem.of(Code.Q2003, "the operation expired at " + operation.expires())
            .asException();
      }
      return stored;
    } catch (QuorateException e) {
      return Optional.of(OperationOutcome.failed(operation, e.problem()));
    }
  }

  private void perform(Operation operation) {
    OperationOutcome outcome;
    try {
      outcome = operations.perform(operation);
    } catch (QuorateException e) {
      outcome = OperationOutcome.failed(operation, e.problem());
    } catch (RuntimeException e) {
      LOG.error(
          "operation {} failed with an unexpected error; please report it", operation.id(), e);
      outcome =
          OperationOutcome.failed(
              operation, Problem.of(Code.Q2002, "unexpected error in the agent: " + e));
    }
    List<Consumer<OperationOutcome>> waiting;
    synchronized (this) {
      try {
        if (!operation.isQuestion()) {
          journal.storeOutcome(operation, outcome);
        }
      } catch (QuorateException e) {
        // Without a stored outcome the coordinator must see a failure: it may send the operation
        // again, and then the operation runs again.
        outcome = OperationOutcome.failed(operation, e.problem());
      }
      List<Consumer<OperationOutcome>> removed = running.remove(operation.id());
      waiting = removed == null ? List.of() : removed;
    }
    for (Consumer<OperationOutcome> onOutcome : waiting) {
      onOutcome.accept(outcome);
    }
    try {
      operations.cleanUp(operation);
    } catch (IOException e) {
      LOG.warn("temporary files of operation {} could not be removed", operation.id(), e);
    }
  }
}
