package io.holdfast.server.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.seed.Seeds;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeded runs of the core under every fault we know, each checked after every event: a few here,
 * for whoever works on the core; every build runs many more in {@code BuildSimulationTest}.
 *
 * <p>{@code ./check RaftSimulationTest --seed N} runs one alone, bit for bit as it ran before.
 */
@Tag("simulation")
class RaftSimulationTest {
  private static final int SEEDS = 50;

  /** More of them, where {@code -Dholdfast.runs} asks for that. */
  private static final int RUNS = Integer.getInteger("holdfast.runs", SEEDS);

  @Test
  void everySeedKeepsEveryProperty() {
    if (Seeds.asked().isPresent()) {
      long seed = Seeds.asked().getAsLong();
      System.out.println("simulation: seed " + seed + ", " + summary(CoreSeeds.run(seed)));
      return;
    }
    LongAdder eventsSeen = new LongAdder();
    long[] seeds = Seeds.of(1, RUNS).toArray();
    LongStream.of(seeds).parallel().forEach(seed -> eventsSeen.add(CoreSeeds.run(seed).events()));
    System.out.println("simulation: " + seeds.length + " seeds, " + eventsSeen.sum() + " events");
    assertTrue(eventsSeen.sum() > 1000L * seeds.length, "the runs did something");
  }

  @Test
  void aSeedRepeatsBitForBit() {
    Seeds.of(1, SEEDS)
        .forEach(
            seed ->
                assertEquals(
                    CoreSeeds.run(seed).traceHash(),
                    CoreSeeds.run(seed).traceHash(),
                    "trace of seed " + seed));
  }

  private static String summary(Simulation.Report report) {
    return report.events()
        + " events, "
        + report.history().size()
        + " operations, trace "
        + Long.toHexString(report.traceHash());
  }
}
