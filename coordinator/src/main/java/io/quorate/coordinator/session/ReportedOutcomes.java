package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.CheckedHost;
import io.quorate.common.model.OperationOutcome.DrilledSnapshot;
import io.quorate.common.model.OperationOutcome.ExportedData;
import io.quorate.common.model.OperationOutcome.Failed;
import io.quorate.common.model.OperationOutcome.FoundProcesses;
import io.quorate.common.model.OperationOutcome.LogText;
import io.quorate.common.model.OperationOutcome.RestartedUnit;
import io.quorate.common.model.OperationOutcome.Result;
import io.quorate.common.model.OperationOutcome.SavedSnapshot;
import io.quorate.common.model.OperationOutcome.UpgradedAgent;
import io.quorate.coordinator.store.SentOperations.Sent;
import io.quorate.coordinator.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Checks the outcome that a host reports for an operation, and stores it.
 *
 * <ol>
 *   <li>If the operation was not sent to this host, nothing is stored.
 *   <li>If the result belongs to another kind of operation, a failure is stored.
 *   <li>The SHA-256 and the size of an uploaded file are not taken from the report. The coordinator
 *       determines them itself while the file arrives. If the host reports success without having
 *       uploaded the file, a failure is stored.
 * </ol>
 */
record ReportedOutcomes(Store store, UploadArea uploads) {
  /**
   * With this limit the record fits into the store, even if each character takes several bytes
   * there.
   */
  private static final int MOST_CHECKS = 30;

  private static final int MOST_PROCESSES = 20;

  /** Returns the stored outcome, or empty if the operation already has an outcome. */
  Optional<OperationOutcome> finish(HostName host, OperationOutcome reported, Instant now)
      throws IOException {
    Optional<Sent> sent =
        store.operations().find(reported.operationId()).filter(one -> one.host().equals(host));
    if (sent.isEmpty() || sent.get().outcome().isPresent()) {
      return Optional.empty();
    }
    Operation operation = sent.get().operation();
    OperationOutcome outcome =
        new OperationOutcome(
            operation.id(), operation.epoch(), checked(sent.get(), reported.result()));
    try {
      return Optional.of(outcome).filter(one -> store.operations().finish(one, now));
    } catch (QuorateException e) {
      if (e.problem().code() != Code.Q1320) {
        throw e;
      }
      // The host would send the same result again and again if it were refused.
      Problem problem = Problem.of(Code.Q1320, "the result of the host is too large to be stored");
      OperationOutcome tooLarge =
          new OperationOutcome(operation.id(), operation.epoch(), Failed.of(problem));
      return Optional.of(tooLarge).filter(one -> store.operations().finish(one, now));
    }
  }

  private Result checked(Sent sent, Result reported) throws IOException {
    boolean fits =
        switch (sent.operation().task()) {
          case Operation.SaveSnapshot save -> reported instanceof SavedSnapshot;
          case Operation.SalvageData salvage -> reported instanceof SavedSnapshot;
          case Operation.ExportData export -> reported instanceof ExportedData;
          case Operation.DrillSnapshot drill -> reported instanceof DrilledSnapshot;
          case Operation.CheckHost check ->
              reported instanceof CheckedHost(var checks) && checks.size() <= MOST_CHECKS;
          case Operation.InspectHost inspect ->
              reported instanceof CheckedHost(var checks) && checks.size() <= MOST_CHECKS;
          case Operation.ReadDisks read -> reported instanceof OperationOutcome.DiskReadings;
          case Operation.ProbeDisk probe -> reported instanceof OperationOutcome.ProbedDisk;
          case Operation.OpenPorts open -> reported instanceof OperationOutcome.ClosedPorts;
          case Operation.TryPorts(var ports) ->
              reported instanceof OperationOutcome.TriedPorts(var attempts)
                  && attempts.stream()
                      .map(OperationOutcome.PortAttempt::port)
                      .toList()
                      .equals(ports);
          case Operation.ReadLog read -> reported instanceof LogText;
          case Operation.UpgradeAgent(var version, var packages) ->
              reported instanceof UpgradedAgent(var upgraded) && upgraded.equals(version);
          case Operation.FindEtcd find ->
              reported instanceof FoundProcesses(var found) && found.size() <= MOST_PROCESSES;
          case Operation.ReplaceCertificates replace ->
              reported instanceof RestartedUnit(var unit) && unit.equals(replace.unit());
        };
    if (!fits && !(reported instanceof Failed)) {
      return wrong("%s reported a result that does not belong to the operation", sent);
    }
    Optional<UploadArea.Status> file = uploads.finished(sent.operation().id());
    return switch (reported) {
      case SavedSnapshot saved when file.isPresent() ->
          new SavedSnapshot(
              file.get().sha256().orElseThrow(),
              file.get().received(),
              saved.version(),
              saved.content());
      case ExportedData exported when file.isPresent() ->
          new ExportedData(file.get().sha256().orElseThrow(), file.get().received());
      case SavedSnapshot saved -> withoutFile(sent);
      case ExportedData exported -> withoutFile(sent);
      default -> reported;
    };
  }

  private static Failed withoutFile(Sent sent) {
    return wrong("%s reported success, but has not uploaded a file", sent);
  }

  private static Failed wrong(String sentence, Sent sent) {
    return new Failed(Code.Q1319, sentence.formatted(sent.host()), "");
  }
}
