package io.holdfast.driver.barrier;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * A distributed barrier that blocks all waiters until it is lifted. Immutable and thread-safe.
 *
 * <p>The barrier is raised while its key exists, even if no client is connected. All calls block,
 * and fail like those of {@link Connection}.
 */
public final class Barrier {
  private static final Duration FOR_EVER = Duration.ofNanos(Long.MAX_VALUE);

  private final Connection connection;
  private final Bytes key;

  private Barrier(Connection connection, Bytes key) {
    this.connection = connection;
    this.key = key;
  }

  /** Returns the barrier whose key is {@code name}. */
  public static Barrier of(Connection connection, String name) {
    Objects.requireNonNull(connection, "connection");
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("a barrier needs a name");
    }
    return new Barrier(connection, Bytes.utf8(name));
  }

  /**
   * Raises the barrier.
   *
   * @return false if it was already raised
   */
  public boolean hold() {
    return connection
        .txn(TxnRequest.when(Compare.missing(key)).then(PutRequest.of(key, Bytes.EMPTY)))
        .succeeded();
  }

  /**
   * Lifts the barrier, which releases all waiters.
   *
   * @return whether it was raised
   */
  public boolean lift() {
    return connection.delete(key).deleted() > 0;
  }

  /** Waits until the barrier is lifted; returns immediately if it is not raised. */
  public void await() throws InterruptedException {
    await(FOR_EVER);
  }

  /**
   * Waits up to {@code timeout} for the barrier to be lifted.
   *
   * @return false if the timeout elapsed first
   */
  public boolean await(Duration timeout) throws InterruptedException {
    RangeRequest present =
        RangeRequest.of(KeyRange.single(key)).consistency(Consistency.LINEARIZABLE);
    Optional<KeyValue> up = connection.range(present).keyValues().stream().findFirst();
    if (up.isEmpty()) {
      return true;
    }
    long createRevision = up.get().createRevision();
    try (WatchedKeys keys = WatchedKeys.open(connection, KeyRange.single(key))) {
      // Wait until the key is gone or has a different create revision. The latter means that the
      // barrier was lifted and then raised again, which also ends the wait.
      return keys.await(
              createRevision,
              () ->
                  keys.get(key)
                          .filter(found -> found.createRevision() == createRevision)
                          .isPresent()
                      ? Optional.empty()
                      : Optional.of(true),
              timeout)
          .isPresent();
    }
  }
}
