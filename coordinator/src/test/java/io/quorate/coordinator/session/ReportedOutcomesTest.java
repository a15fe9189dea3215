package io.quorate.coordinator.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.common.error.Code;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.CheckedHost;
import io.quorate.common.model.OperationOutcome.ExportedData;
import io.quorate.common.model.OperationOutcome.Failed;
import io.quorate.common.model.OperationOutcome.FoundProcesses;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.common.model.OperationOutcome.LogText;
import io.quorate.common.model.OperationOutcome.Result;
import io.quorate.common.model.OperationOutcome.SavedSnapshot;
import io.quorate.common.model.OperationOutcome.Verdict;
import io.quorate.common.model.SnapshotContent;
import io.quorate.coordinator.files.FileDigests;
import io.quorate.coordinator.store.MemoryStore;
import io.quorate.coordinator.store.Samples;
import io.quorate.coordinator.store.SentOperations.Sent;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host can report anything about an operation. The coordinator stores what it can check. */
class ReportedOutcomesTest {
  private static final byte[] CONTENT = "what a host has made".getBytes(UTF_8);
  private static final MemberConfig.Id MEMBER =
      new MemberConfig.Id(Samples.PROD, MemberName.of("etcd-1"));

  @TempDir private Path temporary;
  private final MemoryStore store = new MemoryStore();
  private UploadArea uploads;
  private ReportedOutcomes reported;

  @BeforeEach
  void open() throws Exception {
    uploads = new UploadArea(temporary, 100);
    reported = new ReportedOutcomes(store, uploads);
  }

  private void send(Operation.Task task) {
    store
        .operations()
        .add(
            new Sent(
                new Operation("op-1", 1, Samples.NOW, task),
                Samples.HOST,
                Optional.of(Samples.PROD),
                Optional.empty(),
                Samples.NOW,
                Optional.empty(),
                Optional.empty()));
  }

  private Optional<OperationOutcome> finish(Result result) throws Exception {
    Optional<OperationOutcome> counts =
        reported.finish(Samples.HOST, new OperationOutcome("op-1", 1, result), Samples.NOW);
    assertEquals(counts, store.operations().find("op-1").flatMap(Sent::outcome));
    return counts;
  }

  private static String digest() {
    MessageDigest digest = FileDigests.sha256();
    digest.update(CONTENT);
    return FileDigests.hex(digest);
  }

  private static SavedSnapshot saved(String sha256, long size) {
    return new SavedSnapshot(sha256, size, new EtcdVersion(3, 5, 30), SnapshotContent.UNKNOWN);
  }

  @Test
  void digestAndSizeAreThoseOfTheUploadedFile() throws Exception {
    Map<Operation.Task, List<Result>> resultsOfTasks =
        Map.of(
            new Operation.SaveSnapshot(MEMBER),
            List.of(saved("x", -7), saved(digest(), CONTENT.length)),
            new Operation.ExportData(MEMBER, "prod/a"),
            List.of(new ExportedData("x", -7), new ExportedData(digest(), CONTENT.length)));
    for (Map.Entry<Operation.Task, List<Result>> each : resultsOfTasks.entrySet()) {
      send(each.getKey());
      uploads.append("op-1", 0, ByteBuffer.wrap(CONTENT));
      uploads.finish("op-1", digest());
      assertEquals(
          each.getValue().getLast(), finish(each.getValue().getFirst()).orElseThrow().result());
      uploads.discard("op-1");
      store.operations().forget("op-1");
    }
  }

  /** If it were refused, the host would send it again and again. */
  @Test
  void aResultThatIsTooLargeForTheStoreBecomesAFailure() throws Exception {
    send(new Operation.FindEtcd(List.of("name")));
    FoundEtcd large =
        new FoundEtcd(
            new FoundEtcd.Launch(1, Samples.NOW, "", "", "", ""),
            new TreeMap<>(Map.of("name", "x".repeat(2_000_000))),
            List.of(),
            Optional.empty(),
            "");
    OperationOutcome stored = finish(new FoundProcesses(List.of(large))).orElseThrow();
    assertEquals(Optional.of(Code.Q1320), stored.failure().map(Failed::code));
  }

  private void becomesFailure(Operation.Task task, Result result) throws Exception {
    send(task);
    OperationOutcome stored = finish(result).orElseThrow();
    assertEquals(Optional.of(Code.Q1319), stored.failure().map(Failed::code));
    store.operations().forget("op-1");
  }

  @Test
  void successWithoutAFileIsAFailure() throws Exception {
    becomesFailure(new Operation.SaveSnapshot(MEMBER), saved("ab".repeat(32), 1));
    becomesFailure(
        new Operation.ExportData(MEMBER, "prod/a"), new ExportedData("ab".repeat(32), 1));
  }

  @Test
  void theResultOfAnotherOperationIsAFailure() throws Exception {
    becomesFailure(new Operation.SaveSnapshot(MEMBER), new LogText("x"));
    becomesFailure(new Operation.ReadLog(Samples.PROD, 9), saved("ab".repeat(32), 1));
    becomesFailure(new Operation.CheckHost(List.of()), new ExportedData("ab".repeat(32), 1));
  }

  /** The largest outcome that a host can send must fit into the store. */
  @Test
  void aHostCannotReportMoreChecksThanTheStoreHolds() throws Exception {
    String longest = "€".repeat(4_096);
    HostCheck check = new HostCheck(longest, Verdict.PASS, Optional.empty(), longest);
    becomesFailure(
        new Operation.CheckHost(List.of()), new CheckedHost(Collections.nCopies(31, check)));
    send(new Operation.CheckHost(List.of()));
    CheckedHost most = new CheckedHost(Collections.nCopies(30, check));
    assertEquals(most, finish(most).orElseThrow().result());
  }

  @Test
  void anotherHostsOperationIsNotFinished() throws Exception {
    send(new Operation.ReadLog(Samples.PROD, 9));
    assertEquals(
        Optional.empty(),
        reported.finish(
            HostName.of("node-2"), new OperationOutcome("op-1", 1, new LogText("x")), Samples.NOW));
    assertEquals(Optional.empty(), store.operations().find("op-1").flatMap(Sent::outcome));
  }

  @Test
  void aHostCannotReportAboutOtherPortsThanItWasToTry() throws Exception {
    OperationOutcome.PortAttempt other =
        new OperationOutcome.PortAttempt(
            new Operation.Port("10.0.0.9", 2380), OperationOutcome.Reach.REJECTED);

    becomesFailure(
        new Operation.TryPorts(List.of(new Operation.Port("10.0.0.1", 2380))),
        new OperationOutcome.TriedPorts(List.of(other)));
  }
}
