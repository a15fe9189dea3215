package io.quorate.coordinator.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.edge.Connections.Limits;
import io.quorate.coordinator.pki.Authorities;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to connections of clients that do not show a certificate. */
class ConnectionsTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Duration SHORT = Duration.ofSeconds(1);

  private static final byte[] CLIENT_HELLO = clientHello();

  @TempDir private Path folder;

  private record Server(Vertx vertx, int port, List<Socket> clients) implements AutoCloseable {
    static Server start(Path folder, Limits limits) throws Exception {
      Authorities authorities = Authorities.open(folder.resolve("pki"), InstantSource.system());
      Vertx vertx = Vertx.builder().withTransport(new Connections(limits).transport()).build();
      HttpServer server =
          vertx
              .createHttpServer(
                  TlsOptions.server(
                      authorities.coordinator(List.of("127.0.0.1")),
                      authorities.clientAuthorities()))
              .requestHandler(request -> request.response().end());
      return new Server(
          vertx, server.listen(0, "127.0.0.1").await().actualPort(), new ArrayList<>());
    }

    Socket connect(String from) throws IOException {
      Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(from), 0);
      socket.setSoTimeout(1);
      clients.add(socket);
      return socket;
    }

    Socket beginHandshake(String from) throws IOException {
      Socket socket = connect(from);
      socket.getOutputStream().write(CLIENT_HELLO);
      return socket;
    }

    /** An attacker with many addresses begins a handshake in each place, and completes none. */
    List<Socket> takeAllPlaces() throws IOException {
      List<Socket> all = new ArrayList<>();
      for (int i = 0; i < Connections.STRANGERS; i++) {
        all.add(beginHandshake("127.1.%d.1".formatted(i)));
        assertTrue(isAnswered(all.getLast()));
      }
      return all;
    }

    @Override
    public void close() throws IOException {
      vertx.close().await();
      for (Socket each : clients) {
        each.close();
      }
    }
  }

  private static byte[] clientHello() {
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      return Arrays.copyOf(hello.array(), hello.position());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isOpen(Socket socket) {
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException e) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Waits until the server answers or closes the connection. */
  private static boolean isAnswered(Socket socket) throws IOException {
    socket.setSoTimeout(60_000);
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketException reset) {
      return false;
    }
  }

  /** An idle timeout would not see it. */
  @Test
  void whoSendsAByteNowAndThenIsClosedAsWell() throws Exception {
    long begin = System.nanoTime();
    try (Server server = Server.start(folder, new Limits(SHORT, LONG, 1, LONG));
        Socket socket = server.connect("127.0.0.1")) {
      // A TLS record that announces 16 KiB.
      socket.getOutputStream().write(new byte[] {22, 3, 1, 64, 0});
      while (isOpen(socket)) {
        assertTrue(System.nanoTime() - begin < Duration.ofSeconds(60).toNanos(), "still open");
        try {
          socket.getOutputStream().write(1);
        } catch (IOException e) {
          break; // closed in the meantime
        }
        Thread.sleep(20);
      }
    }
  }

  @Test
  void aConnectionWaitsForAPlaceUnlessTheLineIsFull() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, LONG, 1, LONG))) {
      List<Socket> slow = server.takeAllPlaces();
      Socket waiting = server.beginHandshake("127.0.0.2");
      assertFalse(isAnswered(server.connect("127.0.0.3")));
      assertEquals(0, waiting.getInputStream().available());

      slow.getFirst().close();
      assertTrue(isAnswered(waiting));
    }
  }

  @Test
  void anAddressThatFillsTheLineDoesNotGetAllPlaces() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, LONG, 3, LONG))) {
      List<Socket> slow = server.takeAllPlaces();
      server.connect("127.0.0.2");
      server.connect("127.0.0.2");
      Socket last = server.beginHandshake("127.0.0.3");
      assertFalse(isAnswered(server.connect("127.0.0.2")));

      slow.get(0).close();
      slow.get(1).close();
      assertTrue(isAnswered(last));
    }
  }

  @Test
  void aConnectionThatHasWaitedTooLongIsClosed() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, LONG, 1, SHORT))) {
      server.takeAllPlaces();
      assertFalse(isAnswered(server.beginHandshake("127.0.0.2")));
    }
  }

  @Test
  void handshakesThatAreNeverCompletedKeepNobodyOut() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, SHORT, 1, LONG))) {
      server.takeAllPlaces();
      assertTrue(isAnswered(server.beginHandshake("127.0.0.2")));
    }
  }

  @Test
  void theLineEndsWithTheServer() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, LONG, 1, LONG))) {
      server.takeAllPlaces();
      Socket waiting = server.connect("127.0.0.2");
      assertFalse(isAnswered(server.connect("127.0.0.3")));
      server.vertx().close().await();
      assertFalse(isAnswered(waiting));
    }
  }

  @Test
  void anAddressThatFillsAllPlacesAndTheLineGivesWayToOthers() throws Exception {
    try (Server server = Server.start(folder, new Limits(LONG, LONG, 5, LONG))) {
      for (int i = 0; i < Connections.STRANGERS + 5; i++) {
        server.connect("127.0.0.2");
      }
      List<Socket> many = List.copyOf(server.clients());
      assertFalse(isAnswered(server.connect("127.0.0.2")));
      for (int i = 0; i < 10; i++) {
        assertTrue(isAnswered(server.beginHandshake("127.0.0.3")));
      }
      while (many.stream().filter(ConnectionsTest::isOpen).count() > many.size() - 10) {
        Thread.onSpinWait();
      }
    }
  }
}
