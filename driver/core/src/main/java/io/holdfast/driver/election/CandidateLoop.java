package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.Threads;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The thread that campaigns repeatedly and runs the application's task while it is the leader.
 *
 * <p>Only this class interrupts the thread: when the candidacy is closed, or when the term ends
 * while the task runs. The loop therefore clears the interrupt flag after the task, and then checks
 * whether the candidacy is closed.
 */
final class CandidateLoop implements Candidacy {
  private static final System.Logger LOG = System.getLogger(CandidateLoop.class.getName());
  private static final long ROUND_MIN_SECONDS = 1;
  private static final int DOUBLINGS_MAX = 5;

  private final Election election;
  private final Connection connection;
  private final String proclamation;
  private final LeaderTask task;
  private final Thread thread;
  private final OpenRecipes recipes;
  private Optional<HeldTerm> current = Optional.empty();
  private Optional<Bytes> formerKey = Optional.empty();
  private boolean closing;
  private boolean warned;

  /** True during resignation, which must not be interrupted: its outcome would be unknown. */
  private boolean resigning;

  CandidateLoop(Election election, Connection connection, String proclamation, LeaderTask task) {
    this.election = election;
    this.connection = connection;
    this.proclamation = proclamation;
    this.task = task;
    this.recipes = OpenRecipes.of(connection);
    this.thread = new Thread(this::stand, "holdfast-election-" + election.name());
    this.thread.setDaemon(true);
  }

  void start() {
    recipes.add(this, this::close);
    thread.start();
  }

  private synchronized boolean isClosing() {
    return closing;
  }

  private void stand() {
    int failures = 0;
    while (!isClosing()) {
      long begunNanos = System.nanoTime();
      try {
        failures = round() ? 0 : failures + 1;
        if (isClosing()) {
          // Do not rely on close() to interrupt the sleep below. The thread's interrupt flag is
          // cleared after the leader's task ends, which may also clear an interrupt from close().
          return;
        }
        long pauseSeconds = ROUND_MIN_SECONDS << Math.min(failures, DOUBLINGS_MAX);
        long restNanos = begunNanos + TimeUnit.SECONDS.toNanos(pauseSeconds) - System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(restNanos);
      } catch (InterruptedException closed) {
        // Nothing to do: outside the leader's task only close() interrupts this thread, and the
        // loop condition checks for that next.
      } catch (HoldfastException connectionClosed) {
        return;
      }
    }
  }

  /** Campaigns once and runs the task during the term. Returns false if either failed. */
  private boolean round() throws InterruptedException {
    HeldTerm term;
    try {
      term = (HeldTerm) election.campaign(proclamation, formerKey);
    } catch (RuntimeException failed) {
      if (failed instanceof HoldfastException known
          && known.errorState() == ErrorState.CONNECTION_CLOSED) {
        throw known;
      }
      log(
          warned ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
          "failed to campaign and will retry",
          failed);
      warned = true;
      return false;
    }
    if (warned) {
      warned = false;
      log(System.Logger.Level.INFO, "has reached the store again, and leads", null);
    }
    formerKey = Optional.of(term.key());
    try {
      begin(term);
      if (term.isLeading()) {
        task.lead(term);
      }
      return true;
    } catch (Exception | Error failed) {
      boolean leading = term.isLeading();
      // An exception from a task that was interrupted because its term ended is not a failure.
      log(
          leading ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
          leading ? "resigns because its task failed" : "has ended its task",
          failed);
      return !leading;
    } finally {
      resign(term);
    }
  }

  private void begin(HeldTerm term) {
    synchronized (this) {
      current = Optional.of(term);
      if (closing) {
        term.stop(Term.End.RESIGNED);
      }
    }
    term.ended().thenRun(() -> interruptTaskOf(term));
  }

  private synchronized void interruptTaskOf(HeldTerm term) {
    if (current.isPresent() && current.get() == term) {
      thread.interrupt();
    }
  }

  private void resign(HeldTerm term) {
    synchronized (this) {
      current = Optional.empty();
      resigning = true;
      Thread.interrupted();
    }
    term.close();
    synchronized (this) {
      resigning = false;
    }
  }

  private void log(System.Logger.Level level, String what, Throwable failure) {
    LOG.log(level, "candidate " + proclamation + " of " + election.name() + " " + what, failure);
  }

  @Override
  public synchronized boolean isLeading() {
    return current.isPresent() && current.get().isLeading();
  }

  @Override
  public void close() {
    recipes.remove(this);
    synchronized (this) {
      closing = true;
      current.ifPresent(term -> term.stop(Term.End.RESIGNED));
      if (!resigning) {
        thread.interrupt();
      }
    }
    if (Thread.currentThread() == thread || !Threads.mayBlock(connection)) {
      return;
    }
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
