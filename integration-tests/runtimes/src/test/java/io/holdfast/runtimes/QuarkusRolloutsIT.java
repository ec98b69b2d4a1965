package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends seeded changes through the schema and a rollout. A change must complete if, and only if, a
 * new instance starts with it.
 *
 * <p>{@code -Dholdfast.seed=N} selects other changes, and {@code -Dholdfast.rounds=N} more.
 */
@Tag("process")
@Tag("application-rollouts")
class QuarkusRolloutsIT {
  private static final Plan ONE_STAGE = Plan.staged("1", Duration.ZERO);

  /** Each round takes one change from each group. */
  private static final List<List<String>> GROUPS =
      List.of(
          // The application starts with these.
          List.of(
              "quarkus.datasource.jdbc.min-size=2",
              "quarkus.http.limits.max-body-size=2M",
              "quarkus.http.idle-timeout=90",
              "quarkus.thread-pool.core-threads=+3",
              "quarkus.log.level=warning",
              "banner=${no.such.property:new}",
              "pool.size=7"),
          // These have the wrong type.
          List.of(
              "quarkus.datasource.jdbc.min-size=two",
              "quarkus.http.limits.max-body-size=10MB",
              "quarkus.http.idle-timeout=soon",
              "quarkus.log.level=LOUD",
              "banner=${no.such.property}",
              "pool.size=1.5"),
          // These have the right type, but fail at startup.
          List.of(
              "quarkus.datasource.jdbc.min-size=1000",
              "quarkus.datasource.jdbc.max-size=0",
              "quarkus.thread-pool.max-threads=-1",
              "quarkus.vertx.event-loops-pool-size=0"));

  @TempDir private Path directory;

  private RealStore store;
  private Connection connection;
  private Rollouts rollouts;

  @Test
  void aChangeCompletesOnlyIfANewInstanceStartsWithIt() throws IOException {
    long seed = Long.getLong("holdfast.seed", 1);
    Random random = new Random(seed);
    try (RealStore started = RealStore.borrow();
        Connection opened = Drivers.connect(started.url() + "?requestTimeout=60s")) {
      store = started;
      connection = opened;
      rollouts = Administration.of(connection).rollouts();
      connection.put("config/ways/region", "north");
      try (RunningApplication running = launch("config/", true)) {
        running.awaitWay("field");
        running.await(this::hasSchema, Boolean::booleanValue, "the schema");
        for (int number = 0; number < 3 * Integer.getInteger("holdfast.rounds", 1); number++) {
          List<String> group = GROUPS.get(number % GROUPS.size());
          compare(running, "c" + number, group.get(random.nextInt(group.size())), seed);
        }
        startWithWrongCredentials();
      }
    }
  }

  /** The pool connects only on first use, so the library has to test them. */
  private void startWithWrongCredentials() throws IOException {
    rollouts.create(
        Draft.of(
            "login",
            "config/ways/",
            "",
            KeyChange.put(
                "config/ways/quarkus.datasource.jdbc.url", "jdbc:h2:mem:no;IFEXISTS=TRUE"),
            KeyChange.put("config/ways/db.password", "hush-2")));
    rollouts.start("login", ONE_STAGE.withRestart(Duration.ZERO));
    try (RunningApplication canary = launch("config/", true)) {
      assertFalse(canary.starts());
      assertTrue(canary.log().contains("cannot open a connection"), canary::log);
    }
  }

  private boolean hasSchema() {
    return !connection.range(KeyRange.prefix("holdfast/schemas/")).keyValues().isEmpty();
  }

  private void compare(RunningApplication running, String name, String change, long seed)
      throws IOException {
    String[] parts = change.split("=", 2);
    String result = rollOut(running, name, KeyChange.put("config/ways/" + parts[0], parts[1]));
    boolean completed = result.isEmpty();
    // No schema applies under this prefix.
    String prefix = completed ? "config/" : name + "/";
    if (!completed) {
      connection.put(prefix + "ways/region", "north");
      connection.put(prefix + "ways/" + parts[0], parts[1]);
    }
    try (RunningApplication next = launch(prefix, false)) {
      assertEquals(next.starts(), completed, "seed %d, %s: %s".formatted(seed, change, result));
    }
    connection.delete("config/ways/" + parts[0]);
  }

  /** Returns why the change was refused or rolled back; empty if it completed. */
  private String rollOut(RunningApplication running, String name, KeyChange change)
      throws IOException {
    try {
      rollouts.create(Draft.of(name, "config/ways/", "", change));
    } catch (HoldfastException refused) {
      assertEquals(ErrorState.SCHEMA_VIOLATION, refused.errorState(), refused::getMessage);
      return refused.getMessage();
    }
    rollouts.start(name, ONE_STAGE);
    String result = awaitResult(running, name);
    if (!result.contains("--restart")) {
      return result;
    }
    rollouts.start(name, ONE_STAGE.withRestart(Duration.ZERO));
    try (RunningApplication canary = launch("config/", true)) {
      boolean started = canary.starts();
      result = awaitResult(running, name);
      if (started) {
        canary.stop();
      }
      return result;
    }
  }

  private String awaitResult(RunningApplication running, String name) {
    Rollout ended =
        running.await(
            () -> rollouts.get(name).orElseThrow(),
            rollout -> !rollout.state().isActive(),
            "the end of the rollout");
    return ended.state() == Rollout.State.COMPLETED
        ? ""
        : ended.run().orElseThrow().reason().orElseThrow();
  }

  private RunningApplication launch(String prefix, boolean reports) throws IOException {
    return RunningApplication.launch(
        QuarkusBuild.FAST_JAR,
        directory,
        List.of(
            "-Dways.store=" + store.url(),
            "-Dholdfast.config.prefix=" + prefix,
            "-Dholdfast.config.report=" + reports,
            "-Dholdfast.config.publish-schema=" + reports));
  }
}
