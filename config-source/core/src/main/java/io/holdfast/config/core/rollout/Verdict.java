package io.holdfast.config.core.rollout;

import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.rollout.Evidence;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a rollout's changes (the overlay) have harmed the application, by comparing its
 * rejected values and health checks with those from before. The first failure is final. Not
 * thread-safe.
 */
final class Verdict {
  private static final int NAMES_MAX = 5;

  private final Map<String, String> rejectedBefore;
  private final Set<ReadinessCheck> wereUp = new HashSet<>();
  private Optional<String> failure = Optional.empty();

  /**
   * Creates a verdict that has no failure yet, and records the application's state before the
   * rollout's changes for comparison.
   *
   * @param before the values that were rejected before the rollout
   * @param baseline the result of each health check before the rollout: its problem, or empty if it
   *     was up
   * @param changed the keys and properties that the rollout has changed
   */
  Verdict(Outcome before, Map<ReadinessCheck, Optional<String>> baseline, Set<String> changed) {
    this.rejectedBefore = new HashMap<>(before.rejected());
    // Rejections from before the rollout do not fail it. Remove those of the properties that the
    // rollout changes, so that a new value that is rejected for the same reason does fail it. An
    // entry may be named "flags (partly applied)", for example, so also compare its first word.
    rejectedBefore
        .keySet()
        .removeIf(target -> changed.contains(target) || changed.contains(target.split(" ", 2)[0]));
    checked(baseline);
  }

  /** Fails if the application rejects a value that it did not reject before. */
  void applied(Outcome outcome) {
    rejectedBefore.entrySet().retainAll(outcome.rejected().entrySet());
    outcome.published().entrySet().stream()
        .filter(rejection -> !rejectedBefore.containsKey(rejection.getKey()))
        .findFirst()
        .ifPresent(one -> fail("the application rejected " + one.getKey() + ": " + one.getValue()));
  }

  /** Fails if a changed property is rejected, fixed at build time, or read only at startup. */
  void examined(List<Evidence> evidence) {
    failFor(evidence, Evidence.State.REJECTED, "the application rejected %s");
    failFor(
        evidence,
        Evidence.State.BUILD_TIME,
        "fixed at build time: %s; build the application with the new value");
    failFor(
        evidence,
        Evidence.State.STARTUP,
        "a restart is required for %s, so a running instance cannot apply the change; start the"
            + " rollout with --restart. "
            + Evidence.RESTART_SETTINGS);
  }

  private void failFor(List<Evidence> evidence, Evidence.State state, String reason) {
    List<String> names =
        evidence.stream()
            .filter(one -> one.state() == state)
            .limit(NAMES_MAX)
            .map(Evidence::property)
            .toList();
    if (!names.isEmpty()) {
      fail(reason.formatted(String.join(", ", names)));
    }
  }

  /**
   * Records the results of running the health checks, and fails the rollout if a check that was up
   * before is now down.
   *
   * @param problems the problem of each check; empty if it is up
   */
  void checked(Map<ReadinessCheck, Optional<String>> problems) {
    problems.forEach(
        (check, problem) -> {
          if (problem.isEmpty()) {
            wereUp.add(check);
          } else if (wereUp.contains(check)) {
            fail(problem.get());
          }
        });
  }

  void fail(String reason) {
    failure = failure.or(() -> Optional.of(reason));
  }

  Optional<String> failure() {
    return failure;
  }
}
