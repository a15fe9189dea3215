package io.quorate.coordinator.api;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.CheckReport;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.Handover;
import io.quorate.coordinator.apiv1.MoveWay;
import io.quorate.coordinator.apiv1.PlanView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.apiv1.RolloutView;
import io.quorate.coordinator.apiv1.SnapshotView;
import io.quorate.coordinator.etcd.MemoryKeys;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.service.ActivityService;
import io.quorate.coordinator.service.ClusterService;
import io.quorate.coordinator.service.GroupService;
import io.quorate.coordinator.service.MemberService;
import io.quorate.coordinator.service.RolloutService;
import io.quorate.coordinator.service.Services;
import io.quorate.coordinator.service.SnapshotService;
import io.quorate.coordinator.store.Audit;
import io.quorate.coordinator.store.etcd.TestTerms;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Services that know the cluster prod, answer with {@link ViewSamples}, remember what they were
 * asked, and refuse what they are told to refuse. They replace the methods of the real services.
 */
public final class FakeServices {
  private final Path folder;
  private final Told told = new Told();
  final FakeHosts hosts = new FakeHosts(told);
  private final FakeCatalogue catalogue;
  private final FakeOperators operators;
  private final FakeCertificates certificates;
  private final Deque<RolloutView> rollouts = new ArrayDeque<>();
  final List<ActivityView.Event> events = new CopyOnWriteArrayList<>();
  private volatile PlanView plan = ViewSamples.plan();
  private volatile ClusterStatus.Health health = ClusterStatus.Health.WARNING;
  private volatile boolean watched;
  private volatile String authority = "peer-ca";
  private volatile CheckReport.Result check = CheckReport.Result.WARN;

  public FakeServices(Path folder, Authorities authorities) {
    this.folder = folder;
    this.operators = new FakeOperators(told, authorities);
    this.certificates = new FakeCertificates(told);
    this.catalogue = new FakeCatalogue(told, folder);
  }

  public Services services(Audit audit) {
    return new Services(
        new Clusters(),
        new Rollouts(),
        new Members(),
        hosts,
        new FakeUpgrades(told, folder),
        new FakeAdoption(told),
        certificates,
        catalogue,
        new Snapshots(),
        new FakeMaintenance(told),
        new FakeDisks(told),
        new FakeDiagnosis(told),
        new Activity(),
        operators,
        new FakeCoordinator(told),
        new GroupService(
            () -> "c1.example:7443",
            "0.1-test",
            Optional.of(TestTerms.first(new MemoryKeys(() -> 0), "c1.example:7443")),
            () -> 0),
        audit);
  }

  /** The next calls of that name are refused. */
  public void refuse(String call, Problem problem) {
    told.refuse(call, problem);
  }

  public void happens(ActivityView.Event event) {
    events.add(event);
  }

  public void plan(PlanView next) {
    plan = next;
  }

  /** From now on, an authority of the cluster has this name. */
  public void authority(String name) {
    authority = name;
  }

  public FakeCertificates certificates() {
    return certificates;
  }

  /** From now on, the cluster is only watched. */
  public void watched() {
    watched = true;
  }

  public void health(ClusterStatus.Health next) {
    health = next;
  }

  public void check(CheckReport.Result worst) {
    check = worst;
  }

  /** From now on every question ends in a bug. */
  public void faulty() {
    told.faulty();
  }

  /** The rollout is in these states, one at each look, and then stays in the last. */
  public void states(RolloutView.State... next) {
    rollouts(Stream.of(next).map(ViewSamples::rollout).toArray(RolloutView[]::new));
  }

  /** The rollout looks like these, one after the other, and then stays like the last. */
  public synchronized void rollouts(RolloutView... next) {
    rollouts.clear();
    rollouts.addAll(List.of(next));
  }

  public List<String> calls() {
    return told.calls();
  }

  public long uploaded() {
    return catalogue.uploaded();
  }

  static Changed begun() {
    return new Changed("prod", true, 42, Optional.of(118L));
  }

  private synchronized RolloutView current() {
    if (rollouts.isEmpty()) {
      return ViewSamples.rollout(RolloutView.State.RUNNING);
    }
    return rollouts.size() > 1 ? rollouts.removeFirst() : rollouts.getFirst();
  }

  private final class Clusters extends ClusterService {
    @SuppressWarnings("NullAway") // every method that is called is replaced below
    Clusters() {
      super(null, null, null, null, null, null, null);
    }

