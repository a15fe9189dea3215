package io.quorate.coordinator.apiv1;

import java.util.List;
import java.util.Optional;

/**
 * All coordinators, the active one first.
 *
 * @param store "sqlite" or "etcd"
 * @param storeCluster the cluster of the store, if Quorate manages it
 */
public record CoordinatorsView(
    String store,
    Optional<String> storeCluster,
    List<Instance> coordinators,
    List<Finding> findings) {

  public CoordinatorsView {
    coordinators = List.copyOf(coordinators);
    findings = List.copyOf(findings);
  }

  public record Instance(String address, State state, Optional<String> version) {}

  public enum State {
    ACTIVE,
    STANDBY,
    /** It does not run, or cannot reach the store. */
    ABSENT
  }
}
