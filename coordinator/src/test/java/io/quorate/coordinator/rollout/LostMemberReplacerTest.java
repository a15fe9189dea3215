package io.quorate.coordinator.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.AutomaticReplacementTest;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Scenes;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LostMemberReplacerTest implements Agents {
  private final MemoryStore store = new MemoryStore();

  @Test
  void aCoordinatorThatHasJustBecomeActiveReplacesNoHost() {
    String text =
        "cluster: prod\nversion: 3.5.30\nspares: [node-4]\nreplaceAfter: 30m\nmembers:\n"
            + Scenes.member("etcd-1", 1)
            + Scenes.member("etcd-2", 2)
            + Scenes.member("etcd-3", 3);
    ClusterSpec spec = SpecFile.require(text, "prod.yaml");
    ClusterView lost = AutomaticReplacementTest.gone(Scenes.running(spec), 2, Duration.ofHours(1));
    Clusters.Cluster cluster =
        new Clusters.Cluster(Scenes.PROD, text, spec, lost.intent(), 1, false, Scenes.NOW, "ada");
    store.clusters().create(cluster);
    Instant endOfGrace = Scenes.NOW.plusSeconds(1);

    assertFalse(
        new LostMemberReplacer(store, this, () -> Scenes.NOW, endOfGrace)
            .replaceIfLost(cluster, lost));
    assertEquals(List.of(cluster), store.clusters().list());
    assertTrue(
        new LostMemberReplacer(store, this, () -> endOfGrace, endOfGrace)
            .replaceIfLost(cluster, lost));
  }

  @Override
  public Optional<LastContact> seen(HostName host) {
    HostFacts facts = new HostFacts("linux", "6", "amd64", 2, 1, "systemd", List.of("10.77.0.99"));
    return Optional.of(
        new LastContact(
            true,
            Scenes.NOW,
            Scenes.NOW,
            "10.77.0.99",
            "1.0.0",
            facts,
            0,
            Instant.MAX,
            Optional.empty()));
  }

  @Override
  public void push(HostName host) {}

  @Override
  public void send(HostName host, Operation operation) {}
}
