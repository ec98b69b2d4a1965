package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Duration;
import java.util.UUID;

/** Rolls out one key to one instance. */
final class OneStage {
  static final String COMPLETED = "completed";

  private final Rollouts rollouts;
  private final RunningApplication application;
  private final String name = "change-" + UUID.randomUUID();

  /** Starts the rollout. */
  OneStage(
      Connection connection,
      RunningApplication application,
      String key,
      String value,
      Duration bake) {
    this.rollouts = Administration.of(connection).rollouts();
    this.application = application;
    rollouts.create(
        Draft.of(name, key.substring(0, key.lastIndexOf('/') + 1), "", KeyChange.put(key, value)));
    rollouts.start(name, new Plan("1", bake, Duration.ofMinutes(1)));
  }

  /** Waits for the end, and returns {@link #COMPLETED} or the reason for the rollback. */
  String result() {
    Rollout ended =
        application.await(
            () -> rollouts.get(name).orElseThrow(),
            rollout -> !rollout.state().isActive(),
            "the end of the rollout");
    return ended.state() == Rollout.State.COMPLETED
        ? COMPLETED
        : ended.run().orElseThrow().reason().orElseThrow();
  }

  void assertRolledBack(String reason) {
    String result = result();
    assertTrue(result.contains(reason), result);
  }

  void abort() {
    rollouts.abort(name, "the test has ended");
  }
}
