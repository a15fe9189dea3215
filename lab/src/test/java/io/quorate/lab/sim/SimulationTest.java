package io.quorate.lab.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.sim.SimulateMain.Seeds;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each build runs the same histories, so that it does not fail by chance. The long tests run others
 * each time.
 */
class SimulationTest {
  private static final int HISTORIES = 200;

  private static final int HISTORIES_WITH_BLIND_COORDINATOR = 50;

  /** For the long test; bin/simulate runs as many as you have patience for. */
  private static final int NEW_HISTORIES = Integer.getInteger("simulated.histories", 5000);

  @Test
  void historiesOfThisBuildEndWell() {
    endWell(1, HISTORIES);
  }

  @Test
  @Tag("soak")
  void historiesThatNobodyHasSeenBeforeEndWell() {
    long from = System.nanoTime() & 0xFFFFFFFFL;
    System.out.printf("bin/simulate --from %d --seeds %d%n", from, NEW_HISTORIES);
    endWell(from, NEW_HISTORIES);
  }

  private static void endWell(long from, int histories) {
    List<String> failures =
        SimulateMain.failures(Seeds.ofAll(from, histories), PlantedBug.NONE).toList();
    assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
  }

  /**
   * A simulator that finds nothing may be blind. The change is named with the seeds, so that they
   * are the same histories whatever other changes there are.
   */
  @ParameterizedTest
  @EnumSource(
      value = PlantedBug.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "AGENTS_ARE_SOUND"})
  void aPlantedBugIsFound(PlantedBug plant) {
    Seeds seeds =
        new Seeds(1, plant == PlantedBug.RECOVERS_REGARDLESS ? 200 : 60, List.of(plant.showsIn()));
    assertTrue(SimulateMain.failures(seeds, plant).anyMatch(f -> f.contains(plant.shows())));
  }

  @Test
  void withSoundAgentsABlindCoordinatorCostsNoQuorum() {
    costsNoQuorum(HISTORIES_WITH_BLIND_COORDINATOR);
  }

  @Test
  @Tag("soak")
  void withSoundAgentsABlindCoordinatorCostsNoQuorumInManyHistories() {
    costsNoQuorum(40 * HISTORIES_WITH_BLIND_COORDINATOR);
  }

  /** Other things go wrong, but no agent stops a voter that the others need. */
  private static void costsNoQuorum(int histories) {
    List<String> found =
        SimulateMain.failures(
                new Seeds(1, histories, List.of(Scenario.SETTING)), PlantedBug.AGENTS_ARE_SOUND)
            .filter(f -> f.contains(PlantedBug.STOPS_WITHOUT_LOCK.shows()))
            .toList();
    assertTrue(found.isEmpty(), found::toString);
  }

  @Test
  void aSeedIsAWholeHistory() {
    areRepeatable(Scenario.REPLACE, Scenario.RECOVER);
  }

  @Test
  @Tag("soak")
  void aSeedIsAWholeHistoryInEveryScenario() {
    areRepeatable(Scenario.values());
  }

  private static void areRepeatable(Scenario... scenarios) {
    Stream.of(scenarios)
        .parallel()
        .forEach(
            scenario ->
                assertEquals(
                    Simulation.run(42, scenario, PlantedBug.NONE, true).trace(),
                    Simulation.run(42, scenario, PlantedBug.NONE, true).trace()));
  }
}
