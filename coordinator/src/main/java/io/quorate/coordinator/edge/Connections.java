package io.quorate.coordinator.edge;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.transport.Transport;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Limits what clients without an accepted certificate ("strangers") may use together. Every client
 * is a stranger until the TLS handshake has accepted its certificate; most attacks need none.
 *
 * <ol>
 *   <li><b>Memory:</b> there are at most {@link #STRANGERS} connections of strangers, the
 *       coordinator reads at most {@link #BYTES} from each, and closes each after {@link
 *       Limits#lifetime}. That is enough to join, and bounds the memory whatever a stranger sends
 *       or withholds.
 *   <li><b>Access:</b> if all places are taken, a new connection waits in a line, where nothing is
 *       read from it. It may replace another one: of the address with the most connections, the one
 *       that has been silent for the longest time. That happens at once if this address has more
 *       connections than its own, and otherwise after {@link Limits#silence}. So one address cannot
 *       shut out others, and 10,000 agents that reconnect at once neither interrupt each other's
 *       handshakes nor repeat them.
 *   <li><b>Processor time:</b> what strangers send is processed one piece at a time, and between
 *       two pieces everybody else has a turn. A third of the processor time that a piece took
 *       passes before the next one, so strangers get at most three quarters of one processor. The
 *       address with the fewest connections goes first.
 *   <li>A client whose certificate is accepted stops being a stranger at once. It may have {@link
 *       #SAME_CERTIFICATE} connections; what it may do on them is limited elsewhere.
 * </ol>
 *
 * <p>Vert.x has no settings for this, so it works with Netty's connections directly: {@link
 * Entrance} sees each new one, and a {@link Stranger} is its first handler.
 */
public final class Connections {
  static final int STRANGERS = 256;

  /** A handshake and a request to join take less than 8 KiB. */
  static final int BYTES = 32 * 1024;

  static final int REQUESTS = 8;

  static final int SAME_CERTIFICATE = 256;

  /**
   * @param lifetime how long a stranger may keep its place
   * @param silence what a busy client may need for its next message. If new connections replaced
   *     such clients, the coordinator would begin many handshakes and complete none
   * @param line how many connections may wait for a place. Each needs only a socket
   * @param timeInLine an agent waits 12 s for its welcome, so a later handshake would be in vain
   */
  record Limits(Duration lifetime, Duration silence, int line, Duration timeInLine) {
    static final Limits DEFAULT =
        new Limits(Duration.ofSeconds(30), Duration.ofSeconds(3), 2_048, Duration.ofSeconds(8));
  }

  private static final Duration LINE_CHECK = Duration.ofMillis(20);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Set<Stranger> strangers = new LinkedHashSet<>();
  private final Set<Stranger> waiting = new LinkedHashSet<>();
  private final Map<InetAddress, Integer> addresses = new HashMap<>();
  private final Allowance<X500Principal> known = new Allowance<>(SAME_CERTIFICATE, Long.MAX_VALUE);
  private final Map<HttpConnection, Integer> requests = new WeakHashMap<>();
  private final Limits limits;
  private boolean processing;
  private long pauseOwed;

  public Connections() {
    this(Limits.DEFAULT);
  }

  Connections(Limits limits) {
    this.limits = limits;
  }

  /** To be used by the server's Vert.x. */
  public Transport transport() {
    return new ServerTransport(Entrance::new);
  }

  /**
   * Passes on requests, but only the first {@link #REQUESTS} of a connection without a certificate:
   * HTTP/2 can put very many of them into few bytes.
   */
  public Handler<HttpServerRequest> limit(Handler<HttpServerRequest> next) {
    return request -> {
      HttpConnection connection = request.connection();
      if (isStranger(connection) && requestsOf(connection) > REQUESTS) {
        connection.close();
      } else {
        next.handle(request);
      }
    };
  }

  private static boolean isStranger(HttpConnection connection) {
    return PeerCertificates.of(connection).isEmpty();
  }

  private int requestsOf(HttpConnection connection) {
    synchronized (requests) {
      return requests.merge(connection, 1, Integer::sum);
    }
  }

  /** The certificate of the client at the other end, if it showed one and that was accepted. */
  private static Optional<X509Certificate> certificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null || !tls.handshakeFuture().isSuccess()) {
      return Optional.empty();
    }
    try {
      return Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // the client showed none
    }
  }

  /** Whether this new connection may stay. Closes another one if it must give way. */
  private synchronized boolean admit(Stranger fresh) {
    if (strangers.size() >= STRANGERS) {
      long now = System.nanoTime();
      Stranger last =
          strangers.stream()
              .max(
                  Comparator.comparingInt((Stranger each) -> connectionsOf(each.address))
                      .thenComparingLong(each -> each.silence(now)))
              .orElseThrow();
      boolean unfair = connectionsOf(last.address) > connectionsOf(fresh.address) + 1;
      if (!unfair && last.silence(now) < limits.silence().toNanos()) {
        return false;
      }
      forget(last);
      last.channel.eventLoop().execute(last::drop);
    }
    fresh.heard = System.nanoTime();
    strangers.add(fresh);
    addresses.merge(fresh.address, 1, Integer::sum);
    return true;
  }

  /** If so, the connection need not wait behind those of an address that has many. */
  private synchronized boolean hasFewConnections(Stranger fresh) {
    int own = connectionsOf(fresh.address);
    return addresses.values().stream().anyMatch(count -> count > own + 1);
  }

  private int connectionsOf(InetAddress address) {
    return addresses.getOrDefault(address, 0);
  }

  private synchronized void forget(Stranger gone) {
    waiting.remove(gone);
    if (strangers.remove(gone)) {
      addresses.computeIfPresent(gone.address, (same, count) -> count > 1 ? count - 1 : null);
    }
  }

  private synchronized void process(Stranger sender) {
    waiting.add(sender);
    if (!processing) {
      next();
    }
  }

  /** Lets the next stranger have its turn. There is at most one turn at a time. */
  private synchronized void next() {
    processing = !waiting.isEmpty();
    if (processing) {
      Stranger next = firstOf(waiting);
      waiting.remove(next);
      next.channel.eventLoop().execute(() -> turn(next));
    }
  }

  /** The address with the fewest connections goes first, and then whoever came first. */
  private synchronized Stranger firstOf(Collection<Stranger> queue) {
    return Collections.min(queue, Comparator.comparingInt(each -> connectionsOf(each.address)));
  }

  private void turn(Stranger stranger) {
    long begin = THREADS.getCurrentThreadCpuTime();
    try {
      stranger.process();
    } finally {
      long pause = pauseAfter(THREADS.getCurrentThreadCpuTime() - begin);
      var unused = stranger.channel.eventLoop().schedule(this::next, pause, NANOSECONDS);
    }
  }

  /** Collects short pauses, because the event loop would round each up to a millisecond. */
  private synchronized long pauseAfter(long work) {
    pauseOwed += work / 3;
    long pause = pauseOwed - pauseOwed % MILLISECONDS.toNanos(1);
    pauseOwed -= pause;
    return pause;
  }

  /** Sees each new connection before anything is set up for it, and keeps the line. */
  private final class Entrance extends ChannelInboundHandlerAdapter {
    private final Queue<Stranger> line = new ArrayDeque<>();

    @Override
    public void channelRead(ChannelHandlerContext server, Object message) {
      Stranger stranger = new Stranger((Channel) message);
      if ((line.isEmpty() || hasFewConnections(stranger)) && admit(stranger)) {
        letIn(server, stranger);
      } else if (line.size() < limits.line()) {
        line.add(stranger);
        if (line.size() == 1) {
          advanceSoon(server);
        }
      } else {
        stranger.refuse();
      }
    }

    private void advanceSoon(ChannelHandlerContext server) {
      var unused =
          server.executor().schedule(() -> advance(server), LINE_CHECK.toMillis(), MILLISECONDS);
    }

    private void advance(ChannelHandlerContext server) {
      while (!line.isEmpty() && line.element().hasWaitedFor(limits.timeInLine())) {
        line.remove().refuse();
      }
      while (!line.isEmpty()) {
        Stranger next = firstOf(line);
        if (!admit(next)) {
          advanceSoon(server);
          return;
        }
        line.remove(next);
        letIn(server, next);
      }
    }

    private void letIn(ChannelHandlerContext server, Stranger stranger) {
      Channel channel = stranger.channel;
      channel.config().setAutoRead(false);
      channel.config().setRecvByteBufAllocator(stranger.buffers);
      channel.pipeline().addLast(stranger);
      server.fireChannelRead(channel);
      channel.closeFuture().addListener(closed -> stranger.leave());
    }

    @Override
    public void channelInactive(ChannelHandlerContext server) {
      line.forEach(Stranger::refuse);
      line.clear();
      server.fireChannelInactive();
    }
  }

  /** With IPv6 every machine may use a whole /64 network, so that counts as one address. */
  private static InetAddress network(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (bytes.length == 4) {
      return address;
    }
    Arrays.fill(bytes, 8, 16, (byte) 0);
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("16 bytes are an IPv6 address", e);
    }
  }

  /** How much is read at once: little from a stranger. */
  private static final class Buffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private volatile int size = 4 * 1024;

    Buffers() {
      super(1);
    }

    void enlarge() {
      size = 16 * 1024;
      maxMessagesPerRead(16);
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's own allocators implement it as well
    public Handle newHandle() {
      return new MaxMessageHandle() {
        @Override
        public int guess() {
          return size;
        }
      };
    }
  }

  /** The first handler of a connection, until the client's certificate is accepted. */
  private final class Stranger extends ChannelDuplexHandler {
    private final Channel channel;
    private final InetAddress address;
    private final Buffers buffers = new Buffers();
    private volatile long heard = System.nanoTime();
    private @Nullable ChannelHandlerContext context;
    private @Nullable ScheduledFuture<?> deadline;
    private @Nullable Object received;
    private int bytes;

    Stranger(Channel channel) {
      this.channel = channel;
      this.address = network(((InetSocketAddress) channel.remoteAddress()).getAddress());
    }

    /** For how long the coordinator has been waiting for this client. */
    long silence(long now) {
      return waiting.contains(this) ? 0 : now - heard;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
      context = added;
      expireIn(limits.lifetime());
    }

    private void expireIn(Duration time) {
      deadline = channel.eventLoop().schedule(this::expire, time.toMillis(), MILLISECONDS);
    }

    /** If the coordinator is behind with its own work, the client is not to blame. */
    private void expire() {
      if (received == null) {
        drop();
      } else {
        expireIn(Duration.ofSeconds(1));
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
      active.fireChannelActive();
      active.read();
    }

    /** Strangers' data is read when there is a turn for it, not when a later handler asks. */
    @Override
    public void read(ChannelHandlerContext ignored) {}

    @Override
    public void channelRead(ChannelHandlerContext reading, Object message) {
      heard = System.nanoTime();
      bytes += ((ByteBuf) message).readableBytes();
      received = message;
      Connections.this.process(this);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext reading) {}

    private void process() {
      ChannelHandlerContext here = context;
      Object message = received;
      if (here == null || message == null) {
        return; // closed in the meantime
      }
      received = null;
      channel.config().setAutoRead(true); // the later handlers may change this
      here.fireChannelRead(message);
      here.fireChannelReadComplete();
      heard = System.nanoTime();
      Optional<X509Certificate> certificate = certificate(channel);
      if (certificate.isPresent()) {
        accept(certificate.get().getSubjectX500Principal());
      } else {
        channel.config().setAutoRead(false);
        if (bytes < BYTES) {
          here.read();
        }
      }
    }

    private void accept(X500Principal subject) {
      if (!known.take(subject, 1)) {
        drop();
        return;
      }
      channel.closeFuture().addListener(closed -> known.giveBack(subject, 1));
      leave();
      buffers.enlarge();
      channel.pipeline().remove(this);
      if (channel.config().isAutoRead()) {
        channel.read();
      }
    }

    boolean hasWaitedFor(Duration time) {
      return System.nanoTime() - heard > time.toNanos();
    }

    /** Closes a connection that was not let in. */
    void refuse() {
      channel.unsafe().closeForcibly();
    }

    /** Closes the socket at once, without the polite end of a TLS connection. */
    void drop() {
      if (context != null) {
        var unused = context.close();
      }
    }

    void leave() {
      forget(this);
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext inactive) {
      ReferenceCountUtil.release(received);
      received = null;
      inactive.fireChannelInactive();
    }
  }
}
