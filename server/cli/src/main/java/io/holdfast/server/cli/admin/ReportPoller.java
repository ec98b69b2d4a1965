package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Waits until the instances report that they have the values of a completed rollout. */
final class ReportPoller {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SILENT_WAIT = Duration.ofSeconds(3);
  private static final int NAMES_MAX = 10;

  private ReportPoller() {}

  /**
   * The end of a wait.
   *
   * @param rollout its last status, which shows whether instances need a restart
   * @param problems says which instances have not confirmed the values, and which values have not
   *     taken effect
   */
  record Result(Rollout rollout, List<String> problems) {}

  /**
   * Polls a completed rollout until all instances have reported the new values, or the timeout
   * passes.
   */
  static Result await(StoreOptions store, Rollouts all, Rollout done) {
    RolloutPoller poller = new RolloutPoller(store, all, done);
    long startNanos = poller.nanoTime();
    Rollout rollout = done;
    boolean announced = false;
    List<String> problems = new ArrayList<>();
    while (true) {
      Rollout before = rollout;
      rollout = poller.next();
      departures(before, rollout).ifPresent(problems::add);
      long waitedNanos = poller.nanoTime() - startNanos;
      if (rollout.findings().unconfirmed() == 0 || waitedNanos >= TIMEOUT.toNanos()) {
        unconfirmed(rollout).ifPresent(problems::add);
        problems.addAll(rollout.status().problems());
        return new Result(rollout, problems);
      }
      if (!announced && waitedNanos > SILENT_WAIT.toNanos()) {
        announced = true;
        store.complain(
            done.name() + ": the values are stored; waiting for the instances to report them");
      }
    }
  }

  /** Says how many instances have not reported by the end of the wait; empty if all have. */
  private static Optional<String> unconfirmed(Rollout done) {
    return Optional.of(done.findings().unconfirmed())
        .filter(count -> count > 0)
        .map(
            count ->
                "%s not applied them within %d s"
                    .formatted(
                        count == 1 ? "1 instance has" : count + " instances have",
                        TIMEOUT.toSeconds()));
  }

  /**
   * Describes the instances whose reports disappeared between two polls, if that has reduced the
   * number of missing confirmations. The store no longer counts an instance once its lease has
   * expired, although it may be frozen or disconnected rather than stopped.
   */
  private static Optional<String> departures(Rollout before, Rollout after) {
    if (after.findings().unconfirmed() >= before.findings().unconfirmed()
        || after.instanceCount() >= before.instanceCount()) {
      return Optional.empty();
    }
    Set<String> present =
        after.instances().stream().map(Rollout.Instance::name).collect(Collectors.toSet());
    List<String> names =
        before.instances().stream()
            .map(Rollout.Instance::name)
            .filter(name -> !present.contains(name))
            .limit(NAMES_MAX)
            .toList();
    // The store lists a limited number of instances, and does not name those of other teams.
    int count = Math.max(names.size(), before.instanceCount() - after.instanceCount());
    String counted = count == 1 ? "1 instance" : count + " instances";
    return Optional.of(
        (names.size() == count ? String.join(", ", names) : counted)
            + " stopped reporting, and may still run with the earlier values");
  }
}
