package io.quorate.coordinator.service.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogParserTest {
  private static List<String> parse(String text) {
    return LogParser.parse("etcd-1", text).stream()
        .map(
            it ->
                "%s|%s|%s"
                    .formatted(
                        it.time().map(Instant::toString).orElse("-"), it.level(), it.message()))
        .toList();
  }

  @Test
  void allFormatsOfEtcdAreRead() {
    assertEquals(
        List.of(
            "-||no time yet",
            "2026-12-26T01:00:00.100Z|warn|slow fdatasync  took=1.2s",
            "2026-12-26T01:00:00.100Z||goroutine 1:",
            "2026-12-26T03:00:00Z|info|ready",
            "2026-12-26T04:00:00.500Z|error|etcdmain: failed",
            "2026-12-25T23:06:40.000002Z||Started etcd."),
        parse(
            """
            no time yet
            {"level":"warn","ts":"2026-12-26T02:00:00.1+0100","caller":"wal.go:1","msg":"slow fdatasync","took":"1.2s"}
            goroutine 1:
            2026-12-26T03:00:00.000Z\tinfo\tetcd.go:1\tready
            2026-12-26 04:00:00.500000 E | etcdmain: failed
            1798240000.000002 h1 systemd[1]: Started etcd.
            """));
  }

  @Test
  void aHostileLineIsOnlyText() {
    for (String line :
        List.of(
            "{",
            "{\"msg\":null,\"level\":null,\"ts\":[]}",
            "{\"msg\":1,\"ts\":\"+999999999-01-01T00:00Z\"}",
            "{\"a\":".repeat(50_000),
            "9".repeat(100_000) + ".000000 h p: x")) {
      assertEquals(Optional.empty(), LogParser.parse("etcd-1", line).getFirst().time());
    }
  }
}
