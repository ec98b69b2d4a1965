package io.holdfast.server.simulation.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Sets;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.usecase.Actions;
import io.holdfast.server.seed.Seeds;
import io.holdfast.server.simulation.SimulationRun;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few seeds in every build, 100 with {@code ./check ChangeSimulationTest}. */
@Tag("simulation")
@Tag("thorough")
class ChangeSimulationTest {
  private static final int SEEDS = 100;
  private static final int SEEDS_OF_A_BUILD = 12;

  @Test
  void theStatusAgreesWithTheInstancesAndOffersExactlyThePossibleActions() {
    SimulationRun.quiet();
    Set<String> reached =
        Seeds.first(SEEDS_OF_A_BUILD, SEEDS)
            .parallel()
            .mapToObj(seed -> new ChangeSimulation(seed).run())
            .flatMap(Set::stream)
            .collect(Collectors.toSet());
    Set<String> expected =
        new TreeSet<>(
            List.of(
                "COMPLETED OVERRIDDEN",
                "COMPLETED UNCONFIRMED",
                "COMPLETED RESTART_REQUIRED",
                "ROLLED_BACK RESTART_REQUIRED",
                "event ROLLED_BACK",
                "event KEPT"));
    Stream.of(Actions.Action.values()).forEach(one -> expected.add(one.name()));
    Stream.of(Purpose.Kind.values()).forEach(one -> expected.add("kind " + one));
    if (Seeds.asked().isEmpty()) {
      assertEquals(Set.of(), Sets.difference(expected, reached));
    }
  }
}
