package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;

/** Full, fragmented and altered databases on real hosts. */
@Tag("lab")
@Tag("soak")
@Isolated("it judges what a writing client notices")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MaintenanceTest {
  private static LabFleet fleet;
  private static ClusterFile prod;

  @BeforeAll
  static void up() {
    fleet = LabFleet.up(3, "3.5.30");
    prod =
        ClusterFile.of("prod", "3.5.30", fleet.lab().hosts())
            .with("etcd", "{quota-backend-bytes: 64MiB}")
            .with("rollout", "{soak: 0s, maximumFsyncP99: 30s, deadAfter: 10s}")
            .with("maintenance", "{freeBytes: 10MiB}");
    Proof.succeeded(fleet.apply(prod));
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  private static void change(String maintenance) {
    prod = prod.with("maintenance", maintenance);
    Proof.succeeded(fleet.apply(prod));
  }

  private static void fillToQuota() {
    IllegalStateException refused =
        assertThrows(IllegalStateException.class, () -> fleet.fill(prod, 100));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("database space exceeded"),
        refused::toString);
  }

  private static void deleteKeys() {
    fleet.etcdctl(prod, "del", "--prefix", "fill-").orThrow();
  }

  private static boolean areSmall() {
    return Proof.objects(fleet.status("prod").getJsonArray("members")).stream()
        .map(member -> member.getJsonObject("database").getLong("bytes"))
        .allMatch(bytes -> bytes > 0 && bytes < 5 << 20);
  }

  private static boolean acceptsWrites() {
    return fleet.etcdctl(prod, "put", "one", "more").succeeded();
  }

  private static void await(String what, BooleanSupplier condition) {
    Await.until(
        what, Duration.ofMinutes(3), condition, () -> fleet.quorate("events", "prod").out());
  }

  private static boolean isAtRest() {
    return fleet.status("prod").getJsonObject("rollout") == null;
  }

  @Test
  @Order(1)
  void aClusterAtItsQuotaAcceptsWritesAfterOneCommand() {
    fillToQuota();
    Trial.said(fleet.quorate("alarm", "list", "prod"), 3, "NOSPACE");
    Trial.said(
        fleet.quorate("diagnose", "prod"),
        3,
        "has reached its quota",
        "the quota is 64 MiB",
        "quorate alarm clear prod");
    prod = prod.with("etcd", "{quota-backend-bytes: 48MiB}"); // less than the values need
    Proof.succeeded(fleet.applyWith(prod, new String[] {"--accept", "alarm.nospace"}));
    Trial.said(fleet.quorate("alarm", "clear", "prod", "-y"), 1, "Q2104", "delete keys");
    Trial.said(fleet.quorate("alarm", "list", "prod"), 3, "NOSPACE");

    deleteKeys();
    assertFalse(acceptsWrites());
    CommandOutcome cleared = fleet.quorate("alarm", "clear", "prod", "-y");

    Proof.succeeded(cleared);
    System.out.println(cleared.err() + cleared.out());
    assertTrue(acceptsWrites() && areSmall());
    Trial.said(fleet.quorate("alarm", "list", "prod"), 0, "no alarms");
  }

  @Test
  @Order(2)
  void aWritingClientDoesNotNoticeADefragmentation() {
    fleet.fill(prod, 15);
    deleteKeys();
    Trial.said(fleet.quorate("defrag", "prod", "-y"), 0, "Nothing to do");
    Proof.succeeded(fleet.quorate("compact", "prod", "-y"));
    assertFalse(areSmall());

    Proof.unnoticed(
        "defrag",
        Proof.Written.during(
            fleet, prod, true, () -> Proof.succeeded(fleet.quorate("defrag", "prod", "-y"))));
    assertTrue(areSmall());
    Proof.careless(
        "defrag",
        Proof.Written.during(
            fleet,
            prod,
            false,
            () -> Proof.succeeded(fleet.quorate("defrag", "prod", "-y", "--all"))));
  }

  @Test
  @Order(3)
  void membersAreDefragmentedInTheWindow() {
    fleet.fill(prod, 15);
    deleteKeys();
    Proof.succeeded(fleet.quorate("compact", "prod", "-y"));
    LocalTime hour = LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.HOURS);

    change("{freeBytes: 10MiB, window: '%s-%s'}".formatted(hour, hour.plusHours(2)));

    await("all are defragmented", () -> areSmall() && isAtRest());
    Trial.said(fleet.quorate("audit"), 0, "quorate", "defrag");
  }

  @Test
  @Order(4)
  void aFullDatabaseIsRepairedAutomatically() {
    change("{freeBytes: 10MiB}");
    fillToQuota();
    deleteKeys();

    prod = prod.with("maintenance", "{repairFullDatabase: true}");
    Proof.succeeded(fleet.applyWith(prod, new String[] {"--accept", "alarm.nospace"}));

    await("writes are accepted", () -> acceptsWrites() && isAtRest());
  }

  /** Changes a value in the database file, where etcd does not notice it. */
  private static void alterData(LabHost host, String key) {
    String value = key + "-was-written-by-a-client";
    fleet.etcdctl(prod, "put", key, value).orThrow();
    Path file = host.file("/var/lib/etcd/prod/member/snap/db");
    await(
        "the value is altered",
        () -> {
          try (RandomAccessFile database = new RandomAccessFile(file.toFile(), "rw")) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (int at = content.indexOf(value); at >= 0; at = content.indexOf(value, at + 1)) {
              database.seek(at);
              database.write('#');
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          // Until the next write, etcd answers from its memory.
          return acceptsWrites()
              && fleet.etcdctl(prod.withHosts(List.of(host)), "get", key).orThrow().contains("#");
        });
  }

  private static void replaceIsolated(LabHost host) {
    String member = fleet.memberOn("prod", host);
    Trial.said(
        fleet.quorate("status", "prod"), 3, "Q2111", "quorate member replace prod " + member);
    assertFalse(host.run("systemctl", "is-active", "etcd@prod").succeeded());
    Proof.succeeded(
        fleet.quorate(
            "member", "replace", "prod", member, "--with", host.name(), "-y", "--timeout", "1m"));
    Proof.healthy(fleet, prod);
    MemberProof.same(fleet, prod);
  }

  @Test
  @Order(5)
  void aMemberWithAlteredDataIsFoundAndIsolated() {
    // A new member repeats the writes in the log, which have filled the former quota.
    prod = prod.with("etcd", "{quota-backend-bytes: 1GiB}");
    change("{freePercent: 50}");
    Trial.said(fleet.quorate("member", "isolate", "prod", "-y"), 0, "Nothing to do");
    LabHost host = fleet.lab().host(2);
    alterData(host, "first");
    Trial.said(fleet.quorate("diagnose", "prod"), 3, "the data of etcd-h2 differs");

    change("{compareEvery: 1m}");

    await("the member is isolated", () -> fleet.quorate("status", "prod").out().contains("Q2111"));
    assertTrue(acceptsWrites());
    replaceIsolated(host);
  }

  @Test
  @Order(6)
  void etcdsOwnAlarmIsClearedAfterTheWrongMemberIsStopped() throws IOException {
    String file =
        fleet.quorate("file", "prod").orThrow().replace("compareEvery: 1m", "freePercent: 50");
    Proof.succeeded(
        fleet.quorate(
            "apply",
            "-y",
            "-f",
            Files.writeString(fleet.lab().directory().resolve("now.yaml"), file).toString()));
    LabHost host = fleet.lab().host(3);
    alterData(host, "second");
    WritingClient.Tls client = fleet.client("prod");
    fleet
        .lab()
        .run(
            Await.PATIENCE,
            "curl",
            "-fsS",
            "--noproxy",
            "*",
            "--cacert",
            client.authority().toString(),
            "--cert",
            client.certificate().toString(),
            "--key",
            client.key().toString(),
            "-d",
            "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\"}",
            prod.endpoints().getFirst() + "/v3/maintenance/alarm")
        .orThrow();
    assertFalse(acceptsWrites());

    Trial.said(fleet.quorate("alarm", "clear", "prod", "-y", "--timeout", "1m"), 1, "Q2111");

    assertTrue(acceptsWrites());
    replaceIsolated(host);
  }
}
