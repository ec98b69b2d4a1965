package io.holdfast.scheduler;

import io.quarkus.scheduler.ScheduledExecution;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/** The executions that this instance is claiming or running. Thread-safe. */
final class ActiveExecutions {
  /** Weak, because no event reports the end of a job whose stage never completes. */
  private final Set<ScheduledExecution> active = Collections.newSetFromMap(new WeakHashMap<>());

  private boolean stopping;

  /** Returns false if the application is stopping. */
  synchronized boolean begin(ScheduledExecution execution) {
    if (!stopping) {
      active.add(execution);
    }
    return !stopping;
  }

  /** Returns whether the execution was active. */
  synchronized boolean end(ScheduledExecution execution) {
    notifyAll();
    return active.remove(execution);
  }

  synchronized void stop() {
    stopping = true;
  }

  /** Waits until all have ended, and returns the names of the jobs that have not. */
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
