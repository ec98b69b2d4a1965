package io.holdfast.server.tls;

import io.holdfast.server.disk.DryRunDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * An identity that a member signs itself, for {@code --auto-tls} and {@code --peer-auto-tls}: kept
 * in a directory of its own, so that it stays the same from start to start until it is about to
 * expire.
 *
 * @param directory made when it is needed, with mode 0700
 * @param hosts names and addresses that the certificate is for
 */
public record SelfSigned(Path directory, List<String> hosts) {
  private static final String CERTIFICATE = "cert.pem";
  private static final String KEY = "key.pem";
  private static final Duration YEAR = Duration.ofDays(365);

  public SelfSigned {
    hosts = List.copyOf(new TreeSet<>(hosts));
  }

  /** The files; written anew when they are not there, not good any more, or for other hosts. */
  KeyFiles ensure(int years) {
    KeyFiles files = files();
    if (!isGood(files)) {
      write(files, years);
    }
    return files;
  }

  /**
   * This identity if its files are good; otherwise one in {@code scratch}, so that they stay as
   * they are.
   *
   * @throws StartupException where {@link #ensure} would
   */
  public SelfSigned forDryRun(DryRunDisk disk, Supplier<Path> scratch) {
    if (isGood(files())) {
      return this;
    }
    try {
      disk.requireWritableDirectory(directory);
    } catch (IOException failed) {
      throw cannotMake(failed);
    }
    return new SelfSigned(scratch.get(), hosts);
  }

  private KeyFiles files() {
    return new KeyFiles(directory.resolve(CERTIFICATE), directory.resolve(KEY));
  }

  private StartupException cannotMake(Exception failed) {
    return new StartupException(
        "cannot make a self-signed certificate in " + directory + ": " + failed, failed);
  }

  private boolean isGood(KeyFiles files) {
    if (!Files.exists(files.certificate()) || !Files.exists(files.key())) {
      return false;
    }
    var certificate = Identity.read(files).chain().get(0);
    try {
      certificate.checkValidity(Date.from(Instant.now().plus(Validity.NOTICE)));
    } catch (CertificateException expiring) {
      return false;
    }
    CertificateNames names = new CertificateNames(certificate);
    return hosts.stream().allMatch(names::covers);
  }

  private void write(KeyFiles files, int years) {
    try {
      NewCertificates.createDirectories(directory);
      KeyPair pair = NewCertificates.keyPair();
      NewCertificates.write(files, pair.getPrivate(), signed(pair, years));
    } catch (IOException | GeneralSecurityException | OperatorCreationException failed) {
      throw cannotMake(failed);
    }
  }

  private X509CertificateHolder signed(KeyPair pair, int years)
      throws IOException, OperatorCreationException {
    X500Name name = new X500Name("O=holdfast");
    X509v3CertificateBuilder draft =
        NewCertificates.draft(name, name, pair.getPublic(), YEAR.multipliedBy(years));
    draft.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    draft.addExtension(
        Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyCertSign));
    draft.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
    NewCertificates.addHosts(draft, hosts);
    return NewCertificates.sign(draft, pair.getPrivate());
  }
}
