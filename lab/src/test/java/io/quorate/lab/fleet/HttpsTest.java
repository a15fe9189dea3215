package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.EtcdReleases;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingClient;
import io.quorate.lab.WritingProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that was set up without TLS changes to https, and its clients do not notice it. */
@Tag("lab")
@Tag("soak")
class HttpsTest {
  private static final String VERSION = "3.5.30";

  @TempDir private static Path directory;
  private static LabFleet fleet;
  private static HandMadeCluster cluster;

  @BeforeAll
  static void up() {
    fleet = LabFleet.up(3, VERSION);
    cluster = HandMadeCluster.startWithoutTls(fleet.lab().hosts(), EtcdReleases.require(VERSION));
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  @Test
  void clientsChangeToHttpsWhenTheyLike() throws IOException {
    Path file = directory.resolve("k8s.yaml");
    fleet.quorate("adopt", "h1", "h2", "h3", "--cluster=k8s", "--out=" + file).orThrow();
    String everywhere = "\nhttp: [peers, clients, local]\n";
    String text =
        Files.readString(file).replace("\nmanagement: watch", "\nmanagement: manage")
            + "rollout: {soak: 0s, maximumFsyncP99: 30s}\n";
    assertTrue(text.contains(everywhere), text);
    CommandOutcome silent = apply(text.replace(everywhere, "\n"));
    assertTrue(silent.err().contains("http is [peers, clients, local] in etcd"), silent::toString);

    List<String> before = cluster.processes();
    Proof.succeeded(apply(text));
    assertEquals(before, cluster.processes());

    try (WritingProcess old = cluster.startWritingWithoutTls(fleet.lab())) {
      Proof.succeeded(apply(text.replace(everywhere, "\nhttp: [clients]\n"), "--detach"));
      fleet.agent(fleet.lab().host(2)).kill();
      fleet.coordinator().kill();
      fleet.coordinator().start();
      Await.until(
          "all members use https among each other",
          Duration.ofMinutes(5),
          () -> fleet.status("k8s").getJsonObject("rollout") == null,
          () -> fleet.quorate("rollout", "status", "k8s").out());
      assertEquals(Collections.nCopies(3, "etcd@k8s.service"), cluster.unitsInUse());
      String members = etcdctlWithHttp("member", "list").orThrow();
      assertFalse(members.contains("http://10.77.0.11:2380"), members);
      assertTrue(members.contains("https://10.77.0.13:2380"), members);
      Proof.counted("with http", new Proof.Written(old.finish(), 0));
    }

    CommandOutcome back =
        apply(
            text.replace(everywhere, "\nhttp: [clients]\n")
                .replace("\nmanagement: manage", "\nmanagement: watch"));
    assertTrue(back.err().contains("http: [peers, ...]"), back::toString);

    Path folder = directory.resolve("new");
    fleet.quorate("client-cert", "k8s", "--cn", "new", "--out", folder.toString()).orThrow();
    WritingClient.Tls tls =
        new WritingClient.Tls(
            folder.resolve("ca.crt"), folder.resolve("client.crt"), folder.resolve("client.key"));
    try (WritingProcess writing = cluster.startWriting(fleet.lab(), tls, "https")) {
      Proof.succeeded(apply(text.replace(everywhere, "\n")));
      Proof.counted("with https", new Proof.Written(writing.finish(), 0));
    }
    assertFalse(etcdctlWithHttp("get", "x").succeeded());
    assertEquals("healthy", fleet.status("k8s").getString("health"));
  }

  private static CommandOutcome apply(String text, String... more) throws IOException {
    Path file = directory.resolve("managed.yaml");
    Files.writeString(file, text);
    return fleet.quorate(
        Stream.concat(Stream.of("apply", "-f", file.toString(), "--yes"), Stream.of(more))
            .toArray(String[]::new));
  }

  private static CommandOutcome etcdctlWithHttp(String... words) {
    LabHost host = fleet.lab().host(1);
    String endpoint = "--endpoints=http://%s:2379".formatted(host.address());
    return host.run(
        Stream.concat(
                Stream.of("/opt/bin/etcdctl", "--command-timeout=5s", endpoint), Stream.of(words))
            .toArray(String[]::new));
  }
}
