package io.holdfast.server.pem;

import io.holdfast.api.internal.TextFile;
import io.holdfast.driver.internal.credential.PemBlock;
import io.holdfast.server.error.StartupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;

/** One file of keys or certificates. Its failures name it, never what is in it. */
public final class PemFile {
  private static final long BYTES_MAX = 4 << 20;

  /** What files in DER begin with, followed by a length that takes several bytes. */
  private static final byte ASN1_SEQUENCE = 0x30;

  /** The start of a PEM file that was base64-encoded as a whole. */
  private static final String ENCODED_TWICE = "LS0tLS1CRUdJTi";

  private static final Map<String, String> KEY_KINDS =
      Map.of(
          PKCSObjectIdentifiers.rsaEncryption.getId(), "RSA",
          X9ObjectIdentifiers.id_ecPublicKey.getId(), "EC",
          EdECObjectIdentifiers.id_Ed25519.getId(), "Ed25519");

  private static final AlgorithmIdentifier RSA =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);

  private final String meaning;
  private final Path path;

  /**
   * @param meaning what the file is for, in a word or two
   */
  public PemFile(String meaning, Path path) {
    this.meaning = meaning;
    this.path = path;
  }

  /**
   * A context for clients that trusts the CAs in this file and no others.
   *
   * @throws StartupException when there is none
   */
  public SSLContext trustingContext() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate authority : certificates()) {
      store.setCertificateEntry("authority" + store.size(), authority);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  /**
   * The certificates in the file, in their order.
   *
   * @throws StartupException when there is none
   */
  public List<X509Certificate> certificates() {
    CertificateFactory factory = certificateFactory();
    List<X509Certificate> certificates = new ArrayList<>();
    for (PemBlock block : blocks()) {
      if (block.isCertificate()) {
        try {
          certificates.add((X509Certificate) factory.generateCertificate(content(block)));
        } catch (CertificateException notUnderstood) {
          throw unusable("it contains an invalid certificate", notUnderstood);
        }
      }
    }
    if (certificates.isEmpty()) {
      throw missing("certificate");
    }
    return certificates;
  }

  /**
   * The private key in the file: PKCS#8, PKCS#1 or SEC 1.
   *
   * @throws StartupException when there is none, or it is encrypted
   */
  public PrivateKey privateKey() {
    for (PemBlock block : blocks()) {
      if (block.hasLegacyEncryption() || block.kind().startsWith("ENCRYPTED")) {
        throw unusable(
            "the key is encrypted; decrypt it with openssl pkey -in FILE -out FILE.plain");
      } else if (block.isPrivateKey()) {
        return privateKey(block);
      }
    }
    throw missing("private key");
  }

  private PrivateKey privateKey(PemBlock block) {
    try {
      PrivateKeyInfo key = PrivateKeyInfo.getInstance(block.pkcs8());
      return KeyFactory.getInstance(kind(key.getPrivateKeyAlgorithm()))
          .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException notUnderstood) {
      // Without the cause, which might show parts of the key.
      throw unusable("it contains an invalid key");
    }
  }

  private String kind(AlgorithmIdentifier algorithm) {
    String kind = KEY_KINDS.get(algorithm.getAlgorithm().getId());
    if (kind == null) {
      throw unusable("unsupported key type; use RSA, EC or Ed25519");
    }
    return kind;
  }

  /**
   * The public key in the file, bare or in a certificate.
   *
   * @throws StartupException when there is none
   */
  public PublicKey publicKey() {
    for (PemBlock block : blocks()) {
      if (block.isCertificate() || block.kind().endsWith("PUBLIC KEY")) {
        return publicKey(block);
      }
    }
    throw missing("public key");
  }

  private PublicKey publicKey(PemBlock block) {
    try {
      SubjectPublicKeyInfo key =
          switch (block.kind()) {
            case "PUBLIC KEY" -> SubjectPublicKeyInfo.getInstance(block.content());
            case "RSA PUBLIC KEY" -> new SubjectPublicKeyInfo(RSA, block.content());
            default -> new X509CertificateHolder(block.content()).getSubjectPublicKeyInfo();
          };
      return KeyFactory.getInstance(kind(key.getAlgorithm()))
          .generatePublic(new X509EncodedKeySpec(key.getEncoded()));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException notUnderstood) {
      throw unusable("it contains an invalid key", notUnderstood);
    }
  }

  /**
   * The lists of revoked certificates in the file: one in DER, or those of several authorities in
   * PEM.
   *
   * @throws StartupException when there is none
   */
  public List<X509CRL> revocations() {
    CertificateFactory factory = certificateFactory();
    try {
      if (isBinary()) {
        return List.of((X509CRL) factory.generateCRL(new ByteArrayInputStream(bytes())));
      }
      List<X509CRL> lists = new ArrayList<>();
      for (PemBlock block : blocks()) {
        if (block.kind().equals("X509 CRL")) {
          lists.add((X509CRL) factory.generateCRL(content(block)));
        }
      }
      if (!lists.isEmpty()) {
        return lists;
      }
    } catch (GeneralSecurityException notUnderstood) {
      throw unusable("it contains no certificate revocation list (CRL)", notUnderstood);
    }
    throw unusable("it contains no certificate revocation list (CRL)");
  }

  private StartupException missing(String what) {
    if (isBinary()) {
      return unusable("expected PEM, but it is binary (DER or PKCS #12); convert it with openssl");
    }
    if (TextFile.ascii(bytes()).strip().startsWith(ENCODED_TWICE)) {
      return unusable(
          "it is base64-encoded PEM, as in a Kubernetes secret; decode it with base64 -d");
    }
    String others =
        blocks().stream().map(PemFile::kindOf).distinct().collect(Collectors.joining(" and "));
    return unusable("it contains no PEM " + what + (others.isEmpty() ? "" : ", only " + others));
  }

  /** Empty for blocks that are skipped, such as the DH parameters of a web server. */
  private static String kindOf(PemBlock block) {
    return switch (block.kind()) {
      case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
          "a certificate signing request (CSR), which a CA must sign first";
      case "PKCS7", "CMS" -> "PKCS #7 (convert it with openssl pkcs7 -print_certs)";
      case "X509 CRL" -> "a certificate revocation list (CRL)";
      case "PUBLIC KEY", "RSA PUBLIC KEY" -> "a public key";
      case "DSA PRIVATE KEY" -> "a DSA key (use RSA, EC or Ed25519)";
      default ->
          block.isCertificate() ? "a certificate" : block.isPrivateKey() ? "a private key" : "";
    };
  }

  private boolean isBinary() {
    byte[] bytes = bytes();
    return bytes.length > 1 && bytes[0] == ASN1_SEQUENCE && bytes[1] < 0;
  }

  private List<PemBlock> blocks() {
    String text = TextFile.ascii(bytes());
    List<PemBlock> blocks = PemBlock.findAll(text);
    for (PemBlock block : blocks) {
      if (!block.complete() || !isWellFormed(block)) {
        long line = TextFile.lastLine(text.substring(0, block.offset()));
        throw unusable("the PEM block at line " + line + " is corrupt or truncated");
      }
    }
    return blocks.stream().filter(block -> !kindOf(block).isEmpty()).toList();
  }

  private static boolean isWellFormed(PemBlock block) {
    try (ASN1InputStream der = new ASN1InputStream(Base64.getDecoder().decode(block.base64()))) {
      return switch (block.kind()) {
        case "PRIVATE KEY" -> PrivateKeyInfo.getInstance(der.readObject()) != null;
        case "PUBLIC KEY" -> SubjectPublicKeyInfo.getInstance(der.readObject()) != null;
        default ->
            kindOf(block).isEmpty()
                || block.hasLegacyEncryption()
                || der.readObject() instanceof ASN1Sequence;
      };
    } catch (IOException | RuntimeException corrupt) {
      return false;
    }
  }

  private static InputStream content(PemBlock block) {
    return new ByteArrayInputStream(block.content());
  }

  /**
   * What is in the file, of whatever form.
   *
   * @throws StartupException when it cannot be read or is too large
   */
  public byte[] bytes() {
    try {
      if (Files.size(path) > BYTES_MAX) {
        throw unusable("it exceeds the size limit of " + BYTES_MAX + " bytes");
      }
      return Files.readAllBytes(path);
    } catch (NoSuchFileException missing) {
      throw unusable("no such file", missing);
    } catch (AccessDeniedException denied) {
      throw unusable("permission denied; make it readable by this user", denied);
    } catch (IOException failed) {
      throw unusable(failed.getMessage(), failed);
    }
  }

  private static CertificateFactory certificateFactory() {
    try {
      return CertificateFactory.getInstance("X.509");
    } catch (CertificateException impossible) {
      throw new IllegalStateException("every JDK knows X.509", impossible);
    }
  }

  /** The refusal to start that names the file. */
  public StartupException unusable(String why) {
    return new StartupException("cannot use the " + meaning + " " + path + ": " + why);
  }

  private StartupException unusable(String why, Exception cause) {
    return new StartupException("cannot use the " + meaning + " " + path + ": " + why, cause);
  }
}
