package io.quorate.coordinator.cli.activity;

import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds the new lines of one member's log, when requests overlap. */
final class LogTail {
  private List<LogEntry> before = List.of();

  /** The time of the newest line so far. The next request begins there. */
  Optional<Instant> position() {
    return before.isEmpty() ? Optional.empty() : before.getLast().time();
  }

  /** Returns the lines after the longest end of the previous answer that this one contains. */
  List<LogEntry> fresh(List<LogEntry> now) {
    int known = 0;
    for (int length = 1; length <= before.size(); length++) {
      int at =
          Collections.indexOfSubList(now, before.subList(before.size() - length, before.size()));
      if (at < 0) {
        break;
      }
      known = at + length;
    }
    before = now.isEmpty() ? before : now;
    return now.subList(known, now.size());
  }
}
