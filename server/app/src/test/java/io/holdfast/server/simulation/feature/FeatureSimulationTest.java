package io.holdfast.server.simulation.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.seed.Seeds;
import io.holdfast.server.simulation.SimulationRun;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Features in combination: a few seeds in every build, 2,000 with {@code ./check
 * FeatureSimulationTest}.
 */
@Tag("simulation")
@Tag("thorough")
class FeatureSimulationTest {
  private static final int SEEDS = 2_000;
  private static final int SEEDS_OF_A_BUILD = 12;

  @Test
  void guaranteesHoldWhenFeaturesAreCombined() {
    SimulationRun.quiet();
    List<FeatureSimulation.Outcome> outcomes =
        Seeds.first(SEEDS_OF_A_BUILD, SEEDS)
            .parallel()
            .mapToObj(FeatureSimulationTest::run)
            .toList();

    Coverage total = new Coverage();
    outcomes.forEach(outcome -> total.add(outcome.coverage()));
    System.out.println(outcomes.size() + " seeds: " + total);
    if (Seeds.asked().isEmpty()) {
      assertEquals(List.of(), total.missing(), "never happened");
    }
  }

  @Test
  void aSeedAlwaysGivesTheSameRun() {
    SimulationRun.quiet();
    assertEquals(run(1).traceHash(), run(1).traceHash());
  }

  private static FeatureSimulation.Outcome run(long seed) {
    return new FeatureSimulation(seed, Set.of()).run();
  }
}
