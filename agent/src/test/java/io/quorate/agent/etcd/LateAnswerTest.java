package io.quorate.agent.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.common.error.Problem;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Keys;
import io.quorate.common.testing.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A single question to a member takes longer than an election, as if the machine had stood still.
 */
class LateAnswerTest {
  private static final int SECONDS = 7;

  private final AtomicInteger questions = new AtomicInteger();

  private final MemoryHost host = new MemoryHost(InstantSource.system());
  private final Layout layout = Layout.under(Path.of("/q"));
  private MemberConfig member;

  @BeforeEach
  void makeCertificates() throws IOException {
    Release release = new Release(new EtcdVersion(3, 5, 16), "amd64", "0".repeat(64), 1);
    member = TestMembers.one("c1", "m1", Path.of("/data"), release, Ports.free(), Ports.free());
    new MemberCertificates(
            host,
            layout,
            new TestSigner(InstantSource.system(), "127.0.0.1"),
            InstantSource.system())
        .make(member);
  }

  /** Otherwise the member could be stopped, although it serves. */
  @Test
  void theMemberIsAskedAgain() throws IOException {
    HttpsServer server = etcd();
    server.createContext("/v3/kv/range", this::answer);
    server.start();
    try {
      EtcdGatewayClient client = new EtcdGatewayClient(host, layout, any -> Optional.empty());
      String refusal = client.stopWouldCostQuorum(member, 3600).orElseThrow().sentence();
      assertTrue(refusal.contains("could lose its quorum"), refusal);
      assertEquals(2, questions.get());
    } finally {
      server.stop(0);
    }
  }

  /** Whoever can add a member could otherwise stop all work on the host. */
  @Test
  void anotherMemberThatAnswersForeverIsLeftAlone() throws IOException {
    HttpsServer server = etcd();
    try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + other.getLocalPort();
      Thread.ofVirtual().start(() -> answerForever(other));
      answerWith(server, "/v3/maintenance/status", "{'header':{'cluster_id':'1','member_id':'1'}}");
      answerWith(server, "/v3/kv/range", "{}");
      answerWith(
          server,
          "/v3/cluster/member/list",
          "{'members':[{'ID':'1','name':'m1'},{'ID':'2','name':'m2','clientURLs':['%s']}]}"
              .formatted(url));
      server.start();
      EtcdGatewayClient client =
          new EtcdGatewayClient(host, layout, any -> Optional.empty(), Duration.ofSeconds(1));
      MemberConfig inHttpCluster = member.withHttp(new Http(false, true, false));
      Problem refusal =
          assertTimeoutPreemptively(
              Duration.ofSeconds(30),
              () -> client.stopWouldCostQuorum(inHttpCluster, 3600).orElseThrow());
      assertTrue(refusal.sentence().contains("0 serve without it"), refusal::toString);
    } finally {
      server.stop(0);
    }
  }

  private static void answerWith(HttpsServer server, String path, String json) {
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  private static void answerForever(ServerSocket server) {
    try (Socket client = server.accept()) {
      while (true) {
        client.getOutputStream().write('H');
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    } catch (IOException e) {
      // The client has gone.
    }
  }

  private HttpsServer etcd() throws IOException {
    Path tls = layout.tls(member.id().cluster());
    HttpsServer server =
        HttpsServer.create(
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), member.endpoints().clientPort()),
            0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(
            TlsContexts.trustingAuthorities(
                Certificates.fromPem(host.text(tls.resolve("client-ca.crt")).orElseThrow()),
                Keys.privateFromPem(host.text(tls.resolve("server.key")).orElseThrow()),
                Certificates.fromPem(host.text(tls.resolve("server.crt")).orElseThrow()))));
    return server;
  }

  /**
   * No read may be shorter than the client's deadline for one read, so a byte comes each second.
   */
  private void answer(HttpExchange exchange) throws IOException {
    boolean isFirst = questions.incrementAndGet() == 1;
    exchange.sendResponseHeaders(isFirst ? 503 : 200, 0);
    try (OutputStream body = exchange.getResponseBody()) {
      for (int second = 0; isFirst && second < SECONDS; second++) {
        body.write(' ');
        body.flush();
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
      body.write('{');
      body.write('}');
    }
  }
}
