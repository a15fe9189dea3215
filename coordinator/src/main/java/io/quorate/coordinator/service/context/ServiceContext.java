package io.quorate.coordinator.service.context;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.observe.ClusterObserver;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.rollout.Workers;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.SetAside;
import io.quorate.coordinator.store.Store;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.IntFunction;

/** What all services need to do their work. */
public record ServiceContext(
    Store store,
    Workers workers,
    ClusterObserver observer,
    Agents agents,
    InstantSource clock,
    IntFunction<String> ids) {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration RECENT = Duration.ofSeconds(7);

  /**
   * @param ids creates a new id of so many bytes. The simulator has its own, so that a history can
   *     be repeated.
   */
  public ServiceContext {}

  public ServiceContext(
      Store store, Workers workers, ClusterObserver observer, Agents agents, InstantSource clock) {
    this(store, workers, observer, agents, clock, ServiceContext::randomHex);
  }

  public String newId(int bytes) {
    return ids.apply(bytes);
  }

  public Instant now() {
    return clock.instant();
  }

  public Cluster cluster(String name) {
    ClusterName legal = ClusterName.of(name);
    refuseIfUnreadable(legal);
    return store
        .clusters()
        .find(legal)
        .orElseThrow(
            () ->
                Problem.of(Code.Q1303, "there is no cluster " + legal)
                    .withRemedy("quorate status")
                    .asException());
  }

  /** Returns a cluster that may be changed. Refuses if Quorate only watches it. */
  public Cluster managedCluster(String name) {
    Cluster found = cluster(name);
    if (found.spec().isWatched()) {
      throw Problem.of(
              Code.Q1321, "%s is only watched: Quorate changes nothing in it".formatted(name))
          .withState("nothing was changed")
          .withRemedy("quorate explain Q1321")
          .asException();
    }
    return found;
  }

  /**
   * Returns a cluster that may be stopped, replaced or given away. Refuses if it is the
   * coordinators' store.
   */
  public Cluster managedClusterExceptStore(String name) {
    Cluster found = managedCluster(name);
    if (store.isIn(found.name())) {
      throw StoreCluster.refusal(found.name());
    }
    return found;
  }

  /**
   * Refuses if the coordinator cannot read its own record of the cluster. The cluster itself exists
   * and runs.
   */
  public void refuseIfUnreadable(ClusterName name) {
    store.setAside().of(name).stream()
        .filter(SetAside.Entry::isCluster)
        .findFirst()
        .ifPresent(
            entry -> {
              throw Problem.of(Code.Q3027, "cluster %s: %s".formatted(name, entry.describe()))
                  .withState("nothing was changed")
                  .withRemedy(entry.remedy())
                  .asException();
            });
  }

  /**
   * Reads a cluster file. If exactly this text was applied before, it means what it meant then,
   * even if this version of Quorate has other defaults or would refuse the file.
   */
  public ClusterSpec read(String text, String fileName) {
    ClusterSpec spec =
        store.clusters().specAppliedFrom(text).orElseGet(() -> SpecFile.require(text, fileName));
    if (store.isIn(spec.cluster())) {
      StoreCluster.requireSuitable(spec);
    }
    return spec;
  }

  /** Returns what the worker saw last. With many clusters, that can be some minutes ago. */
  public Optional<Latest> lastObservation(Cluster cluster) {
    return workers
        .latest(cluster.name())
        .filter(l -> l.cluster().intent().revision() == cluster.intent().revision());
  }

  /** Returns what the worker saw last. If that is not recent, it looks at the cluster now. */
  public Latest latest(Cluster cluster) {
    Optional<Latest> last = lastObservation(cluster);
    if (last.isPresent() && last.get().view().now().plus(RECENT).isAfter(now())) {
      return last.get();
    }
    // The list of clusters and the metrics must not contradict this answer for long.
    last.ifPresent(old -> workers.wakeSoon(cluster.name()));
    ClusterView view = observer.view(cluster.spec(), cluster.intent());
    return last.map(it -> new Latest(it.cluster(), view, it.decision(), it.underWay(), it.since()))
        .orElseGet(() -> new Latest(cluster, view, new Decision.Done(), Optional.empty(), now()));
  }

  /** Returns a random text that nobody can guess. */
  public static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}
