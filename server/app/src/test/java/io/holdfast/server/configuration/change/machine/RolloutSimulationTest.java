package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedRollout} with many seeds, or with the one in {@code holdfast.seed}. */
@Tag("simulation")
@Tag("slow")
class RolloutSimulationTest {
  private static final int SEEDS = 1_000;

  @Test
  void stagesAreKeptAndAllInstancesAgreeAtTheEnd() {
    Long only = Long.getLong("holdfast.seed");
    if (only != null) {
      outcome(only);
      return;
    }
    List<String> outcomes = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      outcomes.add(outcome(seed));
    }
    for (String kind :
        List.of(
            "promoted",
            ": down",
            "lost their lease",
            "no report",
            "no selected",
            "no instance",
            "with restarts",
            "with a replacement",
            "with an unread",
            "was not read",
            "is overridden",
            "keep stopping",
            "did not become ready")) {
      long count = outcomes.stream().filter(outcome -> outcome.contains(kind)).count();
      System.out.println(count + " of " + SEEDS + " seeds: " + kind);
      assertTrue(count >= (kind.equals("promoted") ? SEEDS / 3 : 3), kind + " is too rare");
    }
  }

  private static String outcome(long seed) {
    try {
      return new SimulatedRollout(seed).runToEnd();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }
}
