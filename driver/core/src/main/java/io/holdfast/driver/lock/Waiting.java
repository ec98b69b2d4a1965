package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A helper for waiting until a lock has been released. */
final class Waiting {
  private Waiting() {}

  /**
   * Blocks until a future completes, which is expected never to fail. Returns at once on a callback
   * thread of the connection, which must not block. If the thread is interrupted, returns early
   * with its interrupt status set.
   */
  static void forEnd(Connection connection, CompletableFuture<Void> end) {
    if (end.isDone() || !Threads.mayBlock(connection)) {
      return;
    }
    try {
      end.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException impossible) {
      throw Failures.thrown(impossible.getCause());
    }
  }
}
