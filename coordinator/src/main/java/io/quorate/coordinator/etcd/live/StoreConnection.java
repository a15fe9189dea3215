package io.quorate.coordinator.etcd.live;

import com.google.protobuf.Message;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.StoreAccess;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.grpc.common.ServiceMethod;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Connects a coordinator with its store. All calls go to one member until a call fails; then they
 * go to the next one. The connection has its own thread, so that a busy coordinator still renews
 * its lease in time.
 */
public final class StoreConnection implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** Callers repeat failed calls at once. This pause keeps them from using a whole processor. */
  private static final Duration AFTER_FAILURE = Duration.ofMillis(100);

  /** Every member would give these answers. */
  private static final Pattern FINAL =
      Pattern.compile(
          "space exceeded|too large|too many operations|permission denied|has been compacted|lease not found");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Map<String, MemberConnection> members = new HashMap<>();
  private StoreAccess access;
  private String current;

  public StoreConnection(StoreAccess access) {
    this.access = access;
    this.current = access.endpoints().getFirst();
    vertx.exceptionHandler(LiveEtcd::logUnhandled);
  }

  public EtcdKeys keys() {
    return new LiveKeys(this, DEADLINE);
  }

  /** Continues with other members or certificates. Calls that are under way may fail. */
  public synchronized void use(StoreAccess other) {
    if (!other.equals(access)) {
      access = other;
      current = other.endpoints().contains(current) ? current : other.endpoints().getFirst();
      members.values().forEach(MemberConnection::close);
      members.clear();
    }
  }

  <Q extends Message, R extends Message> R call(
      ServiceMethod<R, Q> method, Q request, Duration deadline) throws EtcdKeys.Failed {
    String url = current();
    // An interrupted thread must still wait for the answer. Otherwise it would flood the store with
    // its attempts.
    boolean wasInterrupted = Thread.interrupted();
    try {
      return member(url).call(method, request, Deadline.in(deadline));
    } catch (CallFailed | IllegalStateException e) { // Vert.x throws the latter for a closed client
      String reason = url + ": " + e.getMessage();
      boolean isFinal = FINAL.matcher(reason).find();
      if (!isFinal) {
        leave(url);
        LockSupport.parkNanos(AFTER_FAILURE.toNanos());
      }
      throw new EtcdKeys.Failed(reason, isFinal);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized String current() {
    return current;
  }

  private synchronized MemberConnection member(String url) {
    return members.computeIfAbsent(
        url, same -> MemberConnection.forStore(vertx, url, access.tls()));
  }

  private synchronized void leave(String failed) {
    if (failed.equals(current)) {
      List<String> all = access.endpoints();
      current = all.get((all.indexOf(failed) + 1) % all.size());
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
