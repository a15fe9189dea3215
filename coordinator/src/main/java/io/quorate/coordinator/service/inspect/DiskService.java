package io.quorate.coordinator.service.inspect;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.DiskReading;
import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.apiv1.DiskView.Latencies;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.etcd.EtcdMetrics;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.MemberInspector;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.HostOperations.Question;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/** Shows and tests the disks of hosts. */
public class DiskService {
  static final String MINUTE = "probe, 1m";
  static final String TEN_MINUTES = "probe, 10m";
  private static final List<String> SPAN_NAMES = List.of(MINUTE, TEN_MINUTES, "probe, 1h");

  /** An agent ends a test after a minute. */
  private static final Duration PROBING = Duration.ofSeconds(90);

  /** As many as in the command for fio that etcd's documentation links to. */
  private static final long USUAL_APPENDS = 10_000;

  private static final long MOST_APPENDS = 100_000;

  private final ServiceContext context;
  private final HostOperations operations;
  private final MemberInspector etcd;

  public DiskService(ServiceContext context, HostOperations operations, MemberInspector etcd) {
    this.context = context;
    this.operations = operations;
    this.etcd = etcd;
  }

  /** Uses only the last reports, because there may be thousands of hosts. */
  public DiskView all() {
    return new DiskView(
        context.store().hosts().list().stream()
            .flatMap(
                host ->
                    reported(host.name()).stream()
                        .filter(DiskService::isOfEtcd)
                        .map(it -> view(host.name(), it, Optional.empty())))
            .toList(),
        List.of());
  }

  /** The name is that of a cluster, or else that of a host. */
  public DiskView of(String name) {
    Optional<Cluster> cluster = context.store().clusters().find(ClusterName.of(name));
    if (cluster.isPresent()) {
      return of(hosts(cluster.get()), List.of(cluster.get()), this::metrics);
    }
    HostName host = joined(name, "there is no cluster and no host " + name);
    return of(List.of(host), context.store().clusters().on(host), this::metrics);
  }

  /** Uses metrics that were read before. */
  DiskView of(Cluster cluster, Map<MemberName, EtcdMetrics> metrics) {
    return of(
        hosts(cluster),
        List.of(cluster),
        (name, member) -> Optional.ofNullable(metrics.get(member)));
  }

  private static List<HostName> hosts(Cluster cluster) {
    return cluster.spec().members().stream().map(ClusterSpec.Member::host).toList();
  }

  private DiskView of(
      List<HostName> hosts,
      List<Cluster> clusters,
      BiFunction<ClusterName, MemberName, Optional<EtcdMetrics>> source) {
    List<DiskView.Disk> disks = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    operations
        .ask(hosts.stream().map(host -> new Question(host, new Operation.ReadDisks())).toList())
        .forEach(
            (question, answer) -> {
              HostName host = question.host();
              if (answer instanceof OperationOutcome.Failed failed) {
                findings.add(
                    Finding.of(
                        failed.code(),
                        failed.sentence() + "; only its last report is shown",
                        host.value(),
                        failed.remedy()));
              }
              List<DiskReading> readings =
                  answer instanceof OperationOutcome.DiskReadings(var read) ? read : reported(host);
              for (Cluster cluster : clusters) {
                Optional<EtcdMetrics> metrics =
                    cluster.spec().members().stream()
                        .filter(it -> it.host().equals(host))
                        .findFirst()
                        .flatMap(it -> source.apply(cluster.name(), it.name()));
                readings.stream()
                    .filter(it -> isOfEtcd(it) && it.disk().cluster().equals(cluster.name()))
                    .forEach(it -> disks.add(view(host, it, metrics)));
              }
            });
    return new DiskView(disks, findings);
  }

  /** Empty if the member does not answer. */
  Optional<EtcdMetrics> metrics(ClusterName cluster, MemberName member) {
    return context
        .observer()
        .access(cluster, context.store().hostConfigs().of(cluster))
        .flatMap(
            access ->
                etcd.metrics(access, member) instanceof EtcdResult.Ok<EtcdMetrics> ok
                    ? Optional.of(ok.value())
                    : Optional.empty());
  }

  private List<DiskReading> reported(HostName host) {
    return context
        .agents()
        .seen(host)
        .flatMap(Agents.LastContact::report)
        .map(HostReport::disks)
        .orElse(List.of())
        .stream()
        .map(
            disk ->
                new DiskReading(
                    disk,
                    "",
                    Optional.empty(),
                    List.of(disk.fsync().withAll(HostReport.Histogram.none()))))
        .toList();
  }

