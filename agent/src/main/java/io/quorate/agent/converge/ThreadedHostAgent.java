package io.quorate.agent.converge;

import io.quorate.agent.boot.BootGate;
import io.quorate.agent.boot.KnownMembers;
import io.quorate.agent.boot.TlsPeers;
import io.quorate.agent.discover.ForeignMembers;
import io.quorate.agent.etcd.EtcdGatewayClient;
import io.quorate.agent.etcd.MemberCertificates;
import io.quorate.agent.etcd.MemberSigner;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.agent.operate.Disks;
import io.quorate.agent.operate.Operations;
import io.quorate.agent.operate.Uploads;
import io.quorate.agent.reconcile.HostAgent;
import io.quorate.agent.reconcile.HostMeasures;
import io.quorate.agent.release.BlobSource;
import io.quorate.agent.release.Downloads;
import io.quorate.agent.release.ReleaseStore;
import io.quorate.agent.service.ServiceManager;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.SignedHostConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link HostConverger} with virtual threads.
 *
 * <ol>
 *   <li>One thread for each member. So members never wait for each other.
 *   <li>One thread for maintenance: services that the agent supervises itself, and old releases.
 *   <li>One thread that stores the member list of each cluster, which is needed after a boot. It
 *       also checks the members' health.
 *   <li>After a boot, one thread that decides which members may start without the coordinator. It
 *       ends when the first host configuration arrives.
 * </ol>
 */
public final class ThreadedHostAgent implements HostAgent {
  /** For waits after a boot, because the time of day often jumps then. */
  private static final InstantSource STEADY_CLOCK =
      () -> Instant.EPOCH.plusNanos(System.nanoTime());

  private static final Logger LOG = LoggerFactory.getLogger(ThreadedHostAgent.class);
  private static final Duration MAINTENANCE_PAUSE = Duration.ofMillis(250);
  private static final Duration MAINTENANCE_PAUSE_WHEN_IDLE = Duration.ofSeconds(1);
  private static final int MAINTENANCE_RUNS_PER_CLEANUP = 240;
  private static final Duration LONGEST_FIRST_LOOK = Duration.ofSeconds(10);
  private static final Duration MEMBER_LIST_PAUSE = Duration.ofSeconds(15);

  private final ServiceManager services;
  private final Journal journal;
  private final EtcdGatewayClient etcd;
  private final HostConverger converger;
  private final BootAdmission bootAdmission;
  private final OperationRunner operations;
  private final Map<ClusterName, MemberThread> memberThreads = new HashMap<>();
  private final Semaphore maintenanceWakeUp = new Semaphore(0);
  private volatile Runnable reportListener = () -> {};
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final long startedAt = System.nanoTime();
  private final ForeignMembers foreignMembers;
  private volatile boolean closed;

  /** What the agent needs to work on a host. Tests replace parts of it. */
  public record Dependencies(
      Host host,
      Layout layout,
      ServiceManager services,
      CoordinatorServices coordinator,
      HostMeasures measures,
      Disks disks,
      InstantSource clock) {}

  /**
   * What the coordinator does for the agent: it sends files, receives files, signs certificates.
   */
  public record CoordinatorServices(BlobSource blobs, Uploads uploads, MemberSigner signer) {}

  private ThreadedHostAgent(Dependencies given) throws IOException {
    Host host = given.host;
    Layout layout = given.layout;
    this.services = given.services;
    Downloads downloads = new Downloads(host, layout, given.coordinator.blobs);
    ReleaseStore releases = new ReleaseStore(host, layout, downloads, given.clock);
    this.etcd = new EtcdGatewayClient(host, layout, member -> releases.etcdctl(member.releases()));
    MemberCertificates certificates =
        new MemberCertificates(host, layout, given.coordinator.signer, given.clock);
    this.journal = Journal.open(host, layout);
    KnownMembers known = new KnownMembers(host, layout);
    TlsPeers peers = new TlsPeers(host, layout, etcd);
    this.bootAdmission =
        new BootAdmission(
            journal,
            services,
            new BootAdmission.ClusterKnowledge(
                new BootGate(host, layout, STEADY_CLOCK), known, peers));
    this.converger =
        new HostConverger(
            new MemberObserver.HostTools(host, layout, releases, certificates, services, etcd),
            journal,
            downloads,
            given.measures,
            given.clock,
            bootAdmission::mayStart);
    Operations tasks =
        new Operations(
            new Operations.Tools(
                host,
                layout,
                releases,
                downloads,
                services,
                given.coordinator.uploads,
                converger.changes()),
            given.disks,
            journal::hostConfig,
            given.clock);
    this.foreignMembers = tasks.foreignMembers();
    this.operations = new OperationRunner(journal, tasks, given.clock);
  }

  /** The members on this host that Quorate does not manage. */
  public ForeignMembers foreignMembers() {
    return foreignMembers;
  }

  /** Continues with the host configuration in the journal, also without the coordinator. */
  public static ThreadedHostAgent start(Dependencies given) throws IOException {
    ThreadedHostAgent agent = new ThreadedHostAgent(given);
    agent.services.onEnd(agent::wakeAll);
    agent.startMemberThreads();
    agent.startThread("maintenance", agent::maintain);
    agent.startThread("ask-members", agent::askMembers);
    if (agent.bootAdmission.isOpen()) {
      agent.allowStarts();
    } else {
      agent.startThread("boot", agent::decideWithoutCoordinator);
    }
    return agent;
  }

