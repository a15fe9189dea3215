package io.quorate.coordinator;

import io.quorate.common.archive.Limits;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.api.ApiRouter;
import io.quorate.coordinator.backup.Backups;
import io.quorate.coordinator.backup.DirectSnapshotFetcher;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.catalogue.ReleaseImporter;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.edge.Connections;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.etcd.MemberInspector;
import io.quorate.coordinator.etcd.live.Deadlines;
import io.quorate.coordinator.etcd.live.LiveDatabases;
import io.quorate.coordinator.etcd.live.LiveEtcd;
import io.quorate.coordinator.group.ActiveDuties;
import io.quorate.coordinator.group.ActiveRole;
import io.quorate.coordinator.group.FileCopies;
import io.quorate.coordinator.group.Redirection;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.rollout.ClusterWorker;
import io.quorate.coordinator.rollout.StepExecutor;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.service.ActivityService;
import io.quorate.coordinator.service.AgentUpgradeService;
import io.quorate.coordinator.service.AuthorityReplacement;
import io.quorate.coordinator.service.ClientCertificates;
import io.quorate.coordinator.service.ClusterHandover;
import io.quorate.coordinator.service.ClusterService;
import io.quorate.coordinator.service.CoordinatorService;
import io.quorate.coordinator.service.GroupService;
import io.quorate.coordinator.service.HostService;
import io.quorate.coordinator.service.JoinTokens;
import io.quorate.coordinator.service.MemberService;
import io.quorate.coordinator.service.OperatorService;
import io.quorate.coordinator.service.ReleaseService;
import io.quorate.coordinator.service.RolloutService;
import io.quorate.coordinator.service.Services;
import io.quorate.coordinator.service.SnapshotService;
import io.quorate.coordinator.service.StoredAgentPackages;
import io.quorate.coordinator.service.adopt.AdoptionService;
import io.quorate.coordinator.service.adopt.DirectConnection;
import io.quorate.coordinator.service.adopt.ExpiredCertificates;
import io.quorate.coordinator.service.adopt.Takeover;
import io.quorate.coordinator.service.adopt.WatchedClusters;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.check.Preflight;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.inspect.DiagnosisService;
import io.quorate.coordinator.service.inspect.DiskService;
import io.quorate.coordinator.service.maintain.DataComparison;
import io.quorate.coordinator.service.maintain.MaintenanceScheduler;
import io.quorate.coordinator.service.maintain.MaintenanceService;
import io.quorate.coordinator.session.AgentGateway;
import io.quorate.coordinator.session.AgentIdentities;
import io.quorate.coordinator.session.ServerCertificate;
import io.quorate.coordinator.session.UploadArea;
import io.quorate.coordinator.state.CoordinatorDirectory;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import io.quorate.coordinator.store.etcd.Term;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the parts of the coordinator, connects them, and closes them in the reverse order.
 *
 * <p>All state is in the store, the data directory and the snapshot directory. A restart finds it
 * there and continues with it.
 */
