package io.holdfast.server.tls;

import com.google.common.base.Throwables;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.tls.CertificateProblem.Kind;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * Finds the problems for which clients or peers would reject one port's TLS files, and decides
 * which changed files are safe to reload.
 */
final class CertificateReview {
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  private final TlsOptions options;
  private final Audience audience;
  private final Path ownFile;

  CertificateReview(TlsOptions options, Audience audience, Path ownFile) {
    this.options = options;
    this.audience = audience;
    this.ownFile = ownFile;
  }

  /**
   * The decision which TLS files to use after some have changed on disk.
   *
   * @param files the files to use from now on, which may mix current and changed ones
   * @param refused the problems for which changed files were not taken; empty if all were
   */
  record Choice(TlsFiles files, List<CertificateProblem> refused) {}

  /**
   * Chooses which changed TLS files to reload. Certificates and CAs are reloaded only if they add
   * no problem that the current ones lack, or if a current certificate has expired. Revocation
   * lists are always reloaded.
   */
  Choice choose(TlsFiles current, TlsFiles changed, Instant now) {
    TlsFiles kept = changed.withCertificatesOf(current).withCasOf(current);
    List<CertificateProblem> known = problems(kept, now);
    List<CertificateProblem> refused = added(problems(changed, now), known);
    if (refused.isEmpty() || known.stream().anyMatch(one -> one.kind() == Kind.EXPIRED)) {
      return new Choice(changed, List.of());
    }
    return new Choice(
        Stream.of(changed.withCertificatesOf(current), changed.withCasOf(current))
            .filter(files -> added(problems(files, now), known).isEmpty())
            .findFirst()
            .orElse(kept),
        refused);
  }

  private static List<CertificateProblem> added(
      List<CertificateProblem> problems, List<CertificateProblem> known) {
    return problems.stream()
        .filter(one -> one.kind() != Kind.UNLISTED_CLIENT_CA)
        .filter(one -> known.stream().noneMatch(one::isCoveredBy))
        .toList();
  }

  List<CertificateProblem> problems(TlsFiles files, Instant now) {
    List<CertificateProblem> found = new ArrayList<>();
    Examination own = new Examination(ownFile, files.own(), found);
    own.validity(now);
    own.usage(KeyPurposeId.id_kp_serverAuth, "serverAuth");
    own.hosts();
    if (!audience.peers()) {
      own.clientCa(files.expected());
      return found;
    }
    own.peerCa(files.trusted());
    if (options.callerCertificates() != CallerCertificates.IGNORED) {
      Examination outgoing = own;
      if (options.asClient().isPresent()) {
        outgoing = new Examination(options.asClient().get().certificate(), files.asClient(), found);
        outgoing.validity(now);
        outgoing.peerCa(files.trusted());
      }
      outgoing.usage(KeyPurposeId.id_kp_clientAuth, "clientAuth");
      outgoing.asCaller(files.trust(options));
    }
    return found.stream().distinct().toList();
  }

  /** The checks of one certificate file. */
  private final class Examination {
    private final Path file;
    private final Identity identity;
    private final X509Certificate leaf;
    private final List<CertificateProblem> found;

    Examination(Path file, Identity identity, List<CertificateProblem> found) {
      this.file = file;
      this.identity = identity;
      this.leaf = identity.chain().get(0);
      this.found = found;
    }

    private void add(Kind kind, String detail) {
      found.add(new CertificateProblem(kind, file, detail));
    }

    /**
     * Checks the validity period of the certificate and of its direct issuer only. Further up, a
     * chain may have an expired cross-certificate that no client needs.
     */
    void validity(Instant now) {
      Validity own = Validity.of(file, List.of(leaf));
      if (!now.isBefore(own.end())) {
        add(Kind.EXPIRED, "expired on " + own.end() + ": renew it");
      } else if (now.isBefore(own.begin())) {
        add(Kind.NOT_YET_VALID, "is not valid before " + own.begin() + ": check the clocks");
      }
      List<Validity> issuers =
          identity.chain().stream()
              .skip(1)
              .filter(one -> one.getSubjectX500Principal().equals(leaf.getIssuerX500Principal()))
              .filter(one -> !one.getSubjectX500Principal().equals(one.getIssuerX500Principal()))
              .map(one -> Validity.of(file, List.of(one)))
              .toList();
      if (!issuers.isEmpty()
          && issuers.stream()
              .allMatch(one -> now.isBefore(one.begin()) || !now.isBefore(one.end()))) {
        add(
            Kind.INTERMEDIATE,
            "has an intermediate CA that is valid only from %s to %s: replace it in that file"
                .formatted(issuers.get(0).begin(), issuers.get(0).end()));
      }
    }

    void usage(KeyPurposeId purpose, String name) {
      try {
        List<String> allowed = leaf.getExtendedKeyUsage();
        if (allowed != null
            && !allowed.contains(purpose.getId())
            && !allowed.contains(KeyPurposeId.anyExtendedKeyUsage.getId())) {
          add(Kind.USAGE, "lacks the extended key usage " + name + ": issue it again with that");
        }
      } catch (CertificateParsingException invalid) {
        add(Kind.USAGE, "has an invalid extended key usage: issue it again");
      }
    }

    void hosts() {
      if (!audience.hosts().isEmpty()
          && audience.hosts().stream().noneMatch(new CertificateNames(leaf)::covers)) {
        add(
            Kind.HOST,
            "is not valid for "
                + String.join(" or ", audience.hosts())
                + ", which this member advertises: use a certificate with that subject alternative"
                + " name");
      }
    }

    void clientCa(List<X509Certificate> expected) {
      if (!expected.isEmpty() && !identity.isSignedByOneOf(expected)) {
        add(
            DevelopmentCa.hasGeneratedIssuer(leaf) ? Kind.CLIENT_CA : Kind.UNLISTED_CLIENT_CA,
            "is not signed by a CA in "
                + file.resolveSibling(TlsMaterial.CLIENT_PORT_CA)
                + ", which lists those that clients trust: run holdfast cluster renew, and copy"
                + " the folders. If clients do trust its CA, first append that to admin/ca.pem");
      }
    }

    void peerCa(List<X509Certificate> trusted) {
      Optional<Path> caFile = options.trustedCa();
      if (caFile.isPresent() && !identity.isSignedByOneOf(trusted)) {
        add(
            Kind.PEER_CA,
            "is not signed by a CA in --peer-trusted-ca-file ("
                + caFile.get()
                + "): members that use the same CA file will reject it");
      }
    }

    /**
     * Checks that peers would accept this certificate when this member connects to them as a TLS
     * client, assuming that they have this member's TLS settings. Skipped if the certificate's file
     * already has a problem other than a missing host name.
     */
    void asCaller(CallerTrust trust) {
      if (found.stream().anyMatch(one -> one.file().equals(file) && one.kind() != Kind.HOST)) {
        return;
      }
      try {
        trust.checkClientTrusted(identity.certificates(), ANY_KEY_EXCHANGE);
      } catch (CertificateException rejected) {
        add(
            Kind.PEER_SETTINGS,
            "would be rejected by members with the same settings ("
                + Throwables.getRootCause(rejected).getMessage()
                + "): issue it again");
      }
    }
  }
}
