package io.holdfast.driver.internal.credential;

import io.holdfast.api.internal.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.BadPaddingException;

/**
 * A file with certificates or a key, as people save them: UTF-8 or UTF-16, with a byte order mark
 * or without, and with any text around the blocks.
 *
 * @param path where it lies
 * @param text its bytes when it was read, one in each character
 */
public record PemFile(Path path, String text) implements CertificateFile {

  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  /** What a certificate begins with that was saved without PEM around it. */
  private static final String DER = "0\u0082";

  private static final byte[] SAMPLE = {1, 2, 3};

  static PemFile read(Path path) throws IOException {
    return of(path, Files.readAllBytes(path));
  }

  static PemFile of(Path path, byte[] content) {
    return new PemFile(path, new String(content, StandardCharsets.ISO_8859_1));
  }

  // Written out, because linking a record's own equals takes a short command 2 % of its time.
  @Override
  public boolean equals(Object other) {
    return other instanceof PemFile file && path.equals(file.path) && text.equals(file.text);
  }

  @Override
  public int hashCode() {
    return 31 * path.hashCode() + text.hashCode();
  }

  @Override
  public List<Certificate> authorities(String password)
      throws GeneralSecurityException, IOException {
    return certificates();
  }

  @Override
  public List<Certificate> chain(String password) throws GeneralSecurityException, IOException {
    return certificates();
  }

  /** All certificates, in their order; at least one. */
  List<Certificate> certificates() throws GeneralSecurityException, IOException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    if (text.startsWith(DER)) {
      byte[] encoded = text.getBytes(StandardCharsets.ISO_8859_1);
      return List.copyOf(factory.generateCertificates(new ByteArrayInputStream(encoded)));
    }
    List<Certificate> found = new ArrayList<>();
    for (PemBlock block : blocks()) {
      if (block.isCertificate()) {
        try {
          found.add(factory.generateCertificate(new ByteArrayInputStream(block.content())));
        } catch (CertificateException damaged) {
          throw new IOException(
              "certificate " + (found.size() + 1) + " in " + path + " is malformed", damaged);
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(path + " contains no PEM certificate");
    }
    return found;
  }

  /** The first key, which is not encrypted. */
  PrivateKey privateKey() throws GeneralSecurityException, IOException {
    return privateKey("");
  }

  /** The first key. */
  @Override
  public PrivateKey privateKey(String password) throws GeneralSecurityException, IOException {
    if (allBlocks().stream().anyMatch(PemBlock::hasLegacyEncryption)) {
      throw new IOException(
          "the key in "
              + path
              + " uses weak legacy encryption; convert it with `openssl pkcs8 -topk8 -in "
              + path
              + "`");
    }
    for (PemBlock block : blocks()) {
      if (block.isPrivateKey()) {
        boolean encrypted = block.kind().startsWith("ENCRYPTED");
        return privateKey(encrypted ? decrypted(block.content(), password) : block.pkcs8());
      }
    }
    throw new IOException(path + " contains no PEM private key (PKCS #8, PKCS #1 or SEC 1)");
  }

  private List<PemBlock> allBlocks() {
    return PemBlock.findAll(TextFile.ascii(text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private byte[] decrypted(byte[] encrypted, String password) throws IOException {
    if (password.isEmpty()) {
      throw new IOException("the key in " + path + " is encrypted; set keyPassword");
    }
    try {
      return Pkcs8.decrypt(encrypted, password);
    } catch (BadPaddingException | InvalidKeyException wrong) {
      throw new IOException(
          "the key in " + path + " cannot be decrypted: keyPassword is incorrect", wrong);
    } catch (GeneralSecurityException | IOException unknown) {
      throw new IOException(
          "the key in "
              + path
              + " uses an encryption algorithm that the JVM does not support; convert it with"
              + " `openssl pkcs8 -topk8 -v2 aes-256-cbc -in "
              + path
              + "`",
          unknown);
    }
  }

  private PrivateKey privateKey(byte[] encoded) throws GeneralSecurityException, IOException {
    PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(encoded);
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(key);
      } catch (InvalidKeySpecException another) {
        // A key does not say what it is for; the next algorithm may understand it.
      }
    }
    throw new IOException(path + " contains a key that is neither RSA, EC nor EdDSA");
  }

  private List<PemBlock> blocks() throws IOException {
    List<PemBlock> blocks =
        allBlocks().stream()
            .filter(block -> block.complete() && !block.body().contains("-"))
            .toList();
    for (PemBlock block : blocks) {
      try {
        block.content();
      } catch (IllegalArgumentException cut) {
        throw new IOException("the " + block.kind() + " in " + path + " is malformed", cut);
      }
    }
    return blocks;
  }

  /** Whether what the one signs is verified by the other. */
  public static boolean belongTogether(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> "EdDSA";
        };
    if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
      return false;
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(SAMPLE);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(SAMPLE);
    return signature.verify(signed);
  }

  /** Why files cannot be used; the message of a missing one is its name alone. */
  public static String reason(Exception unusable) {
    return unusable instanceof NoSuchFileException missing
        ? missing.getFile() + " does not exist"
        : unusable.getMessage();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
