package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A loop that starts three instances whenever they exit, and sends requests to the ready ones. */
final class Supervisor {
  private static final Duration DRAIN = Duration.ofSeconds(2);

  private final List<Instance> instances;
  private final List<Integer> exitCodes = new ArrayList<>();

  /** Replaces the running instance, and waits until all three are ready. */
  Supervisor(Application application) {
    application.instance().stop();
    instances =
        List.of(application.instance(), application.addInstance(), application.addInstance());
    instances.forEach(Supervisor::start);
    instances.forEach(Instance::awaitReady);
  }

  private static void start(Instance instance) {
    List<String> options = new ArrayList<>(Instance.LONG_TIMEOUTS);
    options.add("-Dholdfast.config.restart=exit");
    options.add("-Dholdfast.config.restart-drain=" + DRAIN.toSeconds() + "s");
    options.add("-Dholdfast.config.on-failed-start=last-good");
    options.add("-Dholdfast.config.instance=supervised-" + instance.name());
    instance.startWith(options.toArray(String[]::new));
  }

  /** Supervises until the action has ended, and returns the exit codes in their order. */
  List<Integer> during(Runnable action) {
    exitCodes.clear();
    CompletableFuture<Void> done = CompletableFuture.runAsync(action);
    while (!done.isDone()) {
      instances.forEach(this::startIfExited);
      assertNotEquals(
          List.of(),
          instances.stream().filter(Supervisor::serves).toList(),
          "no instance is ready");
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
    done.join();
    return List.copyOf(exitCodes);
  }

  private void startIfExited(Instance instance) {
    if (!instance.isRunning()) {
      exitCodes.add(instance.awaitExit());
      assertTrue(
          instances.stream().allMatch(one -> one.equals(instance) || one.isReady()),
          "two instances are down");
      start(instance);
    }
  }

  /** An instance must serve for the drain time after it was last ready. */
  private static boolean serves(Instance instance) {
    long probedNanos = System.nanoTime();
    boolean ready = false;
    try {
      ready = instance.isReady();
      if (ready) {
        // A load balancer acts on an earlier probe.
        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        instance.get("/workers");
      }
    } catch (UncheckedIOException | AssertionError failed) {
      if (ready && System.nanoTime() - probedNanos < DRAIN.toNanos()) {
        throw failed;
      }
    }
    return ready;
  }

  List<String> responses(String path) {
    return instances.stream().map(one -> one.get(path)).toList();
  }
}
