package io.quorate.lab.fleet;

import static io.quorate.lab.fleet.CoordinatorHosts.DATA;
import static io.quorate.lab.fleet.CoordinatorHosts.command;
import static io.quorate.lab.fleet.CoordinatorHosts.configure;
import static io.quorate.lab.fleet.CoordinatorHosts.shell;
import static io.quorate.lab.fleet.CoordinatorHosts.systemctl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingClient;
import io.quorate.lab.WritingProcess;
import io.quorate.lab.WritingSummary;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three coordinators and their store run on h1 to h3, and two managed clusters with writing clients
 * on h4 to h6. Each fault happens while both clusters restart. Agents and command line were set up
 * for a coordinator that no longer exists.
 */
@Tag("lab")
@Tag("soak")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FailoverTest {
  private static final String VERSION = "3.5.30";

  private static final List<String> tooSlow = new ArrayList<>();
  private static final List<WritingProcess> clients = new ArrayList<>();
  private static Instant joined;
  private static LabFleet fleet;
  private static CoordinatorHosts coordinators;
  private static ClusterFile store;
  private static List<ClusterFile> clusters;

  @BeforeAll
  static void up() throws IOException {
    fleet = LabFleet.up(6, VERSION);
    joined = Instant.now();
    coordinators = new CoordinatorHosts(fleet, fleet.lab().hosts().subList(0, 3));
    store =
        ClusterFile.of("store", VERSION, coordinators.hosts())
            .with("etcd", "{quota-backend-bytes: 128MiB}");
    Proof.succeeded(fleet.apply(store));
    fleet.client("store");
    fleet.coordinator().stop();
    System.out.println(
        fleet.coordinator().run("migrate", "--to=etcd", "--store-cluster=store").orThrow());
    fleet.coordinator().start();
    for (LabHost host : coordinators.hosts()) {
      coordinators.add(host);
    }
    coordinators.await(
        "the release has a copy",
        () ->
            coordinators.hosts().stream()
                .anyMatch(host -> !shell(host, "ls " + DATA + "/blobs/sha256").isEmpty()));
    fleet.awaitConnected(fleet.lab().hosts());
    fleet.coordinator().kill();
    coordinators.awaitCalm();
    System.out.println(fleet.quorate("coordinator", "list").orThrow());
    fleet.quorate("coordinator", "remove", LabFleet.ADDRESS, "--yes").orThrow();

    List<LabHost> others = fleet.lab().hosts().subList(3, 6);
    clusters =
        List.of(
            ClusterFile.of("one", VERSION, others),
            ClusterFile.of("two", VERSION, others).withClientPort(2479));
    clusters.forEach(file -> Proof.succeeded(fleet.apply(file)));
    for (ClusterFile file : clusters) {
      // Ten writes per second: more would leave too little of two processors for all the rest.
      clients.add(
          WritingProcess.start(
              fleet.lab(),
              new WritingClient.Settings(
                  file.endpoints(),
                  Optional.of(fleet.client(file.cluster())),
                  10,
                  true,
                  file.cluster())));
    }
  }

  @AfterAll
  static void noWriteHasFailedOrIsLost() {
    try {
      clients.forEach(FailoverTest::assertAllWritten);
    } finally {
      clients.forEach(WritingProcess::close);
      fleet.down();
    }
  }

  @Test
  void killed() {
    duringRollouts(
        active -> {
          Instant start = Instant.now();
          systemctl(active, "kill --signal=KILL");
          awaitActive("SIGKILL", coordinators.hosts(), start, 15);
        });
  }

  @Test
  void frozen() {
    duringRollouts(
        active -> {
          failover("SIGSTOP", active, 15, () -> systemctl(active, "kill --signal=STOP"));
          systemctl(active, "kill --signal=CONT");
          assertEquals(List.of(), coordinators.activeAmong(List.of(active)));
        });
  }

  @Test
  void powerLossTogetherWithTheLeaderOfTheStore() {
    coordinators.awaitCalm();
    fleet.quorate("snapshot", "save", "one").orThrow();
    duringRollouts(
        active -> {
          String member =
              etcdctl("member", "list")
                  .lines()
                  .filter(line -> line.contains(active.address()))
                  .findFirst()
                  .orElseThrow();
          etcdctl("move-leader", member.substring(0, member.indexOf(',')));
          failover("power loss", active, 30, active::kill);
          fleet.quorate("snapshot", "verify", "one").orThrow();
          active.boot();
        });
  }

  @Test
  void cutFromTheOtherCoordinatorsAndTheirMembers() {
    duringRollouts(
        active -> {
          failover(
              "partition", active, 30, () -> coordinators.others(active).forEach(active::cutFrom));
          assertEquals(List.of(), coordinators.activeAmong(List.of(active)));
          fleet.awaitConnected(clusters.getFirst().hosts());
          active.heal();
        });
  }

  @Test
  void theStoreGetsRequestsButItsAnswersAreLost() {
    duringRollouts(
        active -> {
          failover(
              "no answers from the store", active, 15, () -> active.dropIncoming("tcp sport 2379"));
          assertEquals(List.of(), coordinators.activeAmong(List.of(active)));
          active.heal();
        });
  }

  @Test
  void agentsCannotReachTheActiveCoordinator() {
    duringRollouts(
        active -> {
          failover(
              "cut from the agents",
              active,
              75,
              () -> active.dropIncoming("ip saddr != 10.77.0.1 tcp dport 7443"));
          fleet.awaitConnected(fleet.lab().hosts());
          active.heal();
        });
  }

  @Test
  void theStoreIsFull() {
    duringRollouts(
        active -> {
          assertThrows(IllegalStateException.class, () -> fleet.fill(store, 200));
          String refusal = fleet.quorate("host", "token").err();
          assertTrue(refusal.contains("the store in etcd is full"), refusal);
          assertEquals(1, coordinators.activeAmong(coordinators.hosts()).size());
          long revision =
              new JsonObject(etcdctl("del", "--prefix", "fill-", "-w", "json"))
                  .getJsonObject("header")
                  .getLong("revision");
          etcdctl("compact", "--physical", Long.toString(revision));
          etcdctl("defrag");
          etcdctl("alarm", "disarm");
        });
  }

  @Test
  void theStoreLosesItsQuorumAndGetsItBack() {
    duringRollouts(
        active -> {
          coordinators
              .others(active)
              .forEach(host -> shell(host, "systemctl kill --signal=STOP etcd@store"));
          coordinators.await(
              "the command line names the reason",
              () ->
                  fleet
                      .quorate("status", "--request-timeout=3s")
                      .err()
                      .contains("the store in etcd cannot be read"));
          assertEquals(List.of(), coordinators.activeAmong(coordinators.hosts()));
          Instant start = Instant.now();
          coordinators
              .others(active)
              .forEach(host -> shell(host, "systemctl kill --signal=CONT etcd@store"));
          awaitActive("quorum is back", coordinators.hosts(), start, 30);
        });
  }

  @Test
  void theStoreStartsAfterAPowerFailureWithOneHostMissing() {
    duringRollouts(
        active -> {
          coordinators.hosts().forEach(LabHost::kill);
          Instant start = Instant.now();
          fleet.lab().boot(coordinators.others(active));
          awaitActive("boot of two hosts", coordinators.others(active), start, 240);
          active.boot();
        });
  }

  @ParameterizedTest
  @Order(Integer.MAX_VALUE - 1)
  @ValueSource(strings = {"+10m", "-10m"})
  void theClockOfTheNextCoordinatorDiffers(String offset) {
    Await.until(
        "the certificates of the hosts are valid for a slow clock",
        Await.PATIENCE,
        () -> offset.startsWith("+") || Instant.now().isAfter(joined.plus(Duration.ofMinutes(10))),
        () -> "");
    List<LabHost> standbys = coordinators.others(coordinators.awaitCalm());
    try {
      for (LabHost host : standbys) {
        fleet
            .lab()
            .run(
                Await.PATIENCE,
                "sh",
                "-ec",
                "cp $(find /usr/lib* -name libfaketimeMT.so.1) "
                    + host.file("/usr/lib/faketime.so"))
            .orThrow();
        configure(
            host,
            "clock",
            "Environment=LD_PRELOAD=/usr/lib/faketime.so FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 FAKETIME="
                + offset);
        shell(host, "rm " + DATA + "/coordinator.pem");
        systemctl(host, "restart");
      }
      duringRollouts(
          active -> {
            failover("stop, clock " + offset, active, 15, () -> systemctl(active, "stop"));
            systemctl(active, "start");
          });
      assertEquals(
          offset.startsWith("+") ? -600 : 600,
          fleet.json("host", "describe", "h4").getDouble("clockOffsetSeconds"),
          20);
    } finally {
      standbys.forEach(host -> configure(host, "clock", ""));
      standbys.forEach(host -> systemctl(host, "restart"));
    }
  }

  @Test
  void quorateChangesItsOwnStoreButDoesNotGiveItUp() {
    coordinators.awaitCalm();
    for (CommandOutcome refused :
        List.of(
            fleet.quorate("delete", "store", "--confirm=store"),
            fleet.apply(store.with("afterPowerLoss", "all")),
            fleet.apply(store.withHosts(store.hosts().subList(0, 1))))) {
      assertTrue(refused.err().contains("Q1327"), refused::toString);
    }
    Proof.succeeded(fleet.quorate("certs", "rotate-authority", "store", "--yes"));
    Proof.succeeded(fleet.quorate("certs", "rotate-authority", "store", "--finish", "--yes"));
    fleet.dropClient("store");
    fleet.client("store");
    coordinators.hosts().forEach(host -> systemctl(host, "restart"));
    coordinators.awaitCalm();
  }

  @Test
  void theKeyCanBeACredentialOfSystemd() {
    LabHost standby = coordinators.others(coordinators.awaitCalm()).getFirst();
    shell(standby, "mv " + DATA + "/store.key /root/store.key");
    try {
      configure(standby, "key", "LoadCredential=store.key:/root/store.key");
      systemctl(standby, "restart");
      coordinators.awaitCalm();
    } finally {
      shell(standby, "mv /root/store.key " + DATA);
      configure(standby, "key", "");
      systemctl(standby, "restart");
    }
  }

  @Test
  void aMemberIsReplacedAcrossAFailover() {
    LabHost active = coordinators.awaitCalm();

    Proof.succeeded(
        fleet.quorate("member", "replace", "two", "etcd-h6", "--with", "h1", "--yes", "--detach"));
    failover("SIGSTOP", active, 15, () -> systemctl(active, "kill --signal=STOP"));
    awaitRollouts();
    systemctl(active, "kill --signal=CONT");
    coordinators.awaitCalm();
    Proof.succeeded(fleet.apply(clusters.getLast()));
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void backupAndRestoreAndBackToSqlite() {
    LabHost active = coordinators.awaitCalm();
    command(active, "backup --file " + DATA + "/test.backup");
    Proof.succeeded(fleet.quorate("restart", "one", "--yes"));
    coordinators.others(active).forEach(host -> systemctl(host, "stop"));
    systemctl(active, "stop");
    command(
        active,
        "restore --file %s/test.backup --keep-operators admin --to etcd --store-cluster store "
            .formatted(DATA));
    CoordinatorHosts alone = new CoordinatorHosts(fleet, List.of(active));
    systemctl(active, "start");
    alone.awaitCalm();
    Proof.succeeded(fleet.apply(clusters.getFirst()));
    coordinators.await(
        "the revision of the restore is applied",
        () -> fleet.status("one").getLong("appliedRevision") == 2);
    awaitRollouts();
    systemctl(active, "stop");
    command(active, "migrate --to sqlite");
    systemctl(active, "start");
    alone.awaitCalm();
    Proof.succeeded(fleet.quorate("restart", "one", "--yes"));
    fleet.quorate("audit", "verify").orThrow();
  }

  private static String etcdctl(String... words) {
    return fleet.etcdctl(store, words).orThrow();
  }

  private static void duringRollouts(Consumer<LabHost> faultOfActive) {
    LabHost active = coordinators.awaitCalm();
    List<String> before = processes();
    clusters.forEach(
        file -> Proof.succeeded(fleet.quorate("restart", file.cluster(), "--yes", "--detach")));
    faultOfActive.accept(active);
    coordinators.awaitCalm();
    awaitRollouts();
    assertTrue(Collections.disjoint(before, processes()), "every member has restarted");
  }

  private static List<String> processes() {
    return clusters.getFirst().hosts().stream()
        .flatMap(host -> shell(host, "systemctl show -P InvocationID etcd@one etcd@two").lines())
        .filter(id -> !id.isEmpty())
        .toList();
  }

  private static void awaitRollouts() {
    for (ClusterFile file : clusters) {
      Await.until(
          "the rollout of %s is done".formatted(file.cluster()),
          Duration.ofMinutes(4),
          () -> fleet.status(file.cluster()).getJsonObject("rollout") == null,
          () -> fleet.quorate("rollout", "status", file.cluster()).out() + coordinators.logs());
    }
  }

  private static void assertAllWritten(WritingProcess client) {
    WritingSummary written = client.finish();
    System.out.println(written.toJson());
    assertTrue(
        written.nothingLost() && written.acknowledged() > 0 && written.failed() == 0,
        written::toJson);
  }

  private static void failover(String what, LabHost active, int mostSeconds, Runnable fault) {
    Instant start = Instant.now();
    fault.run();
    awaitActive(what, coordinators.others(active), start, mostSeconds);
  }

  private static void awaitActive(
      String what, List<LabHost> among, Instant start, int mostSeconds) {
    Supplier<Instant> newest =
        () -> Collections.max(among.stream().map(CoordinatorHosts::activeSince).toList());
    coordinators.await(
        "a coordinator is active",
        () -> !coordinators.activeAmong(among).isEmpty() && newest.get().isAfter(start));
    double seconds = Duration.between(start, newest.get()).toMillis() / 1000.0;
    System.out.printf("%s: a coordinator is active after %.1f s%n", what, seconds);
    if (seconds > mostSeconds) {
      tooSlow.add(what + "\n" + coordinators.logs());
    }
  }

  /** Checked only now, so that the fault of a slow failover does not remain for the next test. */
  @AfterEach
  void wasInTime() {
    String slow = String.join("\n", tooSlow);
    tooSlow.clear();
    assertEquals("", slow);
  }
}
