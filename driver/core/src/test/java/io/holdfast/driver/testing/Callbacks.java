package io.holdfast.driver.testing;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs something where the driver runs callbacks. What is added to a stage that is complete already
 * runs on the test's own thread, and on a busy machine any stage may be.
 */
public final class Callbacks {
  private static final long PATIENCE_SECONDS = 60;

  private Callbacks() {}

  /** What the work returns, which must not throw. */
  public static <T> T run(Connection connection, Supplier<T> work) throws Exception {
    CompletableFuture<T> result = new CompletableFuture<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onEvents(WatchBatch batch) {
            // Only the beginning matters.
          }

          @Override
          public void onResync(WatchResync resync) {
            // Only the beginning matters.
          }

          @Override
          public void onConnected(String endpoint) {
            if (!result.isDone()) {
              result.complete(work.get());
            }
          }
        };
    try (var watch = connection.watch(WatchRequest.of(KeyRange.single("nobody's")), listener)) {
      return result.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
