package io.quorate.agent.converge;

import io.quorate.agent.etcd.DataDirectory;
import io.quorate.agent.etcd.DataSeed;
import io.quorate.agent.operate.MemberChanges;
import io.quorate.agent.reconcile.HostMeasures;
import io.quorate.agent.release.Downloads;
import io.quorate.agent.release.InstalledRelease;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import io.quorate.common.model.SignedHostConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes all members of this host match the host configuration. This class has no threads and no
 * timers, so that a test or a simulation can run it step by step. {@link ThreadedHostAgent} adds
 * the threads.
 *
 * <p>A member that the host configuration does not contain is not touched. To remove a member, the
 * coordinator sends a member configuration that says {@code RETIRED}.
 */
public final class HostConverger {
  private static final Duration HEALTH_VALIDITY = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(HostConverger.class);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);
  private static final int MOST_PASSES_TO_STOP = 5;

  private final MemberObserver.HostTools tools;
  private final Journal journal;
  private final ActionExecutor executor;
  private final HostMeasures measures;
  private final InstantSource clock;
  private final SortedMap<ClusterName, MemberWorker> workers = new ConcurrentSkipListMap<>();
  private final AtomicLong reportNumber = new AtomicLong();
  private volatile HealthCheck lastCheck = new HealthCheck(List.of(), Instant.EPOCH);

  private record HealthCheck(List<MemberConfig> passed, Instant at) {}

  /**
   * @param mayStart false for a cluster whose member must not start yet after a boot of the host
   */
  public HostConverger(
      MemberObserver.HostTools tools,
      Journal journal,
      Downloads downloads,
      HostMeasures measures,
      InstantSource clock,
      Predicate<ClusterName> mayStart) {
    this.tools = tools;
    this.journal = journal;
    this.measures = measures;
    this.clock = clock;
    DataDirectory data = new DataDirectory(tools.host(), tools.layout());
    DataSeed seed = new DataSeed(tools.host(), tools.layout(), downloads, data);
    this.executor = new ActionExecutor(tools, journal, seed, clock, mayStart);
    journal.hostConfig().ifPresent(this::configureWorkers);
  }

  /**
   * Stores a host configuration and gives it to the workers. Throws Q2001 if the agent must not
   * obey it.
   *
   * @return true if the host configuration is new
   */
  public boolean accept(SignedHostConfig signed) {
    HostConfig config = signed.config();
    long clusters = config.members().stream().map(it -> it.id().cluster()).distinct().count();
    if (clusters != config.members().size()) {
      throw Problem.of(
              Code.Q1008, "the host configuration contains two members of the same cluster")
          .asException();
    }
    List<MemberConfig> before = journal.hostConfig().map(HostConfig::members).orElse(List.of());
    boolean isNew = journal.accept(signed);
    if (isNew) {
      before.stream()
          .filter(member -> member.conduct().usesFormerUnit())
          .filter(member -> config.member(member.id()).isEmpty())
          .forEach(this::removeFiles);
      configureWorkers(config);
    }
    return isNew;
  }

  /** If Quorate no longer manages a member, the agent does not need its copies of the keys. */
  private void removeFiles(MemberConfig returned) {
    try {
      tools.host().removeTree(tools.layout().directory(returned.id().cluster()));
    } catch (IOException e) {
      LOG.warn("the files of {} cannot be removed", returned.id(), e);
    }
  }

  private void configureWorkers(HostConfig config) {
    Set<ClusterName> clusters = new HashSet<>();
    for (MemberConfig member : config.members()) {
      ClusterName cluster = member.id().cluster();
      clusters.add(cluster);
      MemberWorker worker =
          workers.compute(
              cluster,
              (key, existing) ->
                  existing != null && existing.report().id().equals(member.id())
                      ? existing
                      : new MemberWorker(
                          tools, executor, journal, clock, member, config.generation()));
      worker.configure(member, config.generation());
    }
    workers.keySet().retainAll(clusters);
  }

  MemberChanges changes() {
    return executor.changes();
  }

  /** The clusters that have a member on this host. */
  List<ClusterName> clusters() {
    return List.copyOf(workers.keySet());
  }

  Optional<MemberWorker> worker(ClusterName cluster) {
    return Optional.ofNullable(workers.get(cluster));
  }

  /**
   * Runs one pass for each member, one after the other.
   *
   * @return how long the caller may wait before the next pass
   */
  public Duration runOnce() throws IOException {
    tools.services().turn();
    Duration pause = LONGEST_PAUSE;
    for (MemberWorker worker : workers.values()) {
      Duration memberPause = worker.runOnce();
      pause = memberPause.compareTo(pause) < 0 ? memberPause : pause;
    }
    return pause;
  }

  /**
   * Runs passes for each member until it has nothing more to do at once, but not forever. After
   * that, members that must not run any more are stopped.
   */
  void stopUnwantedMembers() {
    for (MemberWorker worker : workers.values()) {
      for (int pass = 0; pass < MOST_PASSES_TO_STOP && worker.runOnce().isZero(); pass++) {
        // Each pass is the work.
      }
    }
  }

  /** True if every member is as configured. */
  boolean isConverged() {
    return workers.values().stream().allMatch(MemberWorker::isConverged);
  }

  /** Removes old releases that no member needs, but only while no member is being changed. */
  public void removeUnusedReleases() throws IOException {
    Optional<HostConfig> config = journal.hostConfig();
    if (config.isEmpty() || !isConverged()) {
      return;
    }
    Set<String> inUse = new HashSet<>();
    for (MemberConfig member : config.get().members()) {
      inUse.add(member.releases().running().sha256());
      member.releases().staged().stream().map(Release::sha256).forEach(inUse::add);
    }
    Set<Path> linked = linkedReleases();
    Set<String> runningExecutables = new HashSet<>();
    workers
        .values()
        .forEach(it -> runningExecutables.add(it.report().unit().running().executableSha256()));
    for (InstalledRelease installed : tools.releases().installed()) {
      if (runningExecutables.contains(installed.etcdSha256())
          || linked.contains(installed.directory())) {
        inUse.add(installed.release().sha256());
      }
    }
    tools.releases().prune(inUse, config.get().keepReleases());
  }

  /**
   * The releases that members on this host use. Some members may not be managed any more, and must
   * still start after a boot.
   */
  private Set<Path> linkedReleases() throws IOException {
    Set<Path> linked = new HashSet<>();
    Path configuration = tools.layout().configuration();
    for (String cluster : tools.host().list(configuration)) {
      tools
          .host()
          .readLink(configuration.resolve(cluster).resolve("release"))
          .ifPresent(linked::add);
    }
    return linked;
  }

  /** True if the agent has looked at every member at least once. */
  boolean hasLooked() {
    return workers.values().stream().allMatch(MemberWorker::hasLooked);
  }

  public HostReport report() {
    List<MemberConfig> members = journal.hostConfig().map(HostConfig::members).orElse(List.of());
    List<HostReport.Member> reports = new ArrayList<>();
    workers.values().forEach(worker -> reports.add(worker.report()));
    return new HostReport(
        reportNumber.incrementAndGet(),
        clock.instant(),
        journal.epoch(),
        journal.generation(),
        reports,
        measures.disks(members),
        measures.load(),
        unpackedReleases(),
        healthyClusters());
  }

  /**
   * Checks the health of the members. A member that does not run as it is configured is left out,
   * because it may not accept the agent's certificate. Blocks.
   *
   * @return true if the report has changed
   */
  boolean checkHealth(Predicate<MemberConfig> check) {
    List<ClusterName> before = healthyClusters();
    List<MemberConfig> members = journal.hostConfig().map(HostConfig::members).orElse(List.of());
    lastCheck =
        new HealthCheck(
            members.stream().filter(this::runsAsConfigured).filter(check).toList(),
            clock.instant());
    return !healthyClusters().equals(before);
  }

  /** An old check does not count, because the thread that checks can hang on a disk. */
  private List<ClusterName> healthyClusters() {
    HealthCheck check = lastCheck;
    boolean isRecent =
        Duration.between(check.at(), clock.instant()).abs().compareTo(HEALTH_VALIDITY) < 0;
    return check.passed().stream()
        .filter(member -> isRecent && runsAsConfigured(member))
        .map(member -> member.id().cluster())
        .toList();
  }

  private boolean runsAsConfigured(MemberConfig member) {
    return worker(member.id().cluster())
        .map(it -> it.report().unit().running().fingerprint())
        .equals(Optional.of(member.fingerprint()));
  }

  private List<HostReport.UnpackedRelease> unpackedReleases() {
    List<HostReport.UnpackedRelease> unpacked = new ArrayList<>();
    try {
      for (InstalledRelease release : tools.releases().installed()) {
        unpacked.add(
            new HostReport.UnpackedRelease(
                release.release().version(),
                release.release().architecture(),
                release.release().sha256(),
                release.etcdSha256()));
      }
    } catch (IOException e) {
      return List.of(); // the reports of the members contain the problem with the disk
    }
    return unpacked;
  }
}
