package io.quorate.coordinator.etcd.live;

import io.quorate.common.model.KeySpace;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.Databases;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdMetrics;
import io.quorate.coordinator.etcd.EtcdRefusal;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.MemberInspector;
import io.quorate.coordinator.etcd.rpc.HashKVResponse;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads the content of real etcd members. Each call opens a connection of its own, so that a large
 * transfer does not delay the observations.
 */
public final class LiveDatabases implements Databases, MemberInspector {
  private static final Duration COUNTING = Duration.ofSeconds(60);
  private static final Duration SHORT_QUESTION = Duration.ofSeconds(5);

  private final Vertx vertx;
  private final Duration silence;

  /**
   * @param vertx is not closed by this object
   * @param silence for how long the stream of a snapshot may be silent before it is given up
   */
  public LiveDatabases(Vertx vertx, Duration silence) {
    this.vertx = vertx;
    this.silence = silence;
  }

  @Override
  public void read(EtcdAccess access, MemberName member, Sink sink) throws IOException {
    EtcdAccess.Target target =
        access
            .target(member)
            .orElseThrow(() -> new IOException("no endpoint is known for " + member));
    try (MemberConnection connection =
        MemberConnection.forBulk(vertx, target.clientUrl(), access.tls(target))) {
      SnapshotStream pieces = new SnapshotStream(silence);
      connection.snapshot(pieces);
      pieces.drain(sink);
    }
  }

  @Override
  public EtcdResult<KeySpace> keySpace(EtcdAccess access, MemberName member, long revision) {
    return ask(
        access,
        member,
        COUNTING,
        (connection, deadline) -> {
          HashKVResponse hash = connection.hash(revision, deadline);
          return new KeySpace(
              connection.keys(revision, deadline),
              Integer.toUnsignedLong(hash.getHash()),
              hash.getCompactRevision());
        });
  }

  @Override
  public EtcdResult<Long> revision(EtcdAccess access, MemberName member) {
    return ask(
        access,
        member,
        SHORT_QUESTION,
        (connection, deadline) -> connection.status(deadline).getHeader().getRevision());
  }

  @Override
  public EtcdResult<MemberInspector.Hash> hash(
      EtcdAccess access, MemberName member, long revision) {
    return ask(
        access,
        member,
        COUNTING,
        (connection, deadline) -> {
          HashKVResponse hash = connection.hash(revision, deadline);
          return new MemberInspector.Hash(
              revision == 0 ? hash.getHeader().getRevision() : revision,
              hash.getCompactRevision(),
              Integer.toUnsignedLong(hash.getHash()));
        });
  }

  @Override
  public EtcdResult<EtcdMetrics> metrics(EtcdAccess access, MemberName member) {
    return ask(
        access,
        member,
        SHORT_QUESTION,
        (connection, deadline) -> EtcdMetrics.parse(connection.page("/metrics", deadline)));
  }

  private interface Question<T> {
    T ask(MemberConnection connection, Deadline deadline) throws CallFailed;
  }

  private <T> EtcdResult<T> ask(
      EtcdAccess access, MemberName member, Duration longest, Question<T> question) {
    Optional<EtcdAccess.Target> target = access.target(member);
    if (target.isEmpty()) {
      return new EtcdResult.Refused<>(EtcdRefusal.MEMBER_NOT_FOUND, "no endpoint for " + member);
    }
    try (MemberConnection connection =
        MemberConnection.forBulk(vertx, target.get().clientUrl(), access.tls(target.get()))) {
      return new EtcdResult.Ok<>(question.ask(connection, Deadline.in(longest)));
    } catch (CallFailed e) {
      return e.asResult();
    }
  }
}
