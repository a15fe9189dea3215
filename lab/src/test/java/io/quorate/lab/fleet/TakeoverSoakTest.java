package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.EtcdReleases;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingClient;
import io.quorate.lab.WritingProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Quorate takes over a cluster that was set up by hand, upgrades it, and replaces its certificate
 * authorities, while agents and the coordinator die at every step. A client writes all the time,
 * with the old certificates until these are no longer trusted.
 */
@Tag("lab")
@Tag("soak")
class TakeoverSoakTest {
  private static final String OLD = "3.5.30";

  /** What an agent does when a member leaves its former unit, or returns to it. */
  private static final List<String> STEPS =
      List.of("stop", "give-data", "stamp", "enable", "start");

  private static final List<String> CERTIFICATE_STEPS = List.of("make-keys", "switch-certificates");

  @TempDir private Path directory;
  private LabFleet fleet;
  private HandMadeCluster cluster;
  private String newer;

  @BeforeEach
  void up() {
    newer = EtcdReleases.oldest("3.6").orElseThrow().version().toString();
    fleet = LabFleet.up(3, OLD, newer);
    cluster = HandMadeCluster.start(fleet.lab().hosts(), EtcdReleases.require(OLD));
  }

  @AfterEach
  void down() {
    fleet.down();
  }

  @Test
  void withEnvironmentFileFlagsAndShell() throws IOException {
    noWriteIsLostWhateverDies();
  }

  @Test
  void withYamlFileFlagsAndShell() throws IOException {
    cluster.useYamlFile();
    noWriteIsLostWhateverDies();
  }

  private void noWriteIsLostWhateverDies() throws IOException {
    Path watched = directory.resolve("watched.yaml");
    fleet.quorate("adopt", "h1", "h2", "h3", "--cluster=k8s", "--out=" + watched).orThrow();
    Await.until(
        "the status shows the ids",
        Await.PATIENCE,
        () -> !ids().contains(""),
        () -> fleet.quorate("status", "k8s").out());
    List<String> ids = ids();
    try (WritingProcess writing = cluster.startWriting(fleet.lab(), directory)) {
      takeOver(watched);
      crashAt(CERTIFICATE_STEPS);
      finish(() -> replaceAuthorities());
      assertEquals(ids, ids());
      Proof.counted("with the old certificate", new Proof.Written(writing.finish(), 0));
    }
    removeOldAuthorities();
    assertEquals(ids, ids());
    release();
  }

  /** Afterwards, the hosts have no agent. */
  private void release() {
    List<String> before = cluster.processes();
    crashAt(CERTIFICATE_STEPS);
    Await.until(
        "Quorate has forgotten the cluster",
        Duration.ofMinutes(8),
        () -> {
          restartCoordinator();
          CommandOutcome ran =
              fleet.quorate("forget", "k8s", "--yes", "--keys=" + directory.resolve("keys"));
          return ran.succeeded() || ran.err().contains("Q1303");
        },
        () -> fleet.quorate("rollout", "status", "k8s").out());
    assertEquals(before, cluster.processes());
    for (LabHost host : fleet.lab().hosts()) {
      host.run("systemctl", "disable", "--now", "quorate-agent").orThrow();
      host.kill();
    }
    fleet.lab().boot(fleet.lab().hosts());
    assertEquals(Collections.nCopies(3, "etcd@k8s.service"), cluster.unitsInUse());
    assertFalse(cluster.processes().contains(""), () -> cluster.processes().toString());
  }

  private CommandOutcome replaceAuthorities(String... more) {
    return fleet.quorate(
        Stream.concat(
                Stream.of("certs", "rotate-authority", "k8s", "--yes", "--detach"), Stream.of(more))
            .toArray(String[]::new));
  }

