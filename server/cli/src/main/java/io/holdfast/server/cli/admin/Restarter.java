package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollout.Health;
import io.holdfast.driver.rollout.Rollout.Instance;
import io.holdfast.formats.rollout.RestartOrder;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Restarts application instances one at a time, so that they start with a rollout's change, or
 * without it after a rollback. A restarted instance is recognized by its new ID. Its name is of no
 * use for that: a pod comes back under a new name, while a machine keeps its old one.
 */
final class Restarter {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  /** Gives access to the rollout's status in the store, and to the clock. */
  interface Store {
    /** Waits briefly, and returns the current status. */
    Rollout next();

    void abort(String reason);

    long nanoTime();
  }

  private final Store store;
  private final Function<String, CompletableFuture<Integer>> command;
  private final Duration timeout;
  private final Consumer<String> log;

  /**
   * The canaries by ID: the instances that started with the change. They are remembered here
   * because, after a rollback, the status omits those that crashed or hung early in startup.
   */
  private final Map<String, Instance> canaries = new LinkedHashMap<>();

  private final Rollout first;
  private Rollout rollout;

  /**
   * The IDs of the instances seen before the latest restart began. Any other ID is a new instance.
   */
  private final Set<String> known = new HashSet<>();

  private Optional<Instance> restarting = Optional.empty();
  private int futileRestarts;

  /**
   * Creates a restarter.
   *
   * @param command starts the restart command for a host, and returns its future exit code
   * @param timeout the value of {@code --start-timeout}; zero selects the default
   */
  Restarter(
      Store store,
      Function<String, CompletableFuture<Integer>> command,
      Duration timeout,
      Consumer<String> log) {
    this.store = store;
    this.command = command;
    this.timeout = timeout.isZero() ? DEFAULT_TIMEOUT : timeout;
    this.log = log;
    this.first = store.next();
    this.rollout = first;
  }

  /**
   * Restarts instances until the rollout has ended, and returns it. Fails if some still need a
   * restart.
   */
  Rollout run() {
    try {
      runStages();
    } catch (CommandFailure failure) {
      if (!isSameRun() || rollout.state() == Rollout.State.COMPLETED) {
        throw failure.withOutcome(RolloutAnswers.summary(rollout) + ".");
      }
      log.accept(failure.getMessage() + ". " + failure.remedy());
      store.abort(failure.getMessage());
      poll();
    }
    if (rollout.state() == Rollout.State.ROLLED_BACK) {
      try {
        restartCanaries();
      } catch (CommandFailure failure) {
        String left =
            canaries.values().stream().map(Instance::name).collect(Collectors.joining(", "));
        throw failure.withOutcome(
            RolloutAnswers.summary(rollout)
                + (left.isEmpty() ? "." : ". Restart these instances yourself: " + left + "."));
      }
    }
    return rollout;
  }

  private void runStages() {
    while (rollout.state().isActive()) {
      InstanceHosts.checkComplete(rollout);
      Optional<Instance> next = candidate();
      if (next.isEmpty()) {
        poll();
      } else if (InstanceHosts.isShared(rollout, next.get())) {
        awaitAlone(next.get());
      } else if (futileRestarts >= RestartOrder.FUTILE_MAX) {
        throw CommandFailure.failed(
            futileRestarts + " replacements in a row started without the change",
            "Check their logs, and that they match the stage.");
      } else {
        restart(next.get());
        futileRestarts =
            hasNewCanary() || rollout.state() == Rollout.State.PAUSED ? 0 : futileRestarts + 1;
      }
    }
  }

  /**
   * Returns the next instance to restart. Returns empty if the current stage needs no further
   * instance, or if one that already has the change is not healthy. Instances that started during
   * the rollout are picked last.
   */
  private Optional<Instance> candidate() {
    List<Instance> running = InstanceHosts.running(rollout);
    if (running.stream().filter(one -> one.health() == Health.HEALTHY).count() < chosen()) {
      return Optional.empty();
    }
    List<Instance> wanted =
        running.stream()
            .filter(one -> one.health() == Health.WAITING)
            .filter(one -> rollout.findings().restartCandidates().names().contains(one.name()))
            .toList();
    return order(rollout).next(wanted, one -> !runs(first, one));
  }

  private void restartCanaries() {
    if (restarting.isPresent()
        && !runs(rollout, restarting.get())
        && !isReplaced(restarting.get())
        && !hasNewCanary()) {
      throw CommandFailure.failed(
          restarting.get().name() + " has stopped and has no replacement",
          "Start it before you restart any other instance.");
    }
    while (!canaries.isEmpty()) {
      InstanceHosts.checkComplete(rollout);
      Instance next = order(rollout).next(canaries.values(), one -> false).orElseThrow();
      if (order(rollout).serves(next)) {
        awaitStarts();
      }
      awaitAlone(next);
      boolean cameBack =
          !runs(rollout, next)
              && InstanceHosts.running(rollout).stream()
                  .anyMatch(one -> InstanceHosts.of(one).equals(InstanceHosts.of(next)));
      if (!cameBack) {
        restart(next);
      }
      canaries.remove(id(next));
    }
  }

  private static RestartOrder<Instance> order(Rollout status) {
    return new RestartOrder<>(status.instances(), Restarter::id, Restarter::condition);
  }

