package io.holdfast.server.crypto;

import io.holdfast.server.mvcc.ValueSeal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * An encryption key for values. It uses AES-256-GCM with a separate key and nonce for each value,
 * derived from a salt, so that any number of values is safe. The salt is computed from the value
 * and its location, so every member produces the same ciphertext.
 *
 * <pre>
 *   8 bytes   id of the key
 *   24 bytes  salt
 *   bytes     the value, encrypted
 *   16 bytes  the GCM tag, which also authenticates the store key
 * </pre>
 */
final class ValueKey {
  static final int SECRET_BYTES = 32;

  private static final int ID_BYTES = 8;
  private static final int SALT_BYTES = 24;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final String HMAC = "HmacSHA256";
  private static final String GCM = "AES/GCM/NoPadding";

  private final byte[] id;
  private final SecretKeySpec forSalts;
  private final SecretKeySpec forValues;
  private final AtomicReference<Algorithms> spare = new AtomicReference<>();

  /**
   * Derives the key's ID and subkeys from a secret.
   *
   * @param secret {@link #SECRET_BYTES} random bytes
   */
  ValueKey(byte[] secret) {
    if (secret.length != SECRET_BYTES) {
      throw new IllegalArgumentException("a key has " + SECRET_BYTES + " bytes");
    }
    id = Arrays.copyOf(derive(secret, "id"), ID_BYTES);
    forSalts = new SecretKeySpec(derive(secret, "salts"), HMAC);
    forValues = new SecretKeySpec(derive(secret, "values"), HMAC);
  }

  private static byte[] derive(byte[] secret, String purpose) {
    return hmac(new SecretKeySpec(secret, HMAC))
        .doFinal(("holdfast encryption " + purpose).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the key's ID, which identifies it without revealing it. */
  String id() {
    return HexFormat.of().formatHex(id);
  }

  /** The id of the key that a value was encrypted with. */
  static String idOf(byte[] sealed) {
    if (sealed.length < ID_BYTES + SALT_BYTES + TAG_BYTES) {
      throw new IllegalArgumentException("an encrypted value is too short");
    }
    return HexFormat.of().formatHex(sealed, 0, ID_BYTES);
  }

  byte[] seal(byte[] key, long place, byte[] value) {
    byte[] where =
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(key.length).putLong(place).array();
    Algorithms algorithms = takeAlgorithms();
    byte[] salt = algorithms.salt(where, key, value);
    byte[] sealed = new byte[ValueSeal.OVERHEAD_BYTES + value.length];
    System.arraycopy(id, 0, sealed, 0, ID_BYTES);
    System.arraycopy(salt, 0, sealed, ID_BYTES, SALT_BYTES);
    try {
      algorithms
          .encrypting(salt, key)
          .doFinal(value, 0, value.length, sealed, ID_BYTES + SALT_BYTES);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
    spare.set(algorithms);
    return sealed;
  }

  byte[] open(byte[] key, byte[] sealed) {
    byte[] salt = Arrays.copyOfRange(sealed, ID_BYTES, ID_BYTES + SALT_BYTES);
    int start = ID_BYTES + SALT_BYTES;
    try {
      return init(Cipher.getInstance(GCM), Cipher.DECRYPT_MODE, hmac(forValues), salt, key)
          .doFinal(sealed, start, sealed.length - start);
    } catch (AEADBadTagException changed) {
      throw new IllegalArgumentException("an encrypted value failed its integrity check", changed);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private Algorithms takeAlgorithms() {
    Algorithms taken = spare.getAndSet(null);
    return taken == null ? new Algorithms() : taken;
  }

  private static Mac hmac(SecretKeySpec secret) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(secret);
      return mac;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * Reusable MAC and cipher instances, because looking them up costs as much as encrypting a small
   * value. Not thread-safe.
   */
  private final class Algorithms {
    private final Mac salts = hmac(forSalts);
    private final Mac values = hmac(forValues);
    private Cipher encrypting;
    private byte[] lastSalt;

    byte[] salt(byte[] where, byte[] key, byte[] value) {
      salts.update(where);
      salts.update(key);
      return Arrays.copyOf(salts.doFinal(value), SALT_BYTES);
    }

    Cipher encrypting(byte[] salt, byte[] key) throws GeneralSecurityException {
      // Use a new cipher if the salt repeats: the JDK's GCM refuses to reuse its last key and
      // nonce, even for the same value.
      if (encrypting == null || Arrays.equals(salt, lastSalt)) {
        encrypting = Cipher.getInstance(GCM);
      }
      lastSalt = salt;
      return init(encrypting, Cipher.ENCRYPT_MODE, values, salt, key);
    }
  }

  private static Cipher init(Cipher cipher, int mode, Mac values, byte[] salt, byte[] key)
      throws GeneralSecurityException {
    cipher.init(
        mode,
        new SecretKeySpec(values.doFinal(salt), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, salt, 0, NONCE_BYTES));
    cipher.updateAAD(key);
    return cipher;
  }
}