  @Override
  public void applyHostConfig(SignedHostConfig signed) {
    if (converger.accept(signed)) {
      startMemberThreads();
      wakeAll();
    }
    allowStarts();
    reportListener.run();
  }

  private void allowStarts() {
    if (bootAdmission.coordinatorDecides()) {
      startThread(
          "allow-starts",
          () -> {
            bootAdmission.allowStarts(converger);
            wakeAll();
          });
    }
  }

  /** Runs after a boot until the first host configuration arrives. */
  private void decideWithoutCoordinator() {
    while (!closed) {
      Optional<Duration> pause = bootAdmission.decideWithoutCoordinator();
      if (pause.isEmpty()) {
        return;
      }
      wakeAll();
      pause(pause.get());
    }
  }

  private void askMembers() {
    while (!closed) {
      bootAdmission.storeMemberLists();
      if (converger.checkHealth(etcd::isHealthy)) {
        reportListener.run();
      }
      pause(MEMBER_LIST_PAUSE);
    }
  }

  @Override
  public void runOperation(Operation operation, Consumer<OperationOutcome> onOutcome) {
    operations.run(operation, onOutcome);
  }

  @Override
  public Optional<HostReport> report() {
    boolean waits =
        !converger.hasLooked() && System.nanoTime() - startedAt < LONGEST_FIRST_LOOK.toNanos();
    return waits ? Optional.empty() : Optional.of(converger.report());
  }

  @Override
  public void onReportChange(Runnable listener) {
    reportListener = listener;
  }

  @Override
  public long epoch() {
    return journal.epoch();
  }

  @Override
  public long generation() {
    return journal.generation();
  }

  @Override
  public Optional<SignedHostConfig> hostConfig() {
    return journal.signedHostConfig();
  }

  @Override
  public void close() {
    closed = true;
    closing.countDown();
    wakeAll();
  }

  private void startThread(String name, Runnable work) {
    Thread thread =
        Thread.ofVirtual()
            .name(name)
            .unstarted(
                () -> {
                  try {
                    work.run();
                  } finally {
                    threads.remove(Thread.currentThread());
                  }
                });
    threads.add(thread);
    thread.start();
  }

  /** Waits until all threads have ended, so that nothing changes the agent's files afterwards. */
  void closeAndWait() {
    close();
    try {
      for (Thread thread : List.copyOf(threads)) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a thread for each new member. The threads of members that are gone end themselves. */
  private synchronized void startMemberThreads() {
    List<ClusterName> clusters = converger.clusters();
    memberThreads.keySet().retainAll(clusters);
    for (ClusterName cluster : clusters) {
      memberThreads.computeIfAbsent(
          cluster,
          it -> {
            MemberThread thread = new MemberThread(it);
            startThread("member-" + it, thread);
            return thread;
          });
    }
  }

  private synchronized void wakeAll() {
    maintenanceWakeUp.release();
    memberThreads.values().forEach(MemberThread::wake);
  }

  private synchronized boolean isNeeded(MemberThread thread) {
    return !closed && memberThreads.get(thread.cluster) == thread;
  }

  private void maintain() {
    int runs = 0;
    IdleHeapTrimmer heapTrimmer = new IdleHeapTrimmer();
    while (!closed) {
      try {
        if (bootAdmission.isReady()) {
          services.turn();
        }
        heapTrimmer.tick(converger.isConverged());
        if (runs++ % MAINTENANCE_RUNS_PER_CLEANUP == 0) {
          converger.removeUnusedReleases();
        }
      } catch (IOException | RuntimeException e) {
        LOG.warn("the maintenance of services and releases failed; trying again", e);
      }
      pause(
          maintenanceWakeUp,
          converger.isConverged() ? MAINTENANCE_PAUSE_WHEN_IDLE : MAINTENANCE_PAUSE);
    }
  }

  /** Returns early if the agent is closed. */
  private void pause(Duration duration) {
    try {
      boolean unused = closing.await(duration.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns early if somebody releases {@code wakeUp}. */
  private static void pause(Semaphore wakeUp, Duration duration) {
    try {
      if (wakeUp.tryAcquire(duration.toMillis(), TimeUnit.MILLISECONDS)) {
        wakeUp.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class MemberThread implements Runnable {
    private static final Duration PAUSE_AFTER_BUG = Duration.ofSeconds(5);

    private final ClusterName cluster;
    private final Semaphore wakeUp = new Semaphore(0);

    MemberThread(ClusterName cluster) {
      this.cluster = cluster;
    }

    void wake() {
      wakeUp.release();
    }

    @Override
    public void run() {
      while (isNeeded(this)) {
        Duration duration = runOnce();
        if (!duration.isZero()) {
          pause(wakeUp, duration);
        }
      }
      // The member may have been removed in the middle of a change.
      converger.changes().end(cluster);
    }

    private Duration runOnce() {
      Optional<MemberWorker> worker = converger.worker(cluster);
      if (worker.isEmpty()) {
        return MAINTENANCE_PAUSE;
      }
      HostReport.Member before = worker.get().report();
      try {
        return worker.get().runOnce();
      } catch (RuntimeException e) {
        LOG.error("unexpected error while working on {}; please report it", cluster, e);
        return PAUSE_AFTER_BUG;
      } finally {
        if (!worker.get().report().equals(before)) {
          reportListener.run();
        }
      }
    }
  }
}
