package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.data.IdempotentWrite.Seen;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Retries;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Removes or reserves elements at the head of a queue. */
final class QueueHead<T> {
  /**
   * How many elements to read at once, so that some are left if other consumers take the first ones
   * meanwhile.
   */
  private static final int LOOK_AHEAD = 8;

  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  /** A queued element that no consumer had reserved at the given revision. */
  private record Candidate(KeyValue element, long revision) {
    Seen seen() {
      return new Seen(element.key(), Optional.of(element), revision);
    }
  }

  private final Connection connection;
  private final QueueKeys keys;
  private final Codec<T> codec;
  private final IdempotentWrite change;

  QueueHead(Connection connection, QueueKeys keys, Codec<T> codec) {
    this.connection = connection;
    this.keys = keys;
    this.codec = codec;
    this.change = new IdempotentWrite(connection, keys.signature());
  }

  /** Removes the first element if there is one. */
  Optional<T> remove() {
    return first(
        candidate -> {
          Optional<T> value = read(candidate);
          return value.isPresent() && remove(candidate).isPresent() ? value : Optional.empty();
        });
  }

  private OptionalLong remove(Candidate candidate) {
    Bytes key = candidate.element().key();
    return change
        .applyFenced(
            candidate.seen(),
            candidate.element(),
            keys.taken(key),
            DeleteRequest.of(KeyRange.single(key)))
        .revision();
  }

  /** Reserves the first element if there is one. */
  Optional<Delivery<T>> reserve(Lease lease) {
    return first(
        candidate ->
            read(candidate)
                .flatMap(
                    value -> {
                      OptionalLong revision = reserve(candidate, lease.id());
                      return revision.isPresent()
                          ? Optional.of(
                              delivery(value, candidate, revision.getAsLong(), lease.id()))
                          : Optional.empty();
                    }));
  }

  private OptionalLong reserve(Candidate candidate, long leaseId) {
    KeyValue element = candidate.element();
    Bytes reservation = keys.taken(element.key());
    return change
        .applyFenced(
            new Seen(reservation, Optional.empty(), candidate.revision()),
            element,
            reservation,
            PutRequest.of(reservation, Bytes.EMPTY).withLease(leaseId))
        .revision();
  }

  private Delivery<T> delivery(T value, Candidate candidate, long revision, long leaseId) {
    Bytes reservation = keys.taken(candidate.element().key());
    KeyValue stored = new KeyValue(reservation, Bytes.EMPTY, revision, revision, 1, leaseId);
    return new Delivery<>(
        value,
        connection,
        change,
        candidate.element().key(),
        new Seen(reservation, Optional.of(stored), revision));
  }

  /**
   * Decodes an element. An undecodable element is moved out of the queue, and only the consumer
   * that moved it gets an exception; other consumers treat it as already taken.
   */
  private Optional<T> read(Candidate candidate) {
    KeyValue element = candidate.element();
    try {
      return Optional.of(KeySpace.value(codec, element));
    } catch (HoldfastException unreadable) {
      Bytes aside = keys.unreadable(element.key());
      OptionalLong moved =
          change
              .applyFenced(
                  candidate.seen(),
                  element,
                  keys.taken(element.key()),
                  DeleteRequest.of(KeyRange.single(element.key())),
                  PutRequest.of(aside, element.value()))
              .revision();
      if (moved.isPresent()) {
        throw Failures.with(
            unreadable, unreadable.getMessage() + "; it was moved to the key " + aside, false);
      }
      return Optional.empty();
    }
  }

  /**
   * Applies a function that tries to remove or reserve an element to each unreserved element of the
   * queue, in order. Returns its first non-empty result; empty if no unreserved element is left.
   */
  private <R> Optional<R> first(Function<Candidate, Optional<R>> attempt) {
    Threads.checkMayBlock(connection);
    for (List<Candidate> found = look(); !found.isEmpty(); found = look()) {
      for (Candidate candidate : found) {
        Optional<R> taken = attempt.apply(candidate);
        if (taken.isPresent()) {
          return taken;
        }
      }
    }
    return Optional.empty();
  }

  private List<Candidate> look() {
    long limit = LOOK_AHEAD;
    while (true) {
      TxnResult result =
          Calls.answer(
              connection
                  .async()
                  .txn(
                      TxnRequest.of(
                          RangeRequest.of(keys.taken())
                              .keysOnly()
                              .consistency(Consistency.LINEARIZABLE),
                          RangeRequest.of(keys.waiting())
                              .sortBy(
                                  RangeRequest.SortTarget.CREATE_REVISION,
                                  RangeRequest.SortOrder.ASCENDING)
                              .limit(limit)
                              .consistency(Consistency.LINEARIZABLE))));
      Set<Bytes> reserved =
          ((RangeResult) result.results().get(0))
              .keyValues().stream().map(KeyValue::key).collect(Collectors.toSet());
      RangeResult oldest = (RangeResult) result.results().get(1);
      List<Candidate> free =
          oldest.keyValues().stream()
              .filter(element -> !reserved.contains(keys.taken(element.key())))
              .map(element -> new Candidate(element, result.revision()))
              .toList();
      if (!free.isEmpty() || !oldest.more()) {
        return free;
      }
      limit = Math.max(limit, reserved.size()) + LOOK_AHEAD;
    }
  }

  /** Repeats an attempt to take an element, waiting in between, until it returns one. */
  <R> R await(Supplier<Optional<R>> attempt) throws InterruptedException {
    return await(attempt, FOREVER).orElseThrow();
  }

  /**
   * Repeats an attempt to take an element whenever one may have become available. Returns empty
   * after the timeout.
   */
  <R> Optional<R> await(Supplier<Optional<R>> attempt, Duration timeout)
      throws InterruptedException {
    long begin = System.nanoTime();
    long timeoutNanos = Freshness.nanos(timeout);
    checkInterrupt();
    Optional<R> taken = attempt.get();
    if (taken.isPresent() || timeoutNanos <= 0) {
      return taken;
    }
    Retries retries = new Retries(keys.prefix().toString());
    try (QueueSignal bell = new QueueSignal(connection, keys)) {
      while (taken.isEmpty() && bell.await(timeoutNanos - (System.nanoTime() - begin))) {
        try {
          taken = attempt.get();
        } catch (HoldfastException failed) {
          if (failed.outcomeUnknown() || !Retries.canPass(failed)) {
            throw failed;
          }
          bell.ringAfter(retries.pauseMillis(failed));
        }
      }
      return taken;
    }
  }

  /**
   * Throws if the thread is interrupted. Call it only while no request is in progress, because
   * interrupting a request that takes an element could lose the element.
   */
  private static void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before anything was taken");
    }
  }
}
