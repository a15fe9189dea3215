package io.quorate.coordinator.store.etcd;

import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.etcd.StoreAccess;
import java.util.List;
import java.util.Optional;

/**
 * Says to whom a store in etcd belongs. A migration writes this record last, and no coordinator
 * works without it.
 *
 * @param id is random. Each migration to etcd chooses a new one
 * @param coordinators the addresses of those that may become active
 * @param managed present if Quorate manages the cluster of the store
 * @param movedTo present if the state has moved to SQLite; identifies the data directory
 */
public record Installation(
    String id, List<String> coordinators, Optional<Managed> managed, Optional<String> movedTo) {

  public Installation {
    coordinators = List.copyOf(coordinators);
  }

  /**
   * @param access the active coordinator keeps this up to date for all others
   */
  public record Managed(ClusterName cluster, StoreAccess access) {}

  public Installation withCoordinators(List<String> others) {
    return new Installation(id, others, managed, movedTo);
  }

  public Installation withManaged(Managed other) {
    return new Installation(id, coordinators, Optional.of(other), movedTo);
  }

  public Installation withMovedTo(String directory) {
    return new Installation(id, coordinators, managed, Optional.of(directory));
  }
}
