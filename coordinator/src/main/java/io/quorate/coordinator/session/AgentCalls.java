package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.wire.GrpcProblems;
import io.quorate.common.wire.Protocol;
import io.quorate.coordinator.edge.Allowance;
import io.quorate.coordinator.edge.PeerCertificates;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.ClientIdentity;
import io.quorate.coordinator.pki.TrustedSets;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.WireFormat;
import io.vertx.grpc.server.GrpcProtocol;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.security.auth.x500.X500Principal;

/**
 * Decides who may call each method of the agents' interface, and how much a caller may use.
 *
 * <ol>
 *   <li>Everybody may call Join ({@link #anyone}). Only agents may call the other methods ({@link
 *       #agents}). There is no other way to add a method, and a method that was not added answers
 *       UNIMPLEMENTED.
 *   <li>A caller without a certificate gets UNAUTHENTICATED. A caller gets PERMISSION_DENIED if its
 *       certificate does not belong to an agent, or is not accepted now. If the store does not know
 *       the host, the answer is NOT_FOUND. These refusals of a certificate are recorded in the
 *       audit trail.
 *   <li>The number of calls of each {@link Kind} that a caller can have open at the same time is
 *       limited. Further calls get RESOURCE_EXHAUSTED. Calls are counted by the subject of the
 *       certificate, so a renewed certificate does not give a host more calls.
 *   <li>The messages of a call are read only after these checks. Their size is limited by kind,
 *       because a message that is never finished stays in memory.
 *   <li>Compressed messages are refused, because a small one could expand to any size.
 * </ol>
 */
final class AgentCalls implements Handler<HttpServerRequest>, AutoCloseable {
  private static final int SMALL = 16 * 1024;

  /** The kinds of calls. Each kind has its own limits. */
  enum Kind {
    /** One request message and one reply. */
    QUESTION(32, SMALL),
    /** An agent needs one session. While it reconnects, older sessions may not have ended yet. */
    SESSION(4, Protocol.LARGEST_MESSAGE),
    DOWNLOAD(8, SMALL),
    UPLOAD(8, Protocol.CHUNK + SMALL),
    TUNNEL(32, 4 * SMALL);

    private final int atOnce;
    private final int largestMessage;

    Kind(int atOnce, int largestMessage) {
      this.atOnce = atOnce;
      this.largestMessage = largestMessage;
    }
  }

  /**
   * The gRPC server and the limit for one kind of calls. The largest message size is a setting of
   * the server, so each kind needs its own server.
   */
  private record LimitedServer(GrpcServer server, Allowance<X500Principal> allowance) {}

  private record Method(String name, Kind kind, boolean forAgents) {}

  private final Vertx vertx;
  private final Authorities authorities;
  private final AgentIdentities identities;
  private final SessionRecorder notes;
  private final WorkerExecutor workers;
  private final WorkerExecutor joins;
  private final Map<String, Method> methods = new HashMap<>();
  private final Map<Kind, LimitedServer> lanes = new EnumMap<>(Kind.class);

  AgentCalls(
      Vertx vertx, Authorities authorities, AgentIdentities identities, SessionRecorder notes) {
    this.vertx = vertx;
    this.authorities = authorities;
    this.identities = identities;
    this.notes = notes;
    this.workers = vertx.createSharedWorkerExecutor("agents", 20);
    // Joins have their own threads, so that many joining hosts do not delay the agents.
    this.joins = vertx.createSharedWorkerExecutor("joins", 4);
    for (Kind kind : Kind.values()) {
      GrpcServerOptions options =
          new GrpcServerOptions()
              .setMaxMessageSize(kind.largestMessage)
              .removeEnabledProtocol(GrpcProtocol.WEB)
              .removeEnabledProtocol(GrpcProtocol.WEB_TEXT)
              .removeEnabledProtocol(GrpcProtocol.TRANSCODING);
      lanes.put(
          kind,
          new LimitedServer(
              GrpcServer.server(vertx, options), new Allowance<>(kind.atOnce, Long.MAX_VALUE)));
    }
  }

  /** Adds a method that everybody may call. The handler gets the caller's address. */
  <Q, R> void anyone(
      Kind kind, ServiceMethod<Q, R> method, BiConsumer<String, Call<Q, R>> handler) {
    bind(
        kind,
        method,
        false,
        request ->
            handler.accept(address(request.connection()), new Call<>(vertx, joins, request)));
  }

  /** Adds a method that only agents may call. */
  <Q, R> void agents(
      Kind kind, ServiceMethod<Q, R> method, BiConsumer<Call.Caller, Call<Q, R>> handler) {
    bind(
        kind,
        method,
        true,
        request -> {
          X509Certificate certificate = certificate(request.connection()).orElseThrow();
          handler.accept(
              new Call.Caller(
                  agent(certificate).host(), address(request.connection()), certificate),
              new Call<>(vertx, workers, request));
        });
  }

