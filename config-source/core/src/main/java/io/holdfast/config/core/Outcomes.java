package io.holdfast.config.core;

import io.holdfast.config.core.status.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Combines the outcomes (rejected values, required restarts) of all {@link ChangeApplier}s that
 * update one application from the same store. Thread-safe.
 */
final class Outcomes {
  private final Map<Object, Outcome> byPart = new HashMap<>();
  private final ObjLongConsumer<Outcome> report;
  private volatile Outcome combined = Outcome.APPLIED;

  /**
   * Creates an instance that has no outcomes yet.
   *
   * @param report called after each configuration change with the combined outcome, and with the
   *     store revision from before that change
   */
  Outcomes(ObjLongConsumer<Outcome> report) {
    this.report = report;
  }

  /**
   * Replaces the outcome of the {@link ChangeApplier} that {@code part} identifies, and reports the
   * combined outcome. {@code revisionBefore} is the store revision before the change.
   */
  synchronized void put(Object part, Outcome outcome, long revisionBefore) {
    byPart.put(part, outcome);
    byPart.values().removeIf(Outcome.APPLIED::equals);
    combined = byPart.values().stream().reduce(Outcome::and).orElse(Outcome.APPLIED);
    report.accept(combined, revisionBefore);
  }

  Outcome combined() {
    return combined;
  }
}
