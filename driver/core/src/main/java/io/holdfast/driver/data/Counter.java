package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.data.IdempotentWrite.Outcome;
import io.holdfast.driver.data.IdempotentWrite.Seen;
import java.util.Optional;

/**
 * A distributed counter. Thread-safe; every call contacts the store and blocks.
 *
 * <p>The value is stored in one key as decimal text; a missing key means 0. The counter also owns
 * the key {@code KEY.signature}, by which a process recognizes its last write. If a response is
 * lost, the counter checks the outcome, so nothing is counted twice. Only if that check also fails
 * for a few request timeouts does the call fail with {@link HoldfastException#outcomeUnknown()};
 * retrying may then count twice. After any other failure, the call never takes effect.
 *
 * <p>Calls are not interruptible, and preserve the thread's interrupt status.
 */
public final class Counter {
  private final Bytes key;
  private final IdempotentWrite change;

  private Counter(Connection connection, Bytes key) {
    this.key = key;
    this.change = new IdempotentWrite(connection, key.concat(Bytes.utf8(".signature")));
  }

  /** Returns the counter stored in {@code key}. Does not contact the store. */
  public static Counter of(Connection connection, String key) {
    return new Counter(connection, Bytes.utf8(key));
  }

  /** Returns the current value. */
  public long get() {
    return value(change.see(key).stored());
  }

  /**
   * Adds {@code delta}, which may be negative.
   *
   * @return the new value
   * @throws HoldfastException with state {@code 22023} if the sum overflows 64 bits, or {@code
   *     40001} after repeated conflicts with other writers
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
   * Sets the counter to {@code value} if it equals {@code expected}.
   *
   * @return whether it was set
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
