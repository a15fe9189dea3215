package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.store.StoreChanges.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Stores plans, rollouts with their steps, and events, mainly for people to read. Old records are
 * deleted.
 *
 * <p>The planner does not use these records. But the coordinator refuses some changes of a cluster
 * while its rollout has not ended, and a plan can be applied by its id.
 */
public final class ActivityLog {
  public static final int EVENTS_KEPT = 100_000;

  /** The number of rollouts that are kept for each cluster, with their steps. */
  public static final int ROLLOUTS_KEPT = 100;

  /** The number of plans that are kept for all clusters together. */
  public static final int PLANS_KEPT = 500;

  private static final Duration PLANS_KEPT_FOR = Duration.ofDays(30);
  private static final int PAGE = 500;
  private static final int DELETED_AT_ONCE = 20;
  private static final String NUMBER = "%012d";

  static final Kind<Plan> PLANS = new Kind<>("plan", Plan.class, Plan::id);
  private static final Kind<Rollout> ROLLOUTS =
      new Kind<>("rollout", Rollout.class, r -> r.cluster() + "/" + NUMBER.formatted(r.id()));
  private static final Kind<StepEntry> STEPS =
      new Kind<>(
          "step",
          StepEntry.class,
          step -> stepIds(step.rollout()) + NUMBER.formatted(step.number()));
  private static final Kind<Event> EVENTS =
      new Kind<>("event", Event.class, event -> NUMBER.formatted(event.id()));

  private final StoreChanges changes;
  private final InMemoryRecords<Plan> plans;
  private final InMemoryRecords<Rollout> rollouts;
  private final OnDiskRecords<StepEntry> steps;
  private final OnDiskRecords<Event> events;
  private final AtomicLong lastEvent = new AtomicLong();

  public record Plan(
      String id, ClusterName cluster, String text, long basedOn, Instant at, String by) {}

  public enum RolloutState {
    RUNNING,
    PAUSED,
    DONE,
    FAILED,
    ABORTED
  }

  /** {@link ActivityLog#begin} ignores the id of a new rollout, and assigns the next one. */
  public record Rollout(
      long id,
      ClusterName cluster,
      String title,
      long fromRevision,
      long toRevision,
      RolloutState state,
      Instant started,
      Optional<Instant> ended,
      String by,
      int plannedSteps) {
    private Rollout withId(long newId) {
      return new Rollout(
          newId, cluster, title, fromRevision, toRevision, state, started, ended, by, plannedSteps);
    }
  }

  public enum StepState {
    RUNNING,
    DONE,
    FAILED
  }

  public record StepEntry(
      long rollout,
      int number,
      String kind,
      String subject,
      String text,
      StepState state,
      Instant started,
      Optional<Instant> ended,
      String outcome) {}

  public enum Severity {
    INFO,
    WARNING,
    ERROR
  }

  /** {@link ActivityLog#add(Event)} ignores the id of a new event, and assigns the next one. */
  public record Event(
      long id,
      Instant at,
      Optional<ClusterName> cluster,
      Severity severity,
      Optional<Code> code,
      String subject,
      String text) {
    private Event withId(long newId) {
      return new Event(newId, at, cluster, severity, code, subject, text);
    }
  }

  ActivityLog(StoreChanges changes) {
    this.changes = changes;
    this.plans = new InMemoryRecords<>(changes, PLANS);
    this.rollouts =
        new InMemoryRecords<>(changes, ROLLOUTS, rollout -> List.of(rollout.cluster().value()));
    this.steps = new OnDiskRecords<>(changes, STEPS, ActivityLog::unreadableStep);
    this.events = new OnDiskRecords<>(changes, EVENTS, ActivityLog::unreadableEvent);
  }

  /**
   * Finds the number of the newest event, so that new events continue after it. Must be called
   * once, before any event is added.
   */
  void continueNumbers() {
    lastEvent.set(events.last("", "", 1).stream().mapToLong(Event::id).findFirst().orElse(0));
  }

  List<InMemoryRecords<?>> held() {
    return List.of(plans, rollouts);
  }

  static List<Kind<?>> stored() {
    return List.of(STEPS, EVENTS);
  }

  public void addPlan(Plan plan) {
    changes.make(
        change -> {
          plans.put(change, plan);
          return plan;
        });
    List<Plan> newestFirst =
        plans.all().stream().sorted(Comparator.comparing(Plan::at).reversed()).toList();
    Instant oldest = plan.at().minus(PLANS_KEPT_FOR);
    changes.makeEach(
        Stream.concat(
                newestFirst.stream().skip(PLANS_KEPT),
                newestFirst.stream().limit(PLANS_KEPT).filter(old -> old.at().isBefore(oldest)))
            .toList(),
        (change, old) -> plans.remove(change, old.id()));
  }

