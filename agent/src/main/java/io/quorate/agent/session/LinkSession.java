package io.quorate.agent.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.Protocol;
import io.quorate.common.wire.WireMapper;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.Hello;
import io.quorate.common.wire.v1.OpenTunnel;
import io.quorate.common.wire.v1.Ping;
import io.quorate.common.wire.v1.Pong;
import io.quorate.common.wire.v1.ToAgent;
import io.quorate.common.wire.v1.Welcome;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The agent's side of the protocol on one stream, without the transport. One thread passes the
 * received messages and regular ticks to this class, which writes its own messages to an {@link
 * MessageWriter}.
 *
 * <ol>
 *   <li>The agent sends a hello. It sends reports and outcomes only after the coordinator's
 *       welcome.
 *   <li>A {@link ReportPacer} decides when a report is due. If the stream cannot take the report
 *       yet, the agent sends a new one later. So a slow stream gets fewer reports, but never old
 *       ones.
 *   <li>The agent sends outcomes again on every new stream until the coordinator has acknowledged
 *       them.
 *   <li>The coordinator sends a ping every few seconds. If nothing has arrived for {@link
 *       #SILENCE}, the agent ends the stream.
 *   <li>If this version of the agent cannot read all of a host configuration, it applies no part of
 *       it and ends the stream. If it does not know an operation, it answers with a failed outcome.
 * </ol>
 */
final class LinkSession {
  static final Duration SILENCE = Duration.ofSeconds(12);
  private static final long SHORTEST_TICK_MILLIS = 250;

  /** The transport to which the session writes. */
  interface MessageWriter {
    boolean full();

    void write(FromAgent message);

    void end();
  }

  /**
   * Receives what the coordinator sends. The methods are called on the session's thread and must
   * not block.
   */
  interface Listener {
    void welcome(Welcome welcome);

    void desired(SignedHostConfig document);

    void operation(Operation operation);

    /** The coordinator wants to connect to a member that Quorate does not manage. */
    void openTunnel(OpenTunnel wish);

    /**
     * The coordinator's authorities have changed. A new certificate comes with the present ones.
     */
    void renewCertificate();

    /** The addresses of all coordinators, separated by commas. */
    void coordinators(String addresses);

    /** How long the coordinator needs if all agents connect again. */
    void reconnectSpread(int millis);

    void closed(Optional<Problem> why);
  }

  private enum State {
    GREETING,
    OPEN,
    CLOSED
  }

  private final MessageWriter outlet;
  private final Listener listener;
  private final UnacknowledgedOutcomes outcomes;
  private final Supplier<Optional<HostReport>> report;
  private final LongSupplier nanos;
  private Optional<ReportPacer> pacer = Optional.empty();
  private State state = State.GREETING;
  private long heard;

  LinkSession(
      MessageWriter outlet,
      Listener listener,
      UnacknowledgedOutcomes outcomes,
      Supplier<Optional<HostReport>> report,
      LongSupplier nanos) {
    this.outlet = outlet;
    this.listener = listener;
    this.outcomes = outcomes;
    this.report = report;
    this.nanos = nanos;
    this.heard = nanos.getAsLong();
  }

  void begin(Hello hello) {
    if (state == State.CLOSED) {
      // The agent has stopped waiting for this stream. A hello would replace its next stream.
      outlet.end();
    } else {
      outlet.write(FromAgent.newBuilder().setHello(hello).build());
    }
  }

  void receive(ToAgent message) {
    if (state == State.CLOSED) {
      return;
    }
    heard = nanos.getAsLong();
    try {
      switch (message.getBodyCase()) {
        case WELCOME -> open(message.getWelcome());
        case DESIRED -> listener.desired(WireMapper.fromWire(message.getDesired()));
        case OPERATION -> operation(message.getOperation());
        case PING -> answer(message.getPing());
        case OUTCOME_RECEIVED -> outcomes.received(message.getOutcomeReceived().getOperationId());
        case OPEN_TUNNEL -> listener.openTunnel(message.getOpenTunnel());
        case GOODBYE -> close(Optional.of(WireMapper.fromWire(message.getGoodbye())));
        case BODY_NOT_SET -> {} // a message that only newer agents know
      }
    } catch (QuorateException refusal) {
      close(Optional.of(refusal.problem()));
    }
  }

  private void answer(Ping ping) {
    write(FromAgent.newBuilder().setPong(Pong.newBuilder().setNonce(ping.getNonce())).build());
    listener.coordinators(ping.getCoordinators());
    listener.reconnectSpread(ping.getReconnectSpreadMillis());
    if (ping.getReportIntervalMillis() != 0) {
      pacer.ifPresent(it -> it.useInterval(ping.getReportIntervalMillis()));
    }
    if (ping.getRenewCertificate()) {
      listener.renewCertificate();
    }
  }

  private void open(Welcome welcome) {
    if (welcome.getProtocol() < Protocol.lowest() || welcome.getProtocol() > Protocol.highest()) {
      throw Problem.of(
              Code.Q1208, "the coordinator wants to speak protocol " + welcome.getProtocol())
          .asException();
    }
    state = State.OPEN;
    pacer = Optional.of(new ReportPacer(welcome.getReportIntervalMillis(), nanos.getAsLong()));
    listener.welcome(welcome);
    outcomes.waiting().forEach(this::send);
    tick();
  }

  private void operation(io.quorate.common.wire.v1.Operation wire) {
    try {
      listener.operation(WireMapper.fromWire(wire));
    } catch (QuorateException refusal) {
      outcome(
          new OperationOutcome(
              wire.getId(), wire.getEpoch(), OperationOutcome.Failed.of(refusal.problem())));
    }
  }

  /** Must be called when the content of the report has changed. */
  void changed() {
    pacer.ifPresent(one -> one.change(nanos.getAsLong()));
    tick();
  }

  /** Sends the outcome of an operation, and keeps it until the coordinator has acknowledged it. */
  void outcome(OperationOutcome outcome) {
    outcomes.add(outcome);
    if (state == State.OPEN) {
      send(outcome);
    }
  }

  /** When {@link #tick} must be called again. */
  long tickMillis() {
    return Math.max(SHORTEST_TICK_MILLIS, pacer.map(ReportPacer::toleranceMillis).orElse(0L));
  }

  void tick() {
    if (state == State.CLOSED) {
      return;
    }
    long now = nanos.getAsLong();
    if (now - heard > SILENCE.toNanos()) {
      close(
          Optional.of(
              Problem.of(
                  Code.Q1401,
                  "the coordinator has not sent anything for %d s"
                      .formatted(SILENCE.toSeconds()))));
    } else if (pacer.map(one -> one.due(now)).orElse(false) && !outlet.full()) {
      report.get().ifPresent(current -> send(current, now));
    }
  }

  private void send(HostReport current, long now) {
    pacer.ifPresent(one -> one.sent(now));
    write(FromAgent.newBuilder().setReport(WireMapper.toWire(current)).build());
  }

  /** Ends the session when the stream has ended or is to end. Reports no reason. */
  void broken() {
    close(Optional.empty());
  }

  private void send(OperationOutcome outcome) {
    write(FromAgent.newBuilder().setOutcome(WireMapper.toWire(outcome)).build());
  }

  private void write(FromAgent message) {
    if (state != State.CLOSED) {
      outlet.write(message);
    }
  }

  private void close(Optional<Problem> why) {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      outlet.end();
      listener.closed(why);
    }
  }
}
