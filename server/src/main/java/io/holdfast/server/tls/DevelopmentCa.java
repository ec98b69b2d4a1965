package io.holdfast.server.tls;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.GitIgnore;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * The CA of {@code holdfast cert} and {@code holdfast init}: its key lies in the directory of what
 * it signs. Never writes over a file.
 */
public final class DevelopmentCa {
  private static final String NAME = "ca";
  private static final String SUBJECT = "Holdfast CA ";
  private static final Duration VALIDITY = Duration.ofDays(3650);
  private static final KeyPurposeId[] SERVER_AND_CLIENT = {
    KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
  };

  private final Path directory;
  private final Identity identity;

  private DevelopmentCa(Path directory, Identity identity) {
    this.directory = directory;
    this.identity = identity;
  }

  /**
   * The authority in this directory: {@code ca.pem} and {@code ca.key}, made when they are not
   * there.
   *
   * @throws StartupException when they cannot be read, or made
   */
  public static DevelopmentCa in(Path directory) {
    KeyFiles files = files(directory, NAME);
    if (!Files.exists(files.certificate()) && !Files.exists(files.key())) {
      make(directory, files);
    }
    return new DevelopmentCa(directory, Identity.read(files));
  }

  /** Makes Git ignore the keys in a directory that is new, or has only keys and certificates. */
  public static void hideFromGit(Path directory) {
    try {
      GitIgnore.protect(directory, "*.key", ".pem", ".key");
    } catch (IOException failed) {
      throw unwritable(files(directory, NAME), failed);
    }
  }

  private static void make(Path directory, KeyFiles files) {
    try {
      NewCertificates.createDirectories(directory);
      KeyPair pair = NewCertificates.keyPair();
      // Two authorities of one name could not be told apart by who is shown a certificate.
      X500Name name = named(SUBJECT + Long.toHexString(System.nanoTime()));
      X509v3CertificateBuilder draft =
          NewCertificates.draft(name, name, pair.getPublic(), VALIDITY);
      draft.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      draft.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      draft.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
      NewCertificates.write(
          files, pair.getPrivate(), NewCertificates.sign(draft, pair.getPrivate()));
    } catch (IOException | GeneralSecurityException | OperatorCreationException failed) {
      throw unwritable(files, failed);
    }
  }

  public Path certificate() {
    return files(directory, NAME).certificate();
  }

  /**
   * Signs for a member, which shows the certificate to clients and members, and calls with it.
   *
   * @param name of the files, and common name
   * @param hosts names and addresses at which it is called, and from which it calls members
   * @throws StartupException when the files cannot be made, or are there
   */
  public KeyFiles issueToMember(String name, List<String> hosts, int days) {
    return issueToMember(files(directory, name), name, hosts, days);
  }

  /** Does the same, but writes to the given files. */
  public KeyFiles issueToMember(KeyFiles files, String name, List<String> hosts, int days) {
    return issue(files, named(name), hosts, days, SERVER_AND_CLIENT);
  }

  /** Does the same, with a label as the subject's organizational unit. */
  public KeyFiles issueToMember(
      KeyFiles files, String name, String label, List<String> hosts, int days) {
    X500Name subject =
        new X500NameBuilder().addRDN(BCStyle.OU, label).addRDN(BCStyle.CN, name).build();
    return issue(files, subject, hosts, days, SERVER_AND_CLIENT);
  }

  /** Whether a certificate names any CA that this class has created as its issuer. */
  public static boolean hasGeneratedIssuer(X509Certificate certificate) {
    return certificate.getIssuerX500Principal().getName().startsWith("CN=" + SUBJECT);
  }

  /** Returns the host names and addresses that a certificate is valid for. */
  public static List<String> hostsOf(X509Certificate certificate) {
    return new CertificateNames(certificate).namesAndAddresses();
  }

  /** Returns a certificate in PEM format. */
  public static String pem(X509Certificate certificate) throws IOException {
    return NewCertificates.pem(certificate);
  }

  /**
   * Signs for a client. On a store with users that demands certificates, it is the user of that
   * name.
   *
   * @param name of the files, and common name
   * @throws StartupException when the files cannot be made, or are there
   */
  public KeyFiles issueToClient(String name, int days) {
    return issue(
        files(directory, name), named(name), List.of(), days, KeyPurposeId.id_kp_clientAuth);
  }

  private KeyFiles issue(
      KeyFiles files, X500Name subject, List<String> hosts, int days, KeyPurposeId... purposes) {
    for (Path file : List.of(files.certificate(), files.key())) {
      if (Files.exists(file)) {
        throw new StartupException(file + " already exists: remove it, or choose another name");
      }
    }
    try {
      KeyPair pair = NewCertificates.keyPair();
      X509Certificate issuer = identity.chain().get(0);
      X509v3CertificateBuilder draft =
          NewCertificates.draft(
              new JcaX509CertificateHolder(issuer).getSubject(),
              subject,
              pair.getPublic(),
              Duration.ofDays(days));
      draft.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      draft.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      draft.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      draft.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer));
      if (!hosts.isEmpty()) {
        NewCertificates.addHosts(draft, hosts);
      }
      NewCertificates.write(files, pair.getPrivate(), NewCertificates.sign(draft, identity.key()));
      return files;
    } catch (IOException | GeneralSecurityException | OperatorCreationException failed) {
      throw unwritable(files, failed);
    }
  }

  private static KeyFiles files(Path directory, String name) {
    return new KeyFiles(directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
  }

  private static X500Name named(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
  }

  private static StartupException unwritable(KeyFiles files, Exception failed) {
    return new StartupException("cannot create " + files.certificate() + ": " + failed, failed);
  }
}
