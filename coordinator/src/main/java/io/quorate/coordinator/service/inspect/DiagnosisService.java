package io.quorate.coordinator.service.inspect;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.apiv1.CheckReport;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.DiagnosisView;
import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.etcd.EtcdMetrics;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.check.HostInspection;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.maintain.DataComparison;
import io.quorate.coordinator.service.maintain.MaintenanceService;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects {@link Evidence} about a cluster, and says what is wrong with it. It changes nothing.
 */
public class DiagnosisService {
  private static final int MOST_EVENTS = 500;

  /** {@link Symptoms} says more about these than the status does. */
  private static final Set<String> EXPLAINED =
      Set.of("Q2023", "Q2101", "Q2103", "Q2109", "Q3002", "Q3007", "Q3301");

  private final ServiceContext context;
  private final HostOperations operations;
  private final Function<String, ClusterStatus> status;
  private final DiskService disks;
  private final MaintenanceService maintenance;
  private final Set<ClusterName> running = ConcurrentHashMap.newKeySet();

  public DiagnosisService(
      ServiceContext context,
      HostOperations operations,
      Function<String, ClusterStatus> status,
      DiskService disks,
      MaintenanceService maintenance) {
    this.context = context;
    this.operations = operations;
    this.status = status;
    this.disks = disks;
    this.maintenance = maintenance;
  }

  /**
   * @param comparesData true lets each member read its whole database
   */
  public DiagnosisView diagnose(String name, boolean comparesData) {
    Cluster cluster = context.cluster(name);
    if (!running.add(cluster.name())) {
      throw Problem.of(
              Code.Q1316,
              "another diagnosis of %s is running".formatted(name),
              "try again in a minute")
          .asException();
    }
    try {
      return diagnose(cluster, comparesData);
    } finally {
      running.remove(cluster.name());
    }
  }

  private DiagnosisView diagnose(Cluster cluster, boolean comparesData) {
    List<String> notExamined = new ArrayList<>();
    Situation situation =
        new Situation(cluster.spec(), context.observer().view(cluster.spec(), cluster.intent()));
    List<Problem> problems = new ArrayList<>(Symptoms.of(collect(cluster, situation, notExamined)));
    switch (comparesData
        ? maintenance.compare(situation)
        : new DataComparison.NotCompared("this was not asked for")) {
      case DataComparison.Same same -> {}
      case DataComparison.Different different ->
          problems.addFirst(different.problem(cluster.name()));
      case DataComparison.NotCompared failure -> notExamined.add(failure.problem().sentence());
    }
    Set<String> concluded =
        problems.stream().map(it -> it.code().name()).collect(Collectors.toSet());
    Stream<DiagnosisView.Conclusion> fromStatus =
        status.apply(cluster.name().value()).findings().stream()
            .filter(it -> !EXPLAINED.contains(it.code()) && !concluded.contains(it.code()))
            .filter(
                it ->
                    !it.sentence().contains(" does not stay up: ") || !concluded.contains("Q2101"))
            .map(
                it ->
                    new DiagnosisView.Conclusion(
                        it.code(),
                        it.subject().isEmpty() || it.sentence().contains(it.subject())
                            ? it.sentence()
                            : it.subject() + ": " + it.sentence(),
                        List.of(),
                        it.remedies()));
    return new DiagnosisView(
        cluster.name().value(),
        Stream.concat(
                problems.stream()
                    .map(
                        it ->
                            new DiagnosisView.Conclusion(
                                it.code().name(), it.sentence(), it.causes(), it.remedies())),
                fromStatus)
            .toList(),
        notExamined);
  }

  private Evidence collect(Cluster cluster, Situation situation, List<String> notExamined) {
    Instant since = context.now().minus(Evidence.SPAN);
    // The logs come first, because etcd logs the connections with which its ports are tried.
    ActivityView.Logs logs =
        new MemberLogs(context, operations)
            .read(cluster, cluster.spec().members(), MemberLogs.MOST_LINES, since);
    logs.findings()
        .forEach(it -> notExamined.add("the log of %s: %s".formatted(it.subject(), it.sentence())));
    Map<MemberName, EtcdMetrics> metrics = new TreeMap<>();
    cluster.spec().members().stream()
        .map(ClusterSpec.Member::name)
        .filter(member -> situation.database(member).isPresent())
        .forEach(
            member ->
                disks.metrics(cluster.name(), member).ifPresent(it -> metrics.put(member, it)));
    List<DiskView.Disk> measured = disks.of(cluster, metrics).disks();
    List<Check> checks =
        new HostInspection(operations)
            .of(situation, Map.of(), true).stream()
                .filter(check -> check.result() != CheckReport.Result.PASS)
                .toList();
    checks.stream()
        .filter(check -> check.code().equals(Code.Q2002.name()))
        .forEach(
            check ->
                notExamined.add(
                    "%s of %s: its agent is too old".formatted(check.name(), check.host())));
    List<ActivityLog.Event> events =
        context.store().activity().events(Optional.of(cluster.name()), 0, MOST_EVENTS).stream()
            .filter(event -> event.at().isAfter(since))
            .toList();
    return new Evidence(situation, logs.entries(), events, checks, measured, metrics);
  }
}
