package io.holdfast.driver.internal.wire;

import static io.holdfast.driver.internal.wire.FieldReader.NUMBER;
import static io.holdfast.driver.internal.wire.FieldReader.WITH_LENGTH;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import java.io.IOException;
import java.util.Arrays;

/**
 * Decodes protobuf key-value messages directly into the driver's {@link KeyValue}, copying each key
 * and value once. Going through the classes that protoc generates would copy both twice.
 */
final class KeyValueReader {
  /**
   * This constant and the following ones are the field tags of etcd's protobuf {@code KeyValue}
   * message. A tag is the field number, shifted left by three bits, plus the wire type.
   */
  private static final int KEY = 1 << 3 | WITH_LENGTH;

  private static final int CREATE_REVISION = 2 << 3 | NUMBER;
  private static final int MOD_REVISION = 3 << 3 | NUMBER;
  private static final int VERSION = 4 << 3 | NUMBER;
  private static final int VALUE = 5 << 3 | WITH_LENGTH;
  private static final int LEASE = 6 << 3 | NUMBER;

  private final FieldReader in;
  private final byte[] namespace;

  /**
   * The offset, in the {@link FieldReader}'s buffer, of the value of the key that was decoded last.
   */
  private int valueAt;

  private int valueLength;

  /**
   * Creates a reader of key-value pairs.
   *
   * @param namespace the prefix of every key, which is removed
   */
  KeyValueReader(FieldReader in, byte[] namespace) {
    this.in = in;
    this.namespace = namespace;
  }

  /** Decodes the protobuf key-value message that the {@link FieldReader} is positioned in. */
  KeyValue read() throws IOException {
    int keyAt = in.position();
    int keyLength = 0;
    valueAt = keyAt;
    valueLength = 0;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long leaseId = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case KEY -> {
          keyLength = in.bytes();
          keyAt = in.position() - keyLength;
        }
        case CREATE_REVISION -> createRevision = in.number();
        case MOD_REVISION -> modRevision = in.number();
        case VERSION -> version = in.number();
        case VALUE -> {
          valueLength = in.bytes();
          valueAt = in.position() - valueLength;
        }
        case LEASE -> leaseId = in.number();
        default -> in.skip(field);
      }
    }
    return new KeyValue(
        key(keyAt, keyLength),
        Bytes.of(in.window(), valueAt, valueLength),
        createRevision,
        modRevision,
        version,
        leaseId);
  }

  /** Returns a digest of the last decoded key's version and value, for detecting changes later. */
  long digest(KeyValue last) {
    return Digest.of(last.version(), in.window(), valueAt, valueLength);
  }

  private Bytes key(int at, int length) {
    int own = namespace.length;
    if (length < own || !Arrays.equals(in.window(), at, at + own, namespace, 0, own)) {
      throw Wire.outsideNamespace();
    }
    return Bytes.of(in.window(), at + own, length - own);
  }
}
