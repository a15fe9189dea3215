package io.quorate.coordinator.session;

import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Credentials;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.pki.Authorities;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the coordinator's server certificate, and renews it while the coordinator runs.
 *
 * <ol>
 *   <li>It asks {@link Authorities} for the certificate every hour. They return the stored
 *       certificate if it is valid for at least another month, and otherwise a new one.
 *   <li>New connections use the new certificate. Open connections continue, so the renewal does not
 *       interrupt any stream or request.
 *   <li>If the renewal fails, it is tried again an hour later. A month is enough time for many
 *       attempts.
 * </ol>
 */
public final class ServerCertificate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);
  private static final Duration LOOK = Duration.ofHours(1);

  private final Vertx vertx;
  private final Authorities authorities;
  private final List<String> names;
  private volatile Credentials shown;
  private volatile List<X509Certificate> trusted;
  private volatile long timer = -1;

  /** Reads or creates the certificate. Blocks. */
  public ServerCertificate(Vertx vertx, Authorities authorities, List<String> names) {
    this.vertx = vertx;
    this.authorities = authorities;
    this.names = List.copyOf(names);
    this.shown = authorities.coordinator(names);
    this.trusted = authorities.clientAuthorities();
  }

  /** The TLS options for a new server. */
  public HttpServerOptions options() {
    return TlsOptions.server(shown, trusted);
  }

  /** Renews the certificate of this server when necessary, until {@link #close}. */
  public void renewRegularly(HttpServer server) {
    timer = vertx.setPeriodic(LOOK.toMillis(), tick -> look(server));
  }

  /** Like {@link #update}, but does not block. */
  public Future<Boolean> look(HttpServer server) {
    return vertx
        .executeBlocking(() -> update(server))
        .map(Boolean.TRUE::equals)
        .onFailure(
            e -> {
              String why =
                  e instanceof QuorateException refused
                      ? refused.problem().sentence()
                      : String.valueOf(e.getMessage());
              LOG.warn("the server certificate could not be renewed yet: {}", why);
            });
  }

  /**
   * Gives the server the present certificate and authorities. Returns whether they have changed.
   * Blocks.
   */
  public synchronized boolean update(HttpServer server) {
    Credentials fresh = authorities.coordinator(names);
    List<X509Certificate> forClients = authorities.clientAuthorities();
    if (fresh.certificate().equals(shown.certificate()) && forClients.equals(trusted)) {
      return false;
    }
    server
        .updateSSLOptions(TlsOptions.renewed(fresh, forClients))
        .toCompletionStage()
        .toCompletableFuture()
        .join();
    shown = fresh;
    trusted = forClients;
    LOG.info(
        "the server's certificates have changed; its own is valid until {}",
        fresh.certificate().getNotAfter().toInstant());
    return true;
  }

  @Override
  public void close() {
    vertx.cancelTimer(timer);
  }
}
