package io.quorate.coordinator.edge;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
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
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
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
 *       #LIFETIME}. That is enough to join, and bounds the memory whatever a stranger sends or
 *       withholds.
 *   <li><b>Access:</b> if all places are taken, a new connection replaces another one: of the
 *       address with the most connections, the one that has been silent for the longest time. It is
 *       refused only if no other address has more connections and nobody has been silent for {@link
 *       #SILENCE}. In a handshake, silence counts only after {@link #ANSWER_TIME}. So one address
 *       cannot shut out others, silent connections cannot shut out anybody, and 10,000 agents that
 *       reconnect at once do not interrupt each other's handshakes.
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
  static final Duration LIFETIME = Duration.ofSeconds(30);
  static final Duration SILENCE = Duration.ofMillis(100);

  /**
   * What a client may need to answer the coordinator's part of the handshake. If new connections
   * replaced such clients, the coordinator would begin many handshakes and complete none.
   */
  static final Duration ANSWER_TIME = Duration.ofSeconds(3);

  static final int SAME_CERTIFICATE = 256;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Set<Stranger> strangers = new LinkedHashSet<>();
  private final Set<Stranger> waiting = new LinkedHashSet<>();
  private final Map<InetAddress, Integer> addresses = new HashMap<>();
  private final Allowance<X500Principal> known = new Allowance<>(SAME_CERTIFICATE, Long.MAX_VALUE);
  private final Map<HttpConnection, Integer> requests = new WeakHashMap<>();
  private final Duration lifetime;
  private final Duration answerTime;
  private boolean processing;

  public Connections() {
    this(LIFETIME, ANSWER_TIME);
  }

  Connections(Duration lifetime, Duration answerTime) {
    this.lifetime = lifetime;
    this.answerTime = answerTime;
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
      if (!unfair && last.silence(now) < SILENCE.toNanos()) {
        return false;
      }
      forget(last);
      last.channel.eventLoop().execute(last::drop);
    }
    strangers.add(fresh);
    addresses.merge(fresh.address, 1, Integer::sum);
    return true;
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
    Optional<Stranger> next =
        waiting.stream().min(Comparator.comparingInt(each -> connectionsOf(each.address)));
    processing = next.isPresent();
    next.ifPresent(
        chosen -> {
          waiting.remove(chosen);
          chosen.channel.eventLoop().execute(() -> turn(chosen));
        });
  }

  private void turn(Stranger stranger) {
    long begin = THREADS.getCurrentThreadCpuTime();
    try {
      stranger.process();
    } finally {
      long pause = (THREADS.getCurrentThreadCpuTime() - begin) / 3;
      var unused = stranger.channel.eventLoop().schedule(this::next, pause, NANOSECONDS);
    }
  }

  /** Sees each new connection before anything is set up for it. */
  private final class Entrance extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel channel = (Channel) message;
      Stranger stranger = new Stranger(channel);
      if (admit(stranger)) {
        channel.config().setAutoRead(false);
        channel.config().setRecvByteBufAllocator(stranger.buffers);
        channel.pipeline().addLast(stranger);
        context.fireChannelRead(message);
        channel.closeFuture().addListener(closed -> stranger.leave());
      } else {
        channel.unsafe().closeForcibly();
      }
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
    private volatile boolean owesAnswer;
    private boolean wasAnswered;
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
      return waiting.contains(this) ? 0 : now - heard - (owesAnswer ? answerTime.toNanos() : 0);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
      context = added;
      expireIn(lifetime);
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
    public void write(ChannelHandlerContext writing, Object message, ChannelPromise promise) {
      wasAnswered = true;
      var unused = writing.write(message, promise);
    }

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
      SslHandler tls = channel.pipeline().get(SslHandler.class);
      owesAnswer = wasAnswered && tls != null && !tls.handshakeFuture().isDone();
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
