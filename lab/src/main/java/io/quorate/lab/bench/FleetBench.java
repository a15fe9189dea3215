package io.quorate.lab.bench;

import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.edge.FastSignatures;
import io.quorate.lab.bench.BenchResults.Figure;
import io.quorate.lab.bench.BenchResults.Reference;
import io.quorate.lab.bench.BenchResults.UpperLimit;
import io.quorate.lab.fleet.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Lets a fleet of modelled hosts grow, and measures real coordinators at each size. The reference
 * is the previous size. The hosts share the processors with the coordinators, so all times include
 * their work. Memory and processor time are those of the active coordinator alone.
 */
final class FleetBench implements Bench {
  private static final List<Integer> SIZES = List.of(100, 1_000, 10_000);
  private static final int FEWEST_CHANGES = 200;
  private static final Duration IDLE_SAMPLE = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @Override
  public String name() {
    return "fleet";
  }

  @Override
  public String meaning() {
    return "three coordinators with 100, 1,000 and 10,000 modelled hosts; needs no root";
  }

  @Override
  public void run(BenchResults figures) {
    try {
      Path directory = Files.createTempDirectory("quorate-fleet");
      FastSignatures.install(directory); // real hosts have processors of their own
      try (LoopbackCoordinators coordinators = new LoopbackCoordinators(directory)) {
        Runtime.getRuntime().addShutdownHook(new Thread(coordinators::close));
        coordinators.start();
        try (ModelledFleet fleet = new ModelledFleet(coordinators);
            Session session = coordinators.session()) {
          Measurements measurements = new Measurements(coordinators, fleet, session.api(), figures);
          for (int hosts : SIZES) {
            measurements.all(hosts);
          }
          coordinators.killAll(); // otherwise they would connect to members that are closing
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static final class Measurements {
    private final LoopbackCoordinators coordinators;
    private final ModelledFleet fleet;
    private final Api api;
    private final BenchResults figures;
    private final Map<String, Reference> previous = new HashMap<>();

    Measurements(
        LoopbackCoordinators coordinators, ModelledFleet fleet, Api api, BenchResults figures) {
      this.coordinators = coordinators;
      this.fleet = fleet;
      this.api = api;
      this.figures = figures;
    }

    void all(int hosts) throws IOException {
      grow(hosts);
      delivery();
      idle();
      status();
      fault();
      memory();
      failover();
    }

    void grow(int hosts) {
      int newHosts = hosts - fleet.hosts().size();
      add("hosts join", newHosts / BenchResults.seconds(() -> fleet.joinUpTo(hosts)), "per s");
      int clusters = hosts * 3 / 10;
      int newClusters = clusters - fleet.clusters();
      add(
          "clusters are deployed",
          newClusters / BenchResults.seconds(() -> fleet.deployUpTo(clusters)),
          "per s");
    }

    void delivery() {
      int changes = Math.max(FEWEST_CHANGES, fleet.clusters() / 3);
      List<Double> sorted =
          IntStream.range(0, changes)
              .mapToObj(it -> fleet.change(api, it % fleet.clusters()))
              .sorted()
              .toList();
      add(
          "apply until all three agents have their configuration, p50",
          BenchResults.median(sorted),
          "ms");
      add("the same, p99", List.of(sorted.get(changes * 99 / 100 - 1)), "ms", target(200));
    }

    void idle() {
      Process active = coordinators.process(coordinators.active());
      List<Double> shares = BenchResults.times(5, () -> shareOfCore(active));
      add("share of one core, idle", shares, "%", target(50));
      addPerHost("the same for each host", BenchResults.median(shares) * 1e4, "µs/s");
    }

    private static Duration processorTime(Process process) {
      return process.info().totalCpuDuration().orElseThrow();
    }

    private static double shareOfCore(Process process) {
      Duration before = processorTime(process);
      double seconds =
          BenchResults.seconds(
              () ->
                  new CompletableFuture<>()
                      .completeOnTimeout(true, IDLE_SAMPLE.toSeconds(), TimeUnit.SECONDS)
                      .join());
      return 100 * BenchResults.seconds(processorTime(process).minus(before)) / seconds;
    }

    void status() {
      addTime("quorate status", () -> coordinators.quorate("status").orThrow());
      addTime(
          "quorate status CLUSTER",
          () -> coordinators.quorate("status", ModelledFleet.clusterName(0)).orThrow());
      addTime("/metrics", () -> api.text("/metrics"));
    }

    void fault() {
      int cluster = fleet.clusters() - 1;
      ModelledHost host = fleet.hostsOf(cluster).getFirst();
      host.hang();
      add(
          "an agent reports a fault, until the list shows it",
          List.of(secondsUntilUnhealthy(1)),
          "s",
          UpperLimit.most(10));
      host.recover();
    }

    void memory() {
      double megabytes =
          ProcessMemory.peakMebibytes(coordinators.process(coordinators.active()).pid()) * 1.048576;
      add("most resident memory", List.of(megabytes), "MB", target(1_000));
      addPerHost("memory for each host", megabytes * 1_000, "kB");
    }

    void failover() throws IOException {
      String killed = coordinators.active();
      Map<ModelledHost, Long> back = new ConcurrentHashMap<>();
      fleet.hosts().forEach(host -> host.onConfig(() -> back.put(host, System.nanoTime())));
      Map<String, Duration> before = new HashMap<>();
      coordinators
          .addresses()
          .forEach(it -> before.put(it, processorTime(coordinators.process(it))));
      long start = System.nanoTime();
      coordinators.kill(killed);
      coordinators.active();
      add(
          "SIGKILL until another coordinator is active",
          List.of((System.nanoTime() - start) / 1e9),
          "s",
          UpperLimit.most(15));
      Await.until(
          "all agents are back",
          PATIENCE,
          () -> back.size() == fleet.hosts().size(),
          () -> back.size() + " are");
      long last = Collections.max(back.values());
      add("SIGKILL until all agents are back", List.of((last - start) / 1e9), "s", target(60));
      add(
          "processor time of the new coordinator until then",
          BenchResults.seconds(
              processorTime(coordinators.process(coordinators.active()))
                  .minus(before.getOrDefault(coordinators.active(), Duration.ZERO))),
          "s");
      add("agents reconnect", back.size() * 1e9 / (last - Collections.min(back.values())), "per s");
      add(
          "SIGKILL until all clusters are shown as healthy",
          (System.nanoTime() - start) / 1e9 + secondsUntilUnhealthy(0),
          "s");
      coordinators.startStandby(killed);
    }

    private double secondsUntilUnhealthy(int count) {
      Supplier<List<ClusterStatus>> unhealthy =
          () ->
              api.get("/v1/clusters", ClusterStatus.All.class).clusters().stream()
                  .filter(it -> it.health() != ClusterStatus.Health.HEALTHY)
                  .toList();
      return BenchResults.seconds(
          () ->
              Await.until(
                  count + " clusters are not healthy",
                  PATIENCE,
                  () -> unhealthy.get().size() == count,
                  () -> unhealthy.get().stream().limit(3).toList().toString()));
    }

    /** The targets are for the largest fleet. */
    private UpperLimit target(double most) {
      return fleet.hosts().size() == SIZES.getLast() ? UpperLimit.most(most) : UpperLimit.nothing();
    }

    private void addPerHost(String what, double total, String unit) {
      UpperLimit limit =
          Optional.ofNullable(previous.get(what))
              .map(it -> target(it.values().getFirst()))
              .orElseGet(UpperLimit::nothing);
      add(what, List.of(total / fleet.hosts().size()), unit, limit);
    }

    private void addTime(String what, Runnable request) {
      add(
          what,
          BenchResults.times(3, () -> BenchResults.seconds(request)),
          "s",
          UpperLimit.nothing());
    }

    private void add(String what, double value, String unit) {
      add(what, List.of(value), unit, UpperLimit.nothing());
    }

    private void add(String what, List<Double> values, String unit, UpperLimit limit) {
      String size = String.format(Locale.ROOT, "%,d hosts", fleet.hosts().size());
      figures.add(
          new Figure(
              size + ": " + what,
              values,
              unit,
              limit,
              previous.getOrDefault(what, Reference.none())));
      previous.put(what, new Reference(size, values));
    }
  }
}
