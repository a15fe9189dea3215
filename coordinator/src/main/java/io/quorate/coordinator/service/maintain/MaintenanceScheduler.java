package io.quorate.coordinator.service.maintain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.change.RolloutControl;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what {@code maintenance} in the cluster files asks for, but only while a cluster has no
 * unfinished rollout.
 *
 * <ol>
 *   <li>A full database is repaired at any time, and members are defragmented in the window. Each
 *       is tried at most once in {@link #PAUSE}.
 *   <li>The data is compared once in each period. The periods of clusters begin at different times,
 *       which follow from their names. The period in which this coordinator starts is left out.
 * </ol>
 *
 * The audit trail names {@code quorate} as the author of these rollouts.
 */
public final class MaintenanceScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceScheduler.class);
  private static final Caller QUORATE = new Caller("quorate", Role.OPERATOR);
  private static final Duration LOOK = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMinutes(5);

  private final ServiceContext context;
  private final MaintenanceService service;
  private final Map<ClusterName, Instant> lastRepair = new HashMap<>();
  private final Map<ClusterName, Instant> lastDefragmentation = new HashMap<>();
  private final Map<ClusterName, Long> comparedPeriod = new HashMap<>();

  /** Two, because a comparison can take minutes, and a full database must not wait for it. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, Thread.ofVirtual().name("maintenance").factory());

  public MaintenanceScheduler(ServiceContext context, MaintenanceService service) {
    this.context = context;
    this.service = service;
  }

  public void start() {
    repeat(this::maintain);
    repeat(this::compare);
  }

  private void repeat(BiConsumer<Cluster, ClusterSpec.Maintenance> task) {
    Runnable all = () -> context.store().clusters().list().forEach(cluster -> run(task, cluster));
    var unused =
        threads.scheduleWithFixedDelay(all, LOOK.toSeconds(), LOOK.toSeconds(), TimeUnit.SECONDS);
  }

  private void run(BiConsumer<Cluster, ClusterSpec.Maintenance> task, Cluster cluster) {
    try {
      cluster
          .spec()
          .maintenance()
          .filter(wanted -> isAtRest(cluster))
          .ifPresent(wanted -> task.accept(cluster, wanted));
    } catch (RuntimeException e) {
      LOG.error("the maintenance of {} failed, and will be tried again", cluster.name(), e);
    }
  }

  private boolean isAtRest(Cluster cluster) {
    return !cluster.spec().isWatched()
        && cluster.intent().foundation().formed()
        && !RolloutControl.isUnfinished(cluster, context.store().activity().open(cluster.name()));
  }

  private void maintain(Cluster cluster, ClusterSpec.Maintenance wanted) {
    Instant now = context.now();
    Optional<Situation> seen =
        context.lastObservation(cluster).map(it -> new Situation(cluster.spec(), it.view()));
    if (seen.isEmpty()) {
      return;
    }
    if (seen.get().hasAlarm(Situation.NOSPACE)) {

      if (wanted.repairFullDatabase()
          && isDue(lastRepair, cluster)
          && !seen.get().hasAlarm(Situation.CORRUPT)) {
        attempt(cluster, "alarm clear", () -> service.clearAlarms(cluster.name().value(), QUORATE));
      }
    } else if (wanted.window().filter(it -> it.contains(now)).isPresent()
        && !MaintenanceService.fragmented(seen.get()).isEmpty()
        && isDue(lastDefragmentation, cluster)) {
      attempt(
          cluster,
          "defrag",
          () ->
              service.defragment(
                  cluster.name().value(), new Requests.Defragment(false, List.of()), QUORATE));
    }
  }

  /** Also records the attempt. */
  private boolean isDue(Map<ClusterName, Instant> lastAttempts, Cluster cluster) {
    boolean isDue =
        context.now().minus(PAUSE).isAfter(lastAttempts.getOrDefault(cluster.name(), Instant.MIN));
    if (isDue) {
      lastAttempts.put(cluster.name(), context.now());
    }
    return isDue;
  }

  private void compare(Cluster cluster, ClusterSpec.Maintenance wanted) {
    Optional<Long> period =
        wanted.compareEvery().map(every -> period(cluster.name(), every, context.now()));
    Long previous = period.isPresent() ? comparedPeriod.put(cluster.name(), period.get()) : null;
    if (previous == null || period.equals(Optional.of(previous))) {
      return;
    }
    Situation situation = service.observe(cluster);
    switch (service.compare(situation)) {
      case DataComparison.Same same ->
          LOG.info(
              "the members of {} have the same data at revision {}",
              cluster.name(),
              same.revision());
      case DataComparison.NotCompared failure ->
          addEvent(cluster, ActivityLog.Severity.WARNING, failure.problem());
      case DataComparison.Different different -> {
        addEvent(cluster, ActivityLog.Severity.ERROR, different.problem(cluster.name()));
        if (different.wrong().isPresent()) {
          attempt(
              cluster,
              "member isolate",
              () ->
                  service.isolate(
                      context.cluster(cluster.name().value()), different, situation, QUORATE));
        }
      }
    }
  }

  static long period(ClusterName cluster, Duration every, Instant now) {
    long offset = UUID.nameUUIDFromBytes(cluster.value().getBytes(UTF_8)).hashCode();
    return Math.floorDiv(now.getEpochSecond() + offset, every.toSeconds());
  }

  private void attempt(Cluster cluster, String what, Supplier<Changed> request) {
    try {
      // An operator may have paused the cluster in the meantime, and a new rollout would end the
      // pause.
      if (isAtRest(context.cluster(cluster.name().value()))) {
        request
            .get()
            .rollout()
            .ifPresent(
                id ->
                    context
                        .store()
                        .audit()
                        .append(
                            context.now(),
                            QUORATE.name(),
                            what,
                            cluster.name().value(),
                            "done",
                            "rollout " + id));
      }
    } catch (QuorateException refusal) {
      Problem problem = refusal.problem();
      addEvent(
          cluster,
          ActivityLog.Severity.WARNING,
          Problem.of(problem.code(), "the automatic '%s' was refused".formatted(what))
              .withCause(problem.sentence()));
    }
  }

  private void addEvent(Cluster cluster, ActivityLog.Severity severity, Problem problem) {
    String text =
        Stream.concat(Stream.of(problem.sentence()), problem.causes().stream())
            .collect(Collectors.joining(": "));
    context
        .store()
        .activity()
        .add(
            new ActivityLog.Event(
                0,
                context.now(),
                Optional.of(cluster.name()),
                severity,
                Optional.of(problem.code()),
                cluster.name().value(),
                text));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
