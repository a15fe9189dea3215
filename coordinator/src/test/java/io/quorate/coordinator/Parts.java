package io.quorate.coordinator;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.common.pki.Certificates;
import io.quorate.coordinator.backup.Backups;
import io.quorate.coordinator.backup.DirectSnapshotFetcher;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.etcd.live.Deadlines;
import io.quorate.coordinator.etcd.live.LiveDatabases;
import io.quorate.coordinator.etcd.live.LiveEtcd;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.observe.Agents.LastContact;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.observe.ForeignEtcds;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.rollout.ClusterWorker;
import io.quorate.coordinator.rollout.StepExecutor;
import io.quorate.coordinator.rollout.UnfinishedRollout;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.service.AuthorityReplacement;
import io.quorate.coordinator.service.ClientCertificates;
import io.quorate.coordinator.service.ClusterHandover;
import io.quorate.coordinator.service.ClusterService;
import io.quorate.coordinator.service.MemberService;
import io.quorate.coordinator.service.OperatorService;
import io.quorate.coordinator.service.RolloutService;
import io.quorate.coordinator.service.adopt.AdoptionService;
import io.quorate.coordinator.service.adopt.Takeover;
import io.quorate.coordinator.service.adopt.WatchedClusters;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.check.Preflight;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.session.UploadArea;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.Garbage;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What {@link Coordinator} builds around its store, without the network. No host is connected. */
final class Parts implements AutoCloseable {
  volatile Duration clockOffset = Duration.ZERO;
  private final InstantSource clock = () -> Instant.now().plus(clockOffset);
  private final Vertx vertx = Vertx.vertx();
  private final EtcdAdmin etcd = new LiveEtcd(vertx, Deadlines.DEFAULT);
  private final Authorities authorities;
  private final Path first;
  final Away hosts = new Away();

  Parts(Path directory) {
    authorities = Authorities.open(directory, clock);
    first = directory.resolveSibling("first-operator");
  }

  /** Ends the rollout that {@link io.quorate.coordinator.store.Garbage} has left open. */
  static void endRollout(Store store, RolloutState state) {
    store.clusters().update(Garbage.PROD, c -> c.withApplied(c.intent().revision()));
    store
        .activity()
        .open(Garbage.PROD)
        .ifPresent(rollout -> UnfinishedRollout.end(store, rollout, state, Instant.now()));
  }

  Built build(Store store, Path data) throws IOException {
    BlobStore blobs = BlobStore.open(data.resolve("blobs"));
    Path kept = data.resolve("snapshots/.store");
    BlobStore held = BlobStore.open(kept);
    UploadArea uploads = new UploadArea(kept.resolve("uploads"), 1 << 20);
    SnapshotStorage storage =
        new SnapshotStorage(data.resolve("snapshots"), held, store.snapshots());
    ClusterObserver observer =
        new ClusterObserver(
            store,
            hosts,
            etcd,
            cluster -> Optional.empty(),
            (host, member) -> new ForeignEtcds.Route("unix:/none", false, Optional.empty()),
            clock);
    DirectSnapshotFetcher agents =
        new DirectSnapshotFetcher(
            hosts,
            store,
            storage,
            new DirectSnapshotFetcher.Etcd(
                observer::access, new LiveDatabases(vertx, Duration.ofSeconds(1))),
            clock);
    StepExecutor.OperationIds ids =
        new StepExecutor.OperationIds(1, () -> ServiceContext.randomHex(8));
    StepExecutor executor = new StepExecutor(store, agents, etcd, observer, clock, ids);
    Workers workers =
        new Workers(name -> new ClusterWorker(name, store, observer, executor, clock, storage));
    new UploadedFiles(store, uploads, blobs, held).collectAllAndCleanUp();
    new FirstOperator(
            first,
            "c:7443",
            store,
            authorities,
            new OperatorService(store, authorities, () -> "c:7443", clock),
            clock)
        .ensure(Optional.empty());
    // Made and not started: it would look only after some seconds.
    Backups unused = new Backups(store, workers, agents, storage, clock, ids);
    ServiceContext context = new ServiceContext(store, workers, observer, agents, clock);
    HostOperations asking = new HostOperations(context, 1, Duration.ofSeconds(1));
    Preflight preflight = new Preflight(context, asking);
    ClusterChanges applying = new ClusterChanges(context, preflight, storage);
    WatchedClusters watched = new WatchedClusters(context, new AdoptionService(context, asking));
    return new Built(
        store,
        new MemberService(
            context, applying, new AuthorityReplacement(context, applying, authorities)),
        new RolloutService(context),
        new ClusterService(
            context,
            applying,
            preflight,
            new ClientCertificates(store, authorities),
            watched,
            new Takeover(context, watched, asking, (member, trusted) -> Optional.empty()),
            new ClusterHandover(context, applying, authorities)),
        workers,
        name -> new ClusterWorker(name, store, observer, executor, clock, storage),
        this);
  }

  interface Making {
    ClusterWorker worker(ClusterName cluster);
  }

  record Built(
      Store store,
      MemberService members,
      RolloutService rollouts,
      ClusterService fleet,
      Workers workers,
      Making making,
      Parts parts)
      implements AutoCloseable {
    /** Takes a turn of the cluster's worker; that reason of a refusal, when it gave it. */
    Optional<Problem> refusal(ClusterName cluster, Code code) {
      ClusterWorker worker = making.worker(cluster);
      ClusterWorker.Pace unused = worker.turn();
      return worker
          .latest()
          .map(ClusterWorker.Latest::decision)
          .filter(decision -> decision instanceof Decision.Refuse)
          .flatMap(
              decision ->
                  ((Decision.Refuse) decision)
                      .reasons().stream().filter(hold -> hold.code() == code).findFirst());
    }

    boolean welcomesFirstOperator() throws IOException {
      try {
        return new OperatorService(store, parts.authorities, () -> "", InstantSource.system())
            .identify(
                Certificates.fromPem(
                    Files.readString(parts.first.resolve("operator/operator.crt"))))
            .isPresent();
      } catch (QuorateException e) {
        return false;
      }
    }

    @Override
    public void close() {
      workers.close();
    }
  }

  static final class Away implements Agents {
    /** HostOperations for it meets a bug. */
    volatile Optional<HostName> broken = Optional.empty();

    final AtomicInteger asked = new AtomicInteger();

    volatile boolean connected;

    /** What all hosts have told; empty if they have never connected. */
    volatile String serviceManager = "";

    @Override
    public Optional<LastContact> seen(HostName host) {
      if (broken.equals(Optional.of(host))) {
        asked.incrementAndGet();
        throw new IllegalStateException("a bug");
      }
      return serviceManager.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new LastContact(
                  connected,
                  Instant.EPOCH,
                  Instant.EPOCH,
                  "192.0.2.1",
                  "1.0.0",
                  new HostFacts("linux", "6", "amd64", 2, 1, serviceManager, List.of()),
                  0,
                  Instant.EPOCH,
                  Optional.empty()));
    }

    @Override
    public void push(HostName host) {}

    @Override
    public void send(HostName host, Operation operation) {}
  }

  @Override
  public void close() {
    etcd.close();
    vertx.close().toCompletionStage().toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
  }
}
