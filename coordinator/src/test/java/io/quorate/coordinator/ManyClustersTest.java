package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Garbage;
import io.quorate.coordinator.store.MemoryStore;
import io.quorate.coordinator.store.Samples;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With many clusters, the last observation of a worker can be old or missing. */
class ManyClustersTest {
  @TempDir private Path temporary;
  private final MemoryStore store = new MemoryStore();

  @Test
  void aQuestionAboutOneClusterNeverUsesAnOldObservation() throws Exception {
    create("prod");
    try (Parts parts = new Parts(temporary.resolve("pki"));
        Parts.Built built = parts.build(store, temporary.resolve("data"))) {
      built.workers().wakeSoon(Garbage.PROD);
      RunningCoordinator.until(
          "the first turn", () -> built.workers().latest(Garbage.PROD).isPresent());
      built.workers().close();
      parts.clockOffset = Duration.ofHours(1);

      assertTrue(built.fleet().all().getFirst().observed().isBefore(Instant.now()));
      assertTrue(built.fleet().status("prod").observed().isAfter(Instant.now()));
    }
  }

  @Test
  void theListDoesNotWaitForAllFirstObservations() throws Exception {
    IntStream.range(0, 20).forEach(number -> create("c" + number));
    try (Parts parts = new Parts(temporary.resolve("pki"));
        Parts.Built built = parts.build(store, temporary.resolve("data"))) {
      List<ClusterStatus> unknown =
          built.fleet().all().stream()
              .filter(it -> it.health() == ClusterStatus.Health.UNKNOWN)
              .toList();

      assertEquals(15, unknown.size());
      assertEquals("Q3001", unknown.getFirst().findings().getFirst().code());
      assertEquals(
          ClusterStatus.Health.FORMING,
          built.fleet().status(unknown.getFirst().cluster()).health());
    }
  }

  @Test
  void whileTheAgentsConnectOnlyAClusterInTroubleIsObserved() throws Exception {
    create("prod");
    create("web");
    try (Parts parts = new Parts(temporary.resolve("pki"));
        Parts.Built built = parts.build(store, temporary.resolve("data"))) {
      built.workers().resume(List.of(Garbage.WEB, Garbage.PROD), Duration.ofHours(1));
      built.workers().hostReported(new Agents.HostNews(Garbage.HOST, true, Set.of(Garbage.PROD)));

      RunningCoordinator.until(
          "the first turn", () -> built.workers().latest(Garbage.PROD).isPresent());
      assertTrue(built.workers().latest(Garbage.WEB).isEmpty());
    }
  }

  private void create(String name) {
    String text =
        "{cluster: %s, version: 3.5.30, members: [{name: a, host: h, address: 192.0.2.1}]}"
            .formatted(name);
    store
        .clusters()
        .create(
            new Clusters.Cluster(
                ClusterName.of(name),
                text,
                SpecFile.require(text, "file"),
                Intents.declared("lineage", "ada", Samples.NOW),
                0,
                false,
                Samples.NOW,
                "ada"));
  }
}
