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

/** Which threads may wait, and how to wait without one. */
public final class Threads {
  private Threads() {}

  /**
   * Refuses to block a thread that runs callbacks of this connection. An empty transaction sends
   * nothing, but is a blocking call like any other.
   */
  public static void checkMayBlock(Connection connection) {
    connection.inTransaction(nothing -> true);
  }

  /** Whether the present thread may wait for this connection. */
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
   * Waits for a result until the timeout has elapsed and the first attempt has ended.
   *
   * @param attempted opens when an attempt has not succeeded, or the result is complete
   * @throws TimeoutException also if the store turns out to be unreachable after the timeout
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

  /** Takes a step after a pause, on a thread of the JDK's: the step must not block. */
  public static void later(long millis, Runnable step) {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    // The thread of the JDK's timer may begin here, and would keep a redeployed application.
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(step);
    } finally {
      thread.setContextClassLoader(own);
    }
  }
}
