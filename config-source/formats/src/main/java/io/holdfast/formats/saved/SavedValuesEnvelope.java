package io.holdfast.formats.saved;

import io.holdfast.formats.saved.SavedFile.UnusableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
  private static final int SECRETS_MAX = 8;

  /**
   * The PBKDF2-HMAC-SHA512 iteration count that OWASP recommends. Deriving the key takes about 0.1
   * seconds, once for each application start.
   */
  private static final int ROUNDS = 210_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  /** Reads the secrets that an instance has now. The first encrypts, and all decrypt. */
  public interface Credentials {
    List<String> read() throws IOException;
  }

  private record Derived(String secret, byte[] salt, SecretKey key) {
    @Override
    public String toString() {
      return "a derived key";
    }
  }

  private final Optional<Credentials> credentials;

  /** The current secrets, and then earlier ones, which a file may still be encrypted with. */
  private volatile List<String> secrets;

  /** The keys in use, cached because deriving one is slow. */
  private final List<Derived> derived = new ArrayList<>();

  public SavedValuesEnvelope(Optional<String> passphrase) {
    this(passphrase.stream().toList(), Optional.empty());
  }

  private SavedValuesEnvelope(List<String> secrets, Optional<Credentials> credentials) {
    this.secrets = secrets;
    this.credentials = credentials;
  }

  /**
   * Returns an envelope whose passphrase is one of the instance's credentials. It also opens the
   * plain text that an earlier release, or a run without credentials, has written.
   */
  public static SavedValuesEnvelope ofCredentials(Credentials credentials) {
    return new SavedValuesEnvelope(List.of(), Optional.of(credentials));
  }

  public boolean followsCredentials() {
    return credentials.isPresent();
  }

  public boolean encrypts() {
    return followsCredentials() || !secrets.isEmpty();
  }

  /** Reads the credentials again, and returns whether the one that encrypts has changed. */
  public synchronized boolean readCredentials() throws IOException {
    List<String> before = secrets;
    secrets =
        Stream.concat(credentials.orElseThrow().read().stream(), before.stream())
            .map(String::strip)
            .distinct()
            .limit(SECRETS_MAX)
            .toList();
    derived.removeIf(key -> !secrets.contains(key.secret()));
    return before.isEmpty() || !before.get(0).equals(secrets.get(0));
  }

  private List<String> secrets() throws IOException {
    if (secrets.isEmpty()) {
      readCredentials();
    }
    return secrets;
  }

  public byte[] close(byte[] content) throws IOException {
    if (!encrypts()) {
      return joined(sum(content), content);
    }
    try {
      Derived own = derive(secrets().get(0), Optional.empty());
      byte[] nonce = random(NONCE_BYTES);
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, own.key(), new GCMParameterSpec(TAG_BITS, nonce));
      return joined(own.salt(), nonce, cipher.doFinal(content));
    } catch (GeneralSecurityException missing) {
      throw noCipher(missing);
    }
  }

  public byte[] open(byte[] sealed, boolean encrypted) throws IOException, UnusableException {
    if (encrypted != encrypts() && !followsCredentials()) {
      throw new UnusableException(
          encrypted
              ? "it is encrypted, and no key is set"
              : "it is not encrypted, but a key is set");
    }
    if (encrypted) {
      for (String secret : secrets()) {
        Optional<byte[]> content = decrypt(sealed, secret);
        if (content.isPresent()) {
          return content.get();
        }
      }
      throw new UnusableException(
          "the file is corrupt, or encrypted with "
              + (followsCredentials() ? "other credentials" : "a different key"));
    }
    if (sealed.length < SUM_BYTES) {
      throw new UnusableException("the file is truncated");
    }
    if (!hasChecksum(sealed)) {
      throw new UnusableException("the file is corrupt");
    }
    return Arrays.copyOfRange(sealed, SUM_BYTES, sealed.length);
  }

  /** Opens the content of a file that has no header to say whether it is encrypted. */
  public byte[] open(byte[] sealed) throws IOException, UnusableException {
    return open(sealed, encrypts() && !hasChecksum(sealed));
  }

  /** Returns the content encrypted with the current secret, or empty if it already is. */
  public Optional<byte[]> renew(byte[] sealed) throws IOException, UnusableException {
    return !hasChecksum(sealed) && decrypt(sealed, secrets().get(0)).isPresent()
        ? Optional.empty()
        : Optional.of(close(open(sealed)));
  }

  private static boolean hasChecksum(byte[] sealed) {
    return sealed.length >= SUM_BYTES
        && Arrays.equals(
            sum(Arrays.copyOfRange(sealed, SUM_BYTES, sealed.length)),
            Arrays.copyOf(sealed, SUM_BYTES));
  }

  private Optional<byte[]> decrypt(byte[] sealed, String secret) throws UnusableException {
    int begin = SALT_BYTES + NONCE_BYTES;
    if (sealed.length < begin + TAG_BITS / Byte.SIZE) {
      throw new UnusableException("the file is truncated");
    }
    try {
      Derived own = derive(secret, Optional.of(Arrays.copyOf(sealed, SALT_BYTES)));
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          own.key(),
          new GCMParameterSpec(TAG_BITS, sealed, SALT_BYTES, NONCE_BYTES));
      return Optional.of(cipher.doFinal(sealed, begin, sealed.length - begin));
    } catch (AEADBadTagException otherKey) {
      return Optional.empty();
    } catch (GeneralSecurityException missing) {
      throw noCipher(missing);
    }
  }

  /** Returns the key for a secret and a file's salt. For a new file, any salt will do. */
  private synchronized Derived derive(String secret, Optional<byte[]> ofFile)
      throws GeneralSecurityException {
    for (Derived known : derived) {
      if (known.secret().equals(secret)
          && ofFile.map(salt -> Arrays.equals(salt, known.salt())).orElse(true)) {
        return known;
      }
    }
    byte[] salt = ofFile.orElseGet(() -> random(SALT_BYTES));
    PBEKeySpec spec = new PBEKeySpec(secret.toCharArray(), salt, ROUNDS, KEY_BITS);
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    Derived fresh = new Derived(secret, salt, new SecretKeySpec(key, "AES"));
    derived.add(fresh);
    return fresh;
  }

  private static IllegalStateException noCipher(GeneralSecurityException missing) {
    return new IllegalStateException("the JVM does not provide a required cipher", missing);
  }

  private static byte[] sum(byte[] content) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(content);
    } catch (GeneralSecurityException missing) {
      throw noCipher(missing);
    }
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
