package io.quorate.coordinator.cli.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTailTest {
  private static List<LogEntry> entries(String letters) {
    return letters
        .chars()
        .mapToObj(Character::toString)
        .map(it -> new LogEntry(Optional.empty(), "etcd-1", "", it, it))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "abc, cde, de",
    "abc, abc, ''",
    "abc, xy, xy",
    "bc, abcd, d",
    "abb, bbb, b",
    "'', ab, ab"
  })
  void onlyNewLinesAreReturned(String before, String now, String fresh) {
    LogTail tail = new LogTail();
    tail.fresh(entries(before));
    tail.fresh(List.of()); // the host did not answer

    assertEquals(entries(fresh), tail.fresh(entries(now)));
  }
}
