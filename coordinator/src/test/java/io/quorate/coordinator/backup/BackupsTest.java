package io.quorate.coordinator.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.Scenes;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.rollout.StepExecutor;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupsTest implements Agents {
  private final ClusterSpec spec = Scenes.spec("3.5.30", "", 1, 2, 3);
  private final ClusterView view = Scenes.running(spec);
  private final Cluster cluster =
      new Cluster(
          Scenes.PROD,
          "",
          spec,
          view.intent(),
          1,
          false,
          Scenes.NOW.minus(Duration.ofDays(1)),
          "ada");
  private final List<String> calls = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"3, save", "600, observe"})
  void theSourceOfASnapshotIsNotChosenFromAnOldObservation(
      int ageSeconds, String call, @TempDir Path folder) throws IOException {
    MemoryStore store = new MemoryStore();
    store.clusters().create(cluster);
    SnapshotStorage storage =
        new SnapshotStorage(folder, BlobStore.open(folder.resolve(".store")), store.snapshots());

    new Backups(
            store,
            new IdleWorkers(),
            this,
            storage,
            () -> view.now().plusSeconds(ageSeconds),
            new StepExecutor.OperationIds(1, () -> "1"))
        .turn();

    assertEquals(List.of(call), calls);
  }

  private final class IdleWorkers extends Workers {
    IdleWorkers() {
      super(
          name -> {
            throw new IllegalStateException();
          });
    }

    @Override
    public Optional<Latest> latest(ClusterName name) {
      return Optional.of(
          new Latest(cluster, view, new Decision.Done(), Optional.empty(), view.now()));
    }

    @Override
    public void wakeSoon(ClusterName name) {
      calls.add("observe");
    }
  }

  @Override
  public Optional<LastContact> seen(HostName host) {
    return Optional.empty();
  }

  @Override
  public void push(HostName host) {}

  @Override
  public void send(HostName host, Operation operation) {
    calls.add("save");
  }
}
