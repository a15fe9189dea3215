package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.Lab;
import io.quorate.lab.LabCommands;
import io.quorate.lab.LabHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;

/** Creates one problem after the other on real hosts, and looks whether Quorate names it. */
@Tag("lab")
@Tag("soak")
@Isolated("it judges how long the checks take")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DiagnosisTest {
  private static final String UNIT = "etcd@prod.service";

  private static LabFleet fleet;
  private static ClusterFile prod;

  @BeforeAll
  static void up() {
    fleet = LabFleet.start(Lab.up(3));
    shell(
        3, "mkdir -p /var/lib/etcd && mount -t tmpfs -o size=1200m,mode=0755 tmpfs /var/lib/etcd");
    fleet.join(fleet.lab().hosts());
    fleet.addRelease("3.5.30");
    prod = ClusterFile.of("prod", "3.5.30", fleet.lab().hosts());
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  private static LabHost host(int number) {
    return fleet.lab().host(number);
  }

  private static void shell(int host, String commands) {
    host(host).run("sh", "-ec", commands).orThrow();
  }

  private static CommandOutcome check(String yaml) throws IOException {
    Path file = Files.writeString(fleet.lab().directory().resolve("check.yaml"), yaml);
    long begin = System.nanoTime();
    CommandOutcome outcome = fleet.quorate("check", "-f", file.toString());
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    System.out.printf("checked in %d ms%n", took.toMillis());
    assertTrue(took.toSeconds() < 10, took::toString);
    return outcome;
  }

  /** Agents report some seconds after a change. */
  private static void isDiagnosed(String... words) {
    AtomicReference<String> said = new AtomicReference<>("");
    Await.until(
        "the diagnosis has " + List.of(words),
        Duration.ofSeconds(90),
        () -> {
          CommandOutcome outcome = fleet.quorate("diagnose", "prod");
          said.set(outcome.out() + outcome.err());
          return Stream.of(words).allMatch(said.get()::contains);
        },
        said::get);
    System.out.println(said.get());
  }

  @Test
  @Order(1)
  void theChecksFindProblemsBeforeADeployment() throws IOException {
    CommandOutcome well = check(prod.yaml());
    Trial.said(
        well, 0, "reaches h2, h3", "disk.fsync", "clock.sync", "memory.swap", "the host allows 1");

    shell(1, "systemd-run --unit=etcd-old systemd-socket-activate -a -l 10.77.0.11:2379 /bin/cat");
    shell(
        2,
        "mkdir -p /var/lib/etcd/prod/member/snap; echo data > /var/lib/etcd/prod/member/snap/db");
    shell(3, "fallocate -l 1100M /var/lib/etcd/other");
    Trial.said(
        check(prod.yaml()),
        7,
        "port 2379 is in use",
        "etcd-old.service",
        "data that Quorate did not create",
        "0.1 GiB free");
    shell(1, "systemctl stop etcd-old");
    shell(2, "rm -r /var/lib/etcd/prod");
    shell(3, "rm /var/lib/etcd/other");

    shell(3, "echo 127.0.1.1 third.example >> /etc/hosts");
    Trial.said(
        check(prod.yaml().replace("10.77.0.13", "third.example")),
        7,
        "h1 cannot resolve third.example",
        "/etc/hosts");

    shell(1, "echo 10.77.0.13 third.example >> /etc/hosts");
    shell(2, "echo 10.77.0.13 third.example >> /etc/hosts");
    Await.until(
        "the name is known",
        Trial.SOON,
        () ->
            fleet
                .quorate("check", "-f", fleet.lab().directory().resolve("check.yaml").toString())
                .succeeded(),
        () -> "");

    host(1).cutFrom(host(2));
    Trial.said(
        check(prod.yaml()),
        7,
        "h1 cannot reach h2 at 10.77.0.12 port 2380",
        "h2 cannot reach h1",
        "firewalls");
    Trial.said(fleet.apply(prod), 7, "Q2034");
    host(1).heal();
    host(2).heal();

    Proof.succeeded(fleet.apply(prod));
    Trial.said(fleet.quorate("check", "prod"), 0, "reaches h2, h3");
    Trial.said(fleet.quorate("diagnose", "prod"), 0, "0 problems found");
  }

  @Test
  @Order(2)
  void disksAndLogsAreShown() throws IOException {
    Await.until(
        "syncs are measured",
        Trial.SOON,
        () -> fleet.quorate("disk", "h1").out().contains("probe, 1h"),
        () -> fleet.quorate("disk", "h1").toString());
    CommandOutcome disks = fleet.quorate("disk", "prod");
    CommandOutcome probe = fleet.quorate("disk", "probe", "h3", "--appends=500");
    System.out.println(
        disks.out()
            + fleet.quorate("disk").out()
            + probe.out()
            + fleet.quorate("logs", "prod", "-n", "3").out());
    Trial.said(disks, 0, "tmpfs", "probe, 10m", "etcd, WAL", "etcd, commits");
    Trial.said(probe, 0, "500", "Good enough");
    assertFalse(host(3).run("ls", "-A", "/var/lib/etcd").orThrow().contains(".quorate-probe-"));
    Trial.said(fleet.quorate("disk", "probe", "h3", "--directory=/proc"), 1, "Q2020");
    Trial.said(fleet.quorate("disk", "probe", "h3", "--directory=../etc"), 1, "Q1306");

    List<String> times =
        fleet
            .quorate("logs", "prod", "--since", "1h")
            .orThrow()
            .lines()
            .map(line -> line.substring(0, 24))
            .toList();
    assertEquals(times.stream().sorted().toList(), times);
    assertEquals("", fleet.quorate("logs", "prod", "--since", "2100-01-01T00:00:00Z").orThrow());
    Trial.said(fleet.quorate("logs", "prod", "etcd-h1", "--raw"), 0, "{\"level\":\"info\"");
    Process following = fleet.begin("logs", "prod", "-f", "-n", "1");
    try (BufferedReader lines = following.inputReader()) {
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(following::destroyForcibly);
      lines.readLine();
      shell(2, "systemctl restart " + UNIT);
      assertTrue(
          lines
              .lines()
              .anyMatch(line -> line.contains("etcd-h2 | info  ready to serve client requests")));
    } finally {
      following.destroyForcibly();
    }
  }

  @Test
  @Order(3)
  void aTakenPortAndAFullDiskAreDiagnosed() {
    fleet.agent(host(2)).stop();
    shell(
        2,
        "systemctl stop %1$s; systemd-run --unit=other systemd-socket-activate -a -l 10.77.0.12:2380 /bin/cat; systemctl start %1$s || true"
            .formatted(UNIT));
    fleet.agent(host(2)).start();
    shell(
        3,
        "fallocate -l $(($(df --output=avail -B1 /var/lib/etcd | tail -n 1) - 20000000)) /var/lib/etcd/other");

    isDiagnosed(
        "etcd-h2 does not serve: another process has its port",
        "address already in use",
        "a disk of h3 is full");

    shell(2, "systemctl stop other; systemctl reset-failed; systemctl start " + UNIT);
    shell(3, "rm /var/lib/etcd/other");
    Proof.healthy(fleet, prod);
  }

  @Test
  @Order(4)
  void aWrongClockAndAnExpiredCertificateAreDiagnosed() {
    fleet
        .lab()
        .run(
            Trial.SOON,
            "sh",
            "-ec",
            "cp $(find /usr/lib* -name libfaketimeMT.so.1) " + host(1).file("/usr/lib/faketime.so"))
        .orThrow();
    host(1)
        .write(
            "/etc/systemd/system/quorate-agent.service.d/clock.conf",
            "[Service]\nEnvironment=LD_PRELOAD=/usr/lib/faketime.so FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 FAKETIME=+40\n");
    shell(1, "systemctl daemon-reload; systemctl restart quorate-agent");
    Path expired = fleet.lab().directory().resolve("expired");
    fleet.quorate("client-cert", "prod", "--cn=old", "--ttl=1s", "--out=" + expired).orThrow();
    Await.until(
        "the certificate is refused",
        Trial.SOON,
        () ->
            !fleet
                .etcdctlWithoutCertificate(
                    prod,
                    "--command-timeout=1s",
                    "--cert=" + expired.resolve("client.crt"),
                    "--key=" + expired.resolve("client.key"),
                    "get",
                    "x")
                .succeeded(),
        () -> "");

    isDiagnosed(
        "the clock of h1 is wrong", "ahead of the coordinator's", "a certificate has expired");
    Trial.said(fleet.quorate("check", "prod"), 7, "clock.offset");

    shell(
        1,
        "rm /etc/systemd/system/quorate-agent.service.d/clock.conf; systemctl daemon-reload; systemctl restart quorate-agent");
    fleet.awaitConnected(prod.hosts());
  }

  private static LabHost leader() {
    Proof.healthy(fleet, prod);
    String name =
        Proof.objects(fleet.status("prod").getJsonArray("members")).stream()
            .filter(it -> it.getString("role").equals("leader"))
            .findFirst()
            .orElseThrow()
            .getString("host");
    return host(Integer.parseInt(name.substring(1)));
  }

  /** Makes each sync of a service's main process take so long, until the result is destroyed. */
  private static Process delaySyncs(LabHost host, String unit, String time) throws IOException {
    String group =
        "%s-%s/.*/%s$"
            .formatted(
                fleet.lab().directory().getFileName().toString().replace("-lab", ""),
                host.name(),
                unit);
    String pid =
        fleet
            .lab()
            .run(
                Trial.SOON,
                "sh",
                "-c",
                "grep -ls '%s' /proc/[0-9]*/cgroup | cut -d/ -f3 | xargs ps -o pid= --sort=start_time -p | head -n 1"
                    .formatted(group))
            .orThrow()
            .strip();
    return new ProcessBuilder(
            LabCommands.tool(
                "strace",
                "-qf",
                "-o/dev/null",
                "--trace=fdatasync",
                "--inject=fdatasync:delay_exit=" + time,
                "-p",
                pid))
        .inheritIO()
        .start();
  }

  @Test
  @Order(5)
  void aSlowDiskIsFoundAndBlamedForElections() throws Exception {
    for (int election = 0; election < 3; election++) {
      LabHost leader = leader();
      Process delay = delaySyncs(leader, UNIT, "4s");
      try {
        ClusterFile others =
            prod.withHosts(prod.hosts().stream().filter(it -> it != leader).toList());
        Await.until(
            "another member leads",
            Duration.ofMinutes(1),
            () -> {
              var unused = fleet.etcdctl(others, "--command-timeout=1s", "put", "x", "y");
              return fleet
                  .etcdctl(others, "endpoint", "status")
                  .out()
                  .lines()
                  .anyMatch(line -> line.contains("true, false"));
            },
            () -> "");
      } finally {
        delay.destroy();
        delay.waitFor();
      }
    }
    Process delay = delaySyncs(host(1), "quorate-agent.service", "300ms");
    try {
      isDiagnosed("on h1 is slow", "the probable cause is a slow disk");
      Trial.said(fleet.quorate("disk", "probe", "h1", "--appends=5"), 3, "Too slow");
      Trial.said(fleet.quorate("check", "prod"), 0, "give the WAL a faster disk");
    } finally {
      delay.destroy();
    }
  }

  @Test
  @Order(6)
  void droppedPacketsAreDiagnosed() {
    host(2).cutFrom(host(3));

    isDiagnosed("h2 cannot reach h3 at 10.77.0.13 port 2380", "or the network");
  }
}
