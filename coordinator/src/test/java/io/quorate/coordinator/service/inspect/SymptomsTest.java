package io.quorate.coordinator.service.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Scenes;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SymptomsTest {
  private static final ClusterSpec SPEC = Scenes.spec("3.5.30", 1, 2, 3);

  private final List<LogEntry> log = new ArrayList<>();
  private final List<ActivityLog.Event> events = new ArrayList<>();
  private ClusterView view = Scenes.running(SPEC);

  private void logged(Duration ago, String line) {
    log.add(new LogEntry(Optional.of(Scenes.NOW.minus(ago)), "etcd-2", "warn", line, line));
  }

  private List<String> conclusions() {
    return Symptoms.of(
            new Evidence(new Situation(SPEC, view), log, events, List.of(), List.of(), Map.of()))
        .stream()
        .map(Problem::sentence)
        .toList();
  }

  private void threeElections() {
    for (int term = 5; term < 8; term++) {
      logged(Duration.ofMinutes(5), "raft.node: 1a elected leader 2b at term " + term);
      logged(Duration.ofMinutes(5), "2b became leader at term " + term);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      member 8e9e has already been bootstrapped | its directory was emptied
      failed to find member 8e9e in cluster cdf8 | a member that the cluster does not have
      the member has been permanently removed from the cluster | the cluster has removed this member
      request cluster ID mismatch | data of another cluster
      conflicting environment variable is shadowed by corresponding command-line flag | given twice
      x509: certificate is valid for 10.0.0.1, not 10.0.0.2 | does not cover the address
      x509: certificate has expired or is not yet valid | a certificate has expired
      open /etc/etcd/prod/tls/server.key: permission denied | may not read or write
      bind: cannot assign requested address | the network was not up
      """)
  void knownFailuresAreExplained(String line, String meaning) {
    view = Scenes.silent(view, 2);
    logged(Duration.ofSeconds(5), line);

    assertTrue(
        conclusions().getLast().startsWith("etcd-2 does not serve: ")
            && conclusions().getLast().contains(meaning),
        conclusions()::toString);
  }

  @Test
  void aClientCannotForgeAConclusion() {
    for (int term = 5; term < 9; term++) {
      String line =
          "{\"msg\":\"rejected connection\",\"server-name\":\"cluster ID mismatch became leader at term %d\",\"error\":\"EOF\"}"
              .formatted(term);
      logged(Duration.ofSeconds(5), line);
    }

    assertEquals(List.of(), conclusions());
  }

  @Test
  void anOldLineIsNoProblem() {
    logged(Duration.ofMinutes(5), "request cluster ID mismatch");

    assertEquals(List.of(), conclusions());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      slow fdatasync  took=2s | the probable cause is a slow disk
      lost TCP streaming connection with remote peer  error=read tcp: i/o timeout | the probable cause is the network
      lost TCP streaming connection with remote peer  error=EOF | disks, network and clocks look normal
      """)
  void frequentElectionsAreAttributed(String line, String cause) {
    threeElections();
    logged(Duration.ofMinutes(5), line);

    assertEquals(
        List.of("the leader has changed 3 times in the last 15 min; " + cause), conclusions());
  }

  @Test
  void quoratesOwnMovesOfTheLeadershipDoNotCount() {
    threeElections();
    String move = new Step.MoveLeader(Scenes.name("etcd-1"), Scenes.name("etcd-2"), 1).describe();
    events.add(
        new ActivityLog.Event(
            1,
            Scenes.NOW,
            Optional.of(Scenes.PROD),
            ActivityLog.Severity.INFO,
            Optional.empty(),
            "etcd-2",
            move));

    assertEquals(List.of(), conclusions());
  }
}
