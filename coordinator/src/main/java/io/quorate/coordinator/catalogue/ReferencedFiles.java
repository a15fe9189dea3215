package io.quorate.coordinator.catalogue;

import io.quorate.common.model.Seed;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Store;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Finds the digests of the files that records refer to. */
public final class ReferencedFiles {
  private ReferencedFiles() {}

  /** The releases, packages and snapshots that operators see. */
  public static Set<String> listed(Store store) {
    Set<String> digests = new HashSet<>(store.snapshots().digests());
    store.releases().list().forEach(e -> digests.add(e.release().sha256()));
    store.agentPackages().list().forEach(e -> digests.add(e.file().sha256()));
    return digests;
  }

  /** Also the files that a rollout may need. */
  public static Set<String> all(Store store) {
    Set<String> digests = listed(store);
    for (Clusters.Cluster cluster : store.clusters().list()) {
      cluster.intent().exports().forEach(e -> digests.add(e.sha256()));
      seed(cluster.intent().foundation().seed()).ifPresent(digests::add);
      store.hostConfigs().of(cluster.name()).values().stream()
          .flatMap(i -> seed(i.document().data().seed()).stream())
          .forEach(digests::add);
      store.operations().of(cluster.name()).stream()
          .flatMap(o -> o.outcome().stream())
          .flatMap(o -> o.sha256().stream())
          .forEach(digests::add);
    }
    return digests;
  }

  private static Optional<String> seed(Seed seed) {
    return switch (seed) {
      case Seed.Snapshot snapshot -> Optional.of(snapshot.sha256());
      case Seed.Copy copy -> Optional.of(copy.sha256());
      case Seed.Empty empty -> Optional.empty();
      case Seed.Forced forced -> Optional.empty();
    };
  }
}
