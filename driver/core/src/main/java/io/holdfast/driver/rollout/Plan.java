package io.holdfast.driver.rollout;

import java.time.Duration;

/**
 * How a draft is published.
 *
 * @param stages the instances that get the change at each stage, such as {@code
 *     1,zone=a,50%@10m,100%}; empty to publish at once
 * @param bake how long to observe a stage's instances before the next stage starts, for stages that
 *     specify no time
 * @param reportTimeout how long a selected instance may take to report; zero for 30 seconds
 * @param restart whether the stages select only instances that start during them
 * @param requireTried whether to roll back if no instance of a stage has read a changed property
 * @param startTimeout with {@code restart}, how long an instance may take to become ready; zero for
 *     five minutes
 * @param ignoreAlerts whether to start despite the alerts that are firing now
 */
public record Plan(
    String stages,
    Duration bake,
    Duration reportTimeout,
    boolean restart,
    boolean requireTried,
    Duration startTimeout,
    boolean ignoreAlerts) {
  /** A plan without stages, which writes the keys at once for all instances. */
  public static final Plan AT_ONCE = staged("", Duration.ZERO);

  /** Creates a plan whose stages apply the change to running instances, without restarting them. */
  public Plan(String stages, Duration bake, Duration reportTimeout) {
    this(stages, bake, reportTimeout, false, false, Duration.ZERO, false);
  }

  /**
   * Creates a staged plan in which each selected instance has the default 30 seconds to report the
   * change.
   */
  public static Plan staged(String stages, Duration bake) {
    return new Plan(stages, bake, Duration.ZERO);
  }

  /**
   * Returns a copy whose stages give the change only to instances that start during the stage.
   *
   * @param timeout how long such an instance may take to become ready; zero for five minutes
   */
  public Plan withRestart(Duration timeout) {
    return new Plan(stages, bake, reportTimeout, true, requireTried, timeout, ignoreAlerts);
  }

  /**
   * Returns a copy of this plan that requires every change to be tried out. The rollout is rolled
   * back if a changed property has not been read by any of the application instances in a stage.
   */
  public Plan requiringTried() {
    return new Plan(stages, bake, reportTimeout, restart, true, startTimeout, ignoreAlerts);
  }

  /** Returns a copy that starts the rollout even if alerts are firing. */
  public Plan ignoringAlerts() {
    return new Plan(stages, bake, reportTimeout, restart, requireTried, startTimeout, true);
  }
}
