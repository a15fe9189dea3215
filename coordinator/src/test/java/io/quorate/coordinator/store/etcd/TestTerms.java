package io.quorate.coordinator.store.etcd;

import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.EtcdKeys.Delete;
import io.quorate.coordinator.etcd.EtcdKeys.Failed;
import io.quorate.coordinator.store.StoreKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates terms whose time passes so slowly that they need no renewal. */
public final class TestTerms {
  public static final StoreKey KEY = StoreKey.random();

  private TestTerms() {}

  public static EtcdStore store(EtcdKeys keys) {
    return new EtcdStore(keys, KEY, () -> System.nanoTime() / 50);
  }

  public static Installation installation(String id, String... coordinators) {
    return new Installation(id, List.of(coordinators), Optional.empty(), Optional.empty());
  }

  /** Empties the store first. */
  public static Term first(EtcdKeys keys, String... coordinators) {
    try {
      keys.write(Map.of(), List.of(new Delete("/", "0")));
      Election election = new Election(store(keys), "test");
      Term term = election.campaign(election.observe()).orElseThrow();
      term.save(installation("1", coordinators));
      return term;
    } catch (Failed e) {
      throw new AssertionError(e);
    }
  }
}
