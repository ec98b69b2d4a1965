package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.data.IdempotentWrite.Seen;
import io.holdfast.driver.shared.internal.Threads;

/**
 * An element of a {@link StoreQueue}, reserved until its consumer's lease ends. Thread-safe.
 *
 * @param <T> the type of the element
 */
public final class Delivery<T> {
  private final T value;
  private final Connection connection;
  private final IdempotentWrite change;
  private final Bytes element;
  private final Seen reservation;

  Delivery(
      T value, Connection connection, IdempotentWrite change, Bytes element, Seen reservation) {
    this.value = value;
    this.connection = connection;
    this.change = change;
    this.element = element;
    this.reservation = reservation;
  }

  /** Returns the element. */
  public T value() {
    return value;
  }

  /**
   * Marks the element as processed, which removes it from the queue.
   *
   * @throws HoldfastException with state {@code KL001} if it was already acknowledged, or if the
   *     lease has ended, in which case another consumer may have it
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

  /** Returns the element to its original position now. Has no effect if it is not reserved. */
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
