package io.quorate.coordinator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LargeStoreTest {
  private static final int HOSTS = 1_200;

  /** Several threads read such a store. */
  @Test
  void aLargeStoreIsReadCompletelyDespiteDamagedRecords() {
    MemoryStore before = new MemoryStore();
    MemberConfig member = Samples.member(new MemberConfig.Id(Samples.PROD, MemberName.of("m")));
    for (int i = 0; i < HOSTS; i++) {
      before.hostConfigs().issue(Map.of(HostName.of("h" + i), member), Samples.NOW);
    }
    for (String key : List.of("host-config/h999", "host/h0")) {
      before.documents().commit(List.of(new DocumentStore.Write(key, Optional.of("{"))), Map.of());
    }

    MemoryStore after = new MemoryStore(before.documents());
    assertEquals(HOSTS - 1, after.hostConfigs().of(Samples.PROD).size());
    assertFalse(after.hostConfigs().known(HostName.of("h999")));
    assertEquals(2, after.setAside().list().size());
  }
}