  /**
   * Maps an instance's rollout health to its readiness. An instance that does not have the change
   * yet ({@code WAITING}) runs no readiness checks, and is assumed to be ready.
   */
  private static RestartOrder.Condition condition(Instance instance) {
    return switch (instance.health()) {
      case HEALTHY, WAITING -> RestartOrder.Condition.READY;
      case PENDING -> RestartOrder.Condition.STARTING;
      case NOT_READY, FAILED -> RestartOrder.Condition.NOT_READY;
      case INELIGIBLE -> RestartOrder.Condition.STOPPING;
    };
  }

  /**
   * Waits until no instance is still starting. The platform, such as Kubernetes, may itself have
   * restarted one that crashed with the rollout's change.
   */
  private void awaitStarts() {
    long sinceNanos = store.nanoTime();
    while (stillStarting().isPresent() && !isOverdue(sinceNanos)) {
      poll();
    }
    requireStarted();
  }

  private Optional<Instance> stillStarting() {
    return order(rollout).awaitedStart(canaries.keySet());
  }

  private void requireStarted() {
    Optional<Instance> late = stillStarting();
    if (late.isPresent()) {
      throw CommandFailure.failed(
          late.get().name() + " is still starting after " + timeout.toSeconds() + " s",
          "Check its log, or raise --start-timeout.");
    }
  }

  /**
   * Waits until no other instance reports the same host as this one. After a crash, the old and the
   * new process are both listed until the old one's lease expires.
   */
  private void awaitAlone(Instance instance) {
    long sinceNanos = store.nanoTime();
    while (InstanceHosts.isShared(rollout, instance)) {
      if (isOverdue(sinceNanos)) {
        throw InstanceHosts.shared(instance);
      }
      poll();
    }
  }

  private void restart(Instance instance) {
    String host = InstanceHosts.checked(instance);
    rollout.instances().forEach(one -> known.add(id(one)));
    known.addAll(canaries.keySet());
    restarting = Optional.of(instance);
    log.accept("restarting " + host + (rollout.state().isActive() ? "" : " to roll it back"));
    runCommand(host);
    long sinceNanos = store.nanoTime();
    while (!isOver(instance)) {
      // Do not time out while an instance is starting with the rollout's change, because the leader
      // enforces its own timeout for that.
      boolean starting =
          rollout.state().isActive()
              && rollout.instances().stream().anyMatch(one -> one.health() == Health.PENDING);
      if (!starting && isOverdue(sinceNanos)) {
        requireStarted();
        throw CommandFailure.failed(
            host
                + (runs(rollout, instance) ? " still runs " : " has no replacement ")
                + timeout.toSeconds()
                + " s after the restart command",
            "Check that the command restarts it, or raise --start-timeout.");
      }
      poll();
    }
    restarting = Optional.empty();
  }

  /**
   * Runs the restart command, and keeps polling the rollout's status until it exits. Otherwise an
   * instance that starts with the change and crashes while the command still runs would be missed.
   */
  private void runCommand(String host) {
    long sinceNanos = store.nanoTime();
    CompletableFuture<Integer> exit = command.apply(host);
    while (!exit.isDone()) {
      if (isOverdue(sinceNanos) && exit.cancel(true)) {
        throw CommandFailure.failed(
            "the restart command for " + host + " was killed after " + timeout.toSeconds() + " s",
            "Check why it hangs, or raise --start-timeout.");
      }
      poll();
    }
    poll();
    if (exit.join() != 0) {
      throw CommandFailure.failed(
          "the restart command for " + host + " exited with code " + exit.join(),
          "Check --restart-with, and your permission to run it.");
    }
  }

  private boolean isOver(Instance restarted) {
    return (rollout.state() == Rollout.State.ROLLED_BACK && hasNewCanary())
        || isReplaced(restarted);
  }

  private boolean isReplaced(Instance restarted) {
    return order(rollout).replacement(id(restarted), known).isPresent();
  }

  private boolean hasNewCanary() {
    return !known.containsAll(canaries.keySet());
  }

  private void poll() {
    rollout = store.next();
    if (!isSameRun()) {
      throw CommandFailure.failed(
          first.name() + " was replaced or started again", "See holdfast rollout list.");
    }
    List<Instance> running = InstanceHosts.running(rollout);
    if (rollout.state().isActive()) {
      List<Instance> selected =
          running.stream().filter(one -> one.health() != Health.WAITING).toList();
      if (selected.size() == chosen()) {
        // Every instance that the rollout has selected is running, so none has crashed. Forget the
        // instances remembered so far: any that is no longer listed has shut down normally.
        canaries.clear();
      }
      selected.forEach(one -> canaries.put(id(one), one));
    } else {
      // Remember the instances that the status lists as still needing a restart. Skip those that
      // share a host: the status lists only names, which do not tell such instances apart.
      running.stream()
          .filter(one -> rollout.findings().stillRunning().names().contains(one.name()))
          .filter(one -> !InstanceHosts.isShared(rollout, one))
          .forEach(one -> canaries.putIfAbsent(id(one), one));
    }
  }

  private boolean isSameRun() {
    return rollout.run().map(Rollout.Run::started).equals(first.run().map(Rollout.Run::started));
  }

  private int chosen() {
    return rollout.run().orElseThrow().chosen();
  }

  private boolean isOverdue(long sinceNanos) {
    return store.nanoTime() - sinceNanos >= timeout.toNanos();
  }

  private static boolean runs(Rollout status, Instance instance) {
    return order(status).runs(id(instance));
  }

  private static String id(Instance instance) {
    return instance.id().orElse("");
  }
}
