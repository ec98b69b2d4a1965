package io.holdfast.jdbc.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.h2.message.DbException;

/**
 * The store-side state of one JDBC connection: its driver connection, and the revision to read at.
 */
final class StoreSession {
  private static final Set<String> POSSIBLE_WHEN_CLOSED =
      Set.of("close", "isClosed", "isValid", "abort");

  private final Connection store;

  /** Serializes calls, because the engine and its tables are not thread-safe. */
  private final ReentrantLock turn = new ReentrantLock();

  private volatile Execution current;

  /**
   * The revision that all statements of the transaction read at; present only for repeatable reads.
   */
  private volatile Optional<Execution.Snapshot> transaction = Optional.empty();

  private volatile long networkTimeoutMillis;
  private volatile boolean closed;

  StoreSession(Connection store) {
    this.store = store;
  }

  Connection store() {
    return store;
  }

  /** Returns the statement execution for which H2 is currently reading rows. */
  Execution current() {
    return Objects.requireNonNull(current, "a table is read outside of a statement");
  }

  /**
   * Starts one execution of a statement. Under repeatable read, it reads at the transaction's
   * revision.
   */
  Execution begin(int queryTimeoutSeconds) {
    long limitNanos = TimeUnit.SECONDS.toNanos(queryTimeoutSeconds);
    long networkNanos = TimeUnit.MILLISECONDS.toNanos(networkTimeoutMillis);
    if (limitNanos == 0 || networkNanos > 0 && networkNanos < limitNanos) {
      limitNanos = networkNanos;
    }
    return new Execution(store, transaction.orElseGet(Execution.Snapshot::new), limitNanos);
  }

  /**
   * Runs an engine call under the session lock, with {@code execution} as the current execution.
   */
  <T> T on(Execution execution, Facade.Call<T> call) throws SQLException {
    turn.lock();
    Execution before = current;
    current = execution;
    try {
      execution.called();
      return call.run();
    } catch (SQLException failure) {
      throw SqlFailures.outOf(failure);
    } catch (DbException failure) {
      throw SqlFailures.outOf(failure.getSQLException());
    } finally {
      current = before;
      turn.unlock();
    }
  }

  /**
   * Starts a new transaction, whose statements read at a current revision.
   *
   * @param repeatable whether all statements until the next call read at the same revision
   */
  void newTransaction(boolean repeatable) {
    transaction = repeatable ? Optional.of(new Execution.Snapshot()) : Optional.empty();
  }

  long networkTimeoutMillis() {
    return networkTimeoutMillis;
  }

  void networkTimeoutMillis(long millis) {
    networkTimeoutMillis = millis;
  }

  /**
   * Checks that the store responds.
   *
   * @throws SQLException if it does not, or rejects the user's credentials
   */
  void ping(long timeoutMillis) throws SQLException {
    try {
      Execution execution =
          new Execution(
              store, new Execution.Snapshot(), TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
      execution.called();
      execution.await(
          store.async().range(RangeRequest.of(KeyRange.single("ping")).countOnly().limit(1)));
    } catch (HoldfastException refused) {
      // A permission error still proves that the store is reachable and the user is authenticated.
      if (refused.errorState() != ErrorState.PERMISSION_DENIED) {
        throw SqlFailures.of(refused);
      }
    } catch (DbException late) {
      throw late.getSQLException();
    }
  }

  /**
   * Throws if the connection is closed, except for methods such as {@code close} and {@code
   * isValid}.
   */
  void checkOpen(Method method) throws SQLException {
    if (closed && !POSSIBLE_WHEN_CLOSED.contains(method.getName())) {
      throw SqlFailures.closed();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Cancels the read in progress, and closes the connection to the store. */
  void close() {
    closed = true;
    Execution running = current;
    if (running != null) {
      running.cancel();
    }
    store.close();
  }
}
