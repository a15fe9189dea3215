package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.WireMapper;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.Hello;
import io.quorate.common.wire.v1.OpenTunnel;
import io.quorate.common.wire.v1.ToAgent;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.pki.AuthoritySets;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the open streams. Each host has at most one.
 *
 * <ol>
 *   <li>A host counts as connected when the coordinator has received and accepted its hello.
 *   <li>The host is then sent its configuration and its open operations from the store. So nothing
 *       depends on what was sent on an earlier stream.
 *   <li>If the host already has a stream, the new one replaces it, because the old connection is
 *       usually broken without the coordinator having noticed. The old stream is told the reason
 *       (Q1212).
 * </ol>
 */
final class LiveStreams {
  private static final Logger log = LoggerFactory.getLogger(LiveStreams.class);

  private static final long TIMER_GROUP_MILLIS = 100;

  /** If a stream ends for one of these reasons, the operators get an event. */
  private static final Set<Code> TOLD = Set.of(Code.Q1212, Code.Q2001, Code.Q1319);

  private final Vertx vertx;
  private final Store store;
  private final ReportedOutcomes reported;
  private final SessionRecorder notes;
  private final AgentGateway.Incarnation incarnation;
  private final InstantSource clock;
  private final HostReports reports = new HostReports();
  private final HostConfigExchange documents;
  private final CopiedKeyDetector machines = new CopiedKeyDetector();
  private final AgentIdentities identities;
  private final AuthoritySets authorities;
  private final Map<HostName, HostSession> live = new ConcurrentHashMap<>();
  private final List<BiConsumer<HostName, OperationOutcome>> outcomes =
      new CopyOnWriteArrayList<>();
  private volatile Predicate<Operation> withheld = operation -> false;
  private volatile Predicate<HostName> reportsFrequently = host -> false;
  private volatile Announcement announcement;

  LiveStreams(
      Vertx vertx,
      ReportedOutcomes reported,
      SessionRecorder notes,
      AgentGateway.Admission admission,
      AgentGateway.Incarnation incarnation,
      InstantSource clock) {
    this.vertx = vertx;
    this.store = reported.store();
    this.reported = reported;
    this.notes = notes;
    this.identities = admission.identities();
    this.authorities = admission.authorities().sets();
    this.incarnation = incarnation;
    this.announcement = Announcement.of("", store.hosts().count());
    this.clock = clock;
    this.documents =
        new HostConfigExchange(store, admission.authorities(), notes, incarnation.epoch(), clock);
  }

  HostReports reports() {
    return reports;
  }

  boolean isConnected(HostName host) {
    return live.containsKey(host);
  }

  void onOutcome(BiConsumer<HostName, OperationOutcome> listener) {
    outcomes.add(listener);
  }

  void withhold(Predicate<Operation> which) {
    withheld = which;
  }

  void askForFrequentReports(Predicate<HostName> hosts) {
    reportsFrequently = hosts;
  }

  void open(Call.Caller caller, Call<FromAgent, ToAgent> call) {
    new HostSession(caller, call).begin();
  }

  void push(HostName host) {
    HostSession one = live.get(host);
    if (one != null) {
      one.pushDocument();
    }
  }

  void send(HostName host, Operation operation) {
    HostSession one = live.get(host);
    if (one != null) {
      one.context.runOnContext(v -> one.stream.send(withThisEpoch(operation)));
    }
  }

  /** Returns false if the host is not connected. */
  boolean openTunnel(HostName host, OpenTunnel wish) {
    HostSession one = live.get(host);
    if (one != null) {
      one.context.runOnContext(v -> one.stream.openTunnel(wish));
    }
    return one != null;
  }

  void disconnect(HostName host, Problem problem) {
    HostSession one = live.get(host);
    if (one != null) {
      one.context.runOnContext(v -> one.stream.goodbye(problem));
    }
  }

  void announce(String coordinators) {
    announcement = Announcement.of(coordinators, store.hosts().count());
  }

  Duration reconnectTime() {
    return Duration.ofMillis(announcement.reconnectSpreadMillis());
  }

  void abandon() {
    live.values().forEach(one -> one.context.runOnContext(v -> one.gone()));
  }

  void close() {
    Problem going = Problem.of(Code.Q1401, "the coordinator is shutting down");
    live.keySet().forEach(host -> disconnect(host, going));
  }

  private Operation withThisEpoch(Operation operation) {
    return new Operation(
        operation.id(), incarnation.epoch(), operation.expires(), operation.task());
  }

