package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks for the verdicts of the application's schema, of the instance and of a rollout. */
abstract class WithVerdicts extends WithStore {
  static final Plan ONE_INSTANCE = new Plan("1,100%", Duration.ofHours(1), TIMEOUT);
  private final Rollouts rollouts = Administration.of(STORE).rollouts();

  String schemas() {
    return STORE
        .range(KeyRange.prefix("holdfast/schemas/config/" + name + "/"))
        .keyValues()
        .stream()
        .map(one -> one.value().asUtf8())
        .collect(Collectors.joining());
  }

  void awaitSchema() {
    await(() -> !schemas().isEmpty());
  }

  /** Checks a write of {@code name=value}, or the deletion of {@code name}. */
  boolean isRefused(String change) {
    String[] parts = ("config/" + name + "/" + change).split("=", 2);
    Operation write =
        parts.length == 2
            ? PutRequest.of(parts[0], parts[1])
            : DeleteRequest.of(KeyRange.single(parts[0]));
    return !Administration.of(STORE).schemas().check(List.of(write)).isValid();
  }

  /** Writes a value, and deletes it again. */
  boolean isRejected(String change) {
    change(change);
    boolean rejected = !config().rejected().isEmpty();
    change(change.split("=", 2)[0]);
    return rejected;
  }

  static void assertEach(Predicate<String> verdict, String... changes) {
    assertEquals(List.of(), Stream.of(changes).filter(verdict.negate()).toList());
  }

  void rollOut(Plan plan, String property, String value) {
    await(() -> report().contains("\"id\":"));
    String layer = "config/" + name + "/";
    rollouts.create(Draft.of(name, layer, "", KeyChange.put(layer + property, value)));
    rollouts.start(name, plan);
  }

  Rollout rollout() {
    return rollouts.get(name).orElseThrow();
  }

  void assertRolledBack(String cause) {
    await(() -> !rollout().state().isActive());
    String reason = rollout().run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains(cause), reason);
  }
}
