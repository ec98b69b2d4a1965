package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.shared.internal.Failures;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLWarning;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One execution of a statement, until its last row is read. All its reads use the same revision,
 * and end early if it is cancelled or times out.
 *
 * <p>Used by one thread at a time; only {@link #cancel} may be called from other threads.
 */
final class Execution {
  /** A revision that is fixed by the first read. */
  static final class Snapshot {
    private long revision;
  }

  private final Connection store;
  private final Snapshot snapshot;
  private final long limitNanos;
  private SQLWarning warnings;
  private long startNanos;
  private boolean cancelled;
  private CompletableFuture<?> awaited;

  /**
   * Starts an execution.
   *
   * @param snapshot shared by all executions that must see the same revision
   * @param limitNanos the timeout for each JDBC call of the application; 0 for no limit
   */
  Execution(Connection store, Snapshot snapshot, long limitNanos) {
    this.store = store;
    this.snapshot = snapshot;
    this.limitNanos = limitNanos;
  }

  /** Restarts the timeout at the beginning of a JDBC call, such as one for the next row. */
  void called() {
    startNanos = System.nanoTime();
  }

  /** Reads at this execution's revision, overriding that of the request. */
  RangeResult read(RangeRequest request) {
    try {
      RangeResult result = await(store.async().range(request.atRevision(snapshot.revision)));
      if (snapshot.revision == 0) {
        snapshot.revision = result.revision();
      }
      return result;
    } catch (HoldfastException refused) {
      throw SqlFailures.through(SqlFailures.of(refused));
    }
  }

  /**
   * Returns the revision that this statement reads at. If nothing has been read yet, it sends a
   * count request for {@code key}, and the response determines the revision.
   */
  long revision(Bytes key) {
    if (snapshot.revision == 0) {
      read(RangeRequest.of(KeyRange.single(key)).countOnly());
    }
    return snapshot.revision;
  }

  Connection store() {
    return store;
  }

  /**
   * Waits for a response from the store.
   *
   * @throws HoldfastException if the store rejects the request
   */
  <T> T await(CompletionStage<T> answer) {
    CompletableFuture<T> waiting = answer.thenApply(same -> same).toCompletableFuture();
    begin(waiting);
    try {
      return limitNanos == 0
          ? waiting.get()
          : waiting.get(startNanos + limitNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    } catch (CancellationException byAnotherThread) {
      throw SqlFailures.through(wasCancelled());
    } catch (TimeoutException late) {
      throw SqlFailures.through(
          new SQLTimeoutException(
              "the store did not respond within the timeout of " + limitNanos / 1_000_000 + " ms",
              ErrorState.TIMED_OUT.code(),
              late));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new HoldfastException(ErrorState.TIMED_OUT, "interrupted while waiting for the store");
    } finally {
      end();
    }
  }

  private synchronized void begin(CompletableFuture<?> waiting) {
    if (cancelled) {
      throw SqlFailures.through(wasCancelled());
    }
    awaited = waiting;
  }

  private synchronized void end() {
    awaited = null;
  }

  /** Cancels the read in progress, and makes later reads fail. */
  synchronized void cancel() {
    cancelled = true;
    if (awaited != null) {
      awaited.cancel(false);
    }
  }

  private static SQLException wasCancelled() {
    return new SQLException("the statement was cancelled", ErrorState.TIMED_OUT.code());
  }

  void warn(String reason) {
    SQLWarning warning = new SQLWarning(reason, "01000");
    if (warnings == null) {
      warnings = warning;
    } else {
      warnings.setNextWarning(warning);
    }
  }

  /** Returns the warnings of this execution, or null. */
  SQLWarning warnings() {
    return warnings;
  }

  void clearWarnings() {
    warnings = null;
  }
}
