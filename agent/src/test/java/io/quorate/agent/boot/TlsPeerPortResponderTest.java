package io.quorate.agent.boot;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.boot.ConnectionLimiter.Limits;
import io.quorate.agent.boot.Membership.ListedMember;
import io.quorate.agent.etcd.EtcdGatewayClient;
import io.quorate.agent.etcd.MemberCertificates;
import io.quorate.agent.etcd.MemberHttpsClient;
import io.quorate.agent.etcd.MemberHttpsClient.Use;
import io.quorate.agent.etcd.TestMembers;
import io.quorate.agent.etcd.TestSigner;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.host.SetClock;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import io.quorate.common.testing.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Somebody without a certificate, or with one, keeps connections open at a waiting member. */
class TlsPeerPortResponderTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Nobody else listens there, so that a free port stays free. */
  private static final String HERE = "127.81.0.1";

  private static final Membership LIST =
      new Membership(
          "c1", List.of(new ListedMember("1", "m1", false, List.of("https://a:2380"), List.of())));

  private final List<Socket> strangers = new ArrayList<>();
  private TlsPeers peers;
  private MemberHttpsClient http;
  private MemberConfig member;
  private SSLContext context;
  private TlsPeerPortResponder door;

  @BeforeEach
  void open() throws IOException {
    SetClock clock = new SetClock(Instant.now());
    MemoryHost host = new MemoryHost(clock);
    Layout layout = Layout.under(Path.of("/q"));
    member = memberAt(Ports.free());
    new MemberCertificates(host, layout, new TestSigner(clock, HERE), clock).make(member);
    http = new MemberHttpsClient(host, layout);
    peers =
        new TlsPeers(host, layout, new EtcdGatewayClient(host, layout, any -> Optional.empty()));
    context = http.context(member.id().cluster(), Use.PEER);
    door = TlsPeerPortResponder.open(context, member, () -> LIST);
  }

  @AfterEach
  void close() throws IOException {
    door.close();
    for (Socket stranger : strangers) {
      stranger.close();
    }
  }

  @Test
  void idleConnectionsKeepNoPeerOut() throws IOException {
    for (int address = 2; address < 12; address++) {
      for (int n = 0; n < 30; n++) {
        connect("127.81.0." + address);
      }
    }
    asksSuccessfully();
  }

  /** A stranger may have an account on the host of a peer. */
  @Test
  void idleConnectionsFromThePeersOwnAddressDoNotEither() throws IOException {
    for (int n = 0; n < 100; n++) {
      connect("127.0.0.1");
    }
    asksSuccessfully();
  }

  @Test
  void aHandshakeThatDoesNotEndIsCutOff() throws IOException {
    reopen(new Limits(Duration.ofMillis(300), Duration.ofMinutes(1), 16, 256));
    Socket stranger = connect("127.0.0.1");
    stranger.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
    assertTimeoutPreemptively(
        PATIENCE, () -> assertEquals(-1, stranger.getInputStream().read(), "it is closed"));
  }

  /** It is never idle, and each line is short. */
  @Test
  void aRequestThatDoesNotEndIsCutOff() throws IOException {
    reopen(new Limits(PATIENCE, Duration.ofMillis(300), 16, 256));
    SSLSocket peer = shakeHands();
    byte[] header = "a: b\r\n".getBytes(US_ASCII);
    assertTimeoutPreemptively(
        PATIENCE,
        () ->
            assertThrows(
                IOException.class,
                () -> {
                  while (true) {
                    peer.getOutputStream().write(header);
                  }
                }));
  }

  /** As peers do whose etcd runs. */
  @Test
  void onePeerAsksManyTimesOnOneConnection() throws IOException {
    SSLSocket peer = shakeHands();
    peer.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
    byte[] request = "GET /raft HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII);
    for (int n = 0; n < 3; n++) {
      peer.getOutputStream().write(request);
      StringBuilder answer = new StringBuilder();
      while (!answer.toString().endsWith("etcd does not run here yet\n")) {
        answer.append((char) peer.getInputStream().read());
      }
      assertTrue(answer.toString().startsWith("HTTP/1.1 503 "), answer::toString);
    }
  }

  @Test
  void itSpeaksHttpOnlyIfTheMembersDo() throws IOException {
    String url = "http://%s:%d".formatted(HERE, member.endpoints().peerPort());
    MemberConfig unsecured = member.withHttp(new Http(true, false, false));
    assertThrows(IOException.class, () -> http.getAsPeer(unsecured, url + TlsPeers.OF_AGENT));

    member = memberAt(Ports.free()).withHttp(unsecured.endpoints().http().orElseThrow());
    door.close();
    door = TlsPeerPortResponder.open(context, member, () -> LIST);
    asksSuccessfully();
    assertTrue(member.endpoints().peerUrl().startsWith("http:"));
  }

  /** The cluster knows the new URL of a member before this one restarts with https. */
  @Test
  void aMemberIsAlsoAskedWithTheProtocolThatItsUrlDoesNotSay() throws IOException {
    Http unsecured = new Http(true, false, false);
    member = memberAt(Ports.free()).withHttp(unsecured);
    door.close();
    door = TlsPeerPortResponder.open(context, member, () -> LIST);
    String listed = "https://%s:%d".formatted(HERE, member.endpoints().peerPort());
    Membership known =
        new Membership(
            "c1", List.of(new ListedMember("1", "m1", false, List.of(listed), List.of())));
    MemberConfig asking = memberAt(Ports.free());
    assertEquals(Set.of(), peers.ask(asking, known).keySet());
    Http none = Http.NONE;
    assertEquals(Set.of(listed), peers.ask(asking.withHttp(none), known).keySet());
  }

  /** Somebody could answer in the place of a member. */
  @Test
  void noRequestWithoutTlsIsSentInAClusterThatUsesTls() {
    String url = "http://%s:%d".formatted(HERE, member.endpoints().peerPort());
    IOException refused =
        assertThrows(IOException.class, () -> http.getAsPeer(member, url + TlsPeers.OF_AGENT));
    assertTrue(String.valueOf(refused.getMessage()).contains("is not https"), refused::toString);
  }

  private SSLSocket shakeHands() throws IOException {
    Socket plain = connect("127.0.0.1");
    SSLSocket peer =
        (SSLSocket) context.getSocketFactory().createSocket(plain, HERE, plain.getPort(), true);
    peer.startHandshake();
    return peer;
  }

  private static MemberConfig memberAt(int port) {
    Release release = new Release(EtcdVersion.parse("3.5.30"), "amd64", "0".repeat(64), 1);
    return TestMembers.one("c1", "m1", Path.of("/data"), release, 2379, port)
        .withEndpoints(new MemberConfig.Endpoints(HERE, 2379, port));
  }

  /**
   * Opens it at another port. The old port can be taken for a moment: a process that another test
   * is just starting still has copies of the sockets of this process.
   */
  private void reopen(Limits limits) throws IOException {
    door.close();
    member = memberAt(Ports.free());
    door = TlsPeerPortResponder.open(context, member, () -> LIST, limits);
  }

  private Socket connect(String from) throws IOException {
    Socket stranger = new Socket();
    strangers.add(stranger);
    stranger.bind(new InetSocketAddress(from, 0));
    stranger.connect(new InetSocketAddress(HERE, member.endpoints().peerPort()), 5000);
    return stranger;
  }

  private void asksSuccessfully() throws IOException {
    MemberHttpsClient.Reply reply =
        http.getAsPeer(member, member.endpoints().peerUrl() + TlsPeers.OF_AGENT);
    assertEquals(LIST, Membership.fromJson(reply.clusterId(), reply.body()));
  }
}
