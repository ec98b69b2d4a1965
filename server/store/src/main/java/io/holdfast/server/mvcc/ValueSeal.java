package io.holdfast.server.mvcc;

/**
 * Encrypts values before they are written to disk, and decrypts them when they are read.
 * Thread-safe.
 *
 * <p>With the same rules and keys, equal arguments give equal bytes, so that all members store
 * identical data.
 */
public interface ValueSeal {
  /** How much longer an encrypted value is: key id, salt and tag. */
  int OVERHEAD_BYTES = 48;

  /** Leaves values as they are. */
  ValueSeal NONE =
      new ValueSeal() {
        @Override
        public boolean covers(KeyRange keys) {
          return false;
        }

        @Override
        public byte[] seal(byte[] key, long place, byte[] value) {
          throw new IllegalStateException("nothing is to be encrypted");
        }

        @Override
        public byte[] open(byte[] key, byte[] sealed) {
          throw new IllegalArgumentException(
              "a value is encrypted, but no encryption keys are configured");
        }
      };

  /** Whether the value of any of these keys is encrypted from now on. */
  boolean covers(KeyRange keys);

  /**
   * Encrypts a value.
   *
   * @param place the value's location; the same key and value give a different ciphertext elsewhere
   */
  byte[] seal(byte[] key, long place, byte[] value);

  /**
   * Decrypts a value.
   *
   * @param key the store key that the value belongs to, not an encryption key
   * @param sealed the encrypted value
   * @throws IllegalArgumentException if the value was encrypted for another store key, is corrupt,
   *     or needs an encryption key that this member does not have
   */
  byte[] open(byte[] key, byte[] sealed);
}
