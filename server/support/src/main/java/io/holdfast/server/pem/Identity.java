package io.holdfast.server.pem;

import io.holdfast.server.error.StartupException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** A certificate with what it was signed with, and the key that belongs to it. */
public record Identity(List<X509Certificate> chain, PrivateKey key) {

  /**
   * @throws StartupException when a file is unusable or the key is another certificate's
   */
  public static Identity read(KeyFiles files) {
    List<X509Certificate> chain = new PemFile("certificate", files.certificate()).certificates();
    PemFile keyFile = new PemFile("private key", files.key());
    PrivateKey key = keyFile.privateKey();
    if (!belongTogether(key, chain.get(0).getPublicKey())) {
      boolean further = chain.stream().anyMatch(one -> belongTogether(key, one.getPublicKey()));
      throw keyFile.unusable(
          further
              ? "its certificate must be the first in "
                  + files.certificate()
                  + "; reorder that file"
              : "it does not match the certificate " + files.certificate());
    }
    return new Identity(chain, key);
  }

  public X509Certificate[] certificates() {
    return chain.toArray(X509Certificate[]::new);
  }

  /**
   * Whether a certificate of the chain is in a file of CA certificates, or is signed by one in it.
   *
   * @throws StartupException when the file is unusable
   */
  public boolean isSignedByOneOf(Path authorities) {
    return isSignedByOneOf(new PemFile("trusted CA", authorities).certificates());
  }

  /** Whether a certificate of the chain is one of these CAs, or is signed by one. */
  public boolean isSignedByOneOf(List<X509Certificate> authorities) {
    return authorities.stream()
        .anyMatch(ca -> chain.stream().anyMatch(one -> one.equals(ca) || isSigned(one, ca)));
  }

  private static boolean isSigned(X509Certificate certificate, X509Certificate authority) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException byAnother) {
      return false;
    }
  }

  public static boolean belongTogether(PrivateKey key, PublicKey certified) {
    try {
      return io.holdfast.driver.internal.credential.PemFile.belongTogether(key, certified);
    } catch (GeneralSecurityException unfit) {
      return false;
    }
  }
}
