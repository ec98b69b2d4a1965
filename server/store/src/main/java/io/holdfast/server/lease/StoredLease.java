package io.holdfast.server.lease;

import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.error.InvariantViolation;
import java.nio.ByteBuffer;

/**
 * A lease as it lies in the store.
 *
 * @param remainingSeconds what was left of it when that was noted down last; 0 when it never was
 */
public record StoredLease(long id, long ttlSeconds, long remainingSeconds) {
  private static final int VALUE_BYTES = 2 * Long.BYTES;

  /** Takes a record of a lessor's bucket apart. */
  public static StoredLease of(StoredRecord record) {
    return of(record.key(), record.value());
  }

  static StoredLease of(byte[] key, byte[] value) {
    InvariantViolation.check(
        key.length == Long.BYTES && value.length == VALUE_BYTES,
        "lease records are well formed",
        "a record of " + key.length + " and " + value.length + " bytes");
    ByteBuffer times = ByteBuffer.wrap(value);
    return new StoredLease(ByteBuffer.wrap(key).getLong(), times.getLong(), times.getLong());
  }

  /**
   * For stores that are made of something else than commands.
   *
   * @param bucket the one that a lessor is made of
   */
  public StoredRecord in(String bucket) {
    return new StoredRecord(bucket, key(id), value());
  }

  static byte[] key(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  byte[] value() {
    return ByteBuffer.allocate(VALUE_BYTES).putLong(ttlSeconds).putLong(remainingSeconds).array();
  }
}