  private void removeOldAuthorities() {
    Path folder = directory.resolve("new");
    Await.until(
        "the client gets a certificate",
        Await.PATIENCE,
        () -> {
          restartCoordinator();
          return fleet
              .quorate("client-cert", "k8s", "--cn", "new", "--out", folder.toString())
              .succeeded();
        },
        () -> fleet.quorate("status", "k8s").toString());
    WritingClient.Tls tls =
        new WritingClient.Tls(
            folder.resolve("ca.crt"), folder.resolve("client.crt"), folder.resolve("client.key"));
    try (WritingProcess writing = cluster.startWriting(fleet.lab(), tls, "new")) {
      crashAt(Stream.concat(CERTIFICATE_STEPS.stream(), Stream.of("restart")).toList());
      finish(() -> replaceAuthorities("--finish"));
      Proof.counted("with the new certificate", new Proof.Written(writing.finish(), 0));
    }
    assertFalse(
        cluster.acceptsOldClients(fleet.lab(), directory),
        () -> fleet.quorate("events", "k8s", "-n", "100").out());
  }

  private void takeOver(Path watched) throws IOException {
    crashAt(List.of("journal", "directories", "download", "place-release", "switch-certificates"));
    List<String> before = cluster.processes();
    String text =
        Files.readString(watched).replace("\nmanagement: watch", "\nmanagement: manage")
            + "rollout: {soak: 0s, maximumFsyncP99: 30s}\n";
    apply(text);
    assertEquals(before, cluster.processes());

    crashAt(STEPS);
    finish(() -> fleet.quorate("member", "restart", "k8s", "NODE2", "--yes", "--detach"));
    assertEquals("etcd@k8s.service", cluster.unitsInUse().get(1));
    fleet.lab().hosts().forEach(LabHost::kill);
    fleet.lab().boot(fleet.lab().hosts());
    awaitHealthy();
    assertEquals("etcd@k8s.service", cluster.unitsInUse().get(1));
    crashAt(List.of("stop", "give-data", "enable", "forget", "start", "stamp"));
    apply(Files.readString(watched));
    assertEquals(HandMadeCluster.UNITS, cluster.unitsInUse());

    apply(text);
    crashAt(STEPS);
    fleet.coordinator().stop();
    fleet.coordinator().startThatDiesAfterSteps();
    fleet.awaitConnected(fleet.lab().hosts());
    apply(text.replace(OLD, newer) + "accept: [version.path, version.v2store]\n");
    assertEquals(Collections.nCopies(3, "etcd@k8s.service"), cluster.unitsInUse());
    // The data is stamped at last. An agent that has died then does not give it again.
    List<String> passed = List.of("after-give-data");
    for (LabHost host : fleet.lab().hosts()) {
      assertEquals(passed, fleet.agent(host).notCrashedAt(points(STEPS)), host.name());
    }
  }

  private static List<String> points(List<String> steps) {
    return steps.stream().flatMap(step -> Stream.of("before-" + step, "after-" + step)).toList();
  }

  private void crashAt(List<String> steps) {
    fleet.lab().hosts().forEach(host -> fleet.agent(host).crashAt(points(steps)));
    fleet.awaitConnected(fleet.lab().hosts());
  }

  private void apply(String file) throws IOException {
    Path path = Files.writeString(directory.resolve("k8s.yaml"), file);
    finish(() -> fleet.quorate("apply", "-f", path.toString(), "--yes", "--detach"));
  }

  /** Tries again while the coordinator or an agent is down, and waits for the rollout. */
  private void finish(Supplier<CommandOutcome> begin) {
    Await.until(
        "the change is accepted",
        Await.PATIENCE,
        () -> {
          restartCoordinator();
          return begin.get().succeeded();
        },
        () -> begin.get().toString());
    Await.until(
        "the rollout is done",
        Duration.ofMinutes(8),
        () -> {
          restartCoordinator();
          CommandOutcome ran = fleet.quorate("rollout", "status", "k8s", "-o", "json");
          return ran.succeeded() && "done".equals(new JsonObject(ran.out()).getString("state"));
        },
        () -> fleet.quorate("rollout", "status", "k8s").out());
  }

  private void awaitHealthy() {
    Await.until(
        "k8s is healthy",
        Await.PATIENCE,
        () -> fleet.status("k8s").getString("health").equals("healthy"),
        () -> fleet.quorate("status", "k8s").out());
  }

  private void restartCoordinator() {
    if (!fleet.coordinator().runs()) {
      fleet.coordinator().startThatDiesAfterSteps();
    }
  }

  private List<String> ids() {
    JsonArray members = fleet.status("k8s").getJsonArray("members");
    return IntStream.range(0, members.size())
        .mapToObj(i -> members.getJsonObject(i).getString("id"))
        .toList();
  }
}
