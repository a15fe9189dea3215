package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingProcess;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replaces the coordinator's own authorities on real hosts. No etcd restarts, and a client writes
 * all the time.
 */
@Tag("lab")
@Tag("soak")
class CoordinatorAuthoritiesTest {
  private static final String VERSION = "3.5.30";

  private LabFleet fleet;
  private ClusterFile prod;

  @BeforeEach
  void up() {
    fleet = LabFleet.up(3, VERSION);
    prod =
        ClusterFile.of("prod", VERSION, fleet.lab().hosts())
            .with("rollout", "{soak: 0s, maximumFsyncP99: 30s}")
            .with("backup", "{every: never}");
    Proof.succeeded(fleet.apply(prod));
  }

  @AfterEach
  void down() {
    fleet.down();
  }

  @Test
  void agentsAndCoordinatorDieInEveryPhase() {
    withoutEffectOnEtcd(
        () -> {
          String old = authorities().getString("pin");
          rotateWithKills();
          rotateWithKills("--revert");
          rotateWithKills("--finish");
          assertEquals(old, authorities().getString("pin"));
          rotateWithKills();
          rotateWithKills("--finish");
          assertNotEquals(old, authorities().getString("pin"));
        });
  }

  @Test
  void hostsThatWereAwayReturn() {
    LabHost late = fleet.lab().host(2);
    LabHost away = fleet.lab().host(3);
    withoutEffectOnEtcd(
        () -> {
          fleet.agent(away).stop();
          Proof.succeeded(rotate());
          fleet.agent(late).stop();
          Trial.said(rotate("--finish"), 1, "these hosts would be locked out: h3");
          Proof.succeeded(rotate("--finish", "--accept", "hosts.locked-out"));

          fleet.agent(late).start();
          fleet.agent(away).start();
          Await.until(
              "the agent says what to do",
              Trial.SOON,
              () -> fleet.agent(away).log().contains("Q1217"),
              fleet.agent(away)::log);
          fleet.agent(away).stop();
          away.run("mv", "/var/lib/quorate-agent/identity", "/var/lib/quorate-agent/identity.old")
              .orThrow();
          fleet.join(List.of(away));
          awaitAllHosts();
        });
  }

  @Test
  void aBackupFromBetweenThePhasesCanBeRestored() {
    withoutEffectOnEtcd(
        () -> {
          Proof.succeeded(rotate());
          fleet.coordinator().stop();
          fleet.coordinator().copyData("backup");
          fleet.coordinator().start();
          fleet.awaitConnected(fleet.lab().hosts());
          Proof.succeeded(rotate("--finish"));

          fleet.coordinator().kill();
          fleet.coordinator().replaceData("backup");
          fleet.coordinator().declareRestored().orThrow();
          fleet.coordinator().start();
          Trial.said(rotate("--finish"), 1, "since the coordinator was restored");
          Proof.succeeded(rotate("--finish", "--accept", "hosts.locked-out"));
          awaitAllHosts();
          Proof.succeeded(fleet.apply(prod));
          Await.until(
              "the pause has ended",
              Trial.SOON,
              () -> fleet.quorate("status", "prod").out().contains("revision 2 (applied)"),
              () -> fleet.quorate("status", "prod").out());
        });
  }

  private void withoutEffectOnEtcd(Runnable replacement) {
    List<String> before = processes();
    try (WritingProcess writing = fleet.startWriting(prod, false)) {
      replacement.run();
      // This needs all agents.
      Proof.succeeded(fleet.quorate("certs", "rotate", "prod", "--yes"));
      Proof.counted(
          "while the coordinator's authorities were replaced",
          new Proof.Written(writing.finish(), 0));
    }
    assertEquals(before, processes());
  }

  private void rotateWithKills(String... phase) {
    Proof.succeeded(
        rotate(Stream.concat(Stream.of("--detach"), Stream.of(phase)).toArray(String[]::new)));
    fleet.coordinator().kill();
    fleet.coordinator().start();
    awaitOutdatedHosts(2);
    fleet.lab().hosts().forEach(host -> fleet.agent(host).kill());
    fleet.coordinator().kill();
    fleet.coordinator().start();
    awaitAllHosts();
  }

  private void awaitAllHosts() {
    awaitOutdatedHosts(0);
    fleet.awaitConnected(fleet.lab().hosts());
  }

  private void awaitOutdatedHosts(int most) {
    Await.until(
        "hosts renew their certificates",
        Duration.ofMinutes(4),
        () -> authorities().getJsonArray("hosts").size() <= most,
        () -> authorities().encodePrettily());
  }

  private CommandOutcome rotate(String... more) {
    Instant start = Instant.now();
    CommandOutcome outcome =
        fleet.quorate(
            Stream.concat(Stream.of("coordinator", "rotate-authority", "--yes"), Stream.of(more))
                .toArray(String[]::new));
    System.out.printf("after %s: %s%n", Duration.between(start, Instant.now()), outcome);
    return outcome;
  }

  private JsonObject authorities() {
    return fleet.json("coordinator", "authorities");
  }

  private List<String> processes() {
    return fleet.lab().hosts().stream()
        .map(host -> host.run("systemctl", "show", "-P", "MainPID", "etcd@prod").orThrow())
        .toList();
  }
}
