package io.quorate.lab.bench;

import io.quorate.lab.LabCommands;
import io.quorate.lab.WritingProcess;
import io.quorate.lab.WritingSummary;
import io.quorate.lab.bench.BenchResults.Figure;
import io.quorate.lab.bench.BenchResults.Reference;
import io.quorate.lab.bench.BenchResults.UpperLimit;
import io.quorate.lab.fleet.AgentService;
import io.quorate.lab.fleet.Await;
import io.quorate.lab.fleet.ClusterFile;
import io.quorate.lab.fleet.LabFleet;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Compares {@code quorate disk probe} with fio in the same directory. Then measures the writes of
 * one etcd while its agent runs, and while it is stopped. So the difference includes all of the
 * agent's work, not only its measurement of syncs. Both pairs take turns, because disks change
 * their speed.
 */
final class ProbeBench implements Bench {
  private static final String VERSION = "3.5.30";
  private static final int ROUNDS = 5;
  private static final Duration WRITING = Duration.ofSeconds(10);

  @Override
  public String name() {
    return "probe";
  }

  @Override
  public String meaning() {
    return "what the measurement of syncs costs etcd, and the disk test beside fio";
  }

  @Override
  public void run(BenchResults figures) {
    LabFleet fleet = LabFleet.up(1, VERSION);
    try {
      compareWithFio(fleet, figures);
      measureWrites(fleet, figures);
    } finally {
      fleet.down();
    }
  }

  private static void compareWithFio(LabFleet fleet, BenchResults figures) {
    List<String> fio =
        LabCommands.tool(
            "fio",
            "--rw=write",
            "--ioengine=sync",
            "--fdatasync=1",
            "--size=22m",
            "--bs=2300",
            "--name=test",
            "--unlink=1",
            "--output-format=json",
            "--directory=" + fleet.lab().host(1).file("/var/lib"));
    List<Double> ours = new ArrayList<>();
    List<Double> theirs = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ours.add(
          1e3
              * fleet
                  .json("disk", "probe", "h1", "--directory=/var/lib")
                  .getJsonObject("latencies")
                  .getDouble("p50Seconds"));
      JsonObject job =
          new JsonObject(LabCommands.run(fio, Map.of(), Await.PATIENCE).orThrow())
              .getJsonArray("jobs")
              .getJsonObject(0);
      theirs.add(
          job.getJsonObject("sync")
                  .getJsonObject("lat_ns")
                  .getJsonObject("percentile")
                  .getDouble("50.000000")
              / 1e6);
    }
    figures.add(
        new Figure(
            "median of quorate disk probe",
            ours,
            "ms",
            UpperLimit.nothing(),
            new Reference("fio", theirs)));
  }

  private static void measureWrites(LabFleet fleet, BenchResults figures) {
    ClusterFile file = ClusterFile.of("prod", VERSION, fleet.lab().hosts());
    fleet.apply(file).orThrow();
    AgentService agent = fleet.agent(fleet.lab().host(1));
    List<WritingSummary> with = new ArrayList<>();
    List<WritingSummary> without = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      Await.until(
          "the agent measures",
          Await.PATIENCE,
          () -> fleet.quorate("disk", "prod").out().contains("probe, 1h"),
          agent::log);
      with.add(write(fleet, file));
      agent.stop();
      without.add(write(fleet, file));
      agent.start();
    }
    figures.add(figure("median", WritingSummary::medianMillis, with, without));
    figures.add(figure("p99", WritingSummary::p99Millis, with, without));
  }

  private static Figure figure(
      String what,
      Function<WritingSummary, Double> value,
      List<WritingSummary> with,
      List<WritingSummary> without) {
    return new Figure(
        "a write to etcd beside the measurement, " + what,
        with.stream().map(value).toList(),
        "ms",
        UpperLimit.nothing(),
        new Reference("without it", without.stream().map(value).toList()));
  }

  private static WritingSummary write(LabFleet fleet, ClusterFile file) {
    try (WritingProcess writing = fleet.startWriting(file, true)) {
      new CompletableFuture<>()
          .completeOnTimeout(true, WRITING.toSeconds(), TimeUnit.SECONDS)
          .join();
      return writing.finish();
    }
  }
}
