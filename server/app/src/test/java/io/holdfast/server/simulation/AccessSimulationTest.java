package io.holdfast.server.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.seed.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rights that change while they are used: a few seeds in every build, a thousand by {@code ./check
 * AccessSimulationTest}.
 */
@Tag("simulation")
@Tag("thorough")
class AccessSimulationTest {
  private static final int SEEDS = 1_000;
  private static final int SEEDS_OF_A_BUILD = 8;

  @Test
  void nobodyDoesWhatIsNotAllowedAndMembersAgree() {
    SimulationRun.quiet();
    List<AccessSimulation.Outcome> outcomes =
        Seeds.first(SEEDS_OF_A_BUILD, SEEDS)
            .parallel()
            .mapToObj(seed -> new AccessSimulation(seed).run())
            .toList();
    int changes = outcomes.stream().mapToInt(AccessSimulation.Outcome::changes).sum();
    int judged = outcomes.stream().mapToInt(AccessSimulation.Outcome::judged).sum();
    System.out.printf(
        "%d seeds, %d changes of rights, %d answers judged%n", outcomes.size(), changes, judged);
    assertTrue(changes > outcomes.size() && judged > 10 * outcomes.size());
  }
}
