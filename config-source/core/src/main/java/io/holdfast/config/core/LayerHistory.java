package io.holdfast.config.core;

import io.holdfast.config.core.keys.Retention;
import io.holdfast.config.core.keys.Retention.Past;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Searches the history of a store for evidence that a layer's keys were deleted, and not lost. */
record LayerHistory(Connection connection, Retention retention, String layer) {

  /**
   * Checks the store's history for keys of this layer. It is called when a new listing has none of
   * the keys that the application knew, to tell a deletion from a loss of data.
   */
  CompletableFuture<Past> before(WatchResync listing) {
    return retention.isEmptyIn(listing.keyValues(), layer)
        ? beforeEmptyAt(listing.revision())
        : whenLastSeen();
  }

  /**
   * Checks whether the store had keys in this layer at the last revision that the application saw.
   */
  private CompletableFuture<Past> whenLastSeen() {
    return at(retention.revision());
  }

  /**
   * Checks whether a layer that is empty at the revision {@code listed} had keys earlier in this
   * store's history. If so, they were deleted on purpose, and not lost in a restore.
   *
   * <p>It first reads the layer at the last revision that the application saw. A restored store may
   * not have that revision. So if no keys are found, it reads the revision that created the keys
   * or, if that is compacted, the oldest readable one.
   */
  private CompletableFuture<Past> beforeEmptyAt(long listed) {
    long created = Math.max(1, retention.firstCreationIn(layer));
    return whenLastSeen()
        .thenCompose(
            past ->
                past == Past.HAD_KEYS || created >= listed
                    ? CompletableFuture.completedFuture(past)
                    : earliest(created, listed)
                        .thenApply(earlier -> earlier == Past.HAD_KEYS ? earlier : past));
  }

  private CompletableFuture<Past> earliest(long from, long listed) {
    return at(from)
        .thenCompose(
            past ->
                past == Past.COMPACTED
                    ? bisect(from, listed, Past.HAD_NONE)
                    : CompletableFuture.completedFuture(past));
  }

  /**
   * Returns whether the layer had keys at the oldest revision that is not compacted. That revision
   * is found by bisection, because the store does not tell a reader where its history begins. The
   * search ends early if it finds keys.
   *
   * @param compacted a revision that is known to be compacted
   * @param readable a later revision that is known to be readable
   * @param atReadable whether the layer had keys at that later revision
   */
  private CompletableFuture<Past> bisect(long compacted, long readable, Past atReadable) {
    long middle = compacted + (readable - compacted) / 2;
    if (middle == compacted || atReadable == Past.HAD_KEYS) {
      return CompletableFuture.completedFuture(atReadable);
    }
    return at(middle)
        .thenCompose(
            past ->
                past == Past.COMPACTED
                    ? bisect(middle, readable, atReadable)
                    : bisect(compacted, middle, past));
  }

  private CompletableFuture<Past> at(long revision) {
    AtomicBoolean hadKeys = new AtomicBoolean();
    RangeRequest request =
        RangeRequest.of(KeyRange.prefix(layer))
            .atRevision(revision)
            .keysOnly()
            .consistency(Consistency.LINEARIZABLE);
    return connection
        .async()
        .forEachPage(
            request,
            page -> hadKeys.compareAndSet(false, page.stream().anyMatch(retention::isContent)))
        .thenApply(read -> hadKeys.get() ? Past.HAD_KEYS : Past.HAD_NONE)
        .exceptionally(
            failure ->
                switch (Failures.known(failure).errorState()) {
                  case FUTURE_REVISION -> Past.HAD_NONE;
                  case COMPACTED -> Past.COMPACTED;
                  default -> throw Failures.known(failure);
                })
        .toCompletableFuture();
  }
}
