package io.quorate.lab.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the benchmarks that are named in {@code bin/bench NAME…}. Exits with 1 if a result misses
 * its limit.
 */
public final class BenchMain {
  private static final List<Bench> BENCHES =
      List.of(
          new DeployBench(),
          new UpgradeBench(),
          new ReplaceBench(),
          new SnapshotBench(),
          new ProbeBench(),
          new JoinBench(),
          new FleetBench(),
          new CliBench(),
          new PackagesBench());

  private BenchMain() {}

  public static void main(String[] arguments) {
    List<String> names = List.of(arguments);
    List<Bench> chosen =
        names.equals(List.of("all"))
            ? BENCHES
            : BENCHES.stream().filter(bench -> names.contains(bench.name())).toList();
    if (chosen.isEmpty() || (chosen.size() != names.size() && chosen.size() != BENCHES.size())) {
      System.out.println("usage: bin/bench NAME… | all");
      BENCHES.forEach(bench -> System.out.printf("  %-10s %s%n", bench.name(), bench.meaning()));
      System.exit(64);
    }
    boolean met = true;
    for (Bench bench : chosen) {
      String machine = machine();
      System.out.printf("== %s, on %s%n", bench.name(), machine);
      BenchResults figures = new BenchResults(System.out);
      bench.run(figures);
      System.out.printf("%n%s", figures.table());
      PerformancePage.update(
          bench.name(), "Measured on %s.%n%n%s".formatted(machine, figures.table()));
      met &= figures.met();
    }
    System.exit(met ? 0 : 1);
  }

  /**
   * Describes the machine, because results of different machines cannot be compared. A high load
   * means that other programs have run at the same time.
   */
  private static String machine() {
    return "%d cores, Java %s, kernel %s, load %s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            System.getProperty("os.version"),
            load());
  }

  private static String load() {
    try {
      String averages = Files.readString(Path.of("/proc/loadavg"));
      return averages.substring(0, averages.indexOf(' '));
    } catch (java.io.IOException e) {
      return "unknown";
    }
  }
}