  public Optional<Plan> plan(String id) {
    return plans.get(id);
  }

  /** Stores a new rollout and returns its number. */
  public long begin(Rollout rollout) {
    long id =
        changes.make(
            change -> {
              long next = rollouts.all().stream().mapToLong(Rollout::id).max().orElse(0) + 1;
              rollouts.put(change, rollout.withId(next));
              return next;
            });
    rollouts(rollout.cluster(), Integer.MAX_VALUE).stream()
        .skip(ROLLOUTS_KEPT)
        .forEach(this::delete);
    return id;
  }

  private void delete(Rollout rollout) {
    changes.makeEach(steps(rollout.id()), steps::remove);
    changes.make(
        change -> {
          rollouts.remove(change, ROLLOUTS.id().apply(rollout));
          return rollout;
        });
  }

  public void save(Rollout rollout) {
    changes.make(
        change -> {
          require(rollout.id(), rollouts.get(ROLLOUTS.id().apply(rollout)).isPresent());
          rollouts.put(change, rollout);
          return rollout;
        });
  }

  private static void require(long rollout, boolean exists) {
    if (!exists) {
      throw new IllegalArgumentException("no rollout " + rollout);
    }
  }

  /** Returns the rollouts of a cluster, the newest first. */
  public List<Rollout> rollouts(ClusterName cluster, int limit) {
    return rollouts.in(cluster.value()).reversed().stream().limit(limit).toList();
  }

  public Optional<Rollout> rollout(ClusterName cluster, long id) {
    return rollouts.get(cluster + "/" + NUMBER.formatted(id));
  }

  /** Returns the rollout of the cluster that has not ended yet, if there is one. */
  public Optional<Rollout> open(ClusterName cluster) {
    return rollouts(cluster, Integer.MAX_VALUE).stream()
        .filter(rollout -> rollout.ended().isEmpty())
        .findFirst();
  }

  /** Adds the step, or replaces the step with the same number. */
  public void save(StepEntry step) {
    changes.make(
        change -> {
          steps.put(change, step);
          return step;
        });
  }

  /** Returns the steps of a rollout in their order. */
  public List<StepEntry> steps(long rollout) {
    return steps.first(stepIds(rollout), stepIds(rollout) + "~", Integer.MAX_VALUE);
  }

  private static String stepIds(long rollout) {
    return NUMBER.formatted(rollout) + "/";
  }

  private static StepEntry unreadableStep(String id, String reason) {
    String[] numbers = id.split("/", -1);
    return new StepEntry(
        number(numbers[0]),
        (int) number(numbers[numbers.length - 1]),
        "",
        "",
        "this step cannot be read (%s)".formatted(reason),
        StepState.DONE,
        Instant.EPOCH,
        Optional.of(Instant.EPOCH),
        "");
  }

  public void add(Event event) {
    changes.make(
        change -> {
          add(change, event);
          return event;
        });
  }

  /**
   * Adds an event as a part of a larger change. Old events are deleted in groups: every 20th event
   * deletes up to 20 old ones. So most events need only one write.
   */
  void add(Change change, Event event) {
    long id = lastEvent.incrementAndGet();
    events.put(change, event.withId(id));
    if (id % DELETED_AT_ONCE == 0) {
      events
          .first("", NUMBER.formatted(Math.max(0, id - EVENTS_KEPT + 1)), DELETED_AT_ONCE)
          .forEach(old -> events.remove(change, old));
    }
  }

  /**
   * Returns the events with an id higher than {@code afterId}, the oldest first. If there are more
   * than {@code limit}, returns only the newest ones.
   */
  public List<Event> events(Optional<ClusterName> cluster, long afterId, int limit) {
    String from = NUMBER.formatted(Math.clamp(afterId, 0L, Audit.LARGEST) + 1);
    List<Event> found = new ArrayList<>();
    String before = "";
    List<Event> page;
    do {
      long end = before.isEmpty() ? lastEvent.get() : number(before);
      page = events.last(from, NUMBER.formatted(Math.max(0, end - 2 * PAGE)), before, PAGE);
      page.stream()
          .filter(event -> cluster.isEmpty() || event.cluster().equals(cluster))
          .limit(limit - found.size())
          .forEach(found::add);
      before = page.isEmpty() ? "" : NUMBER.formatted(page.getLast().id());
    } while (page.size() == PAGE && found.size() < limit);
    return found.reversed();
  }

  private static Event unreadableEvent(String id, String reason) {
    return new Event(
        number(id),
        Instant.EPOCH,
        Optional.empty(),
        Severity.ERROR,
        Optional.of(Code.Q1318),
        "coordinator",
        "this event cannot be read (%s)".formatted(reason));
  }

  private static long number(String id) {
    return id.matches("[0-9]{1,12}") ? Long.parseLong(id) : 0;
  }
}
