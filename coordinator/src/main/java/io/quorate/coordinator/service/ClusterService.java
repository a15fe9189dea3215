package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.CheckReport;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.Handover;
import io.quorate.coordinator.apiv1.PlanView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.rollout.ClusterWorker.Latest;
import io.quorate.coordinator.service.adopt.Takeover;
import io.quorate.coordinator.service.adopt.WatchedClusters;
import io.quorate.coordinator.service.change.ClusterChanges;
import io.quorate.coordinator.service.change.FormerUnitsReturn;
import io.quorate.coordinator.service.check.Preflight;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.view.PlanViews;
import io.quorate.coordinator.service.view.StatusViews;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecText;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.SetAside;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the status of clusters, plans changes and applies them. */
public class ClusterService {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterService.class);

  /** A list observes at most so many clusters that their workers have not observed yet. */
  private static final int OBSERVED_FOR_LIST = 5;

  private final ServiceContext context;
  private final StatusViews statuses;
  private final ClusterChanges changes;
  private final Preflight preflight;
  private final ClientCertificates access;
  private final WatchedClusters watched;
  private final Takeover takeover;
  private final ClusterHandover handover;

  public ClusterService(
      ServiceContext context,
      ClusterChanges changes,
      Preflight preflight,
      ClientCertificates access,
      WatchedClusters watched,
      Takeover takeover,
      ClusterHandover handover) {
    this.context = context;
    this.statuses = new StatusViews(context, (name, used) -> access.firstAuthorityEnd(name, used));
    this.changes = changes;
    this.preflight = preflight;
    this.access = access;
    this.watched = watched;
    this.takeover = takeover;
    this.handover = handover;
  }

  /** The status of all clusters, the worst first. */
  public List<ClusterStatus> all() {
    List<ClusterStatus> known = new ArrayList<>();
    int unobserved = 0;
    for (Cluster cluster : context.store().clusters().list()) {
      Optional<Latest> last = context.lastObservation(cluster);
      known.add(
          last.isEmpty() && ++unobserved > OBSERVED_FOR_LIST
              ? notObserved(cluster)
              : status(cluster, last));
    }
    return Stream.concat(known.stream(), unreadable())
        .sorted(
            Comparator.comparing(ClusterStatus::health)
                .reversed()
                .thenComparing(ClusterStatus::cluster))
        .toList();
  }

  /** Clusters whose record cannot be read. They run, but Quorate does not manage them. */
  private Stream<ClusterStatus> unreadable() {
    return context.store().setAside().list().stream()
        .filter(SetAside.Entry::isCluster)
        .flatMap(
            entry ->
                entry.cluster().stream()
                    .map(name -> statuses.unknown(name, finding(Code.Q3027, entry))));
  }

  private ClusterStatus notObserved(Cluster cluster) {
    Problem reason =
        context
            .workers()
            .failure(cluster.name())
            .orElseGet(
                () ->
                    Problem.of(
                        Code.Q3001,
                        "this coordinator has not observed %s yet".formatted(cluster.name()),
                        "quorate status " + cluster.name()));
    return statuses.unknown(cluster.name(), Finding.of(reason, ""));
  }

  private ClusterStatus status(Cluster cluster, Optional<Latest> known) {
    try {
      return statuses.of(cluster, known.orElseGet(() -> context.latest(cluster)));
    } catch (RuntimeException e) {
      LOG.warn("the status of {} cannot be told: {}", cluster.name(), e.toString());
      return statuses.unknown(
          cluster.name(),
          Finding.of(
              Code.Q1308,
              "the coordinator cannot determine the status of %s".formatted(cluster.name()),
              "",
              "journalctl -u quorate-coordinator -n 200"));
    }
  }

  /** Findings that belong to no cluster. */
  public List<Finding> findings() {
    return context.store().setAside().list().stream()
        .filter(entry -> entry.cluster().isEmpty())
        .map(entry -> finding(Code.Q1318, entry))
        .toList();
  }

  private static Finding finding(Code code, SetAside.Entry entry) {
    return Finding.of(code, entry.describe(), "", entry.remedy());
  }

  public ClusterStatus status(String cluster) {
    return unreadable()
        .filter(status -> status.cluster().equals(cluster))
        .findFirst()
        .orElseGet(() -> status(context.cluster(cluster), Optional.empty()));
  }

  /** The owner's cluster file at a revision; the newest by default. */
  public String text(String cluster, Optional<Long> revision) {
    Cluster found = context.cluster(cluster);
    if (revision.isEmpty()) {
      return found.text();
    }
    return context.store().clusters().history(found.name()).stream()
        .filter(r -> r.revision() == revision.get())
        .findFirst()
        .orElseThrow(
            () ->
                Problem.of(Code.Q1306, "%s has no revision %d".formatted(cluster, revision.get()))
                    .asException())
        .text();
  }

  /** Predicts what changes the file would do, and stores the plan under its id. */
  public PlanView plan(Requests.Spec spec, Caller by) {
    String text = accepting(spec.text(), spec.fileName().orElse("the file"), spec.accept());
    ClusterSpec wanted = context.read(text, spec.fileName().orElse("the file"));
    Optional<Cluster> before = context.store().clusters().find(wanted.cluster());
    if (takeover.concerns(wanted)) {
      var unused = takeover.prepare(wanted);
    } else if (wanted.isWatched() && !watched.concerns(wanted)) {
      new FormerUnitsReturn(context).require(before.orElseThrow(), wanted);
    }
    String id = context.newId(4);
    PlanView view = view(id, wanted, before);
    context
        .store()
        .activity()
        .addPlan(
            new ActivityLog.Plan(
                id, wanted.cluster(), text, view.basedOnRevision(), context.now(), by.name()));
    return view;
  }

  /** Writes what the owner accepts into the file, where everybody can see it. */
  private String accepting(String text, String fileName, List<String> hazards) {
    if (hazards.isEmpty()) {
      return text;
    }
    context.read(text, fileName); // refuses a file with errors
    return SpecText.of(text).withAccepted(hazards).text();
  }

  private PlanView view(String id, ClusterSpec wanted, Optional<Cluster> before) {
    Intent intent =
        before
            .map(
                c ->
                    Intents.revised(
                        c.intent(), Optional.of(c.spec()), List.of(), "plan", context.now()))
            .orElseGet(() -> Intents.declared("plan", "plan", context.now()));
    return PlanViews.of(
        id, before, wanted, intent, context.observer().view(wanted, intent), context.now());
  }

  public PlanView plan(String id) {
    ActivityLog.Plan plan = stored(id);
    ClusterSpec wanted = context.read(plan.text(), "the plan's file");
    return view(id, wanted, context.store().clusters().find(plan.cluster()));
  }

  private ActivityLog.Plan stored(String id) {
    return context
        .store()
        .activity()
        .plan(id)
        .orElseThrow(
            () ->
                Problem.of(Code.Q1305, "there is no plan " + id)
                    .withRemedy("quorate plan -f FILE")
                    .asException());
  }

  public CheckReport check(Requests.Check request, Caller by) {
    String text =
        request.text().orElseGet(() -> context.cluster(request.cluster().orElse("")).text());
    ClusterSpec wanted = context.read(text, request.fileName().orElse("the file"));
    if (wanted.isWatched()) {
      throw Problem.of(Code.Q1321, "the checks are for clusters that Quorate manages")
          .withRemedy("quorate status " + wanted.cluster())
          .asException();
    }
    return preflight.check(wanted, request.operation().orElse("deploy"), request.ignore());
  }

  /** How often each preflight check has failed since the coordinator started, by its name. */
  public SortedMap<String, Long> checkFailures() {
    return preflight.failures();
  }

  /**
   * Refuses with Q1304 if {@code basedOn} is not the cluster's revision, and with Q1313 if a
   * preflight check fails.
   */
  public Changed apply(Requests.Apply request, Caller by) {
    return apply(
        new ClusterChanges.FileChange(
            request.text(),
            request.fileName().orElse("the file"),
            request.basedOn(),
            request.ignore(),
            request.limit(),
            Optional.empty()),
        by);
  }

  /** Refuses with Q1305 if the cluster's revision has changed since the plan was made. */
  public Changed applyPlan(String id, Requests.ApplyPlan request, Caller by) {
    ActivityLog.Plan plan = stored(id);
    long now =
        context.store().clusters().find(plan.cluster()).map(c -> c.intent().revision()).orElse(0L);
    if (now != plan.basedOn()) {
      throw Problem.of(
              Code.Q1305,
              "plan %s was made from revision %d; %s is at revision %d now"
                  .formatted(id, plan.basedOn(), plan.cluster(), now))
          .withState("nothing was changed")
          .withRemedy("quorate plan -f FILE")
          .asException();
    }
    return apply(
        new ClusterChanges.FileChange(
            accepting(plan.text(), "the plan's file", request.accept()),
            "the plan's file",
            Optional.of(plan.basedOn()),
            request.ignore(),
            request.limit(),
            request.seed()),
        by);
  }

  private Changed apply(ClusterChanges.FileChange change, Caller by) {
    ClusterSpec wanted = context.read(change.text(), change.fileName());
    if (takeover.concerns(wanted)) {
      preflight.require(wanted, "manage", change.ignore());
      return changes.manage(wanted, change, takeover.prepare(wanted), by);
    }
    return watched.concerns(wanted) ? watched.apply(change, by) : changes.apply(change, by);
  }

  /**
   * Ends the watching or the management of a cluster, which continues to run. See {@link
   * ClusterHandover} for what must happen before.
   */
  public Changed forget(String cluster, Caller by) {
    Cluster found = context.cluster(cluster);
    return found.spec().isWatched()
        ? watched.forget(found)
        : handover.forget(context.managedClusterExceptStore(cluster), by);
  }

  /** Gives all members certificates with the longest validity. */
  public Changed extendCertificates(String cluster, Caller by) {
    return handover.extendCertificates(context.managedClusterExceptStore(cluster), by);
  }

  /** Returns what the owner needs to run the cluster without Quorate, with secret keys. */
  public Handover handover(String cluster, Caller by) {
    return handover.handover(context.managedClusterExceptStore(cluster), by);
  }

  /** The caller has already confirmed the name. */
  public Changed delete(String cluster, Caller by) {
    return changes.delete(context.managedClusterExceptStore(cluster), by);
  }

  public AccessView access(String cluster) {
    Cluster found = context.managedCluster(cluster);
    return access.of(found);
  }

  public AccessView.Credential clientCertificate(
      String cluster, String commonName, String csrPem, Optional<Duration> ttl, Caller by) {
    Cluster found = context.managedCluster(cluster);
    return access.issue(found, commonName, csrPem, ttl);
  }
}
