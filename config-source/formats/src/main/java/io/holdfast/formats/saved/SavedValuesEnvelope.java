package io.holdfast.formats.saved;

import io.holdfast.formats.saved.SavedFile.UnusableException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Protects the content of a local cache file. Without a passphrase, it prepends a SHA-256 checksum
 * to detect corruption. With one, it encrypts the content with AES-256-GCM, and prepends the salt
 * and the nonce. Thread-safe.
 */
public final class SavedValuesEnvelope {
  private static final int SUM_BYTES = 32;
  private static final int SALT_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int KEY_BITS = 256;

  /**
   * The PBKDF2-HMAC-SHA512 iteration count that OWASP recommends. Deriving the key takes about 0.1
   * seconds, once for each application start.
   */
  private static final int ROUNDS = 210_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Optional<String> passphrase;

  /** The encryption key for the most recent salt, cached because deriving it is slow. */
  private Optional<Derived> derived = Optional.empty();

  private record Derived(byte[] salt, SecretKey key) {}

  public SavedValuesEnvelope(Optional<String> passphrase) {
    this.passphrase = passphrase;
  }

  public boolean encrypts() {
    return passphrase.isPresent();
  }

  public byte[] close(byte[] content) {
    try {
      if (passphrase.isEmpty()) {
        return joined(sum(content), content);
      }
      Derived own = derived();
      byte[] nonce = random(NONCE_BYTES);
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, own.key(), new GCMParameterSpec(TAG_BITS, nonce));
      return joined(own.salt(), nonce, cipher.doFinal(content));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("the JVM does not provide a required cipher", missing);
    }
  }

  public byte[] open(byte[] sealed, boolean encrypted) throws UnusableException {
    if (encrypted != encrypts()) {
      throw new UnusableException(
          encrypted
              ? "it is encrypted, and no key is set"
              : "it is not encrypted, but a key is set");
    }
    try {
      return encrypted ? decrypt(sealed) : checked(sealed);
    } catch (AEADBadTagException otherKey) {
      throw new UnusableException("the file is corrupt, or encrypted with a different key");
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("the JVM does not provide a required cipher", missing);
    }
  }

  private static byte[] checked(byte[] sealed) throws GeneralSecurityException, UnusableException {
    if (sealed.length < SUM_BYTES) {
      throw new UnusableException("the file is truncated");
    }
    byte[] content = Arrays.copyOfRange(sealed, SUM_BYTES, sealed.length);
    if (!Arrays.equals(sum(content), Arrays.copyOf(sealed, SUM_BYTES))) {
      throw new UnusableException("the file is corrupt");
    }
    return content;
  }

  private byte[] decrypt(byte[] sealed) throws GeneralSecurityException, UnusableException {
    int begin = SALT_BYTES + NONCE_BYTES;
    if (sealed.length < begin) {
      throw new UnusableException("the file is truncated");
    }
    Derived own = derive(Arrays.copyOf(sealed, SALT_BYTES));
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        own.key(),
        new GCMParameterSpec(TAG_BITS, sealed, SALT_BYTES, NONCE_BYTES));
    return cipher.doFinal(sealed, begin, sealed.length - begin);
  }

  private synchronized Derived derived() throws GeneralSecurityException {
    return derived.isPresent() ? derived.get() : derive(random(SALT_BYTES));
  }

  private synchronized Derived derive(byte[] salt) throws GeneralSecurityException {
    if (derived.isPresent() && Arrays.equals(derived.get().salt(), salt)) {
      return derived.get();
    }
    PBEKeySpec spec =
        new PBEKeySpec(passphrase.orElseThrow().toCharArray(), salt, ROUNDS, KEY_BITS);
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    Derived fresh = new Derived(salt, new SecretKeySpec(key, "AES"));
    derived = Optional.of(fresh);
    return fresh;
  }

  private static byte[] sum(byte[] content) throws GeneralSecurityException {
    return MessageDigest.getInstance("SHA-256").digest(content);
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  private static byte[] joined(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    Arrays.stream(parts).forEach(all::put);
    return all.array();
  }
}
