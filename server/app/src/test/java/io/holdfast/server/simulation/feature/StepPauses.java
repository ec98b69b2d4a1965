package io.holdfast.server.simulation.feature;

import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.Process;
import io.holdfast.server.simulation.Timeline;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * Pauses a member in the middle of a step, right before or after it reads a clock, as a long
 * garbage collection does. A read that arrived during the pause is served first afterwards.
 */
final class StepPauses {
  private static final int CLOCK_READS_MAX = 60;
  private static final long PAUSE_NANOS_MAX = 14 * Timeline.SECOND;

  private final Workload workload;
  private final Coverage coverage;
  private final SplittableRandom random;
  private final boolean keepsOldTime;
  private Optional<Process> target = Optional.empty();
  private int readsUntilPause;
  private Optional<Pause> last = Optional.empty();

  /** Where a process was paused, and what which of its clocks showed before. */
  private record Pause(Process process, long step, LongSupplier clock, long reading) {}

  /**
   * @param keepsOldTime see {@link PlantedFeatureBug#CLOCK_READ_ONCE_PER_STEP}
   */
  StepPauses(Workload workload, Coverage coverage, SplittableRandom random, boolean keepsOldTime) {
    this.workload = workload;
    this.coverage = coverage;
    this.random = random;
    this.keepsOldTime = keepsOldTime;
  }

  /** Pauses the machine's member at one of its next readings of a clock. */
  void pauseSoon(Machine machine) {
    target = machine.process();
    readsUntilPause = random.nextInt(CLOCK_READS_MAX);
  }

  void stop() {
    target = Optional.empty();
  }

  long readClock(Process process, LongSupplier clock) {
    long before = clock.getAsLong();
    if (process.step() == 0) {
      return before;
    }
    if (target.orElse(null) == process && process.member().isPresent() && readsUntilPause-- == 0) {
      pause(new Pause(process, process.step(), clock, before));
      if (random.nextBoolean()) {
        return before;
      }
    }
    return last.filter(pause -> keepsOldTime && pause.process() == process)
        .filter(pause -> pause.step() == process.step() && pause.clock().equals(clock))
        .map(Pause::reading)
        .orElseGet(clock::getAsLong);
  }

  private void pause(Pause pause) {
    target = Optional.empty();
    coverage.count(Coverage.Event.PAUSED_INSIDE_A_STEP);
    pause.process().suspend(random.nextLong(PAUSE_NANOS_MAX));
    last = Optional.of(pause);
    pause.process().member().ifPresent(workload::read);
  }
}
