package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.UrgentListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Watches a key range, and signals when one of its keys may have been deleted. */
final class DeletionWatch implements UrgentListener {
  private final CompletableFuture<Void> deleted = new CompletableFuture<>();

  private DeletionWatch() {}

  /**
   * Starts the watch.
   *
   * @return a future that completes when a key was or may have been deleted after the revision, and
   *     fails if the watch fails. Cancelling or completing it closes the watch
   */
  static CompletableFuture<Void> start(Connection connection, KeyRange range, long afterRevision) {
    DeletionWatch listener = new DeletionWatch();
    WatchRequest request = WatchRequest.of(range).fromRevision(afterRevision + 1).ignoringPuts();
    try {
      Watch watch = connection.watch(request, listener);
      listener.deleted.whenComplete((done, failure) -> watch.close());
      if (watch.isClosed()) {
        // The watch was closed as soon as it was opened. If that is because the connection is
        // closing, the driver may never call the listener's onClosed, so call it here.
        listener.onClosed(Optional.empty());
      }
    } catch (HoldfastException refused) {
      listener.deleted.completeExceptionally(refused);
    }
    return listener.deleted;
  }

  @Override
  public void onEvents(WatchBatch batch) {
    deleted.complete(null);
  }

  @Override
  public void onResync(WatchResync resync) {
    deleted.complete(null);
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    deleted.completeExceptionally(
        cause.orElseGet(
            () -> new HoldfastException(ErrorState.CONNECTION_CLOSED, "the connection is closed")));
  }
}
