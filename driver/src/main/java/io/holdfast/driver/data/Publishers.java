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
 * Watches and long ranges as publishers of {@link Flow}, for libraries that speak Reactive Streams.
 *
 * <p>Nothing is sent before a subscriber asks for something, and each subscriber has a watch or a
 * reading of its own. What it has not asked for stays in the store, except for one batch. Signals
 * come one after the other on the connection's callback threads, where blocking calls to it are
 * refused, or on the thread that asks for more. A subscriber that throws is taken for cancelled.
 */
public final class Publishers {
  private Publishers() {}

  /**
   * What a watch tells, without end: it fails as {@link io.holdfast.driver.WatchListener#onClosed}
   * says, and completes when the connection is closed.
   *
   * <p>When a subscriber does not keep up, its watch is closed after one batch too many, and goes
   * on from there once the subscriber asks again. Then the past may have been compacted away: a
   * {@link WatchNotice.Resync} takes its place that is not {@link
   * io.holdfast.driver.WatchResync#complete()}. {@link WatchNotice.Progress} is left out while
   * nothing is asked for.
   */
  public static Flow.Publisher<WatchNotice> events(Connection connection, WatchRequest request) {
    Objects.requireNonNull(connection, "connection");
    Objects.requireNonNull(request, "request");
    return subscriber -> new WatchEmission(subscriber, connection, request).begin();
  }

  /**
   * The keys of a range of any size in their order, all as they were at one revision: that of the
   * request, or the one at which the first of them is read.
   *
   * <p>Fails with state {@code KC001} if that revision is compacted before the end.
   *
   * @throws HoldfastException with state {@code 22023} if only a count or another order is asked
   *     for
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
    return subscriber -> new RangeEmission(subscriber, connection, request).begin();
  }
}
