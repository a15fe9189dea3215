package io.quorate.agent.session;

import io.quorate.agent.discover.ForeignMembers;
import io.quorate.agent.reconcile.HostAgent;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.AgentMessages;
import io.quorate.common.wire.GrpcProblems;
import io.quorate.common.wire.Protocol;
import io.quorate.common.wire.WireMapper;
import io.quorate.common.wire.v1.AgentServiceGrpcClient;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.Hello;
import io.quorate.common.wire.v1.OpenTunnel;
import io.quorate.common.wire.v1.ToAgent;
import io.quorate.common.wire.v1.Welcome;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the agent connected to a coordinator. One virtual thread repeats these steps:
 *
 * <ol>
 *   <li>If the agent's certificate is due for renewal, or the coordinator has asked for a renewal,
 *       renew it.
 *   <li>Open a stream to the current coordinator, send a hello, and serve the stream until it ends.
 *   <li>If the coordinator has failed, has refused the agent or has not welcomed it, choose the
 *       next coordinator. But first try a busy coordinator again, up to three times.
 *   <li>Wait before the next attempt, longer each time ({@link Backoff}). The welcome of a
 *       coordinator sets the wait to the shortest again. A refusal sets it to the longest. The
 *       agent never gives up, because the coordinator may take a refusal back.
 * </ol>
 *
 * A stream always uses the certificate with which it was opened. So when the renewal is due, the
 * agent ends the stream, and the steps begin again.
 *
 * <p>Another thread passes host configurations and operations to the {@link HostAgent} in the order
 * in which they arrive, because this can block, and the event loop must not.
 *
 * <p>The loss of the connection changes nothing on the host: every etcd continues to run.
 */
