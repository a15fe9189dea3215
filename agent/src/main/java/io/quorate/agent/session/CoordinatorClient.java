package io.quorate.agent.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Credentials;
import io.quorate.common.tls.PinnedTrust;
import io.quorate.common.tls.TlsOptions;
import io.quorate.common.wire.GrpcProblems;
import io.quorate.common.wire.Protocol;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Calls coordinators with one identity. Bulk transfers have their own connection, so that a
 * transfer that waits for a slow disk does not delay the session.
 */
final class CoordinatorClient implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * How many bytes of a bulk transfer may be sent before the receiver confirms them. The default of
   * HTTP/2 is 64 KiB. With this default, the sender waits for an answer after each piece. Between
   * machines that are far apart or busy, these waits are most of the time of a download.
   */
  private static final int WINDOW = 1 << 20;

  private final GrpcClient control;
  private final Supplier<GrpcClient> newBulk;
  private Optional<GrpcClient> bulk = Optional.empty();

  CoordinatorClient(Vertx vertx, Optional<Credentials> own, TrustOptions trust) {
    this.control = client(vertx, TlsOptions.client(own, trust));
    this.newBulk = () -> client(vertx, withLargeWindows(TlsOptions.client(own, trust)));
  }

  private static HttpClientOptions withLargeWindows(HttpClientOptions options) {
    options.getInitialSettings().setInitialWindowSize(WINDOW);
    return options.setHttp2ConnectionWindowSize(2 * WINDOW);
  }

  private static GrpcClient client(Vertx vertx, HttpClientOptions options) {
    options.setTcpKeepAlive(true);
    return GrpcClient.client(
        vertx, new GrpcClientOptions().setMaxMessageSize(Protocol.LARGEST_MESSAGE), options);
  }

  /** Opens a call on the connection for the session and for short calls. */
  <Q, R> Future<GrpcClientRequest<Q, R>> open(Endpoint endpoint, ServiceMethod<R, Q> method) {
    return request(control, endpoint, method);
  }

  /** Opens a call on the connection for bulk transfers. */
  synchronized <Q, R> Future<GrpcClientRequest<Q, R>> openBulk(
      Endpoint endpoint, ServiceMethod<R, Q> method) {
    bulk = Optional.of(bulk.orElseGet(newBulk));
    return request(bulk.get(), endpoint, method);
  }

  <Q, R> Future<R> unary(Endpoint endpoint, ServiceMethod<R, Q> method, Q message) {
    return this.<Q, R>open(endpoint, method)
        .compose(
            request -> {
              request.timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
              return request.send(message);
            })
        .compose(CoordinatorClient::last)
        .recover(failure -> Future.failedFuture(explained(endpoint, failure)));
  }

  private static <Q, R> Future<GrpcClientRequest<Q, R>> request(
      GrpcClient client, Endpoint endpoint, ServiceMethod<R, Q> method) {
    return client.request(
        SocketAddress.inetSocketAddress(endpoint.port(), endpoint.host()), method);
  }

  /**
   * Returns the only message of a reply. If the coordinator has refused the call, fails with the
   * coordinator's problem.
   */
  static <Q, R> Future<R> last(GrpcClientResponse<Q, R> response) {
    return response
        .last()
        .recover(
            failure ->
                Future.failedFuture(
                    response.status() == GrpcStatus.OK
                        ? failure
                        : GrpcProblems.read(response).asException()));
  }

  /** A coordinator with too many handshakes closes a new connection without an answer. */
  static boolean isBusy(Throwable failure) {
    return failure instanceof SSLHandshakeException
        && failure.getCause() instanceof IOException cause
        && !(cause instanceof SSLException);
  }

  /** Converts the failure of a call to a problem that explains it to an operator. */
  static QuorateException explained(Endpoint endpoint, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof QuorateException refusal) {
        return refusal;
      }
      if (cause instanceof PinnedTrust.WrongPinException) {
        return new QuorateException(
            Problem.of(
                    Code.Q1205,
                    "the certificate authority of %s does not match the pin; the token was not sent"
                        .formatted(endpoint))
                .withRemedy("compare the pin with: quorate host token --host NAME"),
            failure);
      }
      if (cause instanceof CertPathBuilderException) {
        return new QuorateException(
            Problem.of(
                    Code.Q1217,
                    "this host does not know the certificate authority of %s; if it was replaced, the host must join again"
                        .formatted(endpoint))
                .withRemedy("quorate explain Q1217"),
            failure);
      }
      if (cause instanceof PinnedTrust.WrongTimeException) {
        return new QuorateException(
            Problem.of(Code.Q1209, String.valueOf(cause.getMessage()))
                .withRemedy("synchronise both clocks: timedatectl"),
            failure);
      }
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String detail = root.getMessage();
    return new QuorateException(
        Problem.of(
                Code.Q1401,
                "no coordinator at %s: %s"
                    .formatted(endpoint, detail == null ? root.getClass().getSimpleName() : detail))
            .withRemedy("check that the coordinator runs there and that this host can reach it"),
        failure);
  }

  @Override
  public synchronized void close() {
    control.close();
    bulk.ifPresent(GrpcClient::close);
  }
}
