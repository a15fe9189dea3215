package io.quorate.coordinator.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.coordinator.observe.Agents.LastContact;
import io.quorate.coordinator.plan.Scenes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class HostReportsTest {
  private static final HostName HOST = HostName.of("h1");
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final HostReports reports = new HostReports();

  /** The last report of the earlier connection is old, so its clock says nothing any more. */
  @Test
  void theClockOffsetOfAHostThatConnectsAgainComesFromItsHello() {
    reports.connected(HOST, hello(START, 3));
    HostReport report = report(START.plusMillis(1_007));
    reports.reported(HOST, report, START.plusMillis(1_000));
    assertEquals(7, reports.seen(HOST).orElseThrow().clockOffsetMillis());

    reports.disconnected(HOST, START.plusSeconds(2));
    reports.connected(HOST, hello(START.plusSeconds(3_600), 5));

    LastContact seen = reports.seen(HOST).orElseThrow();
    assertEquals(5, seen.clockOffsetMillis());
    assertEquals(START.plusSeconds(3_600), seen.lastSeen());
    assertEquals(Optional.of(report), seen.report());
  }

  private static LastContact hello(Instant at, long clockOffsetMillis) {
    return new LastContact(
        true,
        at,
        at,
        "192.0.2.1",
        "1.0",
        new HostFacts("linux", "6", "amd64", 2, 1, "systemd", List.of()),
        clockOffsetMillis,
        at.plusSeconds(86_400),
        Optional.empty());
  }

  private static HostReport report(Instant clock) {
    return new HostReport(
        1, clock, 1, 1, List.of(), List.of(), new HostReport.Load(0, 0, 0), List.of(), List.of());
  }

  @Test
  void newMeasurementsAreNoChangeButAnotherHealthIs() {
    List<Boolean> changes = new ArrayList<>();
    reports.connected(HOST, hello(START, 0));
    reports.onReport(news -> changes.add(news.hasChanged()));
    HostReport.Load load = new HostReport.Load(1, 1, 1);

    reports.reported(HOST, report(START), START);
    reports.reported(
        HOST,
        new HostReport(
            2, START.plusSeconds(1), 1, 1, List.of(), List.of(), load, List.of(), List.of()),
        START);
    reports.reported(
        HOST,
        new HostReport(
            3, START, 1, 1, List.of(), List.of(), load, List.of(), List.of(ClusterName.of("prod"))),
        START);
    reports.disconnected(HOST, START);

    assertEquals(List.of(true, false, true, true), changes);
  }

  @Test
  void aMemberThatIsNotHealthyAndALostAgentAreTroubleOnce() {
    HostReport.Member member =
        Scenes.running(Scenes.spec("3.5.30", "", 1)).placements().getFirst().report().orElseThrow();
    Function<List<ClusterName>, HostReport> withHealthy =
        healthy ->
            new HostReport(
                1,
                START,
                1,
                1,
                List.of(member),
                List.of(),
                new HostReport.Load(0, 0, 0),
                List.of(),
                healthy);
    List<Boolean> trouble = new ArrayList<>();
    reports.connected(HOST, hello(START, 0));
    reports.onReport(news -> trouble.add(news.troubled().contains(Scenes.PROD)));

    reports.reported(HOST, withHealthy.apply(List.of(Scenes.PROD)), START);
    reports.reported(HOST, withHealthy.apply(List.of()), START);
    reports.reported(HOST, withHealthy.apply(List.of()), START);
    reports.disconnected(HOST, START);

    assertEquals(List.of(false, true, false, true), trouble);
  }
}
