package io.holdfast.server.app.cluster;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.certificate.Generation;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import io.holdfast.server.tls.DevelopmentCa;
import io.holdfast.server.tls.PresentedCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.security.auth.x500.X500Principal;

/** Manages the members' certificates. Certificates from the operator's own CA are left alone. */
final class FolderCertificates {
  static final int DAYS = 365;
  private static final Duration EXPIRES_SOON = Duration.ofDays(30);
  private static final int HANDSHAKE_MILLIS_MAX = 10_000;

  /** A port of a member. The client port and the peer port each have their own CA. */
  enum Side {
    SERVER("server", "", "advertise-client-urls"),
    PEER("peer", "peer-", "initial-advertise-peer-urls");

    private final String word;
    private final String prefix;
    private final String urls;

    Side(String word, String prefix, String urls) {
      this.word = word;
      this.prefix = prefix;
      this.urls = urls;
    }

    Path caIn(Path directory, String file) {
      return directory.resolve(word).resolve(file);
    }
  }

  static final Path CAS = Path.of("ca");

  private final ClusterFolder folder;
  private final FolderChange change;

  FolderCertificates(ClusterFolder folder) {
    this.folder = folder;
    this.change = folder.change();
  }

  List<X509Certificate> read(Path file) {
    return new PemFile("certificate", change.current(file)).certificates();
  }

  private Optional<X509Certificate> certificate(MemberFolder member, Side side) {
    return member
        .file(side.prefix + "cert-file")
        .filter(change::exists)
        .map(file -> read(file).get(0));
  }

  /**
   * Returns which of a member's two certificates, for the client port and the peer port, Holdfast
   * may renew. It may renew one that was issued by any CA that Holdfast generated, not only by the
   * current CA. Renewing therefore also repairs a certificate from the wrong CA.
   */
  List<Side> managedSides(MemberFolder member) {
    return Stream.of(Side.values())
        .filter(side -> member.file(side.prefix + "key-file").isPresent())
        .filter(
            side -> certificate(member, side).filter(DevelopmentCa::hasGeneratedIssuer).isPresent())
        .toList();
  }

  boolean isManaged(MemberFolder member) {
    return managedSides(member).size() == Side.values().length
        && member.file("peer-trusted-ca-file").isPresent();
  }

  Optional<Identity> identity(MemberFolder member, Side side) {
    Optional<Path> key = member.file(side.prefix + "key-file").map(change::current);
    return member
        .file(side.prefix + "cert-file")
        .map(change::current)
        .flatMap(certificate -> key.map(file -> Identity.read(new KeyFiles(certificate, file))));
  }

  /**
   * Returns whether the current CA for the client or peer port has issued all members' certificates
   * for that port. Certificates from the operator's own CA are ignored.
   */
  boolean areFromCurrentCa(Side side) {
    X500Principal ca = read(CaRotation.currentCa(side)).get(0).getSubjectX500Principal();
    return folder.members().stream()
        .filter(member -> managedSides(member).contains(side))
        .flatMap(member -> certificate(member, side).stream())
        .allMatch(certificate -> certificate.getIssuerX500Principal().equals(ca));
  }

  /**
   * Returns the CA files that verify certificates on this port: the clients' CA file, or each
   * member's {@code peer-trusted-ca-file}.
   */
  List<Path> trustFiles(Side side) {
    return side == Side.SERVER
        ? List.of(ClusterFolder.CLIENT_TRUST)
        : folder.members().stream()
            .flatMap(one -> one.file("peer-trusted-ca-file").stream())
            .toList();
  }

  /**
   * Copies {@code admin/ca.pem}, which has the CAs that clients trust, into each member's folder. A
   * member is skipped if it has no copy yet and its certificate is from an unknown CA, because its
   * clients evidently get their trusted CAs from another file.
   */
  void shareClientTrust() throws IOException {
    for (MemberFolder member : folder.members()) {
      Optional<Path> file = member.clientPortCa();
      if (file.isPresent()
          && change.exists(ClusterFolder.CLIENT_TRUST)
          && (change.exists(file.get()) || hasKnownIssuer(member))) {
        change.write(file.get(), change.read(ClusterFolder.CLIENT_TRUST));
      }
    }
  }

