package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.data.SignedChange.Outcome;
import io.holdfast.driver.data.SignedChange.Seen;
import java.util.Optional;

/**
 * A number that many processes count together. Thread-safe; every call asks the store and blocks.
 *
 * <p>The number lies in one key as decimal text; without the key it is 0. The key {@code
 * KEY.signature} beside it is the counter's own: a process recognises its last write by it. So an
 * addition whose answer is lost is not counted twice: this asks again until it knows. Only when the
 * store does not answer that either, within the times of a few requests, does a call fail with
 * {@link HoldfastException#outcomeUnknown()}; whoever then adds again may count twice. After any
 * other failure nothing was and nothing will be counted.
 *
 * <p>An interrupt does not cut a call short; the thread stays interrupted.
 */
public final class Counter {
  private final Bytes key;
  private final SignedChange change;

  private Counter(Connection connection, Bytes key) {
    this.key = key;
    this.change = new SignedChange(connection, key.concat(Bytes.utf8(".signature")));
  }

  /** The counter in {@code key}. Asks nothing of the store. */
  public static Counter of(Connection connection, String key) {
    return new Counter(connection, Bytes.utf8(key));
  }

  /** The present number. */
  public long get() {
    return value(change.see(key).stored());
  }

  /**
   * Adds {@code delta}, which may be negative.
   *
   * @return the sum
   * @throws HoldfastException with state {@code 22023} if the sum does not fit 64 bits, and with
   *     {@code 40001} if others came in between again and again
   */
  public long add(long delta) {
    Seen seen = change.see(key);
    for (int attempt = 0; ; attempt++) {
      long sum = sum(value(seen.stored()), delta);
      Outcome outcome = change.apply(seen, write(sum));
      if (outcome.revision().isPresent()) {
        return sum;
      }
      seen = outcome.now().orElseThrow();
      Calls.pauseAfterConflict("the counter " + key, attempt);
    }
  }

  /**
   * Sets the number to {@code value} if it is {@code expected}.
   *
   * @return whether it was
   */
  public boolean compareAndSet(long expected, long value) {
    Seen seen = change.see(key);
    for (int attempt = 0; value(seen.stored()) == expected; attempt++) {
      Outcome outcome = change.apply(seen, write(value));
      if (outcome.revision().isPresent()) {
        return true;
      }
      seen = outcome.now().orElseThrow();
      Calls.pauseAfterConflict("the counter " + key, attempt);
    }
    return false;
  }

  private PutRequest write(long value) {
    return PutRequest.of(key, Codecs.number().encode(value));
  }

  private static long value(Optional<KeyValue> stored) {
    return stored.map(found -> KeySpace.value(Codecs.number(), found)).orElse(0L);
  }

  private long sum(long value, long delta) {
    long sum = value + delta;
    if (((value ^ sum) & (delta ^ sum)) < 0) {
      throw HoldfastException.invalidArgument(
          "adding " + delta + " to the counter " + key + " would overflow 64 bits");
    }
    return sum;
  }
}
