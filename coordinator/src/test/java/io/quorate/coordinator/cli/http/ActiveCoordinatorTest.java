package io.quorate.coordinator.cli.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Credentials;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.pki.Authorities;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two coordinators that die after they have received a request. */
class ActiveCoordinatorTest {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  @ParameterizedTest
  @CsvSource({"GET, 2", "POST, 1"})
  void onlyARequestThatChangesNothingIsSentAgain(
      String method, int expected, @TempDir Path folder) {
    Authorities authorities = Authorities.open(folder, InstantSource.system());
    Credentials own = authorities.forOtherCoordinators();
    AtomicInteger received = new AtomicInteger();
    Vertx vertx = Vertx.vertx();
    try {
      Supplier<String> server =
          () ->
              "127.0.0.1:"
                  + vertx
                      .createHttpServer(
                          TlsOptions.server(
                              authorities.coordinator(List.of("127.0.0.1")),
                              authorities.clientAuthorities()))
                      .requestHandler(
                          request -> {
                            received.incrementAndGet();
                            request.connection().close();
                          })
                      .listen(0, "127.0.0.1")
                      .await()
                      .actualPort();
      ActiveCoordinator client =
          new ActiveCoordinator(
              new KnownCoordinators(server.get() + "," + server.get(), Optional.empty()),
              Tls.of(authorities.coordinatorAuthorities(), own.chain(), own.key()),
              notice -> {});
      assertThrows(
          QuorateException.class,
          () -> client.send(one -> one.send(method, "/", Optional.empty(), DEADLINE), DEADLINE));
      assertEquals(expected, received.get());
      assertEquals(method.equals("POST"), client.mayHaveChanged());
    } finally {
      vertx.close().await();
    }
  }
}
