package io.holdfast.server.tls;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The parsed contents of one port's TLS files.
 *
 * @param own the certificate and key that the port presents as a server
 * @param asClient the certificate and key for outgoing connections
 * @param trusted the CAs that the member trusts; empty for the system's
 * @param expected the CAs that this port's clients are known to trust; empty if they are unknown
 */
record TlsFiles(
    Identity own,
    Identity asClient,
    List<X509Certificate> trusted,
    List<X509CRL> revoked,
    List<X509Certificate> expected) {

  /**
   * Reads the certificates, keys, CAs and revocation lists of one port.
   *
   * @param own the files of the port's own certificate and private key
   * @throws StartupException naming a file that is unusable
   */
  static TlsFiles read(TlsOptions options, KeyFiles own, Audience audience) {
    Identity identity = Identity.read(own);
    Path expected = own.certificate().resolveSibling(TlsMaterial.CLIENT_PORT_CA);
    return new TlsFiles(
        identity,
        options.asClient().map(Identity::read).orElse(identity),
        options
            .trustedCa()
            .map(file -> new PemFile("trusted CA", file).certificates())
            .orElse(List.of()),
        options
            .revoked()
            .map(file -> new PemFile("revocation list", file).revocations())
            .orElse(List.of()),
        !audience.peers() && Files.exists(expected)
            ? new PemFile("CA certificate", expected).certificates()
            : List.of());
  }

  TlsFiles withCertificatesOf(TlsFiles other) {
    return new TlsFiles(other.own, other.asClient, trusted, revoked, expected);
  }

  TlsFiles withCasOf(TlsFiles other) {
    return new TlsFiles(own, asClient, other.trusted, revoked, other.expected);
  }

  CallerTrust trust(TlsOptions options) {
    try {
      KeyStore authorities = null;
      if (!trusted.isEmpty()) {
        authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        for (X509Certificate one : trusted) {
          authorities.setCertificateEntry(String.valueOf(authorities.size()), one);
        }
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      // Without a trust store, the factory uses the system's.
      factory.init(authorities);
      for (TrustManager one : factory.getTrustManagers()) {
        if (one instanceof X509ExtendedTrustManager extended) {
          return new CallerTrust(extended, revoked, options);
        }
      }
    } catch (GeneralSecurityException | IOException impossible) {
      throw new StartupException("TLS cannot be set up: " + impossible.getMessage(), impossible);
    }
    throw new IllegalStateException("every JDK verifies X.509");
  }
}
