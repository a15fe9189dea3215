package io.quorate.agent.boot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.boot.ConnectionLimiter.LimitedConnection;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers at a member's peer port while its etcd does not run. A peer must prove with a certificate
 * that it belongs to the cluster. It can then ask which members this one knew before the boot.
 * Every other request gets the answer 503, and the connection stays open, because a peer whose etcd
 * runs asks many times a second. {@link ConnectionLimiter} prevents strangers from using up the
 * connections.
 *
 * <p>If the members use http among each other, this also answers without TLS, as etcd does. A peer
 * then proves nothing.
 */
final class TlsPeerPortResponder implements Peers.PeerPortResponder {
  private static final Logger LOG = LoggerFactory.getLogger(TlsPeerPortResponder.class);
  private static final int BACKLOG = 128;
  private static final int LONGEST_LINE = 8192;

  private final SSLContext context;
  private final boolean usesHttp;
  private final Supplier<Membership> known;
  private final ConnectionAcceptor reception;
  private final ConnectionLimiter guests;

  private TlsPeerPortResponder(
      ServerSocket server,
      SSLContext context,
      boolean usesHttp,
      Supplier<Membership> known,
      ConnectionLimiter.Limits limits) {
    this.context = context;
    this.usesHttp = usesHttp;
    this.known = known;
    this.guests = new ConnectionLimiter(limits);
    this.reception = new ConnectionAcceptor(server, ConnectionAcceptor.PAUSE, this::receive);
  }

  static TlsPeerPortResponder open(
      SSLContext context, MemberConfig member, Supplier<Membership> known) throws IOException {
    return open(context, member, known, ConnectionLimiter.Limits.USUAL);
  }

  static TlsPeerPortResponder open(
      SSLContext context,
      MemberConfig member,
      Supplier<Membership> known,
      ConnectionLimiter.Limits limits)
      throws IOException {
    MemberConfig.Endpoints endpoints = member.endpoints();
    boolean number = endpoints.address().contains(":") || endpoints.address().matches("[0-9.]+");
    ServerSocket server = new ServerSocket();
    server.setReuseAddress(true);
    try {
      server.bind(
          number
              ? new InetSocketAddress(
                  InetAddress.getByName(endpoints.address()), endpoints.peerPort())
              : new InetSocketAddress(endpoints.peerPort()),
          BACKLOG);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    TlsPeerPortResponder door =
        new TlsPeerPortResponder(server, context, endpoints.usesHttp(Http::peers), known, limits);
    Thread.ofVirtual().name("door-" + member.id().cluster()).start(door.reception);
    Thread.ofVirtual().name("guests-" + member.id().cluster()).start(door.guests);
    return door;
  }

  private void receive(Socket socket) {
    guests
        .receive(socket)
        .ifPresent(guest -> Thread.ofVirtual().name("guest").start(() -> serve(guest)));
  }

  /**
   * Speaks TLS over the guest's plain socket. The guest closes the plain socket, because this never
   * waits for the other side.
   */
  private void serve(LimitedConnection guest) {
    try (guest) {
      Socket socket = usesHttp ? guest.socket() : withTls(guest);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      OutputStream out = socket.getOutputStream();
      Optional<String> request = line(in);
      while (request.isPresent()) {
        skipRest(in);
        out.write(answer(request.get()));
        out.flush();
        guest.startNextRequest();
        request = line(in);
      }
    } catch (IOException e) {
      LOG.debug("a connection ended", e);
    }
  }

  private Socket withTls(LimitedConnection guest) throws IOException {
    if (!(context.getSocketFactory().createSocket(guest.socket(), null, true)
        instanceof SSLSocket tls)) {
      throw new IOException("no TLS can be spoken");
    }
    tls.setUseClientMode(false);
    tls.setNeedClientAuth(true);
    tls.startHandshake();
    guest.startNextRequest();
    return tls;
  }

  private byte[] answer(String request) {
    boolean asked = request.startsWith("GET " + TlsPeers.OF_AGENT + " ");
    Membership list = known.get();
    String body = asked ? list.toJson() : "etcd does not run here yet\n";
    String id =
        asked && !list.clusterId().isEmpty()
            ? "X-Etcd-Cluster-ID: %s\r\n".formatted(list.clusterId())
            : "";
    String reply =
        "HTTP/1.1 %s\r\nContent-Type: %s\r\n%sContent-Length: %d\r\n\r\n%s"
            .formatted(
                asked ? "200 OK" : "503 Service Unavailable",
                asked ? "application/json" : "text/plain",
                id,
                body.getBytes(UTF_8).length,
                body);
    return reply.getBytes(UTF_8);
  }

  /** Skips the headers, and a body of the length that they announce. */
  private static void skipRest(InputStream in) throws IOException {
    long length = 0;
    Optional<String> header = line(in);
    while (header.isPresent() && !header.get().isEmpty()) {
      String lower = header.get().toLowerCase(java.util.Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = size(lower.substring(15).strip());
      } else if (lower.startsWith("transfer-encoding:")) {
        throw new IOException("a body of unknown length is not awaited");
      }
      header = line(in);
    }
    in.skipNBytes(length);
  }

  private static long size(String text) throws IOException {
    if (!text.matches("[0-9]{1,9}")) {
      throw new IOException("that is no length");
    }
    return Long.parseLong(text);
  }

  /** Returns the next line, or empty at the end of the stream. */
  private static Optional<String> line(InputStream in) throws IOException {
    byte[] text = new byte[LONGEST_LINE];
    for (int length = 0; length < text.length; length++) {
      int next = in.read();
      if (next < 0) {
        return Optional.empty();
      }
      if (next == '\n') {
        return Optional.of(new String(text, 0, length, ISO_8859_1).strip());
      }
      text[length] = (byte) next;
    }
    throw new IOException("a line that is too long");
  }

  @Override
  public void close() {
    reception.close();
    guests.close();
  }
}
