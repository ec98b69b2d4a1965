package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedRestarts} with many seeds, or with the one in {@code holdfast.seed}. */
@Tag("simulation")
@Tag("slow")
class RestartSimulationTest {
  private static final int SEEDS = 700;

  @Test
  void restartsNeverTakeAnApplicationDown() {
    Long only = Long.getLong("holdfast.seed");
    if (only != null) {
      outcome(only);
      return;
    }
    List<String> outcomes =
        LongStream.rangeClosed(1, SEEDS).mapToObj(RestartSimulationTest::outcome).toList();
    for (String kind :
        List.of(
            "completed",
            "aborted",
            "exit for a rollback",
            "exit for a revert",
            "exit for a deadline",
            "exit for a restart",
            "a rollout waited",
            "a revert waited",
            "a deadline waited",
            "a restart waited",
            "a restart: timed out",
            "exit while starting",
            "exit of the last",
            "declined",
            "was restored",
            "a ready replacement",
            "a second ready instance")) {
      long count = outcomes.stream().filter(outcome -> outcome.contains(kind)).count();
      System.out.println(count + " of " + SEEDS + " seeds: " + kind);
      assertTrue(count >= 3, kind + " is too rare");
    }
  }

  private static String outcome(long seed) {
    try {
      return new SimulatedRestarts(seed).runToEnd();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }
}
