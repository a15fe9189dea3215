package io.quorate.coordinator.group;

import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.catalogue.ReferencedFiles;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.etcd.live.StoreConnection;
import io.quorate.coordinator.service.ClientCertificates;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.Installation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** The regular work that only the active one of several coordinators has. */
public final class ActiveDuties implements AutoCloseable {
  private final ActiveRole role;
  private final Store store;

  /** Two threads, so that a long transfer does not delay the other duty. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, Thread.ofPlatform().name("duties").daemon().factory());

  public ActiveDuties(ActiveRole role, Store store) {
    this.role = role;
    this.store = store;
  }

  /**
   * Tells all coordinators when the cluster of the store gets other members or another authority.
   */
  public void followStoreCluster(ClientCertificates certificates) {
    Repeated.on(
        timer,
        Duration.ofSeconds(1),
        "update the access to the store",
        () -> role.term().installation().managed().ifPresent(known -> follow(known, certificates)));
  }

  private void follow(Installation.Managed known, ClientCertificates certificates) {
    StoreAccess present = certificates.forStore(known.cluster(), known.access().tls());
    if (!present.equals(known.access())) {
      // Try it first. All coordinators will drop the access that works, and could not get it back.
      try (StoreConnection trial = new StoreConnection(present)) {
        new EtcdStore(trial.keys(), role.key(), System::nanoTime)
            .control()
            .installation(role.term().installation().id());
      }
      role.term().change(it -> it.withManaged(new Installation.Managed(known.cluster(), present)));
    }
  }

  /** Must be called before agents can connect. */
  public void keepCopies(FileCopies copies, SnapshotStorage snapshots) {
    List<OperationOutcome> inherited = new ArrayList<>();
    store
        .clusters()
        .list()
        .forEach(
            cluster ->
                store
                    .operations()
                    .of(cluster.name())
                    .forEach(sent -> sent.outcome().ifPresent(inherited::add)));
    Repeated.on(
        timer,
        Duration.ofSeconds(10),
        "copy releases and snapshots",
        () -> {
          Set<String> known = new HashSet<>(copies.repair());
          known.addAll(ReferencedFiles.listed(store));
          // The previous coordinator may have died with the only copy of an upload. Then the
          // planner must ask for it again.
          inherited.stream()
              .filter(outcome -> !outcome.sha256().stream().allMatch(known::contains))
              .forEach(outcome -> store.operations().forget(outcome.operationId()));
          inherited.clear();
          snapshots.addMissingNames();
        });
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
