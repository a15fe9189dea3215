package io.quorate.coordinator.service.inspect;

import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds time, level and message in the lines of a log. Etcd writes JSON or columns with tabs. Up to
 * 3.4 it can also write a third format. Any other line is its own message.
 */
final class LogParser {
  private static final Pattern JOURNAL =
      Pattern.compile("(\\d{1,11})\\.(\\d{6}) \\S+ [^: ]+: (.*)", Pattern.DOTALL);
  private static final Pattern COLUMNS =
      Pattern.compile("(\\d{4}-\\S{15,40})\t([a-z]+)\t\\S+\t(.*)", Pattern.DOTALL);
  private static final Pattern OLD =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d) ([0-9:.]{8,20}) ([CEWNID]) \\| (.*)", Pattern.DOTALL);
  private static final Map<String, String> OLD_LEVELS =
      Map.of("C", "fatal", "E", "error", "W", "warn", "N", "info", "I", "info", "D", "debug");
  private static final Set<String> HIDDEN_FIELDS =
      Set.of("level", "ts", "msg", "caller", "logger", "stacktrace");

  private LogParser() {}

  static List<LogEntry> parse(String member, String text) {
    List<LogEntry> entries = new ArrayList<>();
    Optional<Instant> time = Optional.empty();
    for (String line : text.lines().toList()) {
      Matcher journal = JOURNAL.matcher(line);
      boolean isFromJournal = journal.matches();
      LogEntry entry = entry(member, isFromJournal ? journal.group(3) : line);
      if (isFromJournal) {
        time =
            Optional.of(
                Instant.ofEpochSecond(
                    Long.parseLong(journal.group(1)), 1_000 * Long.parseLong(journal.group(2))));
      } else if (entry.time().isPresent()) {
        time = entry.time();
      }
      entries.add(new LogEntry(time, member, entry.level(), entry.message(), entry.raw()));
    }
    return entries;
  }

  private static LogEntry entry(String member, String raw) {
    Matcher columns = COLUMNS.matcher(raw);
    if (columns.matches()) {
      return new LogEntry(
          time(columns.group(1)),
          member,
          columns.group(2),
          columns.group(3).replace('\t', ' '),
          raw);
    }
    Matcher old = OLD.matcher(raw);
    if (old.matches()) {
      // This format does not say its time zone.
      return new LogEntry(
          time(old.group(1) + "T" + old.group(2) + "Z"),
          member,
          OLD_LEVELS.getOrDefault(old.group(3), ""),
          old.group(4),
          raw);
    }
    return json(raw)
        .map(
            json ->
                new LogEntry(
                    time(String.valueOf(json.getValue("ts"))),
                    member,
                    String.valueOf(json.getValue("level", "")),
                    json.getValue("msg") + fields(json),
                    raw))
        .orElseGet(() -> new LogEntry(Optional.empty(), member, "", raw, raw));
  }

  /** Only etcd's own words. The other fields contain texts that any client can choose. */
  static String ownWords(LogEntry entry) {
    return json(entry.raw())
        .map(
            json ->
                json.getValue("msg")
                    + (json.containsKey("error") ? ": " + json.getValue("error") : ""))
        .orElse(entry.message());
  }

  private static Optional<JsonObject> json(String raw) {
    try {
      return raw.startsWith("{")
          ? Optional.of(new JsonObject(raw)).filter(it -> it.containsKey("msg"))
          : Optional.empty();
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  private static String fields(JsonObject json) {
    return json.getMap().entrySet().stream()
        .filter(field -> !HIDDEN_FIELDS.contains(field.getKey()))
        .map(field -> "  " + field.getKey() + "=" + field.getValue())
        .collect(Collectors.joining());
  }

  /** Etcd writes offsets without a colon, such as +0100. */
  private static Optional<Instant> time(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text.replaceAll("([+-]\\d\\d)(\\d\\d)$", "$1:$2")))
          .filter(it -> it.getYear() >= 1970 && it.getYear() <= 9999)
          .map(OffsetDateTime::toInstant);
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
