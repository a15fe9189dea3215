package io.quorate.agent.converge;

import io.quorate.agent.boot.BootGate;
import io.quorate.agent.boot.BootWatch;
import io.quorate.agent.boot.KnownMembers;
import io.quorate.agent.boot.MemberListRecorder;
import io.quorate.agent.boot.Peers;
import io.quorate.agent.reconcile.MemberHistory;
import io.quorate.agent.service.ServiceManager;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.MemberConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which members of this host may start after a boot while the coordinator cannot be
 * reached. {@link BootWatch} contains the algorithm. This class connects it to the service manager
 * and to the agent's journal.
 */
final class BootAdmission implements BootWatch.Notes {
  private static final Logger LOG = LoggerFactory.getLogger(BootAdmission.class);

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration PAUSE_WHEN_ALL_MAY_RUN = Duration.ofSeconds(2);

  private final Journal journal;
  private final ServiceManager services;
  private final BootGate gate;
  private final BootWatch watch;
  private final MemberListRecorder memberLists;
  private final AtomicBoolean coordinatorHasDecided = new AtomicBoolean();
  private volatile boolean reportedReady;

  /** What the host knows about the clusters of its members, and how to ask the other members. */
  record ClusterKnowledge(BootGate gate, KnownMembers known, Peers peers) {}

  BootAdmission(Journal journal, ServiceManager services, ClusterKnowledge clusters) {
    this.journal = journal;
    this.services = services;
    this.gate = clusters.gate;
    this.watch =
        new BootWatch(clusters.gate, clusters.known, clusters.peers, this::isRunning, this);
    this.memberLists = new MemberListRecorder(clusters.known, clusters.peers);
  }

  boolean mayStart(ClusterName cluster) {
    return watch.mayStart(cluster);
  }

  /** Whether the coordinator has decided about the members since the boot. */
  boolean isOpen() {
    return gate.open();
  }

  /** Whether the service manager may start the members that are enabled. */
  boolean isReady() {
    return reportedReady;
  }

  /**
   * Notes that the coordinator has decided about the members. The first time this returns true, and
   * {@link #allowStarts} must follow.
   */
  boolean coordinatorDecides() {
    return coordinatorHasDecided.compareAndSet(false, true);
  }

  /**
   * Allows all members to start, because the coordinator has decided about them since the boot. The
   * service manager may be waiting for the agent before it starts members. So members that must not
   * run any more are stopped before the agent reports that it is ready.
   */
  void allowStarts(HostConverger converger) {
    watch.close();
    converger.stopUnwantedMembers();
    try {
      gate.admit();
    } catch (IOException e) {
      LOG.warn(
          "cannot store that the coordinator was reached; if the agent restarts, it waits for the"
              + " coordinator again",
          e);
    }
    reportReady();
  }

  /** Stores how each running member lists its cluster. The next boot may need these lists. */
  void storeMemberLists() {
    for (MemberConfig member : members()) {
      if (member.conduct().run() == MemberConfig.Run.RUNNING && mayStart(member.id().cluster())) {
        memberLists.look(member);
      }
    }
  }

  private List<MemberConfig> members() {
    return journal.hostConfig().map(HostConfig::members).orElse(List.of()).stream()
        .filter(member -> !startsWithFormerUnit(member))
        .toList();
  }

  /**
   * True if another unit starts the member, as it did before Quorate. The agent must not interfere
   * then: to answer the other members, it would use the port of this member.
   */
  private boolean startsWithFormerUnit(MemberConfig member) {
    Optional<FormerUnit> former = member.conduct().formerUnit();
    try {
      return former.isPresent()
          && (former.get().inUse() || services.formerUnits().state(former.get().name()).enabled());
    } catch (IOException | QuorateException e) {
      LOG.warn("the former unit of {} cannot be examined", member.id(), e);
      return true;
    }
  }

  private void reportReady() {
    reportedReady = true;
    gate.reportReady();
  }

  /**
   * Decides once which members may start, as long as the coordinator has not decided.
   *
   * <ol>
   *   <li>The agent asks the other members. A member that meets a new cluster in place of its own
   *       is stopped at once.
   *   <li>The service manager starts etcd only after the agent has reported that it is ready. Then
   *       it starts all enabled members. So the agent first tells it not to start the members that
   *       must not start. Members that run already are left alone.
   *   <li>The agent reports that it is ready when every member may start, or when it has waited
   *       long enough for the coordinator.
   * </ol>
   *
   * @return the pause before the next call; empty if the coordinator has decided
   */
  Optional<Duration> decideWithoutCoordinator() {
    Set<ClusterName> blocked = coordinatorHasDecided.get() ? Set.of() : findBlocked();
    if (coordinatorHasDecided.get()) {
      return Optional.empty();
    }
    blocked.stream().filter(this::mustStop).forEach(this::stop);
    if (!reportedReady && (blocked.isEmpty() || gate.graceIsOver())) {
      blocked.stream().filter(this::isWaiting).forEach(this::stop);
      reportReady();
    }
    return Optional.of(blocked.isEmpty() ? PAUSE_WHEN_ALL_MAY_RUN : PAUSE);
  }

  /**
   * Asks the other members of each cluster once, and decides. The clusters are asked at the same
   * time, because a cluster whose members do not answer must not delay the others.
   *
   * @return the clusters whose member on this host should run, but must not
   */
  private Set<ClusterName> findBlocked() {
    Set<ClusterName> blocked = ConcurrentHashMap.newKeySet();
    List<Thread> questions = new ArrayList<>();
    for (MemberConfig member : members()) {
      ClusterName cluster = member.id().cluster();
      blocked.add(cluster);
      questions.add(
          Thread.ofVirtual()
              .start(
                  () -> {
                    if (watch.turn(List.of(member)).isEmpty()) {
                      blocked.remove(cluster);
                    }
                  }));
    }
    try {
      for (Thread question : questions) {
        question.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return blocked;
  }

  /** Stops the member if it runs. Otherwise the service manager no longer starts it. */
  private void stop(ClusterName cluster) {
    try {
      // Record this first. Otherwise a crash at this point would look like drift, that is, as if
      // somebody else had stopped the member.
      var unused =
          journal.updateHistory(cluster, it -> it.with(MemberHistory.Fact.FINGERPRINT_APPLIED, ""));
      services.stop(cluster);
    } catch (IOException | QuorateException e) {
      LOG.error("cannot stop the member of {}, which must not run now", cluster, e);
    }
  }

  @Override
  public void startsAlone(MemberConfig member) {
    var unused =
        journal.updateHistory(
            member.id().cluster(), it -> it.withStartedWithoutCoordinator(member.data().lineage()));
  }

  @Override
  public void ranBesideNewCluster(MemberConfig member) {
    var unused =
        journal.updateHistory(
            member.id().cluster(),
            it ->
                it.withStartedWithoutCoordinator("")
                    .withSupersededLineage(member.data().lineage()));
  }

  /** Whether the member runs although a new cluster has taken the place of its cluster. */
  private boolean mustStop(ClusterName cluster) {
    return watch.mustStop(cluster) && isRunning(cluster);
  }

  /** Whether the member certainly does not run. */
  private boolean isWaiting(ClusterName cluster) {
    try {
      return services.state(cluster).process().isEmpty();
    } catch (IOException | QuorateException e) {
      LOG.warn("cannot find out whether the member of {} runs, so it is left alone", cluster, e);
      return false;
    }
  }

  private boolean isRunning(ClusterName cluster) {
    try {
      return services.state(cluster).process().isPresent();
    } catch (IOException | QuorateException e) {
      return false; // the next call asks again
    }
  }
}