  private <Q, R> void bind(
      Kind kind,
      ServiceMethod<Q, R> method,
      boolean forAgents,
      Handler<GrpcServerRequest<Q, R>> handler) {
    methods.put("/" + method.fullMethodName(), new Method(method.methodName(), kind, forAgents));
    lane(kind)
        .server()
        .callHandler(
            method,
            request -> {
              request.pause();
              String encoding = request.encoding();
              if (request.format() == WireFormat.PROTOBUF
                  && (encoding == null || encoding.equals("identity"))) {
                handler.handle(request);
              } else {
                new Call<>(vertx, workers, request)
                    .refuse(
                        GrpcStatus.UNIMPLEMENTED,
                        Problem.of(Code.Q1306, "only plain protobuf is spoken here"));
              }
            });
  }

  private LimitedServer lane(Kind kind) {
    return java.util.Objects.requireNonNull(lanes.get(kind));
  }

  @Override
  public void handle(HttpServerRequest request) {
    Method method = methods.get(request.path());
    if (method == null) {
      lane(Kind.QUESTION).server().handle(request); // answers UNIMPLEMENTED
      return;
    }
    LimitedServer lane = lane(method.kind());
    Optional<X509Certificate> certificate = certificate(request.connection());
    if (certificate.isEmpty()) {
      // Calls without a certificate are not counted here. The server limits the connections of such
      // clients, and the requests on each connection.
      if (method.forAgents()) {
        refuse(
            request,
            GrpcStatus.UNAUTHENTICATED,
            Problem.of(Code.Q1302, "this needs the certificate of an agent")
                .withRemedy("join first: quorate host token --host NAME"));
      } else {
        lane.server().handle(request);
      }
      return;
    }
    X500Principal caller = certificate.get().getSubjectX500Principal();
    if (!lane.allowance().take(caller, 1)) {
      refuse(
          request,
          GrpcStatus.RESOURCE_EXHAUSTED,
          Problem.of(
                  Code.Q1316,
                  "%s already has %d calls like %s open"
                      .formatted(caller.getName(), method.kind().atOnce, method.name()))
              .withRemedy("wait until some of them have ended"));
      return;
    }
    // Called when both sides have ended the call. So a call that the client keeps open counts.
    request.response().closeHandler(closed -> lane.allowance().giveBack(caller, 1));
    if (method.forAgents()) {
      admit(method, certificate.get(), lane, request);
    } else {
      lane.server().handle(request);
    }
  }

  private void admit(
      Method method, X509Certificate certificate, LimitedServer lane, HttpServerRequest request) {
    request.pause();
    String address = address(request.connection());
    workers
        .executeBlocking(() -> admit(method.name(), certificate, address), false)
        .onSuccess(
            host -> {
              // The caller may have disconnected in the meantime.
              if (!request.response().closed()) {
                lane.server().handle(request);
                request.resume();
              }
            })
        .onFailure(
            failure -> {
              Problem problem = GrpcProblems.problem(failure);
              refuse(request, GrpcProblems.status(problem.code()), problem);
            });
  }

  private HostName admit(String method, X509Certificate certificate, String address) {
    try {
      return identities.admit(agent(certificate), certificate);
    } catch (QuorateException refusal) {
      String subject = certificate.getSubjectX500Principal().getName();
      notes.refused(subject + " from " + address, method, subject, refusal.problem());
      throw refusal;
    }
  }

  private ClientIdentity.Agent agent(X509Certificate certificate) {
    Optional<ClientIdentity> holder = authorities.holder(certificate);
    if (holder.isPresent() && holder.get() instanceof ClientIdentity.Agent agent) {
      return agent;
    }
    if (!authorities.sets().trusted().contains(TrustedSets.in(certificate).signer())) {
      throw SessionCertificate.AUTHORITY_REMOVED
          .asException(); // the connection is older than the removal
    }
    throw Problem.of(Code.Q1207, "this certificate is not an agent's").asException();
  }

  /**
   * Refuses a call without reading its messages. Also ends the caller's side of the call, so that
   * the caller cannot keep it open.
   */
  private static void refuse(HttpServerRequest request, GrpcStatus status, Problem problem) {
    HttpServerResponse response = request.response();
    if (!response.closed()) {
      GrpcProblems.refuse(response, status, problem).onSuccess(sent -> response.reset(0));
    }
  }

  private static String address(HttpConnection connection) {
    SocketAddress remote = connection.remoteAddress();
    String address = remote == null ? null : remote.hostAddress();
    return address == null ? "unknown" : address;
  }

  private static Optional<X509Certificate> certificate(HttpConnection connection) {
    return PeerCertificates.of(connection).stream().findFirst();
  }

  @Override
  public void close() {
    workers.close();
    joins.close();
  }
}