  private boolean hasKnownIssuer(MemberFolder member) {
    return member
        .file("cert-file")
        .filter(change::exists)
        .map(this::read)
        .orElse(List.of())
        .stream()
        .anyMatch(one -> DevelopmentCa.hasGeneratedIssuer(one) || hasTrustedIssuer(one));
  }

  void renew(int days) throws IOException {
    folder.plan("Issue new certificates to the members, valid for " + days + " days.");
    for (MemberFolder member : folder.members()) {
      issue(member, managedSides(member), days);
    }
    for (Side side : Side.values()) {
      Path ca = side.caIn(CAS, "ca.pem");
      if (change.exists(ca) && expiresWithin(read(ca).get(0), Duration.ofDays(days))) {
        folder.warn(
            ca + " expires before these certificates: see `holdfast cluster rotate-ca --help`");
      }
    }
  }

  void renewClientPorts(int days) throws IOException {
    folder.plan("Issue new certificates for the client ports, valid for " + days + " days.");
    for (MemberFolder member : folder.members()) {
      if (managedSides(member).contains(Side.SERVER)) {
        issue(member, Side.SERVER, days);
      }
    }
  }

  /**
   * Renews the members' certificates that expire within 30 days. A host's certificate may have been
   * renewed by hand, and copying the folder there must not replace it with an expired one.
   */
  void renewExpiring() throws IOException {
    for (MemberFolder member : folder.members()) {
      for (Side side : managedSides(member)) {
        if (expiresWithin(certificate(member, side).orElseThrow(), EXPIRES_SOON)) {
          folder.plan(
              "Renew the "
                  + side.word
                  + " certificate of "
                  + member.name()
                  + ", which has less than 30 days left.");
          issue(member, side, DAYS);
        }
      }
    }
  }

  private static boolean expiresWithin(X509Certificate certificate, Duration time) {
    return certificate.getNotAfter().toInstant().isBefore(Instant.now().plus(time));
  }

  void issueFirst(MemberFolder member, List<Side> sides) throws IOException {
    issue(member, sides, DAYS);
  }

  private void issue(MemberFolder member, List<Side> sides, int days) throws IOException {
    for (Side side : Side.values()) {
      if (sides.contains(side)) {
        issue(member, side, days);
      } else if (member
          .file(side.prefix + "cert-file")
          .filter(file -> !change.exists(file))
          .isPresent()) {
        folder.warn(
            "the "
                + side.prefix
                + "cert-file of "
                + member.name()
                + " is missing from its folder: provide it, or see `holdfast cluster rebuild --help`");
      } else {
        folder.warn(
            "the "
                + side.prefix
                + "cert-file of "
                + member.name()
                + " is not from this folder's CA: provide and renew it yourself");
      }
    }
  }

  private void issue(MemberFolder member, Side side, int days) throws IOException {
    Path certificate = change.current(side.caIn(CAS, "ca.pem"));
    for (Path file : List.of(side.caIn(CAS, "ca.pem"), side.caIn(CAS, "ca.key"))) {
      if (!change.exists(file)) {
        throw ClusterFolder.failure(
            file + " is missing",
            "Take it from a backup of the folder, or see `holdfast cluster rebuild --help`.");
      }
    }
    Identity ca =
        Identity.read(new KeyFiles(certificate, change.current(side.caIn(CAS, "ca.key"))));
    for (Path trusted : trustFiles(side)) {
      if (!ca.isSignedByOneOf(change.current(trusted))) {
        throw ClusterFolder.failure(
            trusted
                + " does not contain the CA "
                + certificate
                + ", so its certificates would be rejected",
            "Put the ca.pem and ca.key that the cluster uses there.");
      }
    }
    Set<String> hosts = new LinkedHashSet<>();
    member.urls(side.urls).stream()
        .filter(url -> !url.isUnixSocket())
        .forEach(url -> hosts.add(url.host()));
    certificate(member, side).ifPresent(old -> hosts.addAll(DevelopmentCa.hostsOf(old)));
    KeyFiles files =
        new KeyFiles(
            change.stage(member.file(side.prefix + "cert-file").orElseThrow()),
            change.stage(member.file(side.prefix + "key-file").orElseThrow()));
    DevelopmentCa issuer = DevelopmentCa.in(certificate.getParent());
    if (side == Side.SERVER) {
      String generation = folder.history().next().toString();
      issuer.issueToMember(files, member.name(), generation, List.copyOf(hosts), days);
    } else {
      issuer.issueToMember(files, member.name(), List.copyOf(hosts), days);
    }
  }

