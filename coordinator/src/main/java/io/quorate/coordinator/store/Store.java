package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.SetAside.Note;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores everything that the coordinator must still know after a restart. Most of it is also held
 * in memory, so that decisions do not wait for the disk. A change is on the disk before others see
 * it.
 *
 * <p>All methods can be called from any thread, but not on an event loop, because a change waits
 * for the disk. Private keys are never stored, and tokens only as digests.
 */
public class Store implements AutoCloseable {
  /** The largest number that one start adds to the epoch. */
  private static final long LARGEST_STEP = 1L << 32;

  /**
   * Is added to the epoch when the store is restored from a backup. A million starts since the
   * backup cannot have added more.
   */
  private static final long LEAP = LARGEST_STEP << 20;

  /**
   * Is used if the real number of restorations cannot be read. It is higher than the real number of
   * any store.
   */
  private static final long MANY = 1024;

  /**
   * For restores, the epoch also grows with the time: by a typical step every two seconds, for 68
   * years.
   */
  private static final long PER_SECOND = LARGEST_STEP / 4;

  private static final Instant FIRST_SECOND = Instant.parse("2026-01-01T00:00:00Z");

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Kind<State> STATE = new Kind<>("coordinator", State.class, State::id);

  private final LongSupplier epochStep;
  private final InstantSource clock;
  private final StoreChanges changes;
  private final InMemoryRecords<State> state;
  private final ActivityLog activity;
  private final SetAside setAside;
  private final Hosts hosts;
  private final Clusters clusters;
  private final HostConfigs hostConfigs;
  private final SentOperations operations;
  private final Releases releases;
  private final AgentPackages agentPackages;
  private final Snapshots snapshots;
  private final Operators operators;
  private final Audit audit;

  /**
   * @param restorations how often the store has been restored from a backup
   */
  private record State(long epoch, long restorations) {
    private static final String ID = "state";

    private String id() {
      return ID;
    }
  }

  /** Reads the documents. Those that cannot be read are set aside. */
  public Store(DocumentStore documents, InstantSource clock) {
    this(documents, clock, () -> RANDOM.nextLong(1, LARGEST_STEP + 1));
  }

  /**
   * @param epochStep returns the number that each start adds to the epoch
   */
  public Store(DocumentStore documents, InstantSource clock, LongSupplier epochStep) {
    this.epochStep = epochStep;
    this.clock = clock;
    this.changes = new StoreChanges(documents);
    this.state = new InMemoryRecords<>(changes, STATE);
    this.activity = new ActivityLog(changes);
    InMemoryRecords<Note> notes = new InMemoryRecords<>(changes, Note.KIND);
    this.setAside = new SetAside(changes, notes, activity, clock);
    this.hosts = new Hosts(changes);
    this.clusters = new Clusters(changes, setAside);
    this.hostConfigs = new HostConfigs(changes, () -> state().restorations());
    this.operations = new SentOperations(changes);
    this.releases = new Releases(changes);
    this.agentPackages = new AgentPackages(changes);
    this.snapshots = new Snapshots(changes);
    this.operators = new Operators(changes, setAside);
    this.audit = new Audit(changes);

    List<InMemoryRecords<?>> held = new ArrayList<>(List.of(state, notes));
    Stream.of(
            activity.held(),
            hosts.held(),
            clusters.held(),
            hostConfigs.held(),
            operations.held(),
            releases.held(),
            agentPackages.held(),
            snapshots.held(),
            operators.held())
        .forEach(held::addAll);
    List<Kind<?>> kinds =
        new ArrayList<>(held.stream().<Kind<?>>map(InMemoryRecords::kind).toList());
    Stream.of(ActivityLog.stored(), Clusters.stored(), Audit.stored()).forEach(kinds::addAll);
    StoreLoader opening = new StoreLoader(documents);
    opening.read(held);
    opening.findStrange(kinds);
    changes.unreadable().addAll(opening.keys());
    activity.continueNumbers();
    audit.findHead();
    setAside.found(opening.notes(clusters, clock.instant()));
  }

  /**
   * Returns the stored state. If it cannot be read, the real epoch is unknown. Then the store
   * counts as restored very often, and the epoch is higher than any that can have been used.
   */
  private State state() {
    return state
        .get(State.ID)
        .orElseGet(
            () -> state.isUnreadable(State.ID) ? new State(MANY * LEAP, MANY) : new State(0, 0));
  }

  /**
   * Returns a new epoch, which is higher than all before. The coordinator calls this at each start,
   * before it sends anything to an agent. The step is random, so that two coordinators that were
   * started from copies of the same store have different epochs, and agents obey only one of them.
   */
  public long raiseEpoch() {
    return changes.make(
        change -> {
          long epoch = state().epoch() + epochStep.getAsLong();
          state.put(change, new State(epoch, state().restorations()));
          return epoch;
        });
  }

  /**
   * Must be called when this store was restored from a backup. The store does not know what
   * happened after the backup was made. So:
   *
   * <ul>
   *   <li>The epoch becomes higher than any epoch that can have been used since.
   *   <li>The configuration of a host counts as unknown until the host has reported it. This also
   *       holds for hosts that join later. They may have joined before, after the backup was made.
   *   <li>All tokens are removed, because they may have been used since.
   * </ul>
   */
  public void restored() {
    hosts.dropTokensExpiredBefore(Instant.MAX);
    setAside.settle();
    changes.make(
        change -> {
          // If the same backup is restored twice, only the time tells which one is the later.
          long seconds =
              Math.clamp(
                  Duration.between(FIRST_SECOND, clock.instant()).toSeconds(),
                  0,
                  Integer.MAX_VALUE);
          long byTime = state().restorations() * LEAP + seconds * PER_SECOND;
          State raised =
              new State(Math.max(state().epoch(), byTime) + LEAP, state().restorations() + 1);
          state.put(change, raised);
          return raised;
        });
  }

