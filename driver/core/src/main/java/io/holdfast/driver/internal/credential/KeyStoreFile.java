package io.holdfast.driver.internal.credential;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A key store as {@code keytool}, browsers and certificate managers write them: PKCS #12 or JKS.
 *
 * @param path where it lies
 * @param content what it held when it was read
 */
public record KeyStoreFile(Path path, ByteBuffer content) implements CertificateFile {
  private static final int JKS = 0xfeedfeed;

  /** How PKCS #12 begins behind the length of the whole: version 3, where certificates differ. */
  private static final int PKCS12_VERSION = 0x020103;

  private static final int SEQUENCE = 0x30;
  private static final int LONG_FORM = 0x80;

  KeyStoreFile(Path path, byte[] content) {
    this(path, ByteBuffer.wrap(content).asReadOnlyBuffer());
  }

  static boolean isKeyStore(byte[] content) {
    return content.length > 12 && (isJks(content) || isPkcs12(content));
  }

  private static boolean isJks(byte[] content) {
    return ByteBuffer.wrap(content).getInt() == JKS;
  }

  private static boolean isPkcs12(byte[] content) {
    int length = content[1] & 0xff;
    int from = 2 + (length < LONG_FORM ? 0 : length - LONG_FORM);
    return content[0] == SEQUENCE
        && from < 8
        && ByteBuffer.wrap(content).getInt(from) >>> 8 == PKCS12_VERSION;
  }

  /** Those trusted as such, and those of keys, as the Java runtime has it. */
  @Override
  public List<Certificate> authorities(String password)
      throws GeneralSecurityException, IOException {
    KeyStore store = open(password);
    List<Certificate> found = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      Certificate authority = store.getCertificate(alias);
      if (authority != null) {
        found.add(authority);
      }
    }
    if (found.isEmpty()) {
      throw noCertificate(password);
    }
    return found;
  }

  @Override
  public List<Certificate> chain(String password) throws GeneralSecurityException, IOException {
    KeyStore store = open(password);
    Certificate[] chain = store.getCertificateChain(keyAlias(store, password));
    if (chain == null) {
      throw noCertificate(password);
    }
    return List.of(chain);
  }

  private IOException noCertificate(String password) {
    return new IOException("the key store " + path + " contains no certificate" + advice(password));
  }

  @Override
  public PrivateKey privateKey(String password) throws GeneralSecurityException, IOException {
    KeyStore store = open(password);
    try {
      return (PrivateKey) store.getKey(keyAlias(store, password), password.toCharArray());
    } catch (UnrecoverableKeyException wrong) {
      throw new IOException(
          "the key in "
              + path
              + " and its key store have different passwords; use the same for both",
          wrong);
    }
  }

  private String keyAlias(KeyStore store, String password)
      throws GeneralSecurityException, IOException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        return alias;
      }
    }
    throw new IOException("the key store " + path + " contains no private key" + advice(password));
  }

  /** Without a password some stores can be read in part. */
  private static String advice(String password) {
    return password.isEmpty() ? " that can be read without keyPassword" : "";
  }

  private KeyStore open(String password) throws GeneralSecurityException, IOException {
    byte[] bytes = new byte[content.remaining()];
    content.duplicate().get(bytes);
    KeyStore store = KeyStore.getInstance(isJks(bytes) ? "JKS" : "PKCS12");
    try {
      store.load(
          new ByteArrayInputStream(bytes), password.isEmpty() ? null : password.toCharArray());
    } catch (IOException unreadable) {
      boolean wrong = unreadable.getCause() instanceof UnrecoverableKeyException;
      throw new IOException(
          "the key store "
              + path
              + (wrong ? " cannot be opened: keyPassword is incorrect" : " is corrupt"),
          unreadable);
    }
    return store;
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