  /** Whether the member's client port presents the certificate that is in its folder. */
  boolean isInstalled(MemberFolder member) throws IOException {
    X509Certificate wanted = certificate(member, Side.SERVER).orElseThrow();
    if (wanted.equals(presented(member))) {
      return true;
    }
    // Wait and look again: a member checks its certificate files at most once a second.
    Uninterruptibles.sleepUninterruptibly(2, TimeUnit.SECONDS);
    return wanted.equals(presented(member));
  }

  /**
   * Returns whether a TLS server responds at the member's client URL. The handshake must either
   * succeed, or fail only because the server's certificate is rejected.
   */
  boolean isRunning(MemberFolder member) {
    try {
      presented(member);
      return true;
    } catch (IOException failed) {
      // If the TLS handshake failed because the certificate is expired or untrusted, a server did
      // present it, so the member is running.
      return failed.getCause() instanceof CertificateException;
    }
  }

  /**
   * Returns whether a TLS server presents any certificate at the member's client URL. The
   * certificate is not verified.
   */
  boolean isListening(MemberFolder member) {
    return unverified(member).isPresent();
  }

  private static Optional<X509Certificate> unverified(MemberFolder member) {
    try {
      return Optional.of(
          PresentedCertificate.at(member.clientUrl().host(), member.clientUrl().port()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  /**
   * Fails if this copy of the cluster folder is older than a running member's files. Each client
   * port certificate names the folder version (generation) that issued it, and this copy must know
   * that version. For hosts that do not respond, {@code install-member} checks this later.
   *
   * @param leaving the members that are being removed, which are not contacted
   */
  void requireLatest(Set<String> leaving) {
    for (MemberFolder member : folder.members()) {
      Optional<Generation> unknown =
          Optional.of(member)
              .filter(one -> !leaving.contains(one.name()))
              .flatMap(FolderCertificates::unverified)
              .filter(this::hasTrustedIssuer)
              .flatMap(one -> Generation.find(one.getSubjectX500Principal().getName()))
              .filter(generation -> !folder.history().contains(generation));
      if (unknown.isPresent()) {
        throw ClusterFolder.failure(
            "this copy of the folder is out of date: "
                + member.name()
                + " has a certificate from generation "
                + unknown.get().number()
                + " of another copy",
            "Use the latest copy. If it is lost, see `holdfast cluster rebuild --help`.");
      }
    }
  }

  private boolean hasTrustedIssuer(X509Certificate certificate) {
    return change.exists(ClusterFolder.CLIENT_TRUST)
        && read(ClusterFolder.CLIENT_TRUST).stream()
            .anyMatch(
                ca -> ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()));
  }

  /**
   * Fails if the members' certificates are from a CA that this folder does not know. A copy of the
   * folder from before a CA rotation must not bring the old CAs back.
   */
  void requireKnownCa(int exitCode) {
    boolean unknown = false;
    for (MemberFolder member : folder.members()) {
      try {
        presented(member);
        return;
      } catch (IOException failed) {
        unknown |= Throwables.getRootCause(failed) instanceof CertPathBuilderException;
      }
    }
    if (unknown) {
      throw new CommandFailure(
          exitCode,
          "the members present certificates from a CA that this folder does not know",
          "If the CAs were rotated, use the latest copy of the folder, or see `holdfast cluster rebuild --help`. If the members got"
              + " certificates from another CA by mistake, pass that CA as --cacert, or stop them.");
    }
  }

  private X509Certificate presented(MemberFolder member) throws IOException {
    MemberUrl url = member.clientUrl();
    PemFile trusted = new PemFile("CA certificate", change.current(ClusterFolder.CLIENT_TRUST));
    try (SSLSocket socket =
        (SSLSocket) trusted.trustingContext().getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(url.host(), url.port()), HANDSHAKE_MILLIS_MAX);
      socket.setSoTimeout(HANDSHAKE_MILLIS_MAX);
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}
