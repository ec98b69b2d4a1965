package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.ErrorCounts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The progress of one attempt to roll out a draft. It is stored, so that any leader can continue.
 *
 * @param id also salts the order in which instances are selected
 * @param stage the index of the current stage, from 0
 * @param check the number of the latest request for a readiness check or for counts of errors
 * @param bakedMillis the elapsed bake time of this stage, as last recorded
 * @param chosen the number of selected instances
 * @param errorsBefore in a rollout with restarts, the errors without the change, for each group of
 *     instances; see {@link ErrorWatch}
 */
public record Run(
    String id,
    List<Stage> stages,
    long reportTimeoutMillis,
    Options options,
    boolean paused,
    int stage,
    Phase phase,
    int check,
    long bakedMillis,
    int chosen,
    Places places,
    Turn turn,
    Map<String, ErrorCounts> errorsBefore) {
  private static final long SPREAD_MILLIS_EACH = 3;

  /** What a stage waits for, in this order. */
  public enum Phase {
    /**
     * Waits for an instance that the stage can select. In a rollout with {@code --restart}, waits
     * for enough instances to start with the change and become ready.
     */
    CHOOSING,
    /** Waits for every selected instance to report the change. */
    DELIVERING,
    /** Waits for the bake time to pass, and for a possible rise of errors to be ruled out. */
    BAKING,
    /**
     * Waits for every selected instance to report a readiness check that it ran after the bake
     * time.
     */
    CONFIRMING
  }

  /**
   * The options of a rollout. A member below feature level 6 would not honor them.
   *
   * @param restart whether the stages take only instances that start during them
   * @param requireTried whether a property that no instance of a stage has read rolls it back
   * @param startTimeoutMillis how long an instance that has joined may take to become ready
   * @param lenient whether a change that no instance can use passes the stages. That is so if only
   *     a rule asks for them, because the change could otherwise never be published
   */
  public record Options(
      boolean restart,
      boolean requireTried,
      long startTimeoutMillis,
      Exits exits,
      boolean lenient) {
    public static final Options NONE = new Options(false, false, 0);

    /** Creates options with which the leader restarts no instance. */
    public Options(boolean restart, boolean requireTried, long startTimeoutMillis) {
      this(restart, requireTried, startTimeoutMillis, Exits.NONE);
    }

    public Options(boolean restart, boolean requireTried, long startTimeoutMillis, Exits exits) {
      this(restart, requireTried, startTimeoutMillis, exits, false);
    }

    public Options with(Exits other) {
      return new Options(restart, requireTried, startTimeoutMillis, other, lenient);
    }

    public Options withLenience(boolean now) {
      return new Options(restart, requireTried, startTimeoutMillis, exits, now && !requireTried);
    }
  }

  /** Which instances the leader may ask to exit. */
  public enum Exits {
    NONE,
    EXCEPT_LAST_READY,
    ANY
  }

  /**
   * Instance counts for the current stage of a rollout. They limit how many instances the stage may
   * select to run the change, and how often it may replace them.
   *
   * @param limit how many starting instances may join; 0 unless the rollout has restarts
   * @param instancesAtStart how many instances ran when the rollout began
   * @param peak the highest number of instances that were selected at once, updated only when one
   *     is deselected
   * @param freed how many instances were deselected
   * @param replacedUpTo the position, in the fixed order in which instances are selected, of the
   *     last substitute. A substitute is selected when an instance cannot test the change, for
   *     example because it overrides the property. The next substitute must come later in that
   *     order
   */
  public record Places(int limit, int instancesAtStart, int peak, int freed, long replacedUpTo) {
    public static final Places NONE = new Places(0, 0, 0, 0, Long.MIN_VALUE);

    /**
     * Whether so many of the instances selected to run the change have stopped during this stage
     * that the change is probably the cause. Some stops are normal, so the limit lets every
     * selected instance be replaced twice, for example by two unrelated deployments.
     */
    boolean areFreedTooOften() {
      return freed > 2 * peak + 1;
    }
  }

  /** Returns a run that has not begun its first stage. */
  public static Run of(String id, List<Stage> stages, long reportTimeoutMillis, Options options) {
    return new Run(
        id,
        stages,
        reportTimeoutMillis,
        options,
        false,
        0,
        Phase.CHOOSING,
        0,
        0,
        0,
        Places.NONE,
        Turn.NONE,
        Map.of());
  }

  /**
   * Returns this rollout's progress at the start of its first stage, given the number of running
   * instances.
   */
  public Run begun(int instances) {
    return entering(0, instances, instances);
  }

  /** Returns how many fewer instances are running than when the rollout began. */
  public int absent(List<Instance> eligible) {
    return Math.max(0, places.instancesAtStart - Instance.countStaying(eligible));
  }

  public Stage current() {
    return stages.get(stage);
  }

  /**
   * Returns the period over which the selected instances should spread the reports that they have
   * applied the change. If all wrote at once, they would delay the instances that are still
   * fetching the change, and the rollout could time out.
   */
  public int spreadMillis(int instances) {
    return (int) Math.min(SPREAD_MILLIS_EACH * instances, reportTimeoutMillis / 4);
  }

  /**
   * Returns a copy that is paused or resumed. A stage that was waiting for its final readiness
   * check asks for a new one, because the answers would be outdated after the pause.
   */
  public Run withPaused(boolean now) {
    Phase next = phase == Phase.CONFIRMING ? Phase.BAKING : phase;
    return new Run(
        id,
        stages,
        reportTimeoutMillis,
        options,
        now,
        stage,
        next,
        check,
        bakedMillis,
        chosen,
        places,
        now ? turn : turn.withRestored(false),
        errorsBefore);
  }

  /**
   * Returns the progress in a restored store, which has no assignments: paused at the start of the
   * current stage.
   */
  public Run afterRestore() {
    return at(stage, Phase.CHOOSING, check, 0, 0, places).withPaused(true);
  }

  public Run with(Turn next) {
    return new Run(
        id,
        stages,
        reportTimeoutMillis,
        options,
        paused,
        stage,
        phase,
        check,
        bakedMillis,
        chosen,
        places,
        next,
        errorsBefore);
  }

  /** Whether the leader restarts the rollout's instances by asking them to exit. */
  public boolean isAutomatic() {
    return options.exits() != Exits.NONE;
  }

  /**
   * Whether the rollout has restarts but no stages: it writes its changes at once, and the running
   * instances need a restart afterwards.
   */
  public boolean restartsAfterWrite() {
    return options.restart() && stages.isEmpty();
  }

  public boolean isQueued() {
    return turn.phase() == Turn.Phase.QUEUED;
  }

  /**
   * Returns the progress of a rollout that no longer waits for other rollouts to finish their
   * restarts. {@code instances} is the number of running instances.
   */
  Run dequeued(int instances) {
    Run next = with(turn.idle("", 0));
    return stages.isEmpty()
        ? next.at(0, phase, 0, 0, 0, new Places(0, instances, 0, 0, Long.MIN_VALUE))
        : next.begun(instances);
  }

  /**
   * Returns a copy without stages. It is used to continue an ended rollout's remaining restarts
   * under a separate record.
   */
  public Run withoutStages() {
    return new Run(
        id, List.of(), 0, options, false, 0, Phase.CHOOSING, 0, 0, 0, places, turn, Map.of());
  }

  /**
   * Returns the progress after a starting instance is selected, with the bake time reset. Returns
   * empty if the rollout is paused or queued, the stage is full, or the instance lacks its labels.
   */
  public Optional<Run> joinedBy(Instance instance) {
    return paused
            || isQueued()
            || chosen >= places.limit()
            || current().matching(List.of(instance)).isEmpty()
        ? Optional.empty()
        : Optional.of(at(stage, Phase.CHOOSING, check, 0, chosen + 1, places));
  }

  Run delivering(int added) {
    return at(stage, Phase.DELIVERING, check + 1, 0, chosen + added, places);
  }

  /**
   * Returns the progress after one selected instance is replaced by another. {@code rank} is the
   * new instance's position in the order of selection.
   */
  Run replacing(long rank) {
    Places next =
        new Places(places.limit, places.instancesAtStart, places.peak, places.freed, rank);
    return at(stage, Phase.DELIVERING, check + 1, 0, chosen, next);
  }

  Run freeing(int count) {
    Places next =
        new Places(
            places.limit,
            places.instancesAtStart,
            Math.max(places.peak, chosen),
            places.freed + count,
            Long.MIN_VALUE);
    return at(stage, Phase.CHOOSING, check, 0, chosen - count, next);
  }

  public Run baking(long baked) {
    return at(stage, Phase.BAKING, check, baked, chosen, places);
  }

  /** Returns the progress with the number of a new request for counts of errors. */
  Run asking(Map<String, ErrorCounts> past) {
    return new Run(
        id,
        stages,
        reportTimeoutMillis,
        options,
        paused,
        stage,
        phase,
        check + 1,
        bakedMillis,
        chosen,
        places,
        turn,
        past);
  }

  Run confirming() {
    return at(stage, Phase.CONFIRMING, check + 1, current().bakeMillis(), chosen, places);
  }

  Run inNextStage(int instances) {
    return entering(stage + 1, instances, places.instancesAtStart);
  }

  /**
   * Returns the progress at the start of a stage. A stage such as {@code 50%} is measured against
   * at most the instance count at the rollout's start, because a rolling restart briefly runs extra
   * instances.
   */
  private Run entering(int newStage, int instances, int instancesAtStart) {
    int base = instancesAtStart == 0 ? instances : Math.min(instances, instancesAtStart);
    int limit = options.restart() ? stages.get(newStage).joinsMax(base) : 0;
    Places next = new Places(limit, instancesAtStart, 0, 0, Long.MIN_VALUE);
    return at(newStage, Phase.CHOOSING, check, 0, chosen, next);
  }

  private Run at(
      int newStage, Phase newPhase, int newCheck, long baked, int newChosen, Places newPlaces) {
    return new Run(
        id,
        stages,
        reportTimeoutMillis,
        options,
        paused,
        newStage,
        newPhase,
        newCheck,
        baked,
        newChosen,
        newPlaces,
        turn,
        errorsBefore);
  }
}
