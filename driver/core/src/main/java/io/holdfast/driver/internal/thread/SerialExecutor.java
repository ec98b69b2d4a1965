package io.holdfast.driver.internal.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks one after the other, in order, on whichever thread the pool has free. Takes next to no
 * memory while there is nothing to run: each of thousands of watches has one.
 */
public final class SerialExecutor implements Executor {
  /** A task and the one that waits behind it. */
  private static final class Queued {
    private final Runnable task;
    private Queued next;

    Queued(Runnable task) {
      this.task = task;
    }
  }

  private final Executor pool;
  private Queued first;
  private Queued last;
  private boolean running;

  public SerialExecutor(Executor pool) {
    this.pool = pool;
  }

  @Override
  public void execute(Runnable task) {
    if (!add(new Queued(task))) {
      return;
    }
    try {
      pool.execute(this::runOne);
    } catch (RejectedExecutionException closed) {
      // The connection is gone, and what would be told now is of no use to anybody.
      forget();
    }
  }

  /** Answers whether a thread has to be woken. */
  private synchronized boolean add(Queued added) {
    if (last == null) {
      first = added;
    } else {
      last.next = added;
    }
    last = added;
    boolean woken = running;
    running = true;
    return !woken;
  }

  private synchronized void forget() {
    running = false;
    first = null;
    last = null;
  }

  private void runOne() {
    Runnable task = next();
    while (task != null) {
      task.run();
      task = isIdle() || mayHandOver() ? null : next();
    }
  }

  /** Whether nothing is left to run, so that no thread has to wake for it. */
  private synchronized boolean isIdle() {
    running = first != null;
    return !running;
  }

  /** Takes the next task, or remembers that there is none. */
  private synchronized Runnable next() {
    Queued taken = first;
    running = taken != null;
    if (taken == null) {
      return null;
    }
    first = taken.next;
    if (first == null) {
      last = null;
    }
    return taken.task;
  }

  /**
   * Goes to the end of the pool's queue, so that others get their turn. A pool that was closed runs
   * what it has and takes no more: then the rest is run here.
   */
  private boolean mayHandOver() {
    try {
      pool.execute(this::runOne);
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }
}
