package io.holdfast.server.tls;

import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** A certificate file of one port, and when it expires. */
public record LoadedCertificate(Kind kind, Path file, Instant end) {
  /** What the file is for. */
  public enum Kind {
    OWN(""),
    OUTGOING(" outgoing"),
    CA(" CA");

    private final String suffix;

    Kind(String suffix) {
      this.suffix = suffix;
    }
  }

  static List<LoadedCertificate> of(TlsOptions options, KeyFiles own, TlsFiles contents) {
    List<LoadedCertificate> all = new ArrayList<>();
    all.add(presented(Kind.OWN, own, contents.own()));
    options
        .asClient()
        .ifPresent(files -> all.add(presented(Kind.OUTGOING, files, contents.asClient())));
    options.trustedCa().ifPresent(file -> all.add(trusted(file, contents)));
    return List.copyOf(all);
  }

  private static LoadedCertificate presented(Kind kind, KeyFiles files, Identity identity) {
    Path file = files.certificate();
    return new LoadedCertificate(kind, file, Validity.of(file, identity.chain()).end());
  }

  /**
   * Describes a file of trusted CAs. If it has several, the expiry is that of the CA that issued
   * the member's certificate, or else the latest.
   */
  private static LoadedCertificate trusted(Path file, TlsFiles contents) {
    List<X509Certificate> chain = contents.own().chain();
    X500Principal issuer = chain.get(chain.size() - 1).getIssuerX500Principal();
    X509Certificate ca =
        Collections.max(
            contents.trusted(),
            Comparator.comparing(
                    (X509Certificate one) -> one.getSubjectX500Principal().equals(issuer))
                .thenComparing(X509Certificate::getNotAfter));
    return new LoadedCertificate(Kind.CA, file, ca.getNotAfter().toInstant());
  }

  /**
   * Returns when this certificate expires, labeled with what it is used for, such as {@code peers
   * CA}. Unlike this record, the result does not contain the path of the certificate file.
   *
   * @param port the port that uses the certificate: the string {@code clients} or {@code peers}
   */
  public CertificateExpiry expiry(String port) {
    return new CertificateExpiry(port + kind.suffix, end);
  }
}
