package io.quorate.coordinator.etcd.live;

import io.quorate.coordinator.etcd.EtcdAccess;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps one connection for each client URL and TLS material that is in use. Connections to
 * thousands of clusters would not fit into memory, so those that nobody has used for a while are
 * closed.
 */
final class EtcdChannels implements AutoCloseable {
  private static final Duration SWEEP = Duration.ofSeconds(5);

  private final Vertx vertx;
  private final Duration idleTimeout;
  private final long timer;
  private final Map<Key, Used> open = new HashMap<>();
  private boolean closed;

  private record Key(String clientUrl, Optional<EtcdAccess.Tls> tls) {}

  private record Used(MemberConnection connection, long lastUse) {}

  /**
   * @param idleTimeout must be longer than any call
   */
  EtcdChannels(Vertx vertx, Duration idleTimeout) {
    this.vertx = vertx;
    this.idleTimeout = idleTimeout;
    this.timer = vertx.setPeriodic(SWEEP.toMillis(), id -> closeUnused(System.nanoTime()));
  }

  synchronized MemberConnection of(EtcdAccess access, EtcdAccess.Target target) {
    if (closed) {
      throw new IllegalStateException("closed");
    }
    Key key = new Key(target.clientUrl(), access.tls(target));
    Used before = open.get(key);
    MemberConnection connection =
        before == null
            ? new MemberConnection(vertx, key.clientUrl(), key.tls())
            : before.connection();
    open.put(key, new Used(connection, System.nanoTime()));
    return connection;
  }

  synchronized void closeUnused(long now) {
    Predicate<Used> isOld = used -> now - used.lastUse() > idleTimeout.toNanos();
    open.values().stream().filter(isOld).forEach(used -> used.connection().close());
    open.values().removeIf(isOld);
  }

  @Override
  public synchronized void close() {
    closed = true;
    vertx.cancelTimer(timer);
    open.values().forEach(used -> used.connection().close());
    open.clear();
  }
}
