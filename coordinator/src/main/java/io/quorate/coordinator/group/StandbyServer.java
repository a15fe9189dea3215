package io.quorate.coordinator.group;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.edge.Connections;
import io.quorate.coordinator.store.StoreKey;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Listens while this coordinator is not active. It sends clients to the active one, and serves its
 * copies of files.
 */
public final class StandbyServer implements AutoCloseable {
  private static final int IDLE_SECONDS = 300;

  private final Connections connections = new Connections();
  private final Vertx vertx = Vertx.builder().withTransport(connections.transport()).build();

  public StandbyServer(
      HttpServerOptions options,
      LocalFiles files,
      StoreKey key,
      Supplier<Redirection> redirection) {
    FileServer fileServer = new FileServer(vertx, files, key);
    HttpServer server =
        vertx
            .createHttpServer(options.setIdleTimeout(IDLE_SECONDS))
            .requestHandler(
                connections.limit(
                    request -> {
                      if (fileServer.isFromCoordinator(request)) {
                        fileServer.handle(request);
                      } else {
                        redirection.get().refuse(request);
                      }
                    }));
    try {
      server.listen().toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      close();
      throw new QuorateException(
          Problem.of(
              Code.Q1301,
              "cannot listen on %s:%d: %s"
                  .formatted(options.getHost(), options.getPort(), e.getMessage()),
              "--listen ADDRESS:PORT"),
          e);
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
