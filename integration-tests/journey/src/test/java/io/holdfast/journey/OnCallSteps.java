package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;

/** What olga, a member of both on-call roles, does in {@link JourneyIT}. */
record OnCallSteps(Journey journey) {
  private static final String REASON = "Requests are slow";

  /** Undoes the rollout that had just completed at that time. Only the check knows its name. */
  void undo(Instant time, String rollout, Supervisor supervisor) {
    assertEquals(
        List.of(75, 75, 75),
        supervisor.during(
            () -> {
              visit(time);
              journey.editor.run("holdfast rollout status --wait revert-" + rollout);
            }));
    String activity = journey.editor.run("holdfast activity --since " + time);
    assertTrue(
        activity.contains("approval skipped by olga") && activity.contains(REASON), activity);
  }

  private void visit(Instant time) {
    try {
      journey.visit("on-call", Journey.PASSWORD, time.toString(), REASON);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
