package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.DrilledSnapshot;
import io.quorate.common.model.OperationOutcome.Failed;
import io.quorate.common.model.Release;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.apiv1.SnapshotView;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.SnapshotSource;
import io.quorate.coordinator.rollout.ClusterWorker;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.change.ClusterRecovery;
import io.quorate.coordinator.service.change.SnapshotRestore;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Snapshots;
import io.quorate.coordinator.store.Snapshots.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Saves, shows and verifies snapshots, and restores clusters from them. */
public class SnapshotService {
  private final ServiceContext context;
  private final HostOperations operations;
  private final SnapshotStorage storage;
  private final SnapshotRestore restores;
  private final ClusterRecovery recoveries;
  private final ImportedSnapshots imports;

  public SnapshotService(
      ServiceContext context,
      HostOperations operations,
      ClusterChanges changes,
      SnapshotStorage storage) {
    this.context = context;
    this.operations = operations;
    this.storage = storage;
    this.restores = new SnapshotRestore(context, changes, storage);
    this.recoveries = new ClusterRecovery(context, changes);
    this.imports = new ImportedSnapshots(context, operations, storage);
  }

  public List<SnapshotView> of(String cluster) {
    Cluster found = context.cluster(cluster);
    return context.store().snapshots().list(found.name()).stream()
        .sorted(Comparator.comparing(Snapshot::at).reversed())
        .map(this::view)
        .toList();
  }

  private SnapshotView view(Snapshot s) {
    return new SnapshotView(
        s.id(),
        s.cluster().value(),
        s.origin().member().value(),
        s.origin().version().toString(),
        s.at(),
        s.size(),
        s.sha256(),
        s.content().revision(),
        s.content().keys(),
        s.verified(),
        s.drilled().map(Snapshots.Drill::at),
        s.drilled().map(d -> d.took().toMillis() / 1000.0),
        // A snapshot has the id of the operation that saved it.
        context
            .store()
            .operations()
            .find(s.id())
            .flatMap(o -> o.finished().map(end -> Duration.between(o.at(), end)))
            .map(took -> took.toMillis() / 1000.0));
  }

  /** Returns when the snapshot is stored and its hash is verified. */
  public SnapshotView save(String cluster, Caller by) {
    Cluster found = context.cluster(cluster);
    Situation situation = new Situation(found.spec(), context.latest(found).view());
    ClusterSpec.Member from =
        SnapshotSource.of(situation)
            .orElseThrow(
                () ->
                    Problem.of(
                            Code.Q3504,
                            "no healthy, up-to-date member of %s is on a connected host"
                                .formatted(cluster))
                        .withState("nothing was changed")
                        .withRemedy("quorate status " + cluster)
                        .asException());
    OperationOutcome outcome =
        requireSuccess(
            operations.run(
                from.host(),
                Optional.of(found.name()),
                Optional.of(from.name()),
                new Operation.SaveSnapshot(new MemberConfig.Id(found.name(), from.name())),
                HostOperations.LONGEST),
            Code.Q3504,
            "the snapshot from %s failed".formatted(from.name()),
            from.host());
    ClusterWorker.recordOutcomes(context.store(), found, storage, context.now());
    return view(snapshot(found, outcome.operationId()));
  }

  /** Throws a problem if the host did not answer in time or reported a failure. */
  static OperationOutcome requireSuccess(
      Optional<OperationOutcome> outcome, Code code, String sentence, HostName host) {
    if (outcome.isPresent() && outcome.get().succeeded()) {
      return outcome.get();
    }
    Failed failed =
        outcome
            .flatMap(OperationOutcome::failure)
            .orElseGet(() -> new Failed(code, "no answer in time", ""));
    throw Problem.of(
            isSpecific(failed.code()) ? failed.code() : code,
            "%s: %s".formatted(sentence, failed.sentence()),
            failed.remedy())
        .withState("nothing was changed")
        .withRemedy("quorate host describe " + host)
        .asException();
  }

  /** Whether the host's own code says more than that the operation failed. */
  private static boolean isSpecific(Code code) {
    return code == Code.Q2014 || code == Code.Q2021 || code == Code.Q3501;
  }

  private Snapshot snapshot(Cluster cluster, String id) {
    return context
        .store()
        .snapshots()
        .find(id)
        .filter(s -> s.cluster().equals(cluster.name()))
        .orElseThrow(() -> SnapshotRestore.unknown(id, cluster.name()));
  }

  /**
   * Checks the digest and the hash of the file. With {@code drill}, a host also restores it into a
   * temporary etcd: the given host, or any host of the cluster.
   */
  public SnapshotView verify(
      String cluster, String id, boolean drill, Optional<String> host, Caller by) {
    Cluster found = context.cluster(cluster);
    Snapshot verified = storage.verify(snapshot(found, id).id(), context.now());
    if (drill) {
      verified =
          verified.withDrill(
              drill(found, verified, host.map(HostName::of).orElseGet(() -> anyHost(found))));
      context.store().snapshots().save(verified);
    }
    return view(verified);
  }

  /** Returns a connected host of the cluster. */
  private HostName anyHost(Cluster cluster) {
    Situation situation = new Situation(cluster.spec(), context.latest(cluster).view());
    return situation.inUpdateOrder().stream()
        .map(ClusterSpec.Member::host)
        .filter(situation::connected)
        .findFirst()
        .orElseThrow(
            () ->
                Problem.of(Code.Q3505, "no host of %s is connected".formatted(cluster.name()))
                    .withRemedy("name another one: --host HOST")
                    .asException());
  }

  private Snapshots.Drill drill(Cluster cluster, Snapshot snapshot, HostName host) {
    Release release = HostReleases.require(context, host, snapshot.origin().version(), Code.Q3505);
    OperationOutcome outcome =
        requireSuccess(
            operations.run(
                host,
                Optional.of(cluster.name()),
                Optional.empty(),
                new Operation.DrillSnapshot(
                    cluster.name(),
                    snapshot.sha256(),
                    snapshot.size(),
                    release,
                    snapshot.content()),
                HostOperations.LONGEST),
            Code.Q3505,
            "snapshot %s did not restore on %s".formatted(snapshot.id(), host),
            host);
    Duration took =
        outcome.result() instanceof DrilledSnapshot drilled ? drilled.took() : Duration.ZERO;
    return new Snapshots.Drill(context.now(), took);
  }

  /** Where files are written before they are added. */
  public Path incoming() {
    return storage.incoming();
  }

  /**
   * Adds a file from anywhere. Its cluster need not exist yet. The version of etcd is the cluster's
   * by default.
   */
  public SnapshotView add(
      String cluster, Path file, Optional<String> version, boolean skipHashCheck, Caller by) {
    return view(imports.add(cluster, file, version, skipHashCheck));
  }

  /** Has a host make a snapshot from a data directory that no etcd uses. */
  public SnapshotView salvage(String cluster, Requests.Salvage request, Caller by) {
    return view(imports.salvage(cluster, request));
  }

  /** The caller has already confirmed the cluster's name. */
  public Changed restore(String cluster, Requests.Restore request, Caller by) {
    return restores.restore(context.managedClusterExceptStore(cluster), request, by);
  }

  public SnapshotView.Recovery recovery(String cluster) {
    return recoveries.recovery(context.managedCluster(cluster));
  }

  /** The caller has already confirmed the cluster's name. */
  public Changed recover(String cluster, Requests.Recover request, Caller by) {
    return recoveries.recover(context.managedClusterExceptStore(cluster), request, by);
  }
}
