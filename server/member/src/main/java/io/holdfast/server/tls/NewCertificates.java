package io.holdfast.server.tls;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.pem.KeyFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** Helpers that create keys and certificates and write them to disk, whoever signs them. */
final class NewCertificates {
  private static final int SERIAL_BITS = 127;

  /** How far a certificate is backdated, for machines whose clock is behind. */
  private static final Duration VALID_BEFORE_NOW = Duration.ofDays(1);

  private NewCertificates() {}

  static KeyPair keyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Returns the builder of a certificate, which still needs its extensions and a signature. */
  static X509v3CertificateBuilder draft(
      X500Name issuer, X500Name subject, PublicKey key, Duration validity) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(SERIAL_BITS, new SecureRandom()),
        Date.from(now.minus(VALID_BEFORE_NOW)),
        Date.from(now.plus(validity)),
        subject,
        key);
  }

  static void addHosts(X509v3CertificateBuilder draft, Collection<String> hosts)
      throws IOException {
    draft.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(hosts.stream().map(NewCertificates::nameOf).toArray(GeneralName[]::new)));
  }

  private static GeneralName nameOf(String host) {
    return new GeneralName(
        CertificateNames.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  static X509CertificateHolder sign(X509v3CertificateBuilder draft, PrivateKey key)
      throws OperatorCreationException {
    return draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key));
  }

  /** Writes the key and then the certificate as new files that only their owner can read. */
  static void write(KeyFiles files, PrivateKey key, X509CertificateHolder certificate)
      throws IOException {
    write(files.key(), new PemObject("PRIVATE KEY", key.getEncoded()));
    write(files.certificate(), certificate);
  }

  static String pem(Object object) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(object);
    }
    return text.toString();
  }

  private static void write(Path file, Object object) throws IOException {
    Files.deleteIfExists(file);
    PlatformFiles.createPrivateFile(file);
    Files.writeString(file, pem(object), StandardCharsets.US_ASCII);
  }

  /** Creates a directory, with its parents, that only its owner can access. */
  static void createDirectories(Path directory) throws IOException {
    PlatformFiles.createPrivateDirectories(directory);
  }
}