    @Override
    public List<ClusterStatus> all() {
      return told.answer("clusters", List.of(ViewSamples.status(health, watched)));
    }

    @Override
    public List<Finding> findings() {
      return List.of();
    }

    @Override
    public ClusterStatus status(String cluster) {
      return told.answer("status", cluster, ViewSamples.status(health, watched));
    }

    @Override
    public String text(String cluster, Optional<Long> revision) {
      return told.answer("text " + revision.orElse(0L), cluster, "cluster: prod\n");
    }

    @Override
    public PlanView plan(Requests.Spec spec, Caller by) {
      return told.answer("plan " + by.name(), plan);
    }

    @Override
    public PlanView plan(String id) {
      return told.answer("plan " + id, plan);
    }

    @Override
    public CheckReport check(Requests.Check request, Caller by) {
      return told.answer("check", ViewSamples.check(check));
    }

    @Override
    public SortedMap<String, Long> checkFailures() {
      return new TreeMap<>(Map.of("disk.space", 2L));
    }

    @Override
    public Changed apply(Requests.Apply request, Caller by) {
      return told.answer("apply", begun());
    }

    @Override
    public Changed applyPlan(String id, Requests.ApplyPlan request, Caller by) {
      return told.answer("applyPlan " + id + " " + request.ignore() + request.limit(), begun());
    }

    @Override
    public Changed forget(String cluster, Caller by) {
      Changed forgotten = new Changed(cluster, true, 43, Optional.empty());
      return told.answer("forget " + by.name(), cluster, forgotten);
    }

    @Override
    public Changed extendCertificates(String cluster, Caller by) {
      return told.answer("extendCertificates " + by.name(), cluster, begun());
    }

    @Override
    public Handover handover(String cluster, Caller by) {
      return told.answer("handover " + by.name(), cluster, ViewSamples.handover(authority));
    }

    @Override
    public Changed delete(String cluster, Caller by) {
      return told.answer("delete " + by.name(), cluster, begun());
    }

    @Override
    public AccessView access(String cluster) {
      return told.answer(
          "access",
          cluster,
          new AccessView(
              "prod", List.of("https://10.77.0.11:2379", "https://10.77.0.12:2379"), "CA\n"));
    }

    @Override
    public AccessView.Credential clientCertificate(
        String cluster, String commonName, String csrPem, Optional<Duration> ttl, Caller by) {
      return told.answer(
          "clientCertificate " + commonName + " " + ttl.orElse(Duration.ZERO),
          cluster,
          new AccessView.Credential(
              access(cluster), "CERTIFICATE\n", "1f", ViewSamples.NOW.plus(Duration.ofDays(90))));
    }
  }

  private final class Rollouts extends RolloutService {
    @SuppressWarnings("NullAway") // every method that is called is replaced below
    Rollouts() {
      super(null);
    }

    @Override
    public Optional<RolloutView> latest(String cluster) {
      return Optional.of(told.answer("latest", cluster, current()));
    }

    @Override
    public RolloutView rollout(String cluster, long id) {
      return told.answer("rollout " + id, cluster, current());
    }

    @Override
    public List<RolloutView> history(String cluster, int limit) {
      return told.answer(
          "history " + limit, cluster, List.of(ViewSamples.rollout(RolloutView.State.DONE)));
    }

    @Override
    public RolloutView pause(String cluster, String reason, Caller by) {
      return told.answer("pause " + reason, cluster, ViewSamples.rollout(RolloutView.State.PAUSED));
    }

    @Override
    public RolloutView resume(String cluster, String reason, Caller by) {
      return told.answer(
          "resume " + reason, cluster, ViewSamples.rollout(RolloutView.State.RUNNING));
    }

    @Override
    public RolloutView abort(String cluster, String reason, boolean back, Caller by) {
      return told.answer(
          "abort " + reason + " " + back, cluster, ViewSamples.rollout(RolloutView.State.ABORTED));
    }
  }

  private final class Members extends MemberService {
    @SuppressWarnings("NullAway") // every method that is called is replaced below
    Members() {
      super(null, null, null);
    }

    @Override
    public Changed replace(String cluster, String member, Requests.Replace request, Caller by) {
      return told.answer("replace " + member + " " + request.with(), cluster, begun());
    }

    @Override
    public Changed move(String cluster, String member, Requests.Move request, Caller by) {
      return told.answer("move " + member + " " + request.to(), cluster, begun());
    }

