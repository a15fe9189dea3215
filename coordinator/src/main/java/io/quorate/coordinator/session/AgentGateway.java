package io.quorate.coordinator.session;

import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.wire.IdentityWire;
import io.quorate.common.wire.v1.AgentServiceGrpcService;
import io.quorate.common.wire.v1.JoinReply;
import io.quorate.common.wire.v1.JoinRequest;
import io.quorate.common.wire.v1.RenewReply;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.observe.ForeignEtcds;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.session.AgentCalls.Kind;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the gRPC interface for agents. The TLS server must pass all requests to it for which
 * {@link #isAgentRequest} is true.
 *
 * <p>{@link AgentCalls} decides who may call. What an agent may ask for depends on the host name in
 * its certificate, never on what the agent says.
 */
public final class AgentGateway implements Agents, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AgentGateway.class);

  private final Vertx vertx;
  private final Admission admission;
  private final LiveStreams streams;
  private final AgentCalls calls;
  private final EtcdTunnels tunnels;
  private final long ticker;
  private volatile Supplier<String> coordinators = () -> "";

  /** Decides which hosts may join, and which certificates are accepted. */
  public record Admission(
      Authorities authorities, Enrolment enrolment, AgentIdentities identities) {
    public static Admission of(Store store, Authorities authorities, InstantSource clock) {
      return new Admission(
          authorities,
          new Enrolment(store, authorities, clock),
          new AgentIdentities(store, authorities, clock));
    }
  }

  /**
   * The files that agents download, and the directory for the files that they upload.
   *
   * @param sockets a directory for sockets to members that Quorate does not manage
   */
  public record Files(BlobFiles blobs, UploadArea uploads, Path sockets) {}

  /** Identifies this start of the coordinator. Each start has a higher epoch. */
  public record Incarnation(long epoch, String version) {}

  public AgentGateway(
      Vertx vertx,
      Store store,
      Admission admission,
      Files files,
      Incarnation incarnation,
      InstantSource clock) {
    this.vertx = vertx;
    this.admission = admission;
    SessionRecorder notes = new SessionRecorder(store, clock);
    this.streams =
        new LiveStreams(
            vertx,
            new ReportedOutcomes(store, files.uploads()),
            notes,
            admission,
            incarnation,
            clock);
    this.calls = new AgentCalls(vertx, admission.authorities(), admission.identities(), notes);
    MemberCertificateIssuer members = new MemberCertificateIssuer(store, admission.authorities());
    BlobDelivery blobs = new BlobDelivery(store, files.blobs());
    UploadReceiver uploads = new UploadReceiver(store, files.uploads());

    calls.anyone(
        Kind.QUESTION,
        AgentServiceGrpcService.Join,
        (address, call) -> call.unary(m -> join(m, address)));
    calls.agents(
        Kind.QUESTION,
        AgentServiceGrpcService.Renew,
        (caller, call) -> call.unary(m -> renew(caller.host(), IdentityWire.fromWire(m))));
    calls.agents(Kind.SESSION, AgentServiceGrpcService.Session, streams::open);
    calls.agents(
        Kind.QUESTION,
        AgentServiceGrpcService.SignMember,
        (caller, call) ->
            call.unary(
                m -> IdentityWire.toWire(members.sign(caller.host(), IdentityWire.fromWire(m)))));
    calls.agents(Kind.DOWNLOAD, AgentServiceGrpcService.FetchBlob, blobs::deliver);
    calls.agents(
        Kind.QUESTION,
        AgentServiceGrpcService.UploadStatus,
        (caller, call) -> call.unary(m -> uploads.status(caller.host(), m.getOperationId())));
    calls.agents(
        Kind.UPLOAD,
        AgentServiceGrpcService.Upload,
        (caller, call) -> uploads.receive(caller.host(), call));
    this.tunnels = new EtcdTunnels(files.sockets(), streams::openTunnel);
    calls.agents(Kind.TUNNEL, AgentServiceGrpcService.Tunnel, tunnels::accept);
    admission.identities().onRevocation(this::disconnect);
    this.ticker = vertx.setPeriodic(1_000, tick -> tick());
  }

  private void tick() {
    streams.announce(coordinators.get());
    tunnels.endUnlessConnected(streams::isConnected);
    JoinRefusals refusals = admission.enrolment().refusals();
    if (refusals.isSummaryDue()) {
      vertx
          .executeBlocking(
              () -> {
                refusals.summarize();
                return true;
              },
              false)
          .onFailure(failure -> log.error("refused joins could not be recorded", failure));
    }
  }

  /** Keeps the connected agents informed about the addresses of all coordinators. */
  public void announce(Supplier<String> addresses) {
    coordinators = addresses;
  }

  /** How long it takes if all agents connect again. */
  public Duration reconnectTime() {
    return streams.reconnectTime();
  }

  public boolean isConnected(HostName host) {
    return streams.isConnected(host);
  }

  /** The members that Quorate does not manage. */
  public ForeignEtcds foreignEtcds() {
    return tunnels;
  }

  /** Handles the requests for which {@link #isAgentRequest} is true. */
  public Handler<HttpServerRequest> handler() {
    return calls;
  }

  /** True if the request is a gRPC request, which only agents send. */
  public static boolean isAgentRequest(HttpServerRequest request) {
    String type = request.getHeader("content-type");
    return type != null && type.startsWith("application/grpc");
  }

  private JoinReply join(JoinRequest message, String address) {
    Enrolment.Admitted admitted =
        admission.enrolment().join(IdentityWire.fromWire(message), address, streams::isConnected);
    return IdentityWire.joined(certified(admitted.certificate()));
  }

  private RenewReply renew(HostName host, CertificateRequest request) {
    return IdentityWire.renewed(certified(admission.identities().renew(host, request)));
  }

  private IdentityWire.Certified certified(X509Certificate certificate) {
    return new IdentityWire.Certified(
        certificate, admission.authorities().coordinatorAuthorities());
  }

  @Override
  public void push(HostName host) {
    streams.push(host);
  }

  @Override
  public void send(HostName host, Operation operation) {
    streams.send(host, operation);
  }

  @Override
  public Optional<LastContact> seen(HostName host) {
    return streams.reports().seen(host);
  }

  /**
   * The listener is called after each report, and when a host connects or disconnects. The calls
   * come from different threads.
   */
  public void onReport(Consumer<HostNews> listener) {
    streams.reports().onReport(listener);
  }

  /** These hosts report their measurements every few seconds, however many hosts there are. */
  public void askForFrequentReports(Predicate<HostName> hosts) {
    streams.askForFrequentReports(hosts);
  }

  /**
   * The listener is called after the outcome of an operation has been stored, at most once for each
   * operation. If the coordinator stops right after it has stored the outcome, the listener is not
   * called. The calls come from different threads.
   */
  public void onOutcome(BiConsumer<HostName, OperationOutcome> listener) {
    streams.onOutcome(listener);
  }

  /**
   * Operations for which this is true are not sent to an agent when it connects, because the
   * coordinator carries them out itself.
   */
  public void withhold(Predicate<Operation> which) {
    streams.withhold(which);
  }

  /** Tells the host the reason and closes its stream. Does nothing if the host is not connected. */
  public void disconnect(HostName host, Problem problem) {
    streams.disconnect(host, problem);
  }

  /**
   * Must be called before the server is closed. Vert.x fails if a stream is written while its
   * connection closes.
   */
  public void abandonStreams() {
    streams.abandon();
  }

  /**
   * Closes all streams. The agents then reconnect by themselves, to the coordinator that answers.
   */
  @Override
  public void close() {
    vertx.cancelTimer(ticker);
    tunnels.close();
    streams.close();
    calls.close();
  }
}
