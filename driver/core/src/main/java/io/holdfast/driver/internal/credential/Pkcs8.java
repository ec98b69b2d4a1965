package io.holdfast.driver.internal.credential;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Puts keys of other forms into plain PKCS #8, the only one that the Java runtime reads. */
final class Pkcs8 {
  private static final int OCTETS = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int PARAMETERS = 0xa0;
  private static final int LONG_FORM = 0x80;

  private static final String PBES2 = "1.2.840.113549.1.5.13";
  private static final byte[] VERSION = {0x02, 0x01, 0x00};

  /** 1.2.840.113549.1.1.1, with the parameter NULL. */
  private static final byte[] RSA = {
    0x06,
    0x09,
    0x2a,
    (byte) 0x86,
    0x48,
    (byte) 0x86,
    (byte) 0xf7,
    0x0d,
    0x01,
    0x01,
    0x01,
    0x05,
    0x00
  };

  /** 1.2.840.10045.2.1; its parameter is the curve. */
  private static final byte[] EC = {
    0x06, 0x07, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 0x02, 0x01
  };

  private Pkcs8() {}

  /** From encrypted PKCS #8. */
  static byte[] decrypt(byte[] encrypted, String password)
      throws GeneralSecurityException, IOException {
    EncryptedPrivateKeyInfo key = new EncryptedPrivateKeyInfo(encrypted);
    AlgorithmParameters parameters = key.getAlgParameters();
    // Of the newer scheme only the parameters tell which functions it is made of.
    boolean named = !List.of("PBES2", PBES2).contains(key.getAlgName());
    String algorithm = named || parameters == null ? key.getAlgName() : parameters.toString();
    PBEKeySpec secret = new PBEKeySpec(password.toCharArray());
    try {
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(algorithm).generateSecret(secret),
          parameters);
      return cipher.doFinal(key.getEncryptedData());
    } finally {
      secret.clearPassword();
    }
  }

  /** From PKCS #1. */
  static byte[] ofRsa(byte[] key) {
    return element(SEQUENCE, VERSION, element(SEQUENCE, RSA), element(OCTETS, key));
  }

  /** From SEC 1. */
  static byte[] ofEc(byte[] key) throws IOException {
    return element(SEQUENCE, VERSION, element(SEQUENCE, EC, curve(key)), element(OCTETS, key));
  }

  /** The curve stands in the key itself, behind its version and its number. */
  private static byte[] curve(byte[] key) throws IOException {
    try {
      int at = contentAt(key, 0);
      while (at < key.length) {
        int from = contentAt(key, at);
        int to = from + length(key, at);
        if ((key[at] & 0xff) == PARAMETERS) {
          return Arrays.copyOfRange(key, from, to);
        }
        at = to;
      }
    } catch (ArrayIndexOutOfBoundsException cut) {
      throw new IOException("malformed EC key", cut);
    }
    throw new IOException("an EC key does not name its curve; convert it with `openssl pkey`");
  }

  private static int contentAt(byte[] encoded, int at) {
    int first = encoded[at + 1] & 0xff;
    return at + 2 + (first < LONG_FORM ? 0 : first - LONG_FORM);
  }

  private static int length(byte[] encoded, int at) {
    int first = encoded[at + 1] & 0xff;
    if (first < LONG_FORM) {
      return first;
    }
    int length = 0;
    for (int octet = at + 2; octet < contentAt(encoded, at); octet++) {
      length = length << 8 | encoded[octet] & 0xff;
    }
    return length;
  }

  private static byte[] element(int tag, byte[]... contents) {
    int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream(length + 4);
    out.write(tag);
    if (length < LONG_FORM) {
      out.write(length);
    } else if (length <= 0xff) {
      out.write(LONG_FORM + 1);
      out.write(length);
    } else {
      // Two octets: no key is as long as 64 KiB.
      out.write(LONG_FORM + 2);
      out.write(length >> 8);
      out.write(length);
    }
    for (byte[] content : contents) {
      out.writeBytes(content);
    }
    return out.toByteArray();
  }
}
