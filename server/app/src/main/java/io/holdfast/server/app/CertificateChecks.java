package io.holdfast.server.app;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.pem.PemFile;
import io.holdfast.server.tls.CertificateProblem;
import io.holdfast.server.tls.DevelopmentCa;
import io.holdfast.server.tls.PresentedCertificate;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds the certificate files that clients or peers would reject after a restart. */
final class CertificateChecks {
  private static final String SUBJECT = "certificates";

  private final ServerOptions options;
  private final boolean isRunning;
  private final List<Finding> findings = new ArrayList<>();

  CertificateChecks(ServerOptions options, boolean isRunning) {
    this.options = options;
    this.isRunning = isRunning;
  }

  /**
   * Runs the checks and returns their findings. Call it only once.
   *
   * @param members asks the cluster for its members
   */
  List<Finding> findings(Supplier<List<MemberRecord>> members) {
    List<MemberUrl> clientUrls = options.advertiseClientUrls();
    options
        .clientTls()
        .flatMap(files -> TlsSetup.inspect(files, TlsSetup.clientAudience(options)))
        .ifPresent(
            material -> {
              material.problems().forEach(problem -> report(problem, clientUrls));
              compareIssuers(members);
            });
    options
        .peerTls()
        .flatMap(files -> TlsSetup.inspect(files, TlsSetup.peerAudience(options)))
        .map(TlsMaterial::problems)
        .orElse(List.of())
        .forEach(problem -> report(problem, options.initialAdvertisePeerUrls()));
    return findings;
  }

  /**
   * Records a certificate problem as an error, or only as a note if clients or peers may still
   * accept the certificate, depending on settings that this member does not know.
   */
  private void report(CertificateProblem problem, List<MemberUrl> urls) {
    switch (problem.kind()) {
      case NOT_YET_VALID, INTERMEDIATE, USAGE, CLIENT_CA, UNLISTED_CLIENT_CA ->
          add(Weight.WRONG, problem.text());
      case HOST -> {
        if (isRunning && isRefused(problem.file(), urls)) {
          add(
              Weight.WRONG,
              problem.text() + ". Until it restarts, the member keeps its previous one");
        } else {
          add(Weight.NOTE, problem.text());
        }
      }
      case PEER_CA -> add(Weight.NOTE, problem.text());
      case EXPIRED, PEER_SETTINGS -> {
        // Do not report these two kinds of problem twice: DoctorChecks reports expired
        // certificates, and PeerChecks tests the peer TLS settings by connecting to the peers.
      }
    }
  }

  private static boolean isRefused(Path file, List<MemberUrl> urls) {
    X509Certificate wanted = certificates(file).get(0);
    if (presented(urls).orElse(wanted).equals(wanted)) {
      return false;
    }
    // Wait and look again: a member checks its certificate files at most once a second.
    Uninterruptibles.sleepUninterruptibly(2, TimeUnit.SECONDS);
    return !presented(urls).orElse(wanted).equals(wanted);
  }

  /**
   * Reports if this member's server certificate is from a different CA than the other members'
   * certificates, because clients may then reject it. The check runs only for files that {@code
   * holdfast init} of an earlier release created, which lack a copy of the CAs that clients trust.
   * All members of such a cluster have the same CA, except during a CA rotation.
   */
  private void compareIssuers(Supplier<List<MemberRecord>> members) {
    Path file = options.clientTls().flatMap(TlsOptions::own).orElseThrow().certificate();
    Optional<Path> peerCas =
        options
            .peerTls()
            .flatMap(TlsOptions::trustedCa)
            .filter(file.resolveSibling("peer-ca.pem")::equals);
    if (peerCas.isEmpty()
        || !file.endsWith("server.pem")
        || Files.exists(file.resolveSibling(TlsMaterial.CLIENT_PORT_CA))) {
      return;
    }
    X509Certificate own = certificates(file).get(0);
    List<X509Certificate> others =
        members.get().stream()
            .filter(member -> !member.name().equals(options.name()))
            .map(member -> member.clientUrls().stream().map(MemberUrl::parse).toList())
            .flatMap(urls -> presented(urls).stream())
            .filter(DevelopmentCa::hasGeneratedIssuer)
            .toList();
    if (!others.isEmpty()
        && others.stream()
            .noneMatch(one -> one.getIssuerX500Principal().equals(own.getIssuerX500Principal()))) {
      add(
          certificates(peerCas.get()).size() == 1 ? Weight.WRONG : Weight.NOTE,
          file
              + " is from another CA than the other members' certificates, so clients may reject"
              + " it: run holdfast cluster renew, and copy the folders. If clients do trust its"
              + " CA, first append that to admin/ca.pem");
    }
  }

  private static List<X509Certificate> certificates(Path file) {
    return new PemFile("certificate", file).certificates();
  }

  /**
   * Returns the certificate that a member presents over TLS. It is empty for an unreachable member,
   * which other checks report.
   */
  private static Optional<X509Certificate> presented(List<MemberUrl> urls) {
    Optional<MemberUrl> url =
        urls.stream().filter(one -> one.isSecure() && !one.isUnixSocket()).findFirst();
    try {
      return url.isEmpty()
          ? Optional.empty()
          : Optional.of(PresentedCertificate.at(url.get().host(), url.get().port()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  private void add(Weight weight, String text) {
    findings.add(new Finding(weight, SUBJECT, text));
  }
}
