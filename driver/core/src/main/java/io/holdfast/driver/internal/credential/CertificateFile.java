package io.holdfast.driver.internal.credential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.List;

/**
 * A file with certificates or a key, in whatever form; its content tells which. Equal if the same
 * file says the same.
 */
public sealed interface CertificateFile permits PemFile, KeyStoreFile {
  /** Reads a file as it is now. */
  static CertificateFile read(Path path) throws IOException {
    byte[] content = Files.readAllBytes(path);
    return KeyStoreFile.isKeyStore(content)
        ? new KeyStoreFile(path, content)
        : PemFile.of(path, content);
  }

  /** Where it lies. */
  Path path();

  /** The authorities that it names; at least one. */
  List<Certificate> authorities(String password) throws GeneralSecurityException, IOException;

  /** The certificate that goes with the key, and those that signed it, in this order. */
  List<Certificate> chain(String password) throws GeneralSecurityException, IOException;

  /** The key. */
  PrivateKey privateKey(String password) throws GeneralSecurityException, IOException;
}
