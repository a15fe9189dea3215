package io.quorate.coordinator.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.pki.Authorities;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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
  @TempDir private Path folder;

  /** A server whose strangers have so much time. */
  private record Server(Vertx vertx, int port) implements AutoCloseable {
    static Server start(Path folder, Duration lifetime) throws Exception {
      Authorities authorities = Authorities.open(folder.resolve("pki"), InstantSource.system());
      Vertx vertx =
          Vertx.builder().withTransport(new Connections(lifetime, lifetime).transport()).build();
      HttpServer server =
          vertx
              .createHttpServer(
                  TlsOptions.server(
                      authorities.coordinator(List.of("127.0.0.1")),
                      authorities.clientAuthorities()))
              .requestHandler(request -> request.response().end());
      return new Server(vertx, server.listen(0, "127.0.0.1").await().actualPort());
    }

    Socket connect(String from) throws IOException {
      Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(from), 0);
      socket.setSoTimeout(1);
      return socket;
    }

    @Override
    public void close() {
      vertx.close().await();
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

  /** An idle timeout would not see it. */
  @Test
  void whoSendsAByteNowAndThenIsClosedAsWell() throws Exception {
    long begin = System.nanoTime();
    try (Server server = Server.start(folder, Duration.ofSeconds(1));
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
  void newConnectionsReplaceSilentOnesButNotAHandshakeThatWasAnswered() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try (Server server = Server.start(folder, Duration.ofMinutes(5));
        Socket slow = server.connect("127.0.0.1")) {
      slow.getOutputStream().write(clientHello());
      slow.setSoTimeout(60_000);
      assertTrue(slow.getInputStream().read() >= 0);
      slow.setSoTimeout(1);
      do {
        silent.add(server.connect("127.0.0.1"));
      } while (isOpen(silent.getFirst()));
      assertThrows(SocketTimeoutException.class, () -> slow.getInputStream().readAllBytes());
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }

  private static byte[] clientHello() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  @Test
  void anAddressGivesWayToOthersWithFewerConnections() throws Exception {
    List<Socket> many = new ArrayList<>();
    List<Socket> few = new ArrayList<>();
    try (Server server = Server.start(folder, Duration.ofMinutes(5))) {
      for (int i = 0; i < Connections.STRANGERS; i++) {
        many.add(server.connect("127.0.0.2"));
      }
      for (int i = 0; i < 10; i++) {
        few.add(server.connect("127.0.0.3"));
      }
      while (many.stream().filter(ConnectionsTest::isOpen).count()
          > Connections.STRANGERS - few.size()) {
        Thread.onSpinWait();
      }
      assertEquals(few.size(), few.stream().filter(ConnectionsTest::isOpen).count());
    } finally {
      for (Socket each : many) {
        each.close();
      }
      for (Socket each : few) {
        each.close();
      }
    }
  }
}
