package io.quorate.coordinator.service.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreClusterTest {
  private static final String FILE =
      """
      cluster: store
      version: 3.5.30
      members:
        - {name: a, host: a, address: 10.0.0.1}
        - {name: b, host: b, address: 10.0.0.2}
        - {name: c, host: c, address: 10.0.0.3}
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "afterPowerLoss: all",
        "management: watch",
        "certificates: {validity: 1h}",
        "etcd: {max-txn-ops: 1}",
        "etcd: {max-request-bytes: 1MiB}",
        "etcd: {quota-backend-bytes: 4MiB}",
        "etcd: {auto-compaction-retention: 0}"
      })
  void aFileThatCouldLockTheCoordinatorsOutIsRefused(String line) {
    StoreCluster.requireSuitable(SpecFile.require(FILE, "store.yaml"));
    ClusterSpec spec = SpecFile.require(FILE + line, "store.yaml");
    assertEquals(
        Code.Q1327,
        assertThrows(QuorateException.class, () -> StoreCluster.requireSuitable(spec))
            .problem()
            .code());
  }
}
