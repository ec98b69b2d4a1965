package io.holdfast.server.simulation.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.seed.Seeds;
import io.holdfast.server.simulation.SimulationRun;
import io.holdfast.server.simulation.feature.ApprovalSimulation.Event;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few seeds in every build, 400 with {@code ./check ApprovalSimulationTest}. */
@Tag("simulation")
@Tag("thorough")
class ApprovalSimulationTest {
  private static final int SEEDS = 400;
  private static final int SEEDS_OF_A_BUILD = 16;

  @Test
  void anInstanceGetsADraftOnlyWithItsApprovedEffect() {
    SimulationRun.quiet();
    Set<Event> reached =
        Seeds.first(SEEDS_OF_A_BUILD, SEEDS)
            .parallel()
            .mapToObj(seed -> new ApprovalSimulation(seed).run())
            .flatMap(Set::stream)
            .collect(Collectors.toSet());
    if (Seeds.asked().isEmpty()) {
      assertEquals(EnumSet.allOf(Event.class), reached);
    }
  }
}
