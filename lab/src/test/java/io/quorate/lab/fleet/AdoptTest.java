package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.EtcdReleases;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Finds clusters that were set up without Quorate, watches them, and manages one of them. The long
 * tests add changes of their certificates.
 */
@Tag("lab")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AdoptTest {
  private static final String VERSION = "3.5.30";
  private static final String OTHER =
      """
      name: default
      data-dir: /srv/other
      listen-client-urls: http://127.0.0.1:12379
      advertise-client-urls: http://127.0.0.1:12379
      listen-peer-urls: http://127.0.0.1:12380
      initial-advertise-peer-urls: http://127.0.0.1:12380
      initial-cluster: default=http://127.0.0.1:12380
      enable-v2: true
      """;

  @TempDir private static Path directory;
  private static LabFleet fleet;
  private static HandMadeCluster cluster;

  @BeforeAll
  static void up() {
    fleet = LabFleet.up(3, VERSION);
    cluster = HandMadeCluster.start(fleet.lab().hosts(), EtcdReleases.require(VERSION));
    LabHost first = fleet.lab().host(1);
    first.write("/etc/other.yml", OTHER);
    first
        .run(
            "sh", "-c", "setsid -f /opt/bin/etcd --config-file /etc/other.yml >/var/log/other 2>&1")
        .orThrow();
    Await.until(
        "the second cluster answers",
        Await.PATIENCE,
        () ->
            first
                .run("/opt/bin/etcdctl", "--endpoints=127.0.0.1:12379", "member", "list")
                .succeeded(),
        () -> first.run("cat", "/var/log/other").out());
    String etcdctl = "/opt/bin/etcdctl --endpoints=http://127.0.0.1:12379 ";
    first.run("sh", "-c", "ETCDCTL_API=2 " + etcdctl + "set /coreos.com/network x").orThrow();
    first
        .run("sh", "-c", etcdctl + "member add x --learner --peer-urls=http://127.0.0.1:12381")
        .orThrow();
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  private static CommandOutcome adopt(String... more) {
    return fleet.quorate(
        Stream.concat(List.of("adopt", "h1", "h2", "h3").stream(), Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  @Tag("soak")
  @Order(1)
  void aClusterWithExpiredCertificatesServesAgain() {
    LabHost first = fleet.lab().host(1);
    String[] get = {
      "/opt/bin/etcdctl", "--dial-timeout=1s", "--endpoints=127.0.0.1:2379", "get", "x"
    };
    first.run("/opt/bin/etcdctl", "--endpoints=127.0.0.1:2379", "put", "x", "kept").orThrow();
    cluster.letCertificatesExpire();
    assertFalse(first.run(get).succeeded());

    String[] recover = {
      "certs", "recover", "k8s", "h1", "h2", "h3", "--keys=" + directory.resolve("keys"), "--yes"
    };
    CommandOutcome several = fleet.quorate(recover);
    assertTrue(several.err().contains("there are several etcd on h1"), several::toString);
    Instant start = Instant.now();
    CommandOutcome recovered =
        fleet.quorate(
            Stream.concat(
                    Stream.of(recover),
                    HandMadeCluster.UNITS.stream().map(unit -> "--unit=" + unit))
                .toArray(String[]::new));
    recovered.orThrow();
    System.out.printf(
        "recovered after %s%n%s%n", Duration.between(start, Instant.now()), recovered);
    assertTrue(first.run(get).orThrow().contains("kept"));
    cluster.readFiles();
  }

  @Test
  @Order(3)
  void membersAreFoundHoweverTheyWereStarted() throws IOException {
    List<String> before = cluster.processes();
    Path file = directory.resolve("k8s.yaml");
    CommandOutcome outcome = adopt("--cluster=k8s", "--out=" + file, "-o", "json");
    JsonObject found = new JsonObject(outcome.orThrow()).getJsonArray("clusters").getJsonObject(0);
    JsonArray members = found.getJsonArray("members");
    assertEquals(
        List.of("etcd2.service", "etcd.service", "etcd-k8s.service"),
        IntStream.range(0, members.size())
            .mapToObj(i -> members.getJsonObject(i).getString("startedBy"))
            .toList());
    String plain = " accepts clients without TLS at http://127.0.0.1:2379";
    assertEquals(
        List.of("k8s_master runs as root", "etcd-h1" + plain, "k8s_master" + plain),
        found.getJsonArray("notes").getList());
    assertTrue(
        Files.readString(file)
            .endsWith(
                """
                members:
                  - {name: NODE2, host: h2, address: 10.77.0.12}
                  - {name: etcd-h1, host: h1, address: 10.77.0.11}
                  - {name: k8s_master, host: h3, address: 10.77.0.13}
                http: [local]
                etcd:
                  auto-compaction-mode: periodic
                  auto-compaction-retention: 0
                  election-timeout: 1500
                  heartbeat-interval: 150
                  quota-backend-bytes: 2147483648
                """),
        () -> outcome.out());
    assertEquals(before, cluster.processes());
    watches(before);
    manages(file);

    Files.writeString(file, "# mine", StandardOpenOption.APPEND);
    CommandOutcome again = adopt("--cluster=k8s", "--out=" + file);
    assertTrue(again.err().contains("there is already a file"), again::toString);
  }

  @Test
  @Tag("soak")
  @Order(4)
  void theOldAuthorityStaysForClientsThatNeedIt() throws IOException {
    Path watched = directory.resolve("k8s.yaml");
    Path managed = directory.resolve("managed.yaml");
    String file = Files.readString(watched).replace("\nmanagement: watch", "\nmanagement: manage");
    Files.writeString(managed, file + "\nrollout: {soak: 0s, maximumFsyncP99: 30s}\n");
    Proof.succeeded(fleet.quorate("apply", "-f", managed.toString(), "--yes"));
    Proof.succeeded(fleet.quorate("restart", "k8s", "--yes"));
    List<String> before = cluster.processes();
    assertEquals(1, keysOfMembers());
    Proof.succeeded(fleet.quorate("certs", "rotate-authority", "k8s", "--yes"));
    assertEquals(before, cluster.processes());
    assertEquals(3, keysOfMembers());
    try (WritingProcess writing = cluster.startWriting(fleet.lab(), directory)) {
      CommandOutcome early = fleet.quorate("certs", "rotate-authority", "k8s", "--finish", "--yes");
      assertFalse(early.succeeded());
      assertTrue(early.err().contains("rejects clients"), early::toString);
      assertTrue(early.err().contains(": 10.77.0."), early::toString);
      Proof.counted("with the old certificate", new Proof.Written(writing.finish(), 0));
    }
  }

  private static long keysOfMembers() {
    return fleet.lab().hosts().stream()
        .map(host -> host.run("cat", "/etc/etcd/k8s/tls/peer.key").orThrow())
        .distinct()
        .count();
  }

  private static void watches(List<String> before) {
    awaitHealth("healthy");
    JsonObject status = fleet.status("k8s");
    assertEquals(List.of("NODE2", "etcd-h1", "k8s_master"), column(status, "name"));
    assertEquals(List.of(VERSION, VERSION, VERSION), column(status, "etcdVersion"));

    String snapshot = fleet.json("snapshot", "save", "k8s").getString("id");
    fleet.quorate("snapshot", "verify", "k8s", snapshot, "--drill").orThrow();
    for (String member : HandMadeCluster.NAMES) {
      CommandOutcome log = fleet.quorate("logs", "k8s", member, "--raw", "--since=1h");
      assertTrue(log.out().contains("\"level\":\"info\""), log::toString);
    }
    Await.until(
        "the disks of NODE2 are known",
        Await.PATIENCE,
        () -> fleet.json("host", "describe", "h2").getJsonArray("disks").size() == 2,
        () -> fleet.quorate("host", "describe", "h2").out());
    CommandOutcome restart = fleet.quorate("restart", "k8s", "--yes");
    assertTrue(restart.err().contains("Q1321"), restart::toString);

    fleet.coordinator().kill();
    fleet.coordinator().start();
    awaitHealth("healthy");
    assertEquals(before, cluster.processes());

    fleet.lab().host(2).run("systemctl", "stop", "etcd2").orThrow();
    Await.until(
        "NODE2 is known to be stopped",
        Await.PATIENCE,
        () -> column(fleet.status("k8s"), "state").equals(List.of("stopped", "ok", "ok")),
        () -> fleet.quorate("status", "k8s").out());
    fleet.lab().host(2).run("systemctl", "start", "etcd2").orThrow();
    awaitHealth("healthy");
  }

  /** Nothing restarts, except for the member that somebody restarts. */
  private static void manages(Path watched) throws IOException {
    List<String> before = cluster.processes();
    Path managed = directory.resolve("managed.yaml");
    String file = Files.readString(watched).replace("\nmanagement: watch", "\nmanagement: manage");
    Files.writeString(managed, file + "rollout: {maximumFsyncP99: 30s}\n");
    Proof.succeeded(fleet.quorate("apply", "-f", managed.toString(), "--yes"));
    assertEquals(before, cluster.processes());
    Proof.succeeded(fleet.quorate("member", "restart", "k8s", "NODE2", "--yes"));
    assertEquals(
        List.of("etcd.service", "etcd@k8s.service", "etcd-k8s.service"), cluster.unitsInUse());
    awaitHealth("healthy");
    CommandOutcome forgotten = fleet.quorate("forget", "k8s", "--yes");
    assertTrue(forgotten.err().contains("still runs in its former unit"), forgotten::toString);

    Proof.succeeded(fleet.quorate("apply", "-f", watched.toString(), "--yes"));
    assertEquals(HandMadeCluster.UNITS, cluster.unitsInUse());
    List<String> after = cluster.processes();
    assertEquals(List.of(before.get(0), before.get(2)), List.of(after.get(0), after.get(2)));
    awaitHealth("healthy");
  }

  private static void awaitHealth(String health) {
    Await.until(
        "k8s is " + health,
        Await.PATIENCE,
        () -> fleet.status("k8s").getString("health").equals(health),
        () -> fleet.quorate("status", "k8s").out());
  }

  private static List<String> column(JsonObject status, String name) {
    JsonArray members = status.getJsonArray("members");
    return IntStream.range(0, members.size())
        .mapToObj(i -> members.getJsonObject(i).getString(name))
        .toList();
  }

  @Test
  @Order(2)
  void aSecondClusterOnAHostIsAnotherOne() {
    CommandOutcome both = adopt("--out=" + directory.resolve("both.yaml"));
    assertTrue(both.err().contains("there are 2 clusters, and only one file"), both::toString);
    assertFalse(Files.exists(directory.resolve("both.yaml")));

    Path file = directory.resolve("other.yaml");
    CommandOutcome other = adopt("--cluster=etcd", "--out=" + file);
    assertTrue(
        other.out().contains("default accepts clients without TLS at http://127.0.0.1:12379"),
        other::toString);
    assertTrue(
        other
            .out()
            .contains("have stored data with version 2 of etcd's API, for example /coreos.com. "),
        other::toString);
    assertTrue(
        other
            .out()
            .contains("with the address http://127.0.0.1:12381, but it has not started yet."),
        other::toString);
    assertTrue(Files.exists(file));
  }
}
