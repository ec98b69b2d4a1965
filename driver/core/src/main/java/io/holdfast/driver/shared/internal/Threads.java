package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Helpers that check whether a thread may block, wait for results and schedule delayed work. */
public final class Threads {
  private Threads() {}

  /**
   * Throws if the current thread runs callbacks of this connection. It uses an empty transaction,
   * which sends nothing but is checked like any blocking call.
   */
  public static void checkMayBlock(Connection connection) {
    connection.inTransaction(nothing -> true);
  }

  /** Returns whether the current thread may make blocking calls on this connection. */
  public static boolean mayBlock(Connection connection) {
    try {
      checkMayBlock(connection);
      return true;
    } catch (HoldfastException refused) {
      if (refused.errorState() == ErrorState.BLOCKING_IN_CALLBACK) {
        return false;
      }
      throw refused;
    }
  }

  /**
   * Waits up to {@code timeout} for an asynchronous result, such as an acquired lock. If the first
   * attempt to get it is still in progress by then, also waits for that attempt. Even a zero
   * timeout thus gets a lock that is free.
   *
   * @param attempted a latch that opens when the first attempt has failed or has to wait, or when
   *     the result is complete
   * @throws TimeoutException if there is no result in time, or if the first attempt fails after the
   *     timeout with a transient error, such as an unreachable store
   */
  public static <T> T awaitAttempt(
      CompletableFuture<T> result, CountDownLatch attempted, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return result.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException late) {
      attempted.await();
      try {
        return result.get(0, TimeUnit.NANOSECONDS);
      } catch (ExecutionException failed) {
        if (Failures.known(failed.getCause()).isTransient()) {
          throw late;
        }
        throw failed;
      }
    }
  }

  /** Runs a task after a delay, on the JDK's shared timer thread. The task must not block. */
  public static void later(long millis, Runnable step) {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    // This call may create the JDK's timer thread, which must not retain the application's class
    // loader.
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(step);
    } finally {
      thread.setContextClassLoader(own);
    }
  }
}
