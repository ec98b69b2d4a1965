package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Lease;
import java.time.Duration;

/**
 * A factory for distributed locks. Thread-safe; one instance per application is enough.
 *
 * <p>Each holder or waiter has a key with its own lease. A process that dies or cannot reach the
 * store therefore loses its locks within the time to live (TTL), and threads that share an instance
 * exclude each other just as processes do.
 *
 * <p>A lock is identified by its name, its kind and the connection's namespace. Locks use the same
 * keys as the mutex of etcd's Go client and {@code etcdctl lock}, and read-write locks the same as
 * etcd's recipe, so they interoperate.
 */
public interface Locks extends AutoCloseable {
  /** Creates locks that expire {@link Lease#DEFAULT_TTL} after their process dies. */
  static Locks of(Connection connection) {
    return of(connection, Lease.DEFAULT_TTL);
  }

  /**
   * Creates locks that expire {@code ttl} after their process dies.
   *
   * @param connection stays open when the locks are closed
   * @param ttl from 1 second to 1 day, in whole seconds. Locks survive a process pause or a store
   *     outage that is shorter than two thirds of it
   */
  static Locks of(Connection connection, Duration ttl) {
    return new LeasedLocks(connection, ttl);
  }

  /**
   * Creates locks for tests, which need no store and exclude only the users of the returned object.
   * They are never lost, and {@link Hold#guard} is not supported.
   */
  static Locks inMemory() {
    return new InMemoryLocks();
  }

  /** Returns the exclusive lock with this name. Does not contact the store. */
  StoreLock lock(String name);

  /** Returns the read-write lock with this name. Does not contact the store. */
  StoreReadWriteLock readWriteLock(String name);

  /**
   * Returns the semaphore with this name. Does not contact the store.
   *
   * <p>All users of a semaphore must specify the same number of permits. Acquiring fails with state
   * {@code 55000} if current holders or waiters use a different number. The number can change while
   * there are none.
   *
   * @param permits the maximum number of concurrent holders; at least one
   */
  StoreSemaphore semaphore(String name, int permits);

  /**
   * Releases all locks and cancels all waits. Waits for the store's response, except on a callback
   * thread. Waiting threads fail with state {@code 08003}. Idempotent.
   */
  @Override
  void close();
}
