package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.shared.internal.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * Reads a range in batches. The next batch is read once the previous one is delivered and there is
 * more demand.
 */
final class RangeSubscription extends FlowSubscription<KeyValue> {
  private static final long BATCH_MAX = 500;
  private static final Bytes SMALLEST_SUFFIX = Bytes.of(new byte[] {0});

  private final Connection connection;
  private final RangeRequest request;
  // The part of the requested key range that has not been read yet. This field and those below are
  // accessed by the thread that sends a read or by its response callback, never by both at once.
  private KeyRange rest;
  private long revision;
  private long left;
  private long batch = BATCH_MAX;
  private volatile boolean fetching;

  RangeSubscription(
      Flow.Subscriber<? super KeyValue> subscriber, Connection connection, RangeRequest request) {
    super(subscriber);
    this.connection = connection;
    this.request = request;
    this.rest = request.range();
    this.revision = request.revision();
    this.left = request.limit() == 0 ? Long.MAX_VALUE : request.limit();
  }

  @Override
  void fetch() {
    if (!fetching) {
      fetching = true;
      connection
          .async()
          .range(request.over(rest).limit(Math.min(batch, left)).atRevision(revision))
          .whenComplete(this::answered);
    }
  }

  /** Does nothing: a read in progress is short, and its response is discarded. */
  @Override
  void stop() {}

  private void answered(RangeResult result, Throwable failure) {
    if (failure == null) {
      answered(result);
    } else if (batch > 1
        && Failures.cause(failure) instanceof HoldfastException known
        && known.errorState() == ErrorState.MESSAGE_TOO_LARGE) {
      batch /= 2;
    } else {
      end(Optional.of(Failures.cause(failure)));
    }
    fetching = false;
    tell();
  }

  private void answered(RangeResult result) {
    List<KeyValue> found = result.keyValues();
    if (revision == 0) {
      revision = result.revision();
    }
    left -= found.size();
    boolean more = result.more() && left > 0 && !found.isEmpty();
    if (more) {
      Bytes last = found.get(found.size() - 1).key();
      rest = KeyRange.of(last.concat(SMALLEST_SUFFIX), request.range().rangeEnd());
    }
    found.forEach(this::add);
    if (!more) {
      end(Optional.empty());
    }
  }
}