    @Override
    public MoveWay way(String cluster, String member, Requests.Move request) {
      return told.answer(
          "way of " + member + " to " + request.to(),
          cluster,
          request.how().orElse("").equals("copy")
              ? new MoveWay("copy", "")
              : new MoveWay(
                  "learner",
                  request.how().isPresent()
                      ? ""
                      : "a cluster of 2 has no quorum while " + member + " is moved"));
    }

    @Override
    public Changed remove(String cluster, String member, Caller by) {
      return told.answer("remove " + member, cluster, begun());
    }

    @Override
    public Changed restart(String cluster, List<String> members, Caller by) {
      return told.answer("restart " + members, cluster, begun());
    }

    @Override
    public Changed rotateCertificates(String cluster, List<String> members, Caller by) {
      return told.answer(
          "rotate " + members, cluster, new Changed("prod", true, 42, Optional.empty()));
    }

    @Override
    public Changed replaceAuthorities(
        String cluster, Requests.ReplaceAuthorities request, Caller by) {
      return told.answer(
          "replace authorities " + request,
          cluster,
          new Changed("prod", true, 42, Optional.empty()));
    }
  }

  private final class Snapshots extends SnapshotService {
    @SuppressWarnings("NullAway") // every method that is called is replaced below
    Snapshots() {
      super(null, null, null, null);
    }

    @Override
    public List<SnapshotView> of(String cluster) {
      return told.answer("snapshots", cluster, List.of(ViewSamples.snapshot()));
    }

    @Override
    public SnapshotView save(String cluster, Caller by) {
      return told.answer("save", cluster, ViewSamples.snapshot());
    }

    @Override
    public SnapshotView verify(
        String cluster, String snapshot, boolean drill, Optional<String> host, Caller by) {
      return told.answer("verify " + snapshot + " " + drill, cluster, ViewSamples.snapshot());
    }

    @Override
    public SnapshotView salvage(String cluster, Requests.Salvage request, Caller by) {
      return told.answer(
          "salvage " + request.host() + " " + request.data(), cluster, ViewSamples.snapshot());
    }

    @Override
    public Path incoming() {
      return folder;
    }

    @Override
    public SnapshotView add(
        String cluster, Path file, Optional<String> version, boolean skipHashCheck, Caller by) {
      return told.answer(
          "add " + version.orElse("") + " " + skipHashCheck, cluster, ViewSamples.snapshot());
    }

    @Override
    public Changed restore(String cluster, Requests.Restore request, Caller by) {
      return told.answer("restore " + request.snapshot() + " " + request.off(), cluster, begun());
    }

    @Override
    public SnapshotView.Recovery recovery(String cluster) {
      return told.answer("recovery", cluster, ViewSamples.recovery());
    }

    @Override
    public Changed recover(String cluster, Requests.Recover request, Caller by) {
      return told.answer(
          "recover " + request.survivor().orElse("best") + " " + request.off(), cluster, begun());
    }
  }

  private final class Activity extends ActivityService {
    @SuppressWarnings("NullAway") // every method that is called is replaced below
    Activity() {
      super(null, null);
    }

    @Override
    public List<ActivityView.Event> events(Optional<String> cluster, long afterId, int limit) {
      return told.answer(
          "events", events.stream().filter(each -> each.id() > afterId).limit(limit).toList());
    }

    @Override
    public ActivityView.Logs logs(
        String cluster, Optional<String> member, int lines, Instant since) {
      return told.answer(
          "logs " + member.orElse("all") + " " + lines,
          cluster,
          new ActivityView.Logs(
              "prod",
              List.of(
                  new ActivityView.MemberLog(
                      "etcd-1", "node-1", List.of("ready to serve", "\u001b[31mred\u0007"))),
              List.of(
                  new ActivityView.LogEntry(
                      Optional.of(ViewSamples.NOW),
                      "etcd-1",
                      "info",
                      "ready to serve",
                      "{\"msg\":\"ready to serve\"}"),
                  new ActivityView.LogEntry(
                      Optional.empty(),
                      "etcd-1",
                      "",
                      "\u001b[31mred\u0007",
                      "\u001b[31mred\u0007")),
              List.of(
                  Finding.of(
                      Code.Q3003,
                      "host node-2 did not answer",
                      "etcd-2",
                      "quorate host describe node-2"))));
    }
  }
}
