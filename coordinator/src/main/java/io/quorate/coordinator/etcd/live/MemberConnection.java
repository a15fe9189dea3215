package io.quorate.coordinator.etcd.live;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdRefusal;
import io.quorate.coordinator.etcd.rpc.AlarmRequest;
import io.quorate.coordinator.etcd.rpc.AlarmResponse;
import io.quorate.coordinator.etcd.rpc.AuthenticateRequest;
import io.quorate.coordinator.etcd.rpc.AuthenticateResponse;
import io.quorate.coordinator.etcd.rpc.CompactionRequest;
import io.quorate.coordinator.etcd.rpc.DefragmentRequest;
import io.quorate.coordinator.etcd.rpc.DowngradeRequest;
import io.quorate.coordinator.etcd.rpc.DowngradeResponse;
import io.quorate.coordinator.etcd.rpc.HashKVRequest;
import io.quorate.coordinator.etcd.rpc.HashKVResponse;
import io.quorate.coordinator.etcd.rpc.MemberAddRequest;
import io.quorate.coordinator.etcd.rpc.MemberAddResponse;
import io.quorate.coordinator.etcd.rpc.MemberListRequest;
import io.quorate.coordinator.etcd.rpc.MemberListResponse;
import io.quorate.coordinator.etcd.rpc.MemberPromoteRequest;
import io.quorate.coordinator.etcd.rpc.MemberRemoveRequest;
import io.quorate.coordinator.etcd.rpc.MemberUpdateRequest;
import io.quorate.coordinator.etcd.rpc.MoveLeaderRequest;
import io.quorate.coordinator.etcd.rpc.OnlyHeader;
import io.quorate.coordinator.etcd.rpc.RangeRequest;
import io.quorate.coordinator.etcd.rpc.RangeResponse;
import io.quorate.coordinator.etcd.rpc.SnapshotRequest;
import io.quorate.coordinator.etcd.rpc.SnapshotResponse;
import io.quorate.coordinator.etcd.rpc.StatusRequest;
import io.quorate.coordinator.etcd.rpc.StatusResponse;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to the client port of a member. Every call blocks its (virtual) thread until the
 * given deadline at the latest. A connection on which nothing arrives for some seconds is closed.
 * Otherwise calls would wait for a member whose machine has disappeared.
 */
final class MemberConnection implements AutoCloseable {
  private static final int SILENT_SECONDS = 5;

  /**
   * A Unix socket leads to an agent, and is closed when the agent disappears. A new connection
   * takes longer there, so it must not be necessary for each observation.
   */
  private static final int SILENT_LOCAL_SECONDS = 60;

  /** The metrics have about 200 KiB. */
  private static final int LARGEST_TEXT = 4 << 20;

  private static final int BULK_WINDOW = 2 << 20;

  /** Enough for 100 documents of the largest size. */
  private static final int LARGEST_PAGE = 150 << 20;

