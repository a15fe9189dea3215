package io.quorate.coordinator.cli.activity;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Durations;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.PollDelay;
import io.quorate.coordinator.cli.core.ReportedError;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.ScreenText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "logs", description = "Show the last lines of members' logs, merged by time")
public final class LogsCommand implements Callable<Integer> {
  private static final int MOST_LINES = 2_000;
  private static final int USUAL_LINES = 100;
  private static final int ROUNDS_PER_REFRESH = 10;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final Session session;
  private final Set<Finding> told = new HashSet<>();

  @Parameters(index = "0", paramLabel = "CLUSTER")
  private String cluster = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "MEMBER")
  private Optional<String> member = Optional.empty();

  @Option(
      names = {"-f", "--follow"},
      description = "show new lines until Ctrl-C")
  private boolean follow;

  @Option(
      names = "-n",
      paramLabel = "N",
      description = "at most so many of each member: 100, or 2000 with --since")
  private Optional<Integer> lines = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only newer lines: 10m, or 2026-12-26T02:00:00Z")
  private Optional<String> since = Optional.empty();

  @Option(names = "--raw", description = "print the lines as etcd has written them")
  private boolean raw;

  public LogsCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    Instant begin = since.map(this::moment).orElse(Instant.EPOCH);
    ActivityView.Logs first =
        fetch(member, lines.orElse(since.isPresent() ? MOST_LINES : USUAL_LINES), begin);
    session
        .output()
        .list(first, first.entries(), LogEntry::member, paper -> draw(paper, first.entries()));
    if (follow) {
      follow(first, begin);
    }
    return ExitCode.DONE.number();
  }

  /** Each member has its own position, because the clocks of the hosts differ. */
  private void follow(ActivityView.Logs first, Instant begin) {
    Map<String, LogTail> tails = new LinkedHashMap<>();
    first.logs().forEach(log -> tails.put(log.member(), new LogTail()));
    tails.forEach(
        (name, tail) ->
            tail.fresh(first.entries().stream().filter(it -> it.member().equals(name)).toList()));
    for (int round = 1; !session.terminal().out().checkError(); round++) {
      PollDelay.second();
      List<LogEntry> fresh = new ArrayList<>();
      try {
        tails.forEach(
            (name, tail) ->
                fresh.addAll(
                    tail.fresh(
                        fetch(Optional.of(name), MOST_LINES, tail.position().orElse(begin))
                            .entries())));
      } catch (ReportedError e) {
        if (member.isPresent() || !e.error().code().equals(Code.Q1314.name())) {
          throw e;
        }
        round = 0; // a member has left the cluster
      }
      if (round % ROUNDS_PER_REFRESH == 0) {
        fresh.addAll(refresh(tails, begin));
      }
      fresh.sort(Comparator.comparing(entry -> entry.time().orElse(Instant.EPOCH)));
      fresh.forEach(
          entry ->
              session.output().one(entry, entry.member(), paper -> draw(paper, List.of(entry))));
    }
  }

  /** Finds new members, and the new lines of a host whose clock was set back. */
  private List<LogEntry> refresh(Map<String, LogTail> tails, Instant begin) {
    List<String> names =
        fetch(member, 1, begin).logs().stream().map(ActivityView.MemberLog::member).toList();
    tails.keySet().retainAll(names);
    return names.stream()
        .flatMap(
            name ->
                tails
                    .computeIfAbsent(name, it -> new LogTail())
                    .fresh(fetch(Optional.of(name), USUAL_LINES, begin).entries())
                    .stream())
        .toList();
  }

  private Instant moment(String text) {
    try {
      return text.contains("T")
          ? Instant.parse(text)
          : session.clock().instant().minus(Durations.parse(text));
    } catch (DateTimeException | CommandLine.TypeConversionException e) {
      throw Problem.of(Code.Q1404, "--since must be a time such as 10m or 2026-12-26T02:00:00Z")
          .asException();
    }
  }

  private ActivityView.Logs fetch(Optional<String> name, int most, Instant begin) {
    String query =
        name.map(it -> "&member=" + Api.encoded(it)).orElse("")
            + (begin.isAfter(Instant.EPOCH) ? "&since=" + begin.toEpochMilli() : "");
    ActivityView.Logs logs =
        session
            .api()
            .get(
                "/v1/clusters/%s/logs?lines=%d%s".formatted(Api.encoded(cluster), most, query),
                ActivityView.Logs.class);
    logs.findings().stream()
        .filter(told::add)
        .forEach(
            it ->
                session.say(
                    ScreenText.clean(
                        "no log of %s: %s (%s)"
                            .formatted(it.subject(), it.sentence(), it.code()))));
    return logs;
  }

  private void draw(ScreenText paper, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      String from = member.isPresent() ? "" : entry.member() + " | ";
      String readable =
          "%-24s %s%-5s %s"
              .formatted(
                  entry.time().map(TIME::format).orElse("-"), from, entry.level(), entry.message());
      paper.line(ScreenText.clean(raw ? from + entry.raw() : readable));
    }
  }
}
