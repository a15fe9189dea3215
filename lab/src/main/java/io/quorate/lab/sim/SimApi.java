package io.quorate.lab.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SnapshotContent;
import io.quorate.coordinator.catalogue.Blob;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.MadeDatabase;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.service.AuthorityReplacement;
import io.quorate.coordinator.service.ClientCertificates;
import io.quorate.coordinator.service.ClusterHandover;
import io.quorate.coordinator.service.ClusterService;
import io.quorate.coordinator.service.MemberService;
import io.quorate.coordinator.service.RolloutService;
import io.quorate.coordinator.service.SnapshotService;
import io.quorate.coordinator.service.adopt.AdoptionService;
import io.quorate.coordinator.service.adopt.Takeover;
import io.quorate.coordinator.service.adopt.WatchedClusters;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.check.Preflight;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.store.Snapshots;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides the coordinator's real services. The simulated owner calls them as the API does for an
 * operator.
 */
final class SimApi {
  private static final Duration LONGEST_WAIT_FOR_HOST = Duration.ofSeconds(10);
  private static final int BLOCK = 512;

  /** The coordinator needs a real disk to check snapshots. All histories share this directory. */
  private static final Path DIRECTORY = temporaryDirectory();

  private static final BlobStore FILES = BlobStore.open(DIRECTORY.resolve("blobs"));
  private static final Authorities AUTHORITIES =
      Authorities.open(DIRECTORY.resolve("pki"), InstantSource.system());

  private final HostOperations operations;
  private final ClusterService clusters;
  private final RolloutService rollouts;
  private final MemberService members;
  private final SnapshotService snapshots;

  SimApi(World world, ServiceContext context, long epoch) {
    this.operations = new PatientInVirtualTime(world, context, epoch);
    SnapshotStorage storage = new SnapshotStorage(DIRECTORY, FILES, context.store().snapshots());
    Preflight preflight = new Preflight(context, operations);
    ClusterChanges changes = new ClusterChanges(context, preflight, storage);
    WatchedClusters watched = new WatchedClusters(context, new OneHostAtATime(context, operations));
    this.clusters =
        new ClusterService(
            context,
            changes,
            preflight,
            new ClientCertificates(context.store(), AUTHORITIES),
            watched,
            new Takeover(context, watched, operations, (member, trusted) -> Optional.empty()),
            new ClusterHandover(context, changes, AUTHORITIES));
    this.rollouts = new RolloutService(context);
    this.members =
        new MemberService(
            context, changes, new AuthorityReplacement(context, changes, AUTHORITIES));
    this.snapshots = new SnapshotService(context, operations, changes, storage);
  }

  ClusterService clusters() {
    return clusters;
  }

  RolloutService rollouts() {
    return rollouts;
  }

  MemberService members() {
    return members;
  }

  SnapshotService snapshots() {
    return snapshots;
  }

  /** Must be called when the outcome of an operation has been stored. */
  void arrived(OperationOutcome outcome) {
    operations.arrived(outcome);
  }

  /** Adds a snapshot to the coordinator's files, and returns its id. */
  static String addSnapshot(World world, String content) {
    byte[] text = content.getBytes(UTF_8);
    byte[] file = MadeDatabase.snapshot(Arrays.copyOf(text, (text.length / BLOCK + 1) * BLOCK));
    Blob blob = FILES.put(new ByteArrayInputStream(file), file.length);
    world.files().put(blob.sha256(), file);
    Instant now = world.time().instant();
    String id = "snap-" + world.nextNumber();
    world
        .store()
        .snapshots()
        .save(
            new Snapshots.Snapshot(
                id,
                Scenario.CLUSTER,
                new Snapshots.Origin(MemberName.of("etcd-1"), EtcdVersion.parse(Scenario.OLD), 1),
                now,
                blob.sha256(),
                blob.size(),
                new SnapshotContent(1, 1, 1, Optional.empty()),
                Optional.of(now),
                Optional.empty()));
    return id;
  }

  private static Path temporaryDirectory() {
    try {
      Path directory = Files.createTempDirectory("quorate-simulator-");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Lets virtual time pass while the coordinator waits for the answer of a host, so that everything
   * else continues.
   */
  private static final class PatientInVirtualTime extends HostOperations {
    private final World world;

    PatientInVirtualTime(World world, ServiceContext context, long epoch) {
      super(context, epoch, LONGEST_WAIT_FOR_HOST);
      this.world = world;
    }

    @Override
    protected Optional<OperationOutcome> await(
        CompletableFuture<OperationOutcome> outcome, Duration longest) {
      Instant end = world.time().instant().plus(longest);
      while (!outcome.isDone() && world.time().step(end)) {
        // Each call of step() lets virtual time pass.
      }
      return outcome.isDone() ? Optional.of(outcome.join()) : Optional.empty();
    }
  }

  private static final class OneHostAtATime extends AdoptionService {
    OneHostAtATime(ServiceContext context, HostOperations operations) {
      super(context, operations);
    }

    @Override
    protected <T> CompletableFuture<T> inParallel(Supplier<T> question) {
      try {
        return CompletableFuture.completedFuture(question.get());
      } catch (QuorateException refusal) {
        return CompletableFuture.failedFuture(refusal);
      }
    }
  }
}