  private static final ServiceMethod<StatusResponse, StatusRequest> STATUS =
      method("Maintenance", "Status", StatusResponse.getDefaultInstance());
  private static final ServiceMethod<SnapshotResponse, SnapshotRequest> SNAPSHOT =
      method("Maintenance", "Snapshot", SnapshotResponse.getDefaultInstance());
  private static final ServiceMethod<HashKVResponse, HashKVRequest> HASH =
      method("Maintenance", "HashKV", HashKVResponse.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, CompactionRequest> COMPACT =
      method("KV", "Compact", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, DefragmentRequest> DEFRAGMENT =
      method("Maintenance", "Defragment", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<AlarmResponse, AlarmRequest> ALARM =
      method("Maintenance", "Alarm", AlarmResponse.getDefaultInstance());
  private static final ServiceMethod<DowngradeResponse, DowngradeRequest> DOWNGRADE =
      method("Maintenance", "Downgrade", DowngradeResponse.getDefaultInstance());
  private static final ServiceMethod<MemberListResponse, MemberListRequest> MEMBER_LIST =
      method("Cluster", "MemberList", MemberListResponse.getDefaultInstance());
  private static final ServiceMethod<MemberAddResponse, MemberAddRequest> MEMBER_ADD =
      method("Cluster", "MemberAdd", MemberAddResponse.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, MemberPromoteRequest> MEMBER_PROMOTE =
      method("Cluster", "MemberPromote", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, MemberRemoveRequest> MEMBER_REMOVE =
      method("Cluster", "MemberRemove", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, MemberUpdateRequest> MEMBER_UPDATE =
      method("Cluster", "MemberUpdate", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<OnlyHeader, MoveLeaderRequest> MOVE_LEADER =
      method("Maintenance", "MoveLeader", OnlyHeader.getDefaultInstance());
  private static final ServiceMethod<AuthenticateResponse, AuthenticateRequest> AUTHENTICATE =
      method("Auth", "Authenticate", AuthenticateResponse.getDefaultInstance());
  static final ServiceMethod<RangeResponse, RangeRequest> RANGE =
      method("KV", "Range", RangeResponse.getDefaultInstance());

  /** The key that etcd's own health check reads. It need not exist. */
  private static final ByteString HEALTH = ByteString.copyFromUtf8("health");

  /** The name of a user that does not exist. See {@link #authEnabled}. */
  private static final String NOBODY = "quorate-asks-whether-authentication-is-enabled";

  private final SocketAddress address;
  private final GrpcClient grpc;
  private final HttpClient http;

  MemberConnection(Vertx vertx, String clientUrl, Optional<EtcdAccess.Tls> tls) {
    this(
        vertx,
        clientUrl,
        tls,
        options()
            .setReadIdleTimeout(
                EtcdAccess.isSocket(clientUrl) ? SILENT_LOCAL_SECONDS : SILENT_SECONDS),
        new GrpcClientOptions());
  }

  /**
   * Creates a connection for large transfers. It has large windows, and may be silent for any time.
   */
  static MemberConnection forBulk(Vertx vertx, String clientUrl, Optional<EtcdAccess.Tls> tls) {
    HttpClientOptions options = options().setHttp2ConnectionWindowSize(BULK_WINDOW);
    options.getInitialSettings().setInitialWindowSize(BULK_WINDOW);
    return new MemberConnection(vertx, clientUrl, tls, options, new GrpcClientOptions());
  }

  /** Creates a connection to the coordinators' store, whose answers can be large. */
  static MemberConnection forStore(Vertx vertx, String clientUrl, Optional<EtcdAccess.Tls> tls) {
    return new MemberConnection(
        vertx,
        clientUrl,
        tls,
        options().setReadIdleTimeout(SILENT_SECONDS),
        new GrpcClientOptions().setMaxMessageSize(LARGEST_PAGE));
  }

  private MemberConnection(
      Vertx vertx,
      String clientUrl,
      Optional<EtcdAccess.Tls> tls,
      HttpClientOptions options,
      GrpcClientOptions limits) {
    URI url = URI.create(clientUrl);
    address =
        EtcdAccess.isSocket(clientUrl)
            ? SocketAddress.domainSocketAddress(url.getPath())
            : SocketAddress.inetSocketAddress(url.getPort(), EtcdTlsOptions.host(url));
    tls.ifPresent(material -> EtcdTlsOptions.apply(material, options));
    HttpClientOptions http2 =
        new HttpClientOptions(options)
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setUseAlpn(tls.isPresent());
    // With TLS, etcd serves gRPC and /version on one connection, which saves a handshake. Without
    // TLS it needs HTTP/1.1 for /version.
    boolean sharesConnection =
        tls.isPresent() && limits.getMaxMessageSize() == GrpcClientOptions.DEFAULT_MAX_MESSAGE_SIZE;
    http = vertx.createHttpClient(TlsOptions.releasedOnClose(sharesConnection ? http2 : options));
    grpc =
        sharesConnection
            ? GrpcClient.client(vertx, http)
            : GrpcClient.client(vertx, limits, TlsOptions.releasedOnClose(http2));
  }

  private static HttpClientOptions options() {
    return new HttpClientOptions().setConnectTimeout((int) Duration.ofSeconds(2).toMillis());
  }

  StatusResponse status(Deadline deadline) throws CallFailed {
    return call(STATUS, StatusRequest.getDefaultInstance(), deadline);
  }

  /**
   * Makes a linearizable read. It succeeds only if this member reaches a leader that has a quorum.
   * etcd checks only after that whether the coordinator may read the key. So it is a success, too,
   * if etcd refuses the read for lack of permission.
   */
  void read(Deadline deadline) throws CallFailed {
    boolean unused = mayRead(deadline);
  }

  /** Makes the same read, and returns false if etcd does not permit it to the coordinator. */
  boolean mayRead(Deadline deadline) throws CallFailed {
    try {
      call(RANGE, RangeRequest.newBuilder().setKey(HEALTH).setKeysOnly(true).build(), deadline);
      return true;
    } catch (CallFailed e) {
      if (EtcdRefusal.of(String.valueOf(e.getMessage())) != EtcdRefusal.NOT_PERMITTED) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Asks whether etcd's own authentication is enabled. For this, it tries to log in as a user that
   * does not exist. etcd always refuses that, and its reason contains the answer. No data is
   * written.
   */
  boolean authEnabled(Deadline deadline) throws CallFailed {
    try {
      call(AUTHENTICATE, AuthenticateRequest.newBuilder().setName(NOBODY).build(), deadline);
      return true;
    } catch (CallFailed e) {
      String said = String.valueOf(e.getMessage());
      if (said.contains("authentication is not enabled")) {
        return false;
      }
      if (said.contains("authentication failed")) {
        return true;
      }
      throw e;
    }
  }

  /** Returns the number of keys at a revision. */
  long keys(long revision, Deadline deadline) throws CallFailed {
    // For etcd, this range means "from the first key to the last".
    ByteString zero = ByteString.copyFrom(new byte[1]);
    return call(
            RANGE,
            RangeRequest.newBuilder()
                .setKey(zero)
                .setRangeEnd(zero)
                .setRevision(revision)
                .setCountOnly(true)
                .build(),
            deadline)
        .getCount();
  }

  /** Returns the hash of all keys up to a revision. */
  HashKVResponse hash(long revision, Deadline deadline) throws CallFailed {
    return call(HASH, HashKVRequest.newBuilder().setRevision(revision).build(), deadline);
  }

  /**
   * Returns when this member has freed the space. If the revision is compacted already, etcd also
   * waits for that before it refuses the request.
   */
  void compact(long revision, Deadline deadline) throws CallFailed {
    try {
      call(
          COMPACT,
          CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
          deadline);
    } catch (CallFailed e) {
      if (EtcdRefusal.of(String.valueOf(e.getMessage())) != EtcdRefusal.COMPACTED) {
        throw e;
      }
    }
  }

  void defragment(Deadline deadline) throws CallFailed {
    call(DEFRAGMENT, DefragmentRequest.getDefaultInstance(), deadline);
  }

  /** Requests a snapshot of the database. The parts of the response go to {@code pieces}. */
  void snapshot(SnapshotStream pieces) {
    pieces.follow(
        grpc.request(address, SNAPSHOT)
            .compose(request -> request.send(SnapshotRequest.getDefaultInstance()))
            .onSuccess(pieces::from));
  }

  MemberListResponse members(boolean linearizable, Deadline deadline) throws CallFailed {
    return call(
        MEMBER_LIST,
        MemberListRequest.newBuilder().setLinearizable(linearizable).build(),
        deadline);
  }

  /** Returns the id of the new member. */
  long addLearner(String peerUrl, Deadline deadline) throws CallFailed {
    return call(
            MEMBER_ADD,
            MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build(),
            deadline)
        .getMember()
        .getID();
  }

  void promote(long id, Deadline deadline) throws CallFailed {
    call(MEMBER_PROMOTE, MemberPromoteRequest.newBuilder().setID(id).build(), deadline);
  }

  void remove(long id, Deadline deadline) throws CallFailed {
    call(MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(id).build(), deadline);
  }

  void updatePeerUrl(long id, String peerUrl, Deadline deadline) throws CallFailed {
    call(
        MEMBER_UPDATE,
        MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(peerUrl).build(),
        deadline);
  }

  void moveLeader(long toId, Deadline deadline) throws CallFailed {
    call(MOVE_LEADER, MoveLeaderRequest.newBuilder().setTargetID(toId).build(), deadline);
  }

  void alarm(AlarmRequest request, Deadline deadline) throws CallFailed {
    call(ALARM, request, deadline);
  }

  DowngradeResponse downgrade(DowngradeRequest request, Deadline deadline) throws CallFailed {
    return call(DOWNGRADE, request, deadline);
  }

  /** Returns what etcd serves at /version: the version of the server and of the cluster. */
  JsonObject version(Deadline deadline) throws CallFailed {
    try {
      return new JsonObject(page("/version", deadline));
    } catch (DecodeException e) {
      throw new CallFailed("", "not etcd's version: " + e.getMessage());
    }
  }

  /** Returns a text that etcd serves over HTTP. Refuses one that is too large. */
  String page(String path, Deadline deadline) throws CallFailed {
    RequestOptions options =
        new RequestOptions()
            .setServer(address)
            .setMethod(HttpMethod.GET)
            .setHost(address.isInetSocket() ? address.host() : "localhost")
            .setPort(address.isInetSocket() ? address.port() : 80)
            .setURI(path);
    return await(
        http.request(options).compose(request -> request.send().compose(MemberConnection::text)),
        deadline);
  }

  private static Future<String> text(HttpClientResponse response) {
    Buffer body = Buffer.buffer();
    response.handler(
        piece -> {
          if (body.length() + piece.length() > LARGEST_TEXT) {
            response.request().reset();
          } else {
            body.appendBuffer(piece);
          }
        });
    return response.end().map(end -> body.toString());
  }

  <Q extends Message, R extends Message> R call(
      ServiceMethod<R, Q> method, Q message, Deadline deadline) throws CallFailed {
    Future<R> answer =
        grpc.request(address, method)
            .compose(
                request -> {
                  request.timeout(deadline.leftMillis(), TimeUnit.MILLISECONDS);
                  return request.send(message);
                })
            .compose(MemberConnection::answer);
    return await(answer, deadline);
  }

  private static <Q, R> Future<R> answer(GrpcClientResponse<Q, R> response) {
    return response
        .last()
        .transform(
            last -> {
              GrpcStatus status = response.status();
              if (last.succeeded() && status == GrpcStatus.OK) {
                return Future.succeededFuture(last.result());
              }
              return Future.failedFuture(
                  status == null || status == GrpcStatus.OK
                      ? new CallFailed("", String.valueOf(last.cause()))
                      : new CallFailed(status.name(), message(response)));
            });
  }

  /**
   * Returns the message of a refusal. With TLS, etcd sends it in the trailers, where the gRPC
   * client does not look for it.
   */
  static String message(GrpcClientResponse<?, ?> response) {
    String said = response.statusMessage();
    String trailed = said == null ? response.trailers().get("grpc-message") : said;
    return trailed == null
        ? ""
        : URLDecoder.decode(trailed.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static <T> T await(Future<T> future, Deadline deadline) throws CallFailed {
    CompletableFuture<T> answer = future.toCompletionStage().toCompletableFuture();
    try {
      return answer.get(deadline.leftMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | CompletionException e) {
      throw e.getCause() instanceof CallFailed failed
          ? failed
          : new CallFailed("", String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      throw new CallFailed("", "no answer in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallFailed("", "interrupted");
    }
  }

  static <Q extends Message, R extends Message> ServiceMethod<R, Q> method(
      String service, String name, R answer) {
    return ServiceMethod.client(
        ServiceName.create("etcdserverpb", service),
        name,
        GrpcMessageEncoder.<Q>encoder(),
        GrpcMessageDecoder.decoder(answer));
  }

  @Override
  public void close() {
    grpc.close();
    http.close();
  }
}
