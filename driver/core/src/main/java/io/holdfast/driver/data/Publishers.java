package io.holdfast.driver.data;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeRequest.SortOrder;
import io.holdfast.driver.RangeRequest.SortTarget;
import io.holdfast.driver.WatchRequest;
import java.util.Objects;
import java.util.concurrent.Flow;

/**
 * Adapts watches and large ranges to {@link Flow} publishers, for Reactive Streams libraries.
 *
 * <p>Each subscriber has its own watch or read, which starts on its first demand. At most one batch
 * is fetched beyond the demand. Signals are delivered serially, either on the requesting thread or
 * on the connection's callback threads, where blocking calls to it are rejected. If a subscriber
 * throws an exception, its subscription is cancelled.
 */
public final class Publishers {
  private Publishers() {}

  /**
   * Publishes the notifications of a watch. The stream fails as described for {@link
   * io.holdfast.driver.WatchListener#onClosed}, and completes only when the connection is closed.
   *
   * <p>If a subscriber falls behind, its watch is closed after one excess batch, and resumes from
   * there on new demand. If that history has been compacted, it receives a {@link
   * WatchNotice.Resync} that is not {@link io.holdfast.driver.WatchResync#complete()} instead.
   * {@link WatchNotice.Progress} is dropped while there is no demand.
   */
  public static Flow.Publisher<WatchNotice> events(Connection connection, WatchRequest request) {
    Objects.requireNonNull(connection, "connection");
    Objects.requireNonNull(request, "request");
    return subscriber -> new WatchSubscription(subscriber, connection, request).begin();
  }

  /**
   * Publishes a range of any size in key order, at one revision: that of the request, or else that
   * of the first read.
   *
   * <p>Fails with state {@code KC001} if that revision is compacted before the end.
   *
   * @throws HoldfastException with state {@code 22023} for a count-only request or another order
   */
  public static Flow.Publisher<KeyValue> range(Connection connection, RangeRequest request) {
    Objects.requireNonNull(connection, "connection");
    boolean inKeyOrder =
        request.sortTarget().orElse(SortTarget.KEY) == SortTarget.KEY
            && request.sortOrder() == SortOrder.ASCENDING;
    if (request.isCountOnly() || !inKeyOrder) {
      throw HoldfastException.invalidArgument(
          "only ranges in key order can be published; use Connection.range for a count or"
              + " another sort order");
    }
    return subscriber -> new RangeSubscription(subscriber, connection, request).begin();
  }
}