  /**
   * Connects an {@link AgentStream} to its transport, and handles what the agent sends. Its fields
   * are used only on its {@link #context}.
   */
  private final class HostSession implements AgentStream.Outlet, AgentStream.Listener {
    private final Call.Caller caller;
    private final Call<FromAgent, ToAgent> call;
    private final GrpcServerResponse<FromAgent, ToAgent> response;
    private final Context context;
    private final AgentStream stream;
    private final SessionCertificate certificate;

    /** Each session has its own timer, so that not all pings are sent at the same moment. */
    private long timer;

    /** A report that arrived before the hello was accepted. */
    private Optional<HostReport> early = Optional.empty();

    /** The members in the configuration of the host. */
    private Set<MemberConfig.Id> assigned = Set.of();

    HostSession(Call.Caller caller, Call<FromAgent, ToAgent> call) {
      this.caller = caller;
      this.call = call;
      this.certificate = new SessionCertificate(caller.certificate(), authorities);
      this.response = call.request().response();
      this.context = vertx.getOrCreateContext();
      this.stream =
          new AgentStream(
              new AgentStream.Parties(caller.host(), incarnation.version(), incarnation.epoch()),
              this,
              this,
              clock,
              System::nanoTime);
      tickLater();
      stream.announce(announcement);
    }

    void begin() {
      call.request().errorHandler(error -> gone());
      call.request().exceptionHandler(failure -> gone());
      response.exceptionHandler(failure -> gone());
      call.request().endHandler(end -> stream.broken());
      response.drainHandler(room -> stream.drain());
      call.request().handler(stream::receive);
      response.writeHead(); // answers the agent's call before there is a message
      call.request().resume();
    }

    private void gone() {
      call.markOver();
      stream.broken();
    }

    /**
     * The time varies. Otherwise all timers that expire during a pause of the process would stay
     * together, and their pings would delay everything else again and again. But timers expire in
     * small groups, because it takes more processor time to wake up for each one.
     */
    private void tickLater() {
      double factor = ThreadLocalRandom.current().nextDouble(0.85, 1.15);
      long delay = (long) (factor * announcement.tickMillis());
      long afterGroup = Math.floorMod(System.nanoTime() / 1_000_000 + delay, TIMER_GROUP_MILLIS);
      timer = vertx.setTimer(delay - afterGroup, id -> tick());
    }

    private void tick() {
      tickLater();
      stream.announce(
          reportsFrequently.test(caller.host())
              ? announcement.withFrequentReports()
              : announcement);
      certificate.check(stream, clock.instant(), live.size(), announcement.tickMillis());
      stream.tick();
    }

    @Override
    public boolean full() {
      return response.writeQueueFull();
    }

    @Override
    public void write(ToAgent message) {
      if (!call.over()) {
        response.write(message);
      }
    }

    @Override
    public void end() {
      call.finish();
    }

    @Override
    public void hello(AgentStream self, Hello hello) {
      call.blocking(
              () -> {
                Optional<Problem> copied =
                    machines.copied(caller.host(), hello.getInstance(), caller.address());
                if (copied.isPresent()) {
                  identities.lock(caller.host(), copied.get());
                  throw copied.get().asException();
                }
                documents.greet(caller.host(), hello);
                return store.hostConfigs().current(caller.host(), incarnation.epoch());
              })
          .onSuccess(document -> believed(hello, document))
          .onFailure(this::failed);
    }

    private void believed(Hello hello, HostConfig document) {
      HostName host = caller.host();
      assign(document);
      if (call.over()) {
        return;
      }
      HostSession before = live.put(host, this);
      if (before != null) {
        before.context.runOnContext(v -> before.replaced(caller.address()));
      }
      Instant now = clock.instant();
      reports.connected(host, seen(hello, now));
      log.info("{} connected from {}", host, caller.address());
      early.ifPresent(this::report);
      resend();
    }

    private Agents.LastContact seen(Hello hello, Instant now) {
      return new Agents.LastContact(
          true,
          now,
          now,
          caller.address(),
          hello.getAgentVersion(),
          WireMapper.fromWire(hello.getFacts()),
          hello.getClockMillis() - now.toEpochMilli(),
          caller.certificate().getNotAfter().toInstant(),
          Optional.empty());
    }

    /** Sends the host its configuration and its open operations from the store. */
    private void resend() {
      call.blocking(() -> store.operations().open(caller.host()))
          .onSuccess(
              all ->
                  all.stream()
                      .map(SentOperations.Sent::operation)
                      .filter(operation -> clock.instant().isBefore(operation.expires()))
                      .filter(operation -> !withheld.test(operation))
                      .forEach(operation -> stream.send(withThisEpoch(operation))))
          .onFailure(this::failed);
      pushDocument();
    }

