package io.quorate.coordinator.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MaintenanceWindowTest {
  /** 2026-12-26 is a Saturday. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      02:00-04:00 | 23T02:00 | true
      02:00-04:00 | 23T04:00 | false
      02:00-04:00 | 23T01:59 | false
      sat,sun 02:00-04:00 | 25T03:00 | false
      sat,sun 02:00-04:00 | 27T03:00 | true
      sat 22:00-06:00 | 26T23:00 | true
      sat 22:00-06:00 | 27T05:59 | true
      sat 22:00-06:00 | 26T05:00 | false
      sat 22:00-06:00 | 27T23:00 | false
      sun 22:00-06:00 | 28T01:00 | true
      """)
  void aWindowBeginsOnItsDays(String text, String time, boolean isInside) {
    MaintenanceWindow window = MaintenanceWindow.parse(text).orElseThrow();

    assertEquals(isInside, window.contains(Instant.parse("2026-12-" + time + ":00Z")));
    assertEquals(text, window.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2-4",
        "02:00-02:00",
        "02:00-24:00",
        "sat, 02:00-04:00",
        "saturday 02:00-04:00"
      })
  void anotherTextIsRefused(String text) {
    assertEquals(Optional.empty(), MaintenanceWindow.parse(text));
  }
}