public final class CoordinatorLink implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CoordinatorLink.class);
  private static final int RETRIES_IF_BUSY = 3;
  private static final Duration RENEW_AGAIN = Duration.ofMinutes(1);

  private final Vertx vertx;
  private final Coordinators coordinators;
  private final HostAgent host;
  private final AgentFacts self;
  private final InstantSource clock;
  private final TunnelOpener tunnels;
  private final UnacknowledgedOutcomes outcomes = new UnacknowledgedOutcomes();
  private final Random random = new Random();
  private final String instance = HexFormat.of().toHexDigits(random.nextLong());
  private final double jitter = random.nextDouble();
  private final ExecutorService inbox =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("inbox").factory());
  private final Thread thread;
  private volatile Optional<Stream> live = Optional.empty();
  private volatile long renewAgain = System.nanoTime();
  private volatile boolean renewalRequested;
  private volatile boolean renewalFailed;
  private volatile boolean wasWelcomed;
  private volatile boolean wasBusy;
  private volatile boolean closed;

  /** The facts about this agent in its hello that do not change while it runs. */
  public record AgentFacts(String version, String bootId, HostFacts facts) {}

  public CoordinatorLink(
      Vertx vertx,
      Coordinators coordinators,
      HostAgent host,
      AgentFacts self,
      InstantSource clock,
      ForeignMembers foreignMembers) {
    this.vertx = vertx;
    this.coordinators = coordinators;
    this.host = host;
    this.self = self;
    this.clock = clock;
    this.tunnels = new TunnelOpener(coordinators, foreignMembers);
    this.thread = Thread.ofVirtual().name("coordinator-link").unstarted(this::run);
  }

  public void start() {
    host.onReportChange(() -> live.ifPresent(Stream::changed));
    thread.start();
  }

  private void run() {
    try {
      Backoff backoff = new Backoff(random);
      Map<Endpoint, String> said = new HashMap<>();
      int busyInARow = 0;
      while (!closed) {
        Optional<Problem> ended = once(backoff);
        String reason = ended.map(p -> p.code() + " " + p.sentence()).orElse("the stream ended");
        Endpoint tried = coordinators.route().endpoint();
        if (!reason.equals(said.put(tried, reason)) && !closed) {
          log.warn("not connected to {}: {}", tried, reason);
        }
        busyInARow = wasBusy ? busyInARow + 1 : 0;
        boolean triesAgain = busyInARow % (RETRIES_IF_BUSY + 1) != 0;
        if (!triesAgain && (ended.isPresent() || !wasWelcomed)) {
          coordinators.next();
        }
        if (ended.map(CoordinatorLink::told).orElse(false)) {
          backoff.useLongestWait();
        }
        Duration wait = backoff.next(coordinators.count());
        pause(wasWelcomed && !renewalDue() ? wait.plus(backoff.afterLostStream()) : wait);
      }
    } catch (InterruptedException e) {
      log.debug("the link is closing");
    }
  }

  private void pause(Duration duration) throws InterruptedException {
    try {
      vertx.timer(duration.toMillis() + 1).toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a timer does not fail", e);
    }
  }

  /**
   * True if a coordinator refused the agent. False if no active coordinator could be reached, or if
   * it had an internal error.
   */
  private static boolean told(Problem problem) {
    return !Set.of(Code.Q1401, Code.Q1325, Code.Q1308).contains(problem.code());
  }

  /** Opens a stream and serves it until it ends. Returns the reason for the end, if it is known. */
  private Optional<Problem> once(Backoff backoff) throws InterruptedException {
    if (renewalDue()) {
      renew();
    }
    wasWelcomed = false;
    wasBusy = false;
    Stream stream = new Stream(coordinators.route(), backoff);
    live = Optional.of(stream);
    try {
      stream.open();
      return stream.await();
    } finally {
      live = Optional.empty();
      stream.close();
    }
  }

  private boolean renewalDue() {
    boolean hasWaited = System.nanoTime() - renewAgain >= 0;
    if (renewalRequested) {
      // Each attempt ends the stream, so an agent with a full disk must not try it at each request.
      return hasWaited || !renewalFailed;
    }
    return hasWaited && !clock.instant().isBefore(coordinators.identity().renewal(jitter));
  }

  /** Tries to renew the certificate. After a failure, the agent continues with the present one. */
  private void renew() {
    renewAgain = System.nanoTime() + RENEW_AGAIN.toNanos();
    renewalRequested = false;
    try {
      coordinators.renew();
      renewalFailed = false;
      log.info("renewed the certificate of {}", coordinators.identity().host());
    } catch (IOException | QuorateException e) {
      renewalFailed = true;
      log.warn("the certificate could not be renewed yet: {}", e.getMessage());
    }
  }

  /** Ends the connection to the coordinator. Everything else on the host continues. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    live.ifPresent(Stream::close);
    inbox.shutdown();
    coordinators.close();
  }

  /**
   * One stream to a coordinator. It connects a {@link LinkSession} with its transport, and carries
   * out what the coordinator sends. The session is only used on the thread of {@code context}.
   */
  private final class Stream implements LinkSession.MessageWriter, LinkSession.Listener {
    private final Context context = vertx.getOrCreateContext();
    private final Promise<Optional<Problem>> done = Promise.promise();
    private final Coordinators.Route route;
    private final Backoff backoff;
    private final LinkSession session =
        new LinkSession(this, this, outcomes, host::report, System::nanoTime);
    private Optional<GrpcClientRequest<FromAgent, ToAgent>> request = Optional.empty();
    private long ticker;

    Stream(Coordinators.Route route, Backoff backoff) {
      this.route = route;
      this.backoff = backoff;
    }

    void open() {
      context.runOnContext(
          v -> {
            ticker = vertx.setTimer(session.tickMillis(), tick -> tick());
            route
                .client()
                .open(route.endpoint(), AgentServiceGrpcClient.Session)
                .onSuccess(this::begin)
                .onFailure(this::failed);
          });
    }

    private void begin(GrpcClientRequest<FromAgent, ToAgent> opened) {
      request = Optional.of(opened);
      // A coordinator on standby closes the connection. Vert.x would log that as an error.
      opened.connection().exceptionHandler(failure -> log.debug("the connection failed", failure));
      opened.exceptionHandler(failure -> session.broken());
      opened.response().onSuccess(this::receive).onFailure(this::failed);
      session.begin(hello());
    }

    private void receive(GrpcClientResponse<FromAgent, ToAgent> response) {
      coordinators(
          Objects.requireNonNullElse(response.headers().get(CoordinatorAddresses.HEADER), ""));
      response.handler(session::receive);
      response.errorHandler(error -> session.broken());
      response
          .end()
          .onSuccess(end -> session.broken())
          .onFailure(
              failure ->
                  failed(
                      response.status() == null || response.status() == GrpcStatus.OK
                          ? failure
                          : GrpcProblems.read(response).asException()));
    }

    private Hello hello() {
      Hello.Builder hello =
          Hello.newBuilder()
              .setAgentVersion(self.version())
              .setProtocolLowest(Protocol.lowest())
              .setProtocolHighest(Protocol.highest())
              .setBootId(self.bootId())
              .setInstance(instance)
              .setEpoch(host.epoch())
              .setGeneration(host.generation())
              .setClockMillis(clock.millis())
              .setFacts(WireMapper.toWire(self.facts()));
      host.hostConfig().map(WireMapper::toWire).ifPresent(hello::setDesired);
      return hello.build();
    }

    /** Blocks until the stream has ended. Returns the reason, if it is known. */
    Optional<Problem> await() throws InterruptedException {
      try {
        return done.future().toCompletionStage().toCompletableFuture().get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a stream ends without failure", e);
      }
    }

    void changed() {
      context.runOnContext(
          v -> {
            session.changed();
            vertx.setTimer(ReportPacer.GATHER.toMillis(), later -> session.tick());
          });
    }

    private void tick() {
      ticker = vertx.setTimer(session.tickMillis(), tick -> tick());
      session.tick();
      if (renewalDue()) {
        session.broken();
      }
    }

    /** Ends the stream from the agent's side. */
    void close() {
      context.runOnContext(v -> session.broken());
    }

    @Override
    public boolean full() {
      return request.map(GrpcClientRequest::writeQueueFull).orElse(true);
    }

    @Override
    public void write(FromAgent message) {
      request.ifPresent(open -> open.write(AgentMessages.shortenToLimits(message)));
    }

    @Override
    public void end() {
      request.ifPresent(
          open -> {
            request = Optional.empty();
            try {
              open.end();
            } catch (IllegalStateException e) {
              log.debug("the coordinator has already reset the stream", e);
            }
            open.cancel();
          });
    }

    private void failed(Throwable failure) {
      if (!done.future().isComplete()) {
        wasBusy = CoordinatorClient.isBusy(failure);
      }
      closed(Optional.of(CoordinatorClient.explained(route.endpoint(), failure).problem()));
    }

    @Override
    public void welcome(Welcome welcome) {
      wasWelcomed = true;
      coordinators.found();
      backoff.reset();
      log.info(
          "connected to {} (version {}, epoch {})",
          route.endpoint(),
          welcome.getCoordinatorVersion(),
          welcome.getEpoch());
    }

    @Override
    public void desired(SignedHostConfig document) {
      tell(
          () -> {
            try {
              host.applyHostConfig(document);
            } catch (QuorateException refusal) {
              log.warn("{} {}", refusal.problem().code(), refusal.problem().sentence());
            }
          });
    }

    @Override
    public void operation(Operation operation) {
      tell(
          () ->
              host.runOperation(operation, outcome -> context.runOnContext(v -> answer(outcome))));
    }

    @Override
    public void openTunnel(OpenTunnel wish) {
      tunnels.open(wish);
    }

    @Override
    public void renewCertificate() {
      renewalRequested = true;
    }

    @Override
    public void coordinators(String addresses) {
      if (coordinators.learn(addresses)) {
        tell(coordinators::saveLearned);
      }
    }

    @Override
    public void reconnectSpread(int millis) {
      backoff.spreadOver(millis);
    }

    private void tell(Runnable message) {
      try {
        inbox.execute(message);
      } catch (RejectedExecutionException e) {
        log.debug("the link is closing: what comes now is said again to the next agent");
      }
    }

    private void answer(OperationOutcome outcome) {
      // The stream that brought the operation may have ended. The outcome is sent on the present
      // one.
      outcomes.add(outcome);
      live.ifPresent(stream -> stream.context.runOnContext(v -> stream.session.outcome(outcome)));
    }

    @Override
    public void closed(Optional<Problem> why) {
      vertx.cancelTimer(ticker);
      done.tryComplete(why);
    }
  }
}
