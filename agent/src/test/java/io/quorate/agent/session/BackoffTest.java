package io.quorate.agent.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  private final Backoff backoff = new Backoff(new Random(1));

  @Test
  void tenThousandAgentsComeBackEvenly() {
    backoff.spreadOver(40_000);
    int[] perSecond = new int[52];
    for (int agent = 0; agent < 10_000; agent++) {
      perSecond[(int) backoff.afterLostStream().toSeconds()]++;
    }
    assertTrue(Arrays.stream(perSecond).allMatch(count -> count < 400));
  }

  @Test
  void manyAgentsTryLessOftenAlsoIfTheyKnowManyCoordinators() {
    backoff.spreadOver(12_000);
    var unused = backoff.afterLostStream();
    assertTrue(
        Stream.generate(() -> backoff.next(5))
            .skip(3)
            .limit(100)
            .allMatch(wait -> wait.toMillis() >= 2_000));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "-1, 0", "2147483647, 71"})
  void noCoordinatorKeepsAnAgentAwayForLong(int spreadMillis, int mostSeconds) {
    backoff.spreadOver(spreadMillis);
    for (int i = 0; i < 100; i++) {
      assertTrue(backoff.afterLostStream().toSeconds() <= mostSeconds);
      assertTrue(backoff.next(3).toSeconds() <= Math.max(5, mostSeconds));
    }
  }
}
