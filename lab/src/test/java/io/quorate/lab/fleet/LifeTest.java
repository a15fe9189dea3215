package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The life of a cluster on real hosts: it is deployed beside another one, upgraded under load,
 * moved, loses its power and then its majority, and is restored from a snapshot. Each happens once,
 * and nothing else goes wrong meanwhile. Each build runs this test, except for the steps in which
 * hosts lose their power, which mostly wait. The long tests of this package add crashes and rare
 * cases.
 */
@Tag("lab")
@Isolated("it judges what a writing client notices")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LifeTest {
  private static LabFleet fleet;
  private static ClusterFile prod;
  private static ClusterFile old;
  private static Content content;
  private static String snapshot = "";

  @BeforeAll
  static void up() {
    fleet = LabFleet.up(4, "3.4.23", "3.5.16", "3.5.30");
    prod = ClusterFile.of("prod", "3.5.16", hosts(1, 2, 3)).with("backup", "{every: never}");
    old = ClusterFile.of("old", "3.4.23", hosts(1, 2, 3)).withClientPort(2479);
    Proof.succeeded(fleet.apply(prod));
    content = Content.written(fleet, prod, "life-", Duration.ofSeconds(2));
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  private static List<LabHost> hosts(Integer... numbers) {
    return List.of(numbers).stream().map(fleet.lab()::host).toList();
  }

  private static void isWell() {
    Proof.healthy(fleet, prod);
    content.isIn(fleet, prod);
  }

  @Test
  @Order(1)
  void threeHostsCarryTwoClusters() {
    Proof.succeeded(fleet.apply(old));
    Proof.healthy(fleet, prod);
    Proof.healthy(fleet, old);
    for (LabHost host : prod.hosts()) {
      assertEquals("active", host.run("systemctl", "is-active", "etcd@prod").orThrow());
      assertEquals("enabled", host.run("systemctl", "is-enabled", "etcd@old").orThrow());
    }
  }

  @Test
  @Order(2)
  void applyingAgainDoesNothing() {
    long revision = fleet.status("prod").getLong("revision");
    Proof.succeeded(fleet.apply(prod));
    assertEquals(revision, fleet.status("prod").getLong("revision"));
  }

  @Test
  @Order(3)
  void onlyClientsOfTheClusterGetIn() {
    fleet.etcdctl(prod, "put", "greeting", "hello").orThrow();
    assertEquals("greeting\nhello", fleet.etcdctl(prod, "get", "greeting").orThrow());
    // etcdctl repeats a refused connection until its time is over.
    String briefly = "--command-timeout=1s";
    assertFalse(fleet.etcdctlWithoutCertificate(prod, briefly, "get", "greeting").succeeded());
    assertFalse(fleet.etcdctlOf(old, prod, briefly, "get", "greeting").succeeded());
  }

  @Test
  @Order(4)
  void theEndOfAnAgentTouchesNoMember() {
    List<String> before = processes();
    fleet.agent(fleet.lab().host(1)).restart();
    fleet.agent(fleet.lab().host(2)).kill();
    fleet.awaitConnected(prod.hosts());
    assertEquals(before, processes());
  }

  @Test
  @Order(5)
  void oneClusterIsDeletedAndTheOtherServes() {
    Proof.succeeded(fleet.delete("old"));
    assertEquals(
        "active", fleet.lab().host(1).run("systemctl", "is-active", "etcd@prod").orThrow());
    assertFalse(fleet.lab().host(1).run("systemctl", "is-active", "etcd@old").succeeded());
  }

  @Test
  @Order(6)
  void anUpgradeUnderAWritingClient() {
    ClusterFile next = prod.withVersion("3.5.30");
    Proof.Written written =
        Proof.Written.during(fleet, prod, true, () -> Proof.succeeded(fleet.apply(next)));
    prod = next;
    Proof.unnoticed("3.5.16 -> 3.5.30", written);
    isWell();
  }

  @Test
  @Order(7)
  void aMemberMovesToAnotherHost() {
    String id = MemberProof.idOf(fleet, prod, "etcd-h3");
    Proof.succeeded(
        fleet.quorate(
            "member",
            "move",
            "prod",
            "etcd-h3",
            "--to",
            "h4",
            "--yes",
            "--timeout",
            LabFleet.TIMEOUT));
    prod = prod.withHosts(hosts(1, 2, 4));
    isWell();
    assertEquals(id, MemberProof.idOf(fleet, prod, "etcd-h3"));
    MemberProof.retired(fleet, fleet.lab().host(3), "prod");
    snapshot = fleet.json("snapshot", "save", "prod").getString("id");
  }

  /** One host and the coordinator are lost as well. */
  @Test
  @Tag("soak")
  @Order(8)
  void powerIsLostEverywhereAndAMajorityServesAgainByItself() {
    fleet.coordinator().kill();
    prod.hosts().forEach(LabHost::kill);
    List<LabHost> back = hosts(1, 4);
    fleet.lab().boot(back);
    awaitWrites(back);
    fleet.lab().host(2).boot();
    fleet.coordinator().start();
    fleet.awaitConnected(prod.hosts());
    isWell();
  }

  @Test
  @Tag("soak")
  @Order(9)
  void theMajorityIsLostAndTheClusterGoesOnFromTheSurvivor() {
    List<LabHost> lost = hosts(2, 4);
    lost.forEach(LabHost::kill);
    Await.until(
        "the quorum is lost",
        Await.PATIENCE,
        () -> fleet.status("prod").getString("health").equals("unavailable"),
        () -> fleet.quorate("status").out());
    Proof.succeeded(
        fleet.quorate("recover", "prod", "--confirm=prod", "--off=etcd-h2,etcd-h3", "--detach"));
    awaitWrites(hosts(1));
    fleet.lab().boot(lost);
    Await.until(
        "the cluster is whole again",
        Await.PATIENCE,
        () -> fleet.status("prod").getJsonObject("rollout") == null,
        () -> Proof.rollout(fleet, prod));
    isWell();
  }

  @Test
  @Order(10)
  void aSnapshotIsRestored() {
    fleet.etcdctl(prod, "put", "after", "the snapshot").orThrow();
    Proof.succeeded(
        fleet.quorate(
            "snapshot",
            "restore",
            "prod",
            snapshot,
            "--confirm=prod",
            "--timeout",
            LabFleet.TIMEOUT));
    isWell();
    assertEquals("", fleet.etcdctl(prod, "get", "after").orThrow());
    MemberProof.same(fleet, prod);
  }

  @Test
  @Tag("soak")
  @Order(11)
  void theOwnerRunsTheClusterWithoutQuorate() throws IOException {
    List<String> before = processes();
    Path keys = fleet.lab().directory().resolve("keys");
    Proof.succeeded(fleet.quorate("forget", "prod", "--yes", "--keys=" + keys));
    assertEquals(before, processes());
    CommandOutcome another = fleet.apply(prod);
    assertTrue(another.err().contains("a cluster prod runs here already"), another::toString);

    LabHost host = prod.hosts().getFirst();
    host.kill();
    fleet.lab().boot(List.of(host));
    for (String name : List.of("client-ca.crt", "client-ca.key")) {
      host.write("/root/" + name, Files.readString(keys.resolve(name)));
    }
    List<String> documented = commandsForOwners(host);
    String certifyClient = documented.get(1);
    String status = documented.get(2);
    String renewServer = documented.get(3);
    String upgrade = documented.get(4).replace("VERSION", "3.5.16");
    asRoot(host, "openssl x509 -checkend 290000000 -in /etc/etcd/prod/tls/server.crt");
    asRoot(host, certifyClient + status);
    asRoot(host, "cp client-ca.key /etc/etcd/prod/tls/\n" + renewServer);
    assertTrue(asRoot(host, status).contains("3.5.30"));
    assertTrue(asRoot(host, upgrade + status).contains("3.5.16"));
  }

  /** Returns the blocks of commands in the documentation. */
  private static List<String> commandsForOwners(LabHost host) throws IOException {
    Path page = fleet.lab().checkout().resolve("docs/without-quorate.md");
    String[] parts = Files.readString(page).split("```\n", -1);
    return IntStream.range(0, parts.length)
        .filter(part -> part % 2 == 1)
        .mapToObj(part -> parts[part])
        .map(it -> it.replace("ADDRESS", host.address()).replace("10.0.0.11", host.address()))
        .toList();
  }

  private static String asRoot(LabHost host, String commands) {
    return host.run("sh", "-ec", "cd /root\n" + commands).orThrow();
  }

  /** Which processes run the two clusters. */
  private static List<String> processes() {
    return prod.hosts().stream()
        .map(
            host ->
                host.run("systemctl", "show", "-P", "MainPID", "etcd@prod", "etcd@old").orThrow())
        .toList();
  }

  private static void awaitWrites(List<LabHost> hosts) {
    Await.until(
        hosts + " take writes",
        Await.PATIENCE,
        () -> fleet.etcdctl(prod.withHosts(hosts), "put", "one", "more").succeeded(),
        () -> fleet.agent(hosts.getFirst()).log());
  }
}