final class Coordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
  private static final long LARGEST_UPLOAD = 64L << 30;
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration SILENCE = Duration.ofSeconds(60);

  /**
   * A connection is closed if neither side has sent anything for this time, even while a request
   * waits for its answer. So this is longer than any operation on a host that a request waits for.
   */
  private static final Duration IDLE = HostOperations.LONGEST.plusMinutes(5);

  /** For this time after a failover, no host counts as lost. */
  private static final Duration GRACE = Duration.ofMinutes(5);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private String address = "";
  private Supplier<List<Boolean>> hostsConnected = List::of;

  private Coordinator() {}

  /** Starts the only coordinator, with SQLite. */
  static Coordinator start(CoordinatorSetup setup) {
    return start(setup, Optional.empty());
  }

  /**
   * @param role present if this is the active one of several coordinators
   */
  static Coordinator start(CoordinatorSetup setup, Optional<ActiveRole> role) {
    Coordinator coordinator = new Coordinator();
    try {
      coordinator.assemble(setup, role);
      return coordinator;
    } catch (RuntimeException | IOException e) {
      coordinator.close();
      if (e instanceof QuorateException refused) {
        throw refused;
      }
      throw new QuorateException(
          Problem.of(Code.Q1301, "the coordinator cannot start: " + e.getMessage()), e);
    }
  }

  String address() {
    return address;
  }

  /** For each host that has joined, whether its agent is connected. */
  List<Boolean> hostsConnected() {
    return hostsConnected.get();
  }

  private record Stored(Store store, Authorities authorities, LocalFiles files) {}

  private Stored inSqlite(CoordinatorSetup setup, InstantSource clock) throws IOException {
    CoordinatorDirectory data = new CoordinatorDirectory(setup.data());
    keep(data.lock());
    data.requireSqlite();
    return new Stored(
        keep(data.openSqlite(clock)),
        Authorities.open(data.pki(), clock),
        LocalFiles.open(setup.data(), setup.snapshots()));
  }

  private static Stored inEtcd(CoordinatorSetup setup, ActiveRole role, InstantSource clock) {
    return new Stored(
        new Store(role.term().documents(EtcdDocuments.RECORDS), clock),
        setup.authoritiesIn(role.term().documents(EtcdDocuments.PKI)),
        role.files());
  }

  private void assemble(CoordinatorSetup setup, Optional<ActiveRole> role) throws IOException {
    InstantSource clock = InstantSource.system();
    Optional<Term> term = role.map(ActiveRole::term);
    Stored stored = role.isPresent() ? inEtcd(setup, role.get(), clock) : inSqlite(setup, clock);
    Store store = stored.store();
    Authorities authorities = stored.authorities();
    // The coordinator may have ended while it forgot a cluster.
    authorities.setCopiedAside(store::hasCluster);
    long epoch = store.raiseEpoch();
    Connections connections = new Connections();
    Vertx vertx = Vertx.builder().withTransport(connections.transport()).build();
    vertx.exceptionHandler(LiveEtcd::logUnhandled);
    keep(() -> vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS));

    Optional<FileCopies> copies = role.map(it -> new FileCopies(vertx, it, store, authorities));
    LocalFiles files = copies.map(FileCopies::shared).orElse(stored.files());
    BlobStore blobs = files.releases();
    BlobStore data = files.data();
    UploadArea uploads = new UploadArea(files.uploads(), LARGEST_UPLOAD);
    SnapshotStorage storage = new SnapshotStorage(setup.snapshots(), data, store.snapshots());
    address = setup.dial(setup.port());
    GroupService group =
        new GroupService(
            () -> address,
            CoordinatorMain.VERSION,
            term,
            () -> copies.map(FileCopies::lackingCopies).orElse(0L));
    Supplier<String> addresses = () -> String.join(",", group.addresses());
    ClientCertificates clients = new ClientCertificates(store, authorities);
    AgentGateway.Admission admission = AgentGateway.Admission.of(store, authorities, clock);
    AgentGateway gateway =
        keep(
            new AgentGateway(
                vertx,
                store,
                admission,
                new AgentGateway.Files(
                    new DownloadableFiles(store, blobs, data),
                    uploads,
                    setup.data().resolve("sockets")),
                new AgentGateway.Incarnation(epoch, CoordinatorMain.VERSION),
                clock));
    EtcdAdmin etcd =
        keep(new LiveEtcd(vertx, Deadlines.DEFAULT, () -> term.flatMap(Term::objection)));
    ClusterObserver observer =
        new ClusterObserver(
            store,
            gateway,
            etcd,
            cluster -> Optional.of(clients.ofCoordinator(cluster)),
            gateway.foreignEtcds(),
            clock);
    LiveDatabases databases = new LiveDatabases(vertx, SILENCE);
    DirectSnapshotFetcher agents =
        keep(
            new DirectSnapshotFetcher(
                gateway,
                store,
                storage,
                new DirectSnapshotFetcher.Etcd(observer::access, databases),
                clock));
    gateway.withhold(agents::underWay);
    StepExecutor.OperationIds ids =
        new StepExecutor.OperationIds(epoch, () -> ServiceContext.randomHex(8));
    StepExecutor executor = new StepExecutor(store, agents, etcd, observer, clock, ids);
    Workers workers =
        keep(
            new Workers(
                name -> new ClusterWorker(name, store, observer, executor, clock, storage),
                CrashAfterSteps.from(System.getenv(), setup.data())));
    Backups backups = keep(new Backups(store, workers, agents, storage, clock, ids));
    ServiceContext context = new ServiceContext(store, workers, observer, agents, clock);
    HostOperations operations = new HostOperations(context, epoch, PATIENCE);
    UploadedFiles received = new UploadedFiles(store, uploads, blobs, data);
    // Do this before the server listens, because it deletes files that no record refers to.
    received.collectAllAndCleanUp();
    hostsConnected =
        () ->
            store.hosts().list().stream()
                .filter(it -> it.state() == Hosts.State.JOINED)
                .map(it -> gateway.isConnected(it.name()))
                .toList();
    if (role.isPresent()) {
      gateway.announce(addresses);
      executor.considerNoHostLostBefore(clock.instant().plus(GRACE));
      ActiveDuties duties = keep(new ActiveDuties(role.get(), store));
      duties.followStoreCluster(clients);
      duties.keepCopies(copies.orElseThrow(), storage);
    }
    Consumer<OperationOutcome> consequences =
        outcome -> {
          received.collectUpload(outcome);
          operations.arrived(outcome);
          store
              .operations()
              .find(outcome.operationId())
              .flatMap(SentOperations.Sent::cluster)
              .ifPresent(workers::wake);
        };
    gateway.onOutcome(
        (host, outcome) -> Thread.startVirtualThread(() -> consequences.accept(outcome)));
    agents.onOutcome(consequences);
    agents.failInterrupted();
    gateway.onReport(workers::hostReported);
    // The gates of a rollout need recent measurements of the disks.
    gateway.askForFrequentReports(workers::isInRollout);

    ServerCertificate certificate = keep(new ServerCertificate(vertx, authorities, setup.names()));
    HttpServer server =
        vertx.createHttpServer(
            certificate
                .options()
                .setHost(setup.host())
                .setPort(setup.port())
                .setIdleTimeout((int) IDLE.toSeconds()));
    OperatorService operators = new OperatorService(store, authorities, addresses, clock);
    CoordinatorService coordinator =
        new CoordinatorService(store, authorities.sets(), gateway::isConnected, clock);
    coordinator.onChange(() -> certificate.update(server));
    Services services =
        services(
            context,
            operations,
            storage,
            databases,
            new ReleaseImporter(blobs, store.releases(), Limits.release()),
            new AgentUpgradeService(context, operations, new StoredAgentPackages(context, blobs)),
            clients,
            authorities,
            new JoinTokens(admission.enrolment(), authorities, addresses),
            admission.identities(),
            operators,
            coordinator,
            group);
    Router api =
        ApiRouter.create(vertx, new ApiRouter.Setup(services, clock, CoordinatorMain.VERSION));
    server.requestHandler(
        connections.limit(
            request -> {
              term.ifPresent(it -> Redirection.announce(request, group.addresses()));
              if (term.filter(it -> !it.holds()).isPresent()) {
                new Redirection(group.addresses(), "this coordinator is no longer active")
                    .refuse(request);
              } else if (AgentGateway.isAgentRequest(request)) {
                gateway.handler().handle(request);
              } else {
                api.handle(request);
              }
            }));
    address = setup.dial(listen(server, setup));
    keep(gateway::abandonStreams);
    certificate.renewRegularly(server);
    FirstOperator first =
        new FirstOperator(setup.data(), addresses.get(), store, authorities, operators, clock);
    coordinator.onChange(first::renewIfDue);
    first.ensure(setup.contextFile());
    first.keepRenewed(vertx);
    workers.resume(
        store.clusters().list().stream().map(it -> it.name()).toList(), gateway.reconnectTime());
    backups.start();
    keep(new MaintenanceScheduler(context, services.maintenance())).start();
  }

  private int listen(HttpServer server, CoordinatorSetup setup) {
    try {
      int port =
          server
              .listen()
              .toCompletionStage()
              .toCompletableFuture()
              .get(20, TimeUnit.SECONDS)
              .actualPort();
      keep(
          () -> server.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS));
      return port;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      throw new QuorateException(
          Problem.of(
                  Code.Q1301,
                  "cannot listen on %s:%d: %s"
                      .formatted(setup.host(), setup.port(), e.getMessage()))
              .withRemedy("--listen ADDRESS:PORT"),
          e);
    }
  }

  private static Services services(
      ServiceContext context,
      HostOperations operations,
      SnapshotStorage storage,
      MemberInspector inspector,
      ReleaseImporter releases,
      AgentUpgradeService upgrades,
      ClientCertificates certificates,
      Authorities authorities,
      JoinTokens tokens,
      AgentIdentities identities,
      OperatorService operators,
      CoordinatorService coordinator,
      GroupService group) {
    Preflight preflight = new Preflight(context, operations);
    ClusterChanges changes = new ClusterChanges(context, preflight, storage);
    MemberService members =
        new MemberService(
            context, changes, new AuthorityReplacement(context, changes, authorities));
    AdoptionService adoption = new AdoptionService(context, operations);
    WatchedClusters watched = new WatchedClusters(context, adoption);
    Takeover takeover = new Takeover(context, watched, operations, DirectConnection.real(PATIENCE));
    MaintenanceService maintenance =
        new MaintenanceService(context, changes, new DataComparison(inspector));
    ClusterService clusters =
        new ClusterService(
            context,
            changes,
            preflight,
            certificates,
            watched,
            takeover,
            new ClusterHandover(context, changes, authorities));
    DiskService disks = new DiskService(context, operations, inspector);
    return new Services(
        clusters,
        new RolloutService(context),
        members,
        new HostService(context, tokens, identities, members),
        upgrades,
        adoption,
        new ExpiredCertificates(adoption, operations),
        new ReleaseService(context, releases),
        new SnapshotService(context, operations, changes, storage),
        maintenance,
        disks,
        new DiagnosisService(context, operations, clusters::status, disks, maintenance),
        new ActivityService(context, operations),
        operators,
        coordinator,
        group,
        context.store().audit());
  }

  private <T extends AutoCloseable> T keep(T part) {
    parts.push(part);
    return part;
  }

  /**
   * Closes the parts, the newest first. If one part cannot be closed, the others are closed anyway.
   */
  @Override
  public synchronized void close() {
    while (!parts.isEmpty()) {
      AutoCloseable part = parts.pop();
      try {
        part.close();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        LOG.warn("{} did not end cleanly", part.getClass().getSimpleName(), e);
      }
    }
  }
}
