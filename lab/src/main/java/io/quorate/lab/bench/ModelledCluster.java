package io.quorate.lab.bench;

import com.google.protobuf.Message;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.rpc.Member;
import io.quorate.coordinator.etcd.rpc.MemberListResponse;
import io.quorate.coordinator.etcd.rpc.ResponseHeader;
import io.quorate.coordinator.etcd.rpc.StatusResponse;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Answers the coordinator as a healthy etcd cluster would, with gRPC and mutual TLS. It has no
 * data, and its member list never changes.
 */
final class ModelledCluster {

  private final long id;
  private final Map<MemberName, Member> members = new ConcurrentHashMap<>();
  private volatile long leader;

  ModelledCluster(long id) {
    this.id = id;
  }

  long id() {
    return id;
  }

  static long memberId(MemberConfig member) {
    return Integer.toUnsignedLong(member.id().member().value().hashCode());
  }

  /** Starts a member. Blocks. */
  HttpServer serve(Vertx vertx, MemberConfig member, HttpServerOptions tls) {
    MemberName name = member.id().member();
    members.put(
        name,
        Member.newBuilder()
            .setID(memberId(member))
            .setName(name.value())
            .addPeerURLs(member.endpoints().peerUrl())
            .addClientURLs(member.endpoints().clientUrl())
            .build());
    leader = memberId(member);
    return vertx
        .createHttpServer(tls.setClientAuth(ClientAuth.REQUIRED))
        .requestHandler(request -> request.body().onSuccess(body -> answer(member, request)))
        .listen(member.endpoints().clientPort(), member.endpoints().address())
        .await();
  }

  private void answer(MemberConfig member, HttpServerRequest request) {
    HttpServerResponse response = request.response();
    EtcdVersion version = member.releases().running().version();
    ResponseHeader header =
        ResponseHeader.newBuilder().setClusterId(id).setMemberId(memberId(member)).build();
    if (members.size() < member.formation().initialMembers().size()) {
      refuse(response, "etcdserver: no leader");
      return;
    }
    switch (String.valueOf(request.path())) {
      case "/version" ->
          response.end(JsonObject.of("etcdcluster", version.minorText() + ".0").encode());
      case "/etcdserverpb.Maintenance/Status" -> reply(response, status(header, version));
      case "/etcdserverpb.Cluster/MemberList" ->
          reply(
              response,
              MemberListResponse.newBuilder()
                  .setHeader(header)
                  .addAllMembers(members.values())
                  .build());

      case "/etcdserverpb.Auth/Authenticate" ->
          refuse(response, "etcdserver: authentication is not enabled");
      default -> refuse(response, "the model does not have " + request.path());
    }
  }

  private StatusResponse status(ResponseHeader header, EtcdVersion version) {
    return StatusResponse.newBuilder()
        .setHeader(header)
        .setVersion(version.toString())
        .setLeader(leader)
        .setRaftTerm(2)
        .setRaftIndex(10)
        .setRaftAppliedIndex(10)
        .setDbSize(1 << 20)
        .setDbSizeInUse(1 << 20)
        .build();
  }

  private static void reply(HttpServerResponse response, Message message) {
    byte[] bytes = message.toByteArray();
    response
        .putHeader("content-type", "application/grpc")
        .putTrailer("grpc-status", "0")
        .end(Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes));
  }

  private static void refuse(HttpServerResponse response, String reason) {
    response
        .putHeader("content-type", "application/grpc")
        .putHeader("grpc-status", "9")
        .putHeader("grpc-message", reason)
        .end();
  }
}
