package io.quorate.coordinator.group;

import io.quorate.common.pki.Pin;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.edge.PeerCertificates;
import io.quorate.coordinator.store.StoreKey;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the active coordinator list, fetch, add and delete the files of a coordinator on standby.
 * The caller needs a client certificate, and must show that it has the key of the store. Agents and
 * operators never get that key.
 */
record FileServer(Vertx vertx, LocalFiles files, StoreKey key) {
  static final String PROOF = "quorate-proof";
  private static final Logger LOG = LoggerFactory.getLogger(FileServer.class);

  /** The proof only works together with this certificate, so whoever sees it cannot use it. */
  static String proof(StoreKey key, X509Certificate client) {
    return key.encrypt(PROOF + Pin.of(client).text(), "");
  }

  boolean isFromCoordinator(HttpServerRequest request) {
    String proof = request.getHeader(PROOF);
    return proof != null
        && PeerCertificates.of(request.connection()).stream()
            .limit(1)
            .anyMatch(client -> key.decrypt(PROOF + Pin.of(client).text(), proof).isPresent());
  }

  void handle(HttpServerRequest request) {
    answer(request)
        .onFailure(
            failure -> {
              LOG.warn(
                  "a request of the active coordinator for a file failed: {}", failure.toString());
              request.connection().close();
            });
  }

  private Future<Void> answer(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    for (FileKind kind : FileKind.values()) {
      if (path.equals(kind.path())) {
        return vertx
            .executeBlocking(() -> String.join("\n", kind.in(files).digests()), false)
            .compose(list -> request.response().end(list));
      }
      if (path.matches(kind.path() + "[0-9a-f]{64}")) {
        return answer(request, kind.in(files), path.substring(kind.path().length()));
      }
    }
    return request.response().setStatusCode(404).end();
  }

  private Future<Void> answer(HttpServerRequest request, BlobStore blobs, String sha256) {
    HttpServerResponse response = request.response();
    return switch (request.method().name()) {
      case "GET" ->
          vertx
              .executeBlocking(() -> blobs.path(sha256), false)
              .compose(
                  file ->
                      file.isPresent()
                          ? response.sendFile(file.get().toString())
                          : response.setStatusCode(404).end());
      case "PUT" ->
          FileReceiver.receive(
                  vertx, request, request.getHeader(HttpHeaders.CONTENT_LENGTH), blobs, sha256)
              .compose(stored -> response.end());
      case "DELETE" ->
          vertx
              .executeBlocking(Executors.callable(() -> blobs.remove(sha256)), false)
              .compose(removed -> response.end());
      default -> response.setStatusCode(405).end();
    };
  }
}
