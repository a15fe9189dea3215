package io.quorate.coordinator.etcd.live;

import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.InterceptedKeys;
import io.quorate.coordinator.etcd.StoreAccess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A real etcd with one member, as the store of a test. */
public final class EtcdForStore implements AutoCloseable {
  private final LoopbackFixture fixture = new LoopbackFixture(Deadlines.DEFAULT, null);
  private final StoreConnection connection;

  public EtcdForStore(String minor, String... flags) {
    fixture.useFlags(flags);
    fixture.found(EtcdArchives.newest(minor).orElse(minor), List.of("store"));
    connection = new StoreConnection(new StoreAccess(List.of(url()), Optional.empty()));
  }

  public String url() {
    return fixture.access().targets().getFirst().clientUrl();
  }

  /** Deadlines and leases are so long that a slow machine cannot fail a test. */
  public EtcdKeys keys() {
    return new InterceptedKeys(connection.keys().within(Duration.ofMinutes(1))) {
      @Override
      public long grant(Duration length) throws Failed {
        return super.grant(Duration.ofHours(1));
      }
    };
  }

  @Override
  public void close() {
    connection.close();
    fixture.close();
  }
}
