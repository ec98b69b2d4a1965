package io.holdfast.config.core.status;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A background thread that keeps keys in the store under a lease. It runs a periodic task every
 * second, and backs off after a failure. The lease methods may be called only from its tasks.
 */
public final class LeasedWriter implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("internal.LeasedWriter");
  private static final long TURN_MILLIS = 1000;
  private static final int TURNS_AFTER_FAILURE_MAX = 60;
  private static final long FAREWELL_MILLIS = 500;

  private final Connection connection;
  private final ScheduledThreadPoolExecutor executor;
  private volatile boolean urgent;

  // Accessed only by the background thread.
  private Optional<Lease> lease = Optional.empty();
  private int failures;
  private int turnsToSkip;

  /** Creates a writer, whose thread starts with the first task. */
  public LeasedWriter(Connection connection, String threadName) {
    this.connection = connection;
    this.executor =
        new ScheduledThreadPoolExecutor(
            1,
            work -> {
              Thread thread = new Thread(work, threadName);
              thread.setDaemon(true);
              thread.setContextClassLoader(LeasedWriter.class.getClassLoader());
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Runs a task once on the writer's thread, before any task that is scheduled later. */
  public void execute(Runnable task) {
    executor.execute(task);
  }

  /** Runs a task that may use the lease, and waits for it. Must not be called after closing. */
  public <T> T call(Supplier<T> task) {
    try {
      return CompletableFuture.supplyAsync(task, executor).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  /** Waits briefly for the tasks that were submitted so far. */
  public void flush() {
    new CompletableFuture<Boolean>()
        .completeAsync(() -> true, executor)
        .completeOnTimeout(false, FAREWELL_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /**
   * Runs a task every second until this writer is closed, and passes each failure to the listener.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The future can be ignored, because the task
  // handles its own failures.
  public void repeat(Duration delay, Runnable turn, Consumer<HoldfastException> listener) {
    executor.scheduleWithFixedDelay(
        () -> take(turn, listener), delay.toMillis(), TURN_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Runs a task that needs no store at a fixed rate, even during the backoff after a failure. */
  @SuppressWarnings("FutureReturnValueIgnored") // The task handles its own failures.
  void every(Duration period, Runnable task) {
    executor.scheduleAtFixedRate(task, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Runs the periodic task once now on the writer's thread, even during the backoff after a
   * failure.
   *
   * @param turn the periodic task, as given to {@link #repeat}
   * @param listener is called if the task fails
   */
  public void hurry(Runnable turn, Consumer<HoldfastException> listener) {
    executor.execute(
        () -> {
          turnsToSkip = 0;
          take(turn, listener);
        });
  }

  /**
   * While this is set, the periodic task is retried every second after a failure, without a
   * backoff.
   */
  public void setUrgent(boolean urgent) {
    this.urgent = urgent;
  }

  private void take(Runnable turn, Consumer<HoldfastException> listener) {
    if (turnsToSkip > 0 && !urgent) {
      turnsToSkip--;
      return;
    }
    try {
      turn.run();
      failures = 0;
      turnsToSkip = 0;
    } catch (HoldfastException failure) {
      if (!executor.isShutdown()) {
        listener.accept(failure);
      }
      failures++;
      turnsToSkip = Math.min(failures, TURNS_AFTER_FAILURE_MAX);
    }
  }

  /** Whether the keys that were written with the lease still exist. */
  public boolean hasLease() {
    return lease.filter(Lease::isAlive).isPresent();
  }

  /**
   * Stops renewing the lease and forgets it, without revoking it. Used when the lease can no longer
   * be used, for example because the store was replaced.
   */
  public void abandonLease() {
    lease.ifPresent(Lease::abandon);
    lease = Optional.empty();
  }

  /** Revokes the lease, which deletes its keys if the store is reachable. */
  public void revokeLease() {
    lease.ifPresent(Lease::revoke);
    lease = Optional.empty();
  }

  /** The ID of the lease, which is granted if there is none or it was lost. */
  public long leaseId() {
    if (!hasLease()) {
      PatientLeaseListener listener =
          (reason, deadline) ->
              LOG.log(System.Logger.Level.DEBUG, "a new lease is needed: {0}", reason);
      lease = Optional.of(connection.lease(Lease.DEFAULT_TTL, listener));
    }
    return lease.orElseThrow().id();
  }

  /** Revokes the lease if the store responds at once; otherwise it expires. */
  @Override
  public void close() {
    end(Lease::close);
  }

  /** Closes this writer, and leaves the keys until the lease expires. */
  public void abandon() {
    end(Lease::abandon);
  }

  private synchronized void end(Consumer<Lease> lastStep) {
    if (executor.isShutdown()) {
      return;
    }
    executor.execute(() -> lease.ifPresent(lastStep));
    executor.shutdown();
    try {
      executor.awaitTermination(FAREWELL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      executor.shutdownNow();
    }
  }
}