  /**
   * True if this store is in that cluster. Then no coordinator works while the cluster has no
   * quorum.
   */
  public boolean isIn(ClusterName cluster) {
    return changes.documents().cluster().equals(Optional.of(cluster));
  }

  public Hosts hosts() {
    return hosts;
  }

  public Clusters clusters() {
    return clusters;
  }

  /**
   * Changes the record of a cluster that was only watched, and stores the first configurations of
   * its members, both at once. So a watched cluster has member configurations only while its
   * members return to their former units.
   */
  public Cluster manage(
      ClusterName name,
      UnaryOperator<Cluster> function,
      Map<HostName, MemberConfig> members,
      Instant at) {
    return changes.make(
        change -> {
          hostConfigs.issue(change, members, at);
          return clusters.update(
              change,
              name,
              before ->
                  function
                      .apply(before)
                      .withFormerAuthorities(
                          members.values().stream()
                              .flatMap(member -> member.conduct().formerUnit().stream())
                              .map(FormerUnit::authorities)
                              .findFirst()
                              .orElseThrow()));
        });
  }

  /**
   * Returns the authorities that the members of a cluster trusted before Quorate managed them. They
   * are empty if Quorate has set it up. After a restore from an old backup, only the hosts know
   * them.
   */
  public FormerUnit.Authorities formerAuthorities(ClusterName cluster) {
    return hostConfigs.of(cluster).values().stream()
        .flatMap(issued -> issued.document().conduct().formerUnit().stream())
        .map(FormerUnit::authorities)
        .findFirst()
        .or(() -> clusters.find(cluster).flatMap(Cluster::formerAuthorities))
        .orElseGet(() -> new FormerUnit.Authorities("", ""));
  }

  /**
   * Returns the authorities for a client that connects to all members of a cluster: those that
   * certify the members, and the one that must sign the client's certificate.
   */
  public Trust authoritiesForClients(ClusterName cluster) {
    Optional<Trust> afterExpired =
        clusters
            .find(cluster)
            .map(Cluster::intent)
            .filter(Intent::formerAuthoritiesExpired)
            .flatMap(Intent::authorities)
            .map(TrustedAuthorities::clients);
    if (afterExpired.isPresent()) {
      return afterExpired.get(); // no member accepts an expired one, also if its host is away
    }
    Map<HostName, Issued> all = hostConfigs.of(cluster);
    // A host that was lost keeps its old configuration, although another member took its place.
    List<Issued> specified =
        clusters.find(cluster).stream()
            .flatMap(it -> it.spec().members().stream())
            .flatMap(member -> Stream.ofNullable(all.get(member.host())))
            .toList();
    return (specified.isEmpty() ? all.values() : specified)
        .stream()
            .map(issued -> issued.document().authorities().clients())
            .reduce(Trust::and)
            .orElse(TrustedAuthorities.FIRST.clients());
  }

  /**
   * Removes the member configurations of a watched cluster whose members have returned to their
   * former units. Does nothing if the cluster has a new revision.
   *
   * @return the hosts that had one
   */
  public Set<HostName> forgetReturnedMembers(Cluster watched) {
    return changes.make(
        change -> {
          boolean isCurrent =
              clusters
                  .find(watched.name())
                  .filter(now -> now.intent().revision() == watched.intent().revision())
                  .filter(now -> now.spec().isWatched())
                  .isPresent();
          Map<HostName, Issued> issued = hostConfigs.of(watched.name());
          boolean haveReturned =
              issued.values().stream().allMatch(it -> it.document().conduct().usesFormerUnit());
          if (!isCurrent || !haveReturned) {
            return Set.<HostName>of();
          }
          issued.forEach(
              (host, config) -> hostConfigs.forget(change, host, config.document().id()));
          return issued.keySet();
        });
  }

  /** Also true if the record of the cluster cannot be read. */
  public boolean hasCluster(ClusterName name) {
    return clusters.find(name).isPresent() || !setAside.of(name).isEmpty();
  }

  /**
   * Removes a cluster that continues to run, and the configurations of its members. An agent does
   * not touch a member without a configuration. Throws Q1304 if the cluster has changed.
   *
   * @return the hosts that had a configuration
   */
  public Set<HostName> forget(Cluster cluster) {
    Set<HostName> hosts =
        changes.make(
            change -> {
              if (!clusters.find(cluster.name()).equals(Optional.of(cluster))) {
                throw Problem.of(Code.Q1304, "%s has just changed".formatted(cluster.name()))
                    .withState("nothing was changed")
                    .withRemedy("quorate status " + cluster.name())
                    .asException();
              }
              Map<HostName, Issued> issued = hostConfigs.of(cluster.name());
              issued.forEach(
                  (host, config) -> hostConfigs.forget(change, host, config.document().id()));
              clusters.delete(change, cluster.name());
              return issued.keySet();
            });
    // Otherwise its snapshots would count for a new cluster with the same name.
    operations.of(cluster.name()).stream()
        .map(sent -> sent.operation().id())
        .forEach(operations::forget);
    return hosts;
  }

  public HostConfigs hostConfigs() {
    return hostConfigs;
  }

  public SentOperations operations() {
    return operations;
  }

  public Releases releases() {
    return releases;
  }

  public AgentPackages agentPackages() {
    return agentPackages;
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  public ActivityLog activity() {
    return activity;
  }

  public Operators operators() {
    return operators;
  }

  public Audit audit() {
    return audit;
  }

  /**
   * Returns the records and files that the coordinator cannot use, and without which it continues.
   */
  public SetAside setAside() {
    return setAside;
  }

  @Override
  public void close() {
    changes.documents().close();
  }
}
