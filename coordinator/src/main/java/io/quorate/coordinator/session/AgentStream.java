package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.AgentMessages;
import io.quorate.common.wire.Protocol;
import io.quorate.common.wire.WireMapper;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.Hello;
import io.quorate.common.wire.v1.OpenTunnel;
import io.quorate.common.wire.v1.OutcomeReceived;
import io.quorate.common.wire.v1.Ping;
import io.quorate.common.wire.v1.ToAgent;
import io.quorate.common.wire.v1.Welcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Controls the stream to one agent: decides what is sent, and when the stream ends. It does not
 * depend on the transport ({@link Outlet}). All methods are called by one thread.
 *
 * <ol>
 *   <li>The first message of the agent must be a hello, within {@link #SILENCE}. The stream ends if
 *       the agent and the coordinator have no protocol version in common (Q1208), or if the agent
 *       has already obeyed a coordinator with a higher epoch (Q2001).
 *   <li>If a message exceeds the limits of {@link AgentMessages}, the stream ends (Q1319). No part
 *       of this message is used.
 *   <li>The coordinator sends a ping every few seconds. The stream ends if the agent sends nothing
 *       for {@link #SILENCE}. A monotonic timer measures both times, so it does not matter if
 *       somebody changes the clock.
 *   <li>The memory is limited even if the agent reads slowly. Only the newest host configuration
 *       waits to be sent, and each operation waits only once. If more than {@link #WAITING}
 *       messages or operations wait, the stream ends. On the next stream, everything that is still
 *       valid is sent again.
 * </ol>
 */
final class AgentStream {
  static final Duration PING = Duration.ofSeconds(3);
  static final Duration SILENCE = Duration.ofSeconds(12);
  static final int WAITING = 256;

  /** Sends messages to the agent. */
  interface Outlet {
    /**
     * True if the transport has no room now. {@link #drain} must be called when it has room again.
     */
    boolean full();

    void write(ToAgent message);

    /** Ends the stream after everything that was written has been sent. */
    void end();
  }

  /**
   * Handles what the agent sends. The methods are called by the stream's thread and must not block.
   */
  interface Listener {
    void hello(AgentStream stream, Hello hello);

    void report(HostReport report);

    /** The listener must store the outcome and then call {@link #received}. */
    void outcome(OperationOutcome outcome);

    void closed(AgentStream stream, Optional<Problem> why);
  }

  /** The agent's host, and the version and epoch of this coordinator. */
  record Parties(HostName host, String version, long epoch) {}

  private enum State {
    NEW,
    OPEN,
    CLOSED
  }

  private final Parties parties;
  private final Outlet outlet;
  private final Listener listener;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final Queue<ToAgent> waiting = new ArrayDeque<>();
  private final SequencedMap<String, Operation> operations = new LinkedHashMap<>();
  private Optional<SignedHostConfig> document = Optional.empty();
  private State state = State.NEW;
  private long pushed;
  private long heard;
  private long pinged;
  private long nonce;
  private boolean asksForRenewal;
  private Announcement announcement = Announcement.of("", 0);

  AgentStream(
      Parties parties, Outlet outlet, Listener listener, InstantSource clock, LongSupplier nanos) {
    this.parties = parties;
    this.outlet = outlet;
    this.listener = listener;
    this.clock = clock;
    this.nanos = nanos;
    this.heard = nanos.getAsLong();
    this.pinged = heard;
  }

  HostName host() {
    return parties.host();
  }

  void receive(FromAgent message) {
    if (state == State.CLOSED) {
      return;
    }
    heard = nanos.getAsLong();
    try {
      AgentMessages.check(message);
      switch (message.getBodyCase()) {
        case HELLO -> greet(message.getHello());
        case REPORT -> {
          open();
          listener.report(WireMapper.fromWire(message.getReport()));
        }
        case OUTCOME -> {
          open();
          listener.outcome(WireMapper.fromWire(message.getOutcome()));
        }
        case PONG, BODY_NOT_SET -> open(); // or a message of a newer agent: nothing to do
      }
    } catch (QuorateException refusal) {
      goodbye(refusal.problem());
    } catch (RuntimeException e) {
      goodbye(
          Problem.of(
              Code.Q1319, "the agent sent what cannot be read: " + e.getClass().getSimpleName()));
    }
  }

  private void open() {
    if (state != State.OPEN) {
      throw Problem.of(Code.Q1208, "the agent spoke before its hello").asException();
    }
  }

  private void greet(Hello hello) {
    if (state == State.OPEN) {
      throw Problem.of(Code.Q1208, "the agent said hello twice").asException();
    }
    OptionalInt protocol = Protocol.common(hello.getProtocolLowest(), hello.getProtocolHighest());
    if (protocol.isEmpty()) {
      throw Problem.of(
              Code.Q1208,
              "the agent speaks protocol %d to %d, this coordinator %d to %d"
                  .formatted(
                      hello.getProtocolLowest(),
                      hello.getProtocolHighest(),
                      Protocol.lowest(),
                      Protocol.highest()))
          .withRemedy("upgrade the older side")
          .asException();
    }
    if (hello.getEpoch() > parties.epoch()) {
      throw Problem.of(
              Code.Q2001,
              "this host has accepted a coordinator with epoch %d; this one has epoch %d"
                  .formatted(hello.getEpoch(), parties.epoch()))
          .withRemedy("stop the older coordinator: only the newest one may act")
          .withRemedy("if its data was restored from a backup: quorate-coordinator restored")
          .asException();
    }
    state = State.OPEN;
    write(
        ToAgent.newBuilder()
            .setWelcome(
                Welcome.newBuilder()
                    .setCoordinatorVersion(parties.version())
                    .setProtocol(protocol.getAsInt())
                    .setEpoch(parties.epoch())
                    .setClockMillis(clock.millis())
                    .setReportIntervalMillis(announcement.reportIntervalMillis()))
            .build());
    listener.hello(this, hello);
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
                  Code.Q2102,
                  "the agent of %s has not sent anything for %d s"
                      .formatted(host(), SILENCE.toSeconds()))));
    } else if (state == State.OPEN && now - pinged >= PING.toNanos()) {
      pinged = now;
      write(
          ToAgent.newBuilder()
              .setPing(
                  Ping.newBuilder()
                      .setNonce(++nonce)
                      .setRenewCertificate(asksForRenewal)
                      .setCoordinators(announcement.coordinators())
                      .setReportIntervalMillis(announcement.reportIntervalMillis())
                      .setReconnectSpreadMillis(announcement.reconnectSpreadMillis()))
              .build());
    }
  }

  /**
   * Sends a host configuration, unless a newer one was already sent. Configurations are read from
   * the store in parallel, so they can arrive here in the wrong order.
   */
  void push(SignedHostConfig newest) {
    if (state == State.OPEN && newest.config().generation() >= pushed) {
      pushed = newest.config().generation();
      document = Optional.of(newest);
      drain();
    }
  }

  /** While this is true, each ping asks the agent to renew its certificate. */
  void askForRenewal(boolean asks) {
    asksForRenewal = asks;
  }

  void announce(Announcement newest) {
    announcement = newest;
  }

  void openTunnel(OpenTunnel wish) {
    if (state == State.OPEN) {
      write(ToAgent.newBuilder().setOpenTunnel(wish).build());
    }
  }

  void send(Operation operation) {
    if (state == State.OPEN) {
      operations.put(operation.id(), operation);
      drain();
    }
  }

  /**
   * Tells the agent that the outcome of an operation is stored, so that the agent can forget it.
   */
  void received(String operationId) {
    operations.remove(operationId);
    if (state == State.OPEN) {
      write(
          ToAgent.newBuilder()
              .setOutcomeReceived(OutcomeReceived.newBuilder().setOperationId(operationId))
              .build());
    }
  }

  /** Tells the agent the reason, and ends the stream. */
  void goodbye(Problem why) {
    if (state != State.CLOSED) {
      waiting.clear();
      outlet.write(ToAgent.newBuilder().setGoodbye(WireMapper.goodbye(why)).build());
      close(Optional.of(why));
    }
  }

  /** Must be called when the agent has ended the stream, or when the connection is broken. */
  void broken() {
    close(Optional.empty());
  }

  private void close(Optional<Problem> why) {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      outlet.end();
      listener.closed(this, why);
    }
  }

  /**
   * Sends what is waiting while the transport has room: first single messages, then the host
   * configuration, then the operations.
   */
  void drain() {
    while (state == State.OPEN && !outlet.full()) {
      ToAgent next = waiting.poll();
      if (next == null && document.isPresent()) {
        next = ToAgent.newBuilder().setDesired(WireMapper.toWire(document.get())).build();
        document = Optional.empty();
      }
      Map.Entry<String, Operation> first = next == null ? operations.pollFirstEntry() : null;
      if (first != null) {
        next = ToAgent.newBuilder().setOperation(WireMapper.toWire(first.getValue())).build();
      }
      if (next == null) {
        return;
      }
      outlet.write(next);
    }
    if (waiting.size() > WAITING || operations.size() > WAITING) {
      close(
          Optional.of(
              Problem.of(Code.Q2102, "the agent of %s reads too slowly".formatted(host()))));
    }
  }

  private void write(ToAgent message) {
    waiting.add(message);
    drain();
  }
}