    void pushDocument() {
      context.runOnContext(
          v ->
              call.<Optional<SignedHostConfig>>blocking(() -> documents.current(caller.host()))
                  .onSuccess(
                      document -> {
                        document.map(SignedHostConfig::config).ifPresent(this::assign);
                        document.ifPresent(stream::push);
                      })
                  .onFailure(this::failed));
    }

    private void assign(HostConfig document) {
      assigned =
          document.members().stream().map(MemberConfig::id).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Removes the members that are not assigned to this host, and their disks, from its report.
     * Such members are no reason to end the stream: the host still has a member for a moment after
     * the member was removed from its configuration.
     */
    private HostReport ofAssigned(HostReport report) {
      return new HostReport(
          report.sequence(),
          report.clock(),
          report.epoch(),
          report.generation(),
          report.members().stream().filter(m -> assigned.contains(m.id())).toList(),
          report.disks().stream()
              .filter(
                  d ->
                      assigned.stream().anyMatch(id -> id.cluster().equals(d.cluster()))
                          || isWatched(d.cluster()))
              .toList(),
          report.load(),
          report.releases(),
          assigned.stream()
              .map(MemberConfig.Id::cluster)
              .filter(report.healthyClusters()::contains)
              .sorted()
              .toList());
    }

    /** True if Quorate only watches the cluster, and one of its members is on this host. */
    private boolean isWatched(ClusterName cluster) {
      return store
          .clusters()
          .find(cluster)
          .filter(it -> it.spec().isWatched())
          .filter(it -> it.spec().members().stream().anyMatch(m -> m.host().equals(caller.host())))
          .isPresent();
    }

    private void replaced(String by) {
      Problem problem =
          Problem.of(Code.Q1212, "%s has connected again, from %s".formatted(caller.host(), by));
      stream.goodbye(problem);
    }

    @Override
    public void report(HostReport report) {
      if (live.get(caller.host()) == this) {
        reports.reported(caller.host(), ofAssigned(report), clock.instant());
      } else {
        early = Optional.of(report); // the hello was not accepted yet
      }
    }

    @Override
    public void outcome(OperationOutcome outcome) {
      // Read no further messages until this outcome is stored. Otherwise a host could fill the
      // memory.
      call.request().pause();
      call.blocking(() -> finish(outcome))
          .onComplete(done -> call.request().resume())
          // Also if the operation was never sent to this host, so that the agent forgets it.
          .onSuccess(done -> stream.received(outcome.operationId()))
          .onFailure(this::failed);
    }

    /** Stores the outcome and calls the listeners. Returns false if the outcome was ignored. */
    private boolean finish(OperationOutcome told) throws IOException {
      Optional<OperationOutcome> counts = reported.finish(caller.host(), told, clock.instant());
      counts.ifPresent(
          outcome -> outcomes.forEach(listener -> listener.accept(caller.host(), outcome)));
      return counts.isPresent();
    }

    /**
     * Ends the stream because a request was refused, or because the store or a listener failed. The
     * agent reconnects, and then sends again every outcome that was not confirmed. Listeners are
     * not called again for an outcome that is already in the store.
     */
    private void failed(Throwable failure) {
      if (failure instanceof QuorateException refusal) {
        stream.goodbye(refusal.problem());
        return;
      }
      log.error("the stream of {} ends", caller.host(), failure);
      stream.goodbye(Problem.of(Code.Q1308, "the coordinator failed; see its log"));
    }

    @Override
    public void closed(AgentStream self, Optional<Problem> why) {
      vertx.cancelTimer(timer);
      String reason = why.map(Problem::sentence).orElse("the connection ended");
      log.info("the stream of {} has ended: {}", caller.host(), reason);
      why.filter(problem -> TOLD.contains(problem.code())).ifPresent(this::tellPeople);
      if (live.remove(caller.host(), this)) {
        reports.disconnected(caller.host(), clock.instant());
      }
    }

    private void tellPeople(Problem problem) {
      vertx
          .executeBlocking(
              () -> {
                if (problem.code() == Code.Q1319) {
                  String host = caller.host().value();
                  notes.refused(host, "message", host, problem);
                } else {
                  notes.event(
                      ActivityLog.Severity.WARNING,
                      Optional.of(problem.code()),
                      caller.host().value(),
                      problem.sentence());
                }
                return true;
              })
          .onFailure(failure -> log.error("an event could not be stored", failure));
    }
  }
}
