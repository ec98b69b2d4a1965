package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * A distributed FIFO queue that delivers each element to one consumer. Thread-safe.
 *
 * <p>{@link #take()} removes an element immediately, so it is lost if the process exits before
 * handling it. {@link #take(Lease)} only reserves it: {@link Delivery#acknowledge()} removes it,
 * and it returns to its original position if the lease ends first.
 *
 * <p>Elements are ordered by their creation in the store. If a response is lost, the queue checks
 * the outcome. Only if that check also fails does taking fail with {@link
 * HoldfastException#outcomeUnknown()}; a removed element may then be lost, but a reserved one
 * returns. A {@link #put} that fails this way may have added the element.
 *
 * <p>An element that cannot be decoded is moved under {@code unreadable/} below the queue's prefix.
 * The call that found it fails with state {@code XX001} and names that key.
 *
 * <p>A watch wakes waiting consumers. The server sorts the keys for each read, so the queue suits
 * up to about ten thousand elements.
 *
 * @param <T> the type of the elements
 */
public final class StoreQueue<T> {
  private final Connection connection;
  private final Codec<T> codec;
  private final QueueKeys keys;
  private final QueueHead<T> head;

  private StoreQueue(Connection connection, QueueKeys keys, Codec<T> codec) {
    this.connection = connection;
    this.codec = codec;
    this.keys = keys;
    this.head = new QueueHead<>(connection, keys, codec);
  }

  /**
   * Returns the queue stored under {@code prefix}, such as {@code jobs/}. The queue owns all keys
   * with that prefix. Does not contact the store.
   */
  public static <T> StoreQueue<T> of(Connection connection, String prefix, Codec<T> codec) {
    return new StoreQueue<>(
        Objects.requireNonNull(connection, "connection"),
        new QueueKeys(Bytes.utf8(prefix)),
        Objects.requireNonNull(codec, "codec"));
  }

  /** Appends an element. */
  public void put(T element) {
    Bytes key = keys.waiting(UUID.randomUUID().toString());
    Threads.checkMayBlock(connection);
    Calls.answer(connection.async().put(PutRequest.of(key, codec.encode(element))));
  }

  /**
   * Removes the first element, and waits for one if there is none.
   *
   * @throws InterruptedException if the thread is interrupted while it waits; no element is lost
   */
  public T take() throws InterruptedException {
    return head.await(head::remove);
  }

  /** Removes the first element if there is one. */
  public Optional<T> poll() {
    return head.remove();
  }

  /**
   * Removes the first element, waiting up to {@code timeout} for one.
   *
   * @throws InterruptedException if the thread is interrupted while it waits; no element is lost
   */
  public Optional<T> poll(Duration timeout) throws InterruptedException {
    return head.await(head::remove, timeout);
  }

  /**
   * Reserves the first element until {@code lease} ends, waiting for one if necessary.
   *
   * @throws HoldfastException with state {@code KL001} if the lease has ended
   * @throws InterruptedException if the thread is interrupted while it waits; nothing is reserved
   */
  public Delivery<T> take(Lease lease) throws InterruptedException {
    return head.await(() -> head.reserve(lease));
  }

  /**
   * Reserves the first element if there is one.
   *
   * @throws HoldfastException with state {@code KL001} if there is one and the lease has ended
   */
  public Optional<Delivery<T>> poll(Lease lease) {
    return head.reserve(lease);
  }

  /**
   * Reserves the first element, waiting up to {@code timeout} for one.
   *
   * @throws HoldfastException with state {@code KL001} if there is one and the lease has ended
   * @throws InterruptedException if the thread is interrupted while it waits; nothing is reserved
   */
  public Optional<Delivery<T>> poll(Lease lease, Duration timeout) throws InterruptedException {
    return head.await(() -> head.reserve(lease), timeout);
  }
}
