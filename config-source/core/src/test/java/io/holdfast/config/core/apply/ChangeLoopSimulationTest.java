package io.holdfast.config.core.apply;

import io.holdfast.config.core.log.Loggers;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link SimulatedChanges} with many seeds. {@code -Dholdfast.seed=N} runs one, and {@code
 * -Dholdfast.loop.seeds=N} that many.
 */
@Tag("simulation")
class ChangeLoopSimulationTest {
  /** Would log thousands of rejections. */
  private static final Logger LOG = Logger.getLogger(Loggers.ROOT + ".Findings");

  @BeforeAll
  static void silenceLog() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLog() {
    LOG.setLevel(null);
  }

  @Test
  void eachValueIsAppliedOrHeldBackAndReported() {
    Long only = Long.getLong("holdfast.seed");
    LongStream seeds =
        only == null
            ? LongStream.range(0, Long.getLong("holdfast.loop.seeds", 300))
            : LongStream.of(only);
    seeds.forEach(seed -> new SimulatedChanges(seed).run(20));
  }
}
