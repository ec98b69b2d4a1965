package io.holdfast.server.rollout.machine;

import java.util.List;

/**
 * How far one attempt to roll out a draft has come. It is stored, so that any leader can continue.
 *
 * @param id salts the order in which instances are chosen
 * @param stage from 0
 * @param check the number of the latest readiness check that was asked for
 * @param bakedMillis of this stage, as last recorded
 * @param chosen the number of instances that have been chosen
 */
public record Run(
    String id,
    List<Stage> stages,
    long reportTimeoutMillis,
    boolean paused,
    int stage,
    Phase phase,
    int check,
    long bakedMillis,
    int chosen) {
  private static final long SPREAD_MILLIS_EACH = 3;

  /** What a stage waits for, in this order. */
  public enum Phase {
    /** An instance that matches. */
    CHOOSING,
    /** Every chosen instance to report the change. */
    DELIVERING,
    /** The bake time to pass. */
    BAKING,
    /** Every chosen instance to report a check that it ran after the bake time. */
    CONFIRMING
  }

  /** At the start of the first stage. */
  public static Run of(String id, List<Stage> stages, long reportTimeoutMillis) {
    return new Run(id, stages, reportTimeoutMillis, false, 0, Phase.CHOOSING, 0, 0, 0);
  }

  public Stage current() {
    return stages.get(stage);
  }

  /**
   * The time over which so many instances are to spread their reports of success. Written all at
   * once, these would delay the instances that still read the change, and time out.
   */
  public int spreadMillis(int instances) {
    return (int) Math.min(SPREAD_MILLIS_EACH * instances, reportTimeoutMillis / 4);
  }

  /** A confirmation from before a pause is too old afterwards, so it is asked for again. */
  public Run withPaused(boolean now) {
    Phase next = phase == Phase.CONFIRMING ? Phase.BAKING : phase;
    return new Run(id, stages, reportTimeoutMillis, now, stage, next, check, bakedMillis, chosen);
  }

  Run delivering(int added) {
    return at(stage, Phase.DELIVERING, check + 1, 0, chosen + added);
  }

  Run baking(long baked) {
    return at(stage, Phase.BAKING, check, baked, chosen);
  }

  Run confirming() {
    return at(stage, Phase.CONFIRMING, check + 1, current().bakeMillis(), chosen);
  }

  Run inNextStage() {
    return at(stage + 1, Phase.CHOOSING, check, 0, chosen);
  }

  private Run at(int newStage, Phase newPhase, int newCheck, long baked, int newChosen) {
    return new Run(
        id, stages, reportTimeoutMillis, paused, newStage, newPhase, newCheck, baked, newChosen);
  }
}
