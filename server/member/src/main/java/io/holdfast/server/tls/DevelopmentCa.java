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
 * The CA of {@code holdfast cert} and {@code holdfast init}. Its key is stored in the same
 * directory as the certificates that it issues. It never overwrites a file.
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
   * Returns the CA in a directory, creating {@code ca.pem} and {@code ca.key} if neither exists.
   *
   * @throws StartupException if they cannot be read or created
   */
  public static DevelopmentCa in(Path directory) {
    KeyFiles files = files(directory, NAME);
    if (!Files.exists(files.certificate()) && !Files.exists(files.key())) {
      make(directory, files);
    }
    return new DevelopmentCa(directory, Identity.read(files));
  }

  /**
   * Makes Git ignore the private keys in a directory, if that is new or holds only keys and
   * certificates.
   */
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
      // The name is unique, because a verifier could not distinguish two CAs with the same name.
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
   * Issues a member's certificate, for both server and client authentication.
   *
   * @param name the name of the files, and the common name
   * @param hosts the names and addresses at which the member is reached, and from which it connects
   *     to other members
   * @throws StartupException if the files exist or cannot be created
   */
  public KeyFiles issueToMember(String name, List<String> hosts, int days) {
    return issueToMember(files(directory, name), name, hosts, days);
  }

  /** Issues a member's certificate into the given files. */
  public KeyFiles issueToMember(KeyFiles files, String name, List<String> hosts, int days) {
    return issue(files, named(name), hosts, days, SERVER_AND_CLIENT);
  }

  /**
   * Issues a member's certificate, and writes it and its private key to {@code files}.
   *
   * @param name the common name (CN) of the subject
   * @param label the organizational unit (OU) of the subject
   * @param hosts the host names and addresses that the certificate is valid for
   * @param days how long it is valid
   */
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
   * Issues a client certificate. With authentication and mutual TLS, it identifies the user of that
   * name.
   *
   * @param name the name of the files, and the common name
   * @throws StartupException if the files exist or cannot be created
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
