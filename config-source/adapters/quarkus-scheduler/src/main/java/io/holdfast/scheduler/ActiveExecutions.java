package io.holdfast.scheduler;

import io.quarkus.scheduler.ScheduledExecution;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The executions of scheduled jobs that this instance is running, or is asking the store for the
 * right to run. Thread-safe.
 */
final class ActiveExecutions {
  /**
   * Held weakly, because no event reports the end of a job whose {@code CompletionStage} never
   * completes.
   */
  private final Set<ScheduledExecution> active = Collections.newSetFromMap(new WeakHashMap<>());

  private boolean stopping;

  /** Registers an execution, or returns false if the application is stopping. */
  synchronized boolean begin(ScheduledExecution execution) {
    if (!stopping) {
      active.add(execution);
    }
    return !stopping;
  }

  /** Unregisters an execution, and returns whether it was active. */
  synchronized boolean end(ScheduledExecution execution) {
    notifyAll();
    return active.remove(execution);
  }

  synchronized void stop() {
    stopping = true;
  }

  /**
   * Waits for all executions to end, and returns the names of the jobs still running at the
   * timeout.
   */
  synchronized List<String> awaitEnd(Duration timeout) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    try {
      while (!active.isEmpty() && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return active.stream().map(one -> one.getTrigger().getId()).distinct().sorted().toList();
  }
}
