package io.holdfast.server.simulation.feature;

import java.util.Optional;
import java.util.Set;

/** Bugs that a release had, put back at the edges of a member to show that they are found. */
public enum PlantedFeatureBug {
  /** After a pause inside a step, the rest of the step sees the time from before the pause. */
  CLOCK_READ_ONCE_PER_STEP(Workload.READS_ARE_CURRENT),
  /** A new member takes its incomplete state for one that has caught up. */
  RULES_OF_A_STALE_STATE(PlaintextCheck.NO_PLAINTEXT),
  /** A read-only member that is cut off keeps its leader, and believes that nothing is written. */
  SILENCE_TAKEN_FOR_A_QUIET_LEADER(RestoreCheck.EQUALS_HISTORY_AT_TIME);

  private final String property;

  PlantedFeatureBug(String property) {
    this.property = property;
  }

  /** Runs a seed with this bug; returns the violation if the check meant for this bug found one. */
  public Optional<String> hunt(long seed) {
    try {
      new FeatureSimulation(seed, Set.of(this)).run();
      return Optional.empty();
    } catch (AssertionError found) {
      String message = found.getMessage();
      int start = message.indexOf(property);
      return start < 0 ? Optional.empty() : message.substring(start).lines().findFirst();
    }
  }
}
