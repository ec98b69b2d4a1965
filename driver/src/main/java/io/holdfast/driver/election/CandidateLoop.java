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
 * The thread that stands for election and runs the application's task.
 *
 * <p>Interrupts come from here only: because of the closing, or, while the task runs, because the
 * term has ended. So the flag is cleared after the task, and the closing is looked up.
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

  /** While the key is given up; interrupting that would hide whether the store knows. */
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
          // Its interrupt may have been taken for the task's.
          return;
        }
        long pauseSeconds = ROUND_MIN_SECONDS << Math.min(failures, DOUBLINGS_MAX);
        long restNanos = begunNanos + TimeUnit.SECONDS.toNanos(pauseSeconds) - System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(restNanos);
      } catch (InterruptedException closed) {
        // Nothing else interrupts outside a task, and the loop looks.
      } catch (HoldfastException connectionClosed) {
        return;
      }
    }
  }

  /** One campaign and its term; says whether all went well. */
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
      // What a task throws when it is interrupted, because its term is over, is no failure.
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