  private static boolean isOfEtcd(DiskReading reading) {
    return !reading.disk().purpose().equals(HostReport.Disk.SCRATCH);
  }

  private static DiskView.Disk view(
      HostName host, DiskReading reading, Optional<EtcdMetrics> metrics) {
    HostReport.Disk disk = reading.disk();
    List<Latencies> latencies = new ArrayList<>();
    for (int span = 0; span < Math.min(SPAN_NAMES.size(), reading.recentSyncs().size()); span++) {
      latencies.add(latencies(SPAN_NAMES.get(span), reading.recentSyncs().get(span)));
    }
    metrics
        .map(
            it ->
                disk.purpose().equals("wal")
                    ? latencies("etcd, WAL", it.walSyncs())
                    : latencies("etcd, commits", it.commits()))
        .ifPresent(latencies::add);
    DiskView.Device device =
        new DiskView.Device(
            disk.space().device(),
            reading.kind(),
            disk.space().fileSystem(),
            disk.space().totalBytes(),
            disk.space().freeBytes(),
            disk.rates().readBytesPerSecond(),
            disk.rates().writtenBytesPerSecond(),
            disk.rates().busyRatio(),
            reading.writeLatency().map(it -> it.toNanos() / 1e9));
    return new DiskView.Disk(
        host.value(),
        disk.cluster().value(),
        disk.purpose(),
        disk.path(),
        device,
        latencies.stream().filter(it -> it.samples() > 0).toList());
  }

  private static Latencies latencies(String source, HostReport.Fsync syncs) {
    return new Latencies(
        source,
        syncs.samples(),
        syncs.p50Micros() / 1e6,
        syncs.p90Micros() / 1e6,
        syncs.p99Micros() / 1e6,
        syncs.maxMicros() / 1e6,
        syncs.all().counts());
  }

  private static Latencies latencies(String source, EtcdMetrics.Buckets buckets) {
    List<Long> counts = new ArrayList<>();
    long below = 0;
    for (long bound : HostReport.Histogram.BOUNDS_MICROS) {
      long upTo = buckets.countUpTo(bound / 1e6);
      counts.add(upTo - below);
      below = upTo;
    }
    counts.add(buckets.count() - below);
    return new Latencies(
        source,
        buckets.count(),
        buckets.percentile(50),
        buckets.percentile(90),
        buckets.percentile(99),
        buckets.percentile(100),
        counts);
  }

  public DiskView.Probe probe(String name, Requests.ProbeDisk request) {
    HostName host = joined(name, "host %s has not joined".formatted(name));
    long appends = request.appends().orElse(USUAL_APPENDS);
    if (appends < 1
        || appends > MOST_APPENDS
        || !request.directory().matches("/\\P{Cntrl}{0,1000}")) {
      throw Problem.of(
              Code.Q1306,
              "a test needs an absolute path, and 1 to %d appends".formatted(MOST_APPENDS))
          .asException();
    }
    Question question =
        new Question(host, new Operation.ProbeDisk(request.directory(), (int) appends));
    OperationOutcome.Result answer = operations.ask(List.of(question), PROBING).get(question);
    if (answer instanceof OperationOutcome.Failed failed) {
      throw Problem.of(failed.code(), failed.sentence(), failed.remedy())
          .withState("nothing was changed")
          .asException();
    }
    HostReport.Fsync syncs = ((OperationOutcome.ProbedDisk) Objects.requireNonNull(answer)).syncs();
    double perSecond = syncs.samples() * 1e6 / Math.max(1, syncs.all().sumMicros());
    return new DiskView.Probe(
        name,
        request.directory(),
        latencies("probe", syncs),
        perSecond,
        suitability(syncs.p99Micros(), perSecond));
  }

  /** Etcd wants a p99 below 10 ms, 50 sequential syncs in a second, and 500 for a heavy load. */
  private static DiskView.Suitability suitability(long p99Micros, double perSecond) {
    if (perSecond < 50) {
      return DiskView.Suitability.NONE;
    }
    if (p99Micros >= 10_000) {
      return DiskView.Suitability.LIGHT;
    }
    return perSecond < 500 ? DiskView.Suitability.ORDINARY : DiskView.Suitability.HEAVY;
  }

  private HostName joined(String name, String otherwise) {
    HostName host = HostName.of(name);
    if (context.store().hosts().find(host).isEmpty()) {
      throw Problem.of(Code.Q1201, otherwise, "quorate host list").asException();
    }
    return host;
  }
}
