package io.quorate.coordinator.etcd.live;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.internal.http.HttpClientInternal;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EtcdChannelsTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aConnectionIsKeptOnlyWhileItIsUsed() {
    EtcdAccess.Target target = new EtcdAccess.Target(MemberName.of("a"), "http://127.0.0.1:1");
    EtcdAccess access = new EtcdAccess(ClusterName.of("prod"), List.of(target), Optional.empty());
    try (EtcdChannels channels = new EtcdChannels(vertx, Duration.ofHours(1))) {
      MemberConnection first = channels.of(access, target);
      channels.closeUnused(System.nanoTime());
      assertSame(first, channels.of(access, target));
      channels.closeUnused(System.nanoTime() + Duration.ofHours(2).toNanos());
      assertNotSame(first, channels.of(access, target));
    }
  }

  @Test
  void aClosedClientLeavesTheMemory() {
    WeakReference<Object> part = partOfClosedClient();
    Instant end = Instant.now().plusSeconds(60);
    while (!part.refersTo(null)) {
      assertTrue(Instant.now().isBefore(end), "Vert.x still has the client");
      System.gc();
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }

  private WeakReference<Object> partOfClosedClient() {
    HttpClientInternal client =
        (HttpClientInternal)
            vertx.createHttpClient(TlsOptions.releasedOnClose(new HttpClientOptions()));
    client.close().await();
    return new WeakReference<>(client.netClient());
  }
}
