package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.data.SignedChange.Seen;
import io.holdfast.driver.shared.internal.Threads;

/**
 * An element of a {@link StoreQueue} that is reserved for its taker while the taker's lease lives.
 * Thread-safe.
 *
 * @param <T> the type of the element
 */
public final class Delivery<T> {
  private final T value;
  private final Connection connection;
  private final SignedChange change;
  private final Bytes element;
  private final Seen reservation;

  Delivery(T value, Connection connection, SignedChange change, Bytes element, Seen reservation) {
    this.value = value;
    this.connection = connection;
    this.change = change;
    this.element = element;
    this.reservation = reservation;
  }

  /** The element. */
  public T value() {
    return value;
  }

  /**
   * Removes the element from the queue: the work is done.
   *
   * @throws HoldfastException with state {@code KL001} if it is not reserved any more, because the
   *     lease has ended, or because this was called before; after the end of a lease another taker
   *     may have it
   */
  public void acknowledge() {
    boolean removed =
        change
            .apply(
                reservation,
                DeleteRequest.of(KeyRange.single(element)),
                DeleteRequest.of(KeyRange.single(reservation.key())))
            .revision()
            .isPresent();
    if (!removed) {
      throw new HoldfastException(
          ErrorState.LEASE_LOST,
          "the element "
              + element
              + " is no longer reserved: its lease has ended, or it was already acknowledged or"
              + " released");
    }
  }

  /** Gives the element back at once, to its old place. Does nothing if it is not reserved. */
  public void release() {
    Threads.checkMayBlock(connection);
    Calls.answer(
        connection
            .async()
            .txn(
                TxnRequest.when(
                        Compare.unchangedSince(reservation.key(), reservation.modRevision()))
                    .then(DeleteRequest.of(KeyRange.single(reservation.key())))));
  }
}
