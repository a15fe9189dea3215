package io.quorate.coordinator.service.inspect;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.CheckReport;
import io.quorate.coordinator.store.ActivityLog;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds out whether the leader changes often, and why.
 *
 * <p>Elections are counted in the logs and in the coordinator's events. Each can miss some, so the
 * larger number counts. Moves of the leadership that Quorate has asked for are subtracted. Then
 * disk, network and clock are each compared with a limit. The evidence has the numbers of all
 * three.
 */
final class LeaderChanges {
  private static final int OFTEN = 3;
  private static final Pattern ELECTION =
      Pattern.compile("(?:elected leader|changed leader|became leader).{0,80}? at term (\\d+)");

  /**
   * Half of the default election timeout: a leader that waits for so long misses several
   * heartbeats.
   */
  private static final double SLOW_SYNC_SECONDS = 0.5;

  /** From etcd's own alerts. */
  private static final double SLOW_ROUND_TRIP_SECONDS = 0.15;

  /** Etcd itself warns above this. */
  static final Duration CLOCK_LIMIT = Duration.ofSeconds(1);

  private LeaderChanges() {}

  private record Suspect(String name, boolean isGuilty, String numbers, String remedy) {}

  static Optional<Problem> of(Evidence evidence) {
    long elections = elections(evidence);
    if (elections < OFTEN) {
      return Optional.empty();
    }
    List<Suspect> suspects = List.of(disk(evidence), network(evidence), clock(evidence));
    List<Suspect> guilty = suspects.stream().filter(Suspect::isGuilty).toList();
    String reason =
        guilty.isEmpty()
            ? "disks, network and clocks look normal"
            : "the probable cause is "
                + guilty.stream().map(Suspect::name).collect(Collectors.joining(" or "));
    return Optional.of(
        new Problem(
            Code.Q2113,
            "the leader has changed %d times in the last %d min; %s"
                .formatted(elections, Evidence.SPAN.toMinutes(), reason),
            suspects.stream().map(Suspect::numbers).toList(),
            "",
            guilty.isEmpty()
                ? List.of(
                    "look for restarts and busy processors: quorate events " + evidence.cluster())
                : guilty.stream().map(Suspect::remedy).toList()));
  }

  private static long elections(Evidence evidence) {
    long logged =
        evidence.log().stream()
            .map(entry -> ELECTION.matcher(LogParser.ownWords(entry)))
            .filter(Matcher::find)
            .map(found -> found.group(1))
            .distinct()
            .count();
    List<String> leaders =
        evidence.events().stream()
            .filter(event -> event.text().endsWith(" is the leader now"))
            .map(ActivityLog.Event::subject)
            .toList();
    long observed =
        IntStream.range(1, leaders.size())
            .filter(i -> !leaders.get(i).equals(leaders.get(i - 1)))
            .count();
    long intended =
        evidence.events().stream()
            .filter(event -> event.text().startsWith("move leadership "))
            .count();
    return Math.max(logged, observed) - intended;
  }

  private static Suspect disk(Evidence evidence) {
    Optional<Map.Entry<String, Double>> slowest =
        evidence.disks().stream()
            .flatMap(
                disk ->
                    disk.latencies().stream()
                        .filter(it -> it.source().equals(DiskService.TEN_MINUTES))
                        .map(it -> Map.entry(disk.host(), it.maxSeconds())))
            .max(Map.Entry.comparingByValue());
    int complaints = evidence.linesWith("slow fdatasync").size();
    return new Suspect(
        "a slow disk",
        complaints > 0 || slowest.filter(it -> it.getValue() >= SLOW_SYNC_SECONDS).isPresent(),
        "disk: the slowest sync of the last 10 min took %s; etcd has logged %d slow syncs"
            .formatted(inWords(slowest), complaints),
        "quorate disk " + evidence.cluster());
  }

  private static Suspect network(Evidence evidence) {
    Optional<Map.Entry<String, Double>> slowest =
        evidence.metrics().entrySet().stream()
            .filter(it -> it.getValue().roundTrips().count() > 0)
            .map(it -> Map.entry(it.getKey().value(), it.getValue().roundTrips().percentile(99)))
            .max(Map.Entry.comparingByValue());
    long blocked =
        evidence.checksNamed("network.peer").stream()
            .filter(check -> check.result() == CheckReport.Result.FAIL)
            .count();
    // A member that restarts closes its connections, which is another error.
    long timeouts =
        evidence.linesWith("i/o timeout").stream()
            .map(LogParser::ownWords)
            .filter(line -> line.contains("peer"))
            .count();
    return new Suspect(
        "the network",
        blocked > 0
            || timeouts > 0
            || slowest.filter(it -> it.getValue() > SLOW_ROUND_TRIP_SECONDS).isPresent(),
        "network: the p99 of round trips is up to %s; etcd has logged %d timeouts of peers; %d hosts cannot reach a peer now"
            .formatted(inWords(slowest), timeouts, blocked),
        "look for lost packets between the hosts; over long distances, raise heartbeat-interval and election-timeout");
  }

  private static Suspect clock(Evidence evidence) {
    LongSummaryStatistics offsets =
        evidence.situation().wanted().members().stream()
            .mapToLong(member -> evidence.clockOffset(member).toMillis())
            .summaryStatistics();
    long apart = offsets.getMax() - offsets.getMin();
    return new Suspect(
        "a wrong clock",
        apart > CLOCK_LIMIT.toMillis(),
        "clock: the hosts are %d ms apart".formatted(apart),
        "synchronise the clocks, for example with chrony");
  }

  private static String inWords(Optional<Map.Entry<String, Double>> slowest) {
    return slowest
        .map(it -> "%d ms on %s".formatted(Math.round(it.getValue() * 1000), it.getKey()))
        .orElse("an unknown time");
  }
}
