package io.quorate.coordinator.api.machine;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Writes metrics in the text format of Prometheus. Metrics appear in the order in which they were
 * first added, each with all its samples.
 */
final class PrometheusText {

  private final SequencedMap<String, StringBuilder> families = new LinkedHashMap<>();

  /**
   * Adds a sample of a gauge.
   *
   * @param labels names and values in turn: name, value, name, value
   */
  void gauge(String name, String help, long value, String... labels) {
    add(name, help, Long.toString(value), labels);
  }

  void gauge(String name, String help, double value, String... labels) {
    if (Double.isFinite(value)) {
      add(name, help, plain(value), labels);
    }
  }

  /** Adds a sample of a counter. The value must count from the start of the coordinator. */
  void counter(String name, String help, long value, String... labels) {
    add(family(name, "counter", help), name, Long.toString(value), labels);
  }

  /**
   * @param counts how many observations are in each bucket. Each observation is counted once, in
   *     the first bucket whose upper bound is not below it. The last count is for observations
   *     above all bounds
   */
  void histogram(
      String name, String help, Buckets buckets, List<Long> counts, double sum, String... labels) {
    StringBuilder family = family(name, "histogram", help);
    long cumulative = 0;
    for (int i = 0; i < counts.size(); i++) {
      cumulative += counts.get(i);
      String[] more = Arrays.copyOf(labels, labels.length + 2);
      more[labels.length] = "le";
      more[labels.length + 1] =
          i < buckets.bounds().size() ? plain(buckets.bounds().get(i)) : "+Inf";
      add(family, name + "_bucket", Long.toString(cumulative), more);
    }
    add(family, name + "_sum", plain(sum), labels);
    add(family, name + "_count", Long.toString(cumulative), labels);
  }

  /**
   * The upper bounds of a histogram's buckets, in base units such as seconds. The last bucket has
   * no bound.
   */
  record Buckets(List<Double> bounds) {
    Buckets {
      bounds = List.copyOf(bounds);
    }
  }

  private static String plain(double value) {
    return BigDecimal.valueOf(value)
        .setScale(6, RoundingMode.HALF_UP)
        .stripTrailingZeros()
        .toPlainString();
  }

  private void add(String name, String help, String value, String... labels) {
    add(family(name, "gauge", help), name, value, labels);
  }

  private StringBuilder family(String name, String type, String help) {
    return families.computeIfAbsent(
        name,
        first ->
            new StringBuilder("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type)));
  }

  private static void add(StringBuilder family, String name, String value, String... labels) {
    StringBuilder sample = family.append(name);
    for (int i = 0; i < labels.length; i += 2) {
      sample
          .append(i == 0 ? '{' : ',')
          .append(labels[i])
          .append("=\"")
          .append(escaped(labels[i + 1]))
          .append('"');
    }
    sample.append(labels.length > 0 ? "} " : " ").append(value).append('\n');
  }

  /**
   * Takes the metrics out one after the other, so that a large page is never in memory three times.
   */
  String finish() {
    List<String> parts = new ArrayList<>();
    while (!families.isEmpty()) {
      parts.add(families.pollFirstEntry().getValue().toString());
    }
    return String.join("", parts);
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }
}
