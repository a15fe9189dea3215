package io.quorate.coordinator.spec;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A time of day in UTC, on some days of the week. If it ends before it begins, it ends on the next
 * day.
 *
 * @param days on which the window begins
 */
public record MaintenanceWindow(List<DayOfWeek> days, LocalTime begin, LocalTime end) {
  private static final List<String> DAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
  private static final String TIME = "((?:[01][0-9]|2[0-3]):[0-5][0-9])";
  private static final Pattern FORM = Pattern.compile("(?:([a-z,]{3,27}) )?" + TIME + "-" + TIME);

  public MaintenanceWindow {
    days = days.stream().distinct().sorted().toList();
  }

  /** Reads a text such as {@code sat,sun 22:00-06:00}. Without days, it is every day. */
  static Optional<MaintenanceWindow> parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches() || form.group(2).equals(form.group(3))) {
      return Optional.empty();
    }
    List<String> named = form.group(1) == null ? DAYS : List.of(form.group(1).split(",", -1));
    if (!DAYS.containsAll(named)) {
      return Optional.empty();
    }
    return Optional.of(
        new MaintenanceWindow(
            named.stream().map(day -> DayOfWeek.of(DAYS.indexOf(day) + 1)).toList(),
            LocalTime.parse(form.group(2)),
            LocalTime.parse(form.group(3))));
  }

  public boolean contains(Instant moment) {
    ZonedDateTime utc = moment.atZone(ZoneOffset.UTC);
    boolean beganToday = days.contains(utc.getDayOfWeek()) && !utc.toLocalTime().isBefore(begin);
    boolean isBeforeEnd = utc.toLocalTime().isBefore(end);
    return begin.isBefore(end)
        ? beganToday && isBeforeEnd
        : beganToday || (isBeforeEnd && days.contains(utc.getDayOfWeek().minus(1)));
  }

  @Override
  public String toString() {
    String named =
        days.stream().map(day -> DAYS.get(day.getValue() - 1)).collect(Collectors.joining(","));
    return (days.size() == DAYS.size() ? "" : named + " ") + begin + "-" + end;
  }
}
