package io.quorate.coordinator.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.InterceptedKeys;
import io.quorate.coordinator.etcd.MemoryKeys;
import io.quorate.coordinator.etcd.model.VirtualTime;
import io.quorate.coordinator.store.DocumentStore.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the real election and the real writes of three coordinators in virtual time. Requests and
 * answers are lost, arrive late; processes freeze in the middle of a call or die; their clocks
 * differ in start and speed.
 */
class ElectionSimulationTest {

  @Test
  void oneCoordinatorIsActiveAndNothingConfirmedIsLost() {
    List<History> all =
        LongStream.rangeClosed(1, 2000)
            .parallel()
            .mapToObj(seed -> new History(seed, Defect.NONE).run())
            .toList();
    assertEquals(List.of(), all.stream().flatMap(it -> it.violations.stream()).limit(5).toList());
    assertTrue(
        all.stream().mapToInt(it -> it.terms.size()).sum() > 2 * all.size(), "too few failovers");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aPlantedDefectIsFound(Defect defect) {
    assertTrue(
        LongStream.rangeClosed(1, 500)
            .anyMatch(seed -> !new History(seed, defect).run().violations.isEmpty()));
  }

  enum Defect {
    NONE,
    WRITES_WITHOUT_CONDITIONS,
    CLOCK_AT_HALF_SPEED
  }

  private static final class History {
    private final VirtualTime time = new VirtualTime(Instant.EPOCH);
    private final MemoryKeys etcd = new MemoryKeys(this::nanos);
    private final List<Term> terms = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final long seed;
    private final Defect defect;
    private final Random random;
    private double faults;
    private long confirmed;

    History(long seed, Defect defect) {
      this.seed = seed;
      this.defect = defect;
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.faults = random.nextDouble(0.2);
    }

    private long nanos() {
      return time.millis() * 1_000_000;
    }

    History run() {
      for (int i = 0; i < 3; i++) {
        time.after(upTo(1000), new Node()::step);
      }
      time.after(Duration.ofSeconds(30), () -> faults = 0);
      time.pass(Duration.ofSeconds(30));
      time.pass(Duration.ofSeconds(20)); // the last late renewal arrives, and its lease expires
      long before = confirmed;
      time.pass(Duration.ofSeconds(2));
      require(confirmed > before, "nobody writes after the faults have ended");
      return this;
    }

    private Duration upTo(int millis) {
      return Duration.ofMillis(1 + random.nextInt(millis));
    }

    private boolean happens(double share) {
      return random.nextDouble() < faults * share;
    }

    private void require(boolean holds, String otherwise) {
      if (!holds) {
        violations.add("seed %d: %s".formatted(seed, otherwise));
      }
    }

    /** One process. While it is active, it counts in its memory and writes the number through. */
    private final class Node extends InterceptedKeys {
      private final long offset = random.nextLong();
      private final double speed =
          defect == Defect.CLOCK_AT_HALF_SPEED ? 0.5 : random.nextDouble(0.98, 1.02);
      private final Election election =
          new Election(
              new EtcdStore(this, TestTerms.KEY, () -> offset + (long) (nanos() * speed)), "node");
      private Optional<Term> term = Optional.empty();
      private long counter;

      Node() {
        super(etcd);
      }

      void step() {
        try {
          election.campaign(election.observe()).ifPresent(this::begin);
          term.filter(Term::holds).ifPresent(this::count);
        } catch (Failed | QuorateException e) {
          // The next step continues.
        }
        time.after(Duration.ofSeconds(1), (happens(0.2) ? new Node() : this)::step);
      }

      private void begin(Term won) {
        terms.add(won);
        require(terms.stream().filter(Term::holds).count() <= 1, "two coordinators are active");
        term = Optional.of(won);
        counter = stored(won);
        require(counter >= confirmed, "a confirmed write is lost");
      }

      private long stored(Term own) {
        return own.documents("").get("counter").map(it -> Long.parseLong(it.text())).orElse(0L);
      }

      private void count(Term own) {
        require(stored(own) == counter, "the memory differs from the store");
        own.documents("")
            .commit(
                List.of(new Write("counter", Optional.of(Long.toString(counter + 1)))), Map.of());
        confirmed = Math.max(confirmed, ++counter);
      }

      @Override
      public OptionalLong write(Map<String, Long> expected, List<Mutation> mutations)
          throws Failed {
        if (happens(0.3)) {
          throw new Failed("database space exceeded", true);
        }
        boolean isUnconditional =
            defect == Defect.WRITES_WITHOUT_CONDITIONS && expected.containsKey(ControlKeys.TXN);
        OptionalLong revision = super.write(isUnconditional ? Map.of() : expected, mutations);
        if (happens(0.3)) {
          throw new Failed("database space exceeded", true); // although etcd has applied it
        }
        return revision;
      }

      @Override
      protected <T> T carry(Request<T> request) throws Failed {
        mayFreeze();
        if (happens(1)) {
          if (random.nextBoolean()) {
            time.after(upTo(10_000), () -> deliverLate(request));
          }
          throw timeout();
        }
        T answer = request.send();
        if (happens(1)) {
          throw timeout();
        }
        mayFreeze();
        return answer;
      }

      private void mayFreeze() {
        time.pass(upTo(happens(0.1) ? 12_000 : 5));
      }

      private Failed timeout() {
        time.pass(upTo(1500));
        return new Failed("no answer in time", false);
      }

      private void deliverLate(Request<?> request) {
        try {
          request.send();
        } catch (Failed e) {
          // Nobody waits for the answer.
        }
      }
    }
  }
}
