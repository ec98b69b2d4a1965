package io.holdfast.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.SavedForm;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
@Tag("slow")
class PemFileTest {
  private static final String MARK = "\uFEFF";

  @TempDir Path directory;

  /** Java writes keys as PKCS#8; RSA's and EC's older forms lie inside. */
  @ParameterizedTest
  @CsvSource({
    "RSA, PRIVATE KEY",
    "RSA, RSA PRIVATE KEY",
    "EC, PRIVATE KEY",
    "EC, EC PRIVATE KEY",
    "Ed25519, PRIVATE KEY"
  })
  void keysAreReadInEveryUsualForm(String algorithm, String form) throws IOException {
    KeyPair pair = TestAuthority.newPair(algorithm);
    byte[] pkcs8 = pair.getPrivate().getEncoded();
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
    byte[] content =
        switch (form) {
          case "RSA PRIVATE KEY" -> info.parsePrivateKey().toASN1Primitive().getEncoded();
          case "EC PRIVATE KEY" ->
              new ECPrivateKey(
                      256,
                      ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(),
                      info.getPrivateKeyAlgorithm().getParameters())
                  .getEncoded();
          default -> pkcs8;
        };
    PrivateKey read = new PemFile("private key", pem(form, content)).privateKey();
    assertTrue(Identity.belongTogether(read, pair.getPublic()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PRIVATE KEY", "RSA PRIVATE KEY", "CERTIFICATE", "NONSENSE"})
  void damagedFilesAreRefusedWithoutShowingThem(String form) throws IOException {
    Path file = pem(form, "secret-canary".getBytes(StandardCharsets.UTF_8));
    StartupException refused =
        assertThrows(StartupException.class, () -> new PemFile("private key", file).privateKey());
    assertTrue(refused.getMessage().startsWith("cannot use the private key " + file + ": "));
    for (Throwable each = refused; each != null; each = each.getCause()) {
      assertFalse(String.valueOf(each.getMessage()).contains("canary"));
    }
  }

  @Test
  void readsAnRsaPublicKeyInPkcs1() throws IOException {
    PublicKey key = TestAuthority.newPair("RSA").getPublic();
    byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(key.getEncoded()).getPublicKeyData().getBytes();

    assertEquals(key, new PemFile("key", pem("RSA PUBLIC KEY", pkcs1)).publicKey());
  }

  @Test
  void whatIsMissingIsNamed() throws IOException {
    Path missing = directory.resolve("missing.pem");
    assertRefused("the certificate " + missing + ": no such file", missing);
    Path empty = Files.createFile(directory.resolve("empty.pem"));
    assertRefused("the certificate " + empty + ": it contains no PEM certificate", empty);
    Path huge = directory.resolve("huge.pem");
    Files.write(huge, new byte[(4 << 20) + 1]);
    assertRefused("the certificate " + huge + ": it exceeds the size limit", huge);
    Path crl = directory.resolve("empty.crl");
    Files.createFile(crl);
    StartupException refused =
        assertThrows(StartupException.class, () -> new PemFile("list", crl).revocations());
    assertTrue(
        refused.getMessage().contains("no certificate revocation list"), refused::getMessage);
  }

  private static void assertRefused(String why, Path file) {
    StartupException refused =
        assertThrows(StartupException.class, () -> new PemFile("certificate", file).certificates());
    assertTrue(refused.getMessage().startsWith("cannot use " + why), refused::getMessage);
  }

  /** Two authorities in one file, put together in the ways of editors and shells. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void everyCertificateOfABundleCountsHoweverItWasSaved(String encoding) throws IOException {
    String one = Files.readString(new TestAuthority(directory, "one").authorityFile());
    String two = Files.readString(new TestAuthority(directory, "two").authorityFile());
    Path bundle = directory.resolve("bundle.pem");
    for (String text :
        List.of(
            MARK + one + two,
            MARK + one + MARK + two,
            one.strip() + two,
            (one + "\n\n" + two).replace("\n", "\r\n"),
            (one + two).replace("\n", "\r"),
            (one + two).replace('\n', ' '),
            (one + two).indent(4),
            "# Behörde\n" + one + "subject=CN = two\n" + two)) {
      Files.write(bundle, text.getBytes(Charset.forName(encoding)));
      List<X509Certificate> read = new PemFile("trusted CA", bundle).certificates();
      assertEquals(
          List.of("CN=one", "CN=two"),
          read.stream().map(each -> each.getSubjectX500Principal().getName()).toList(),
          text);
    }
  }

  @ParameterizedTest
  @EnumSource(SavedForm.class)
  void keysAndListsReadTheSameHoweverTheyWereSaved(SavedForm form) throws IOException {
    KeyPair pair = TestAuthority.newPair("EC");
    Path key = pem("PRIVATE KEY", pair.getPrivate().getEncoded());
    Files.write(key, form.save(Files.readString(key)));
    assertEquals(pair.getPrivate(), new PemFile("key", key).privateKey());
    Path shown = pem("PUBLIC KEY", pair.getPublic().getEncoded());
    Files.write(shown, form.save(Files.readString(shown)));
    assertEquals(pair.getPublic(), new PemFile("key", shown).publicKey());
    TestAuthority authority = new TestAuthority(directory, "one");
    Path list = authority.revoke("one.crl");
    Files.write(list, form.save(Files.readString(list)));
    assertEquals(1, new PemFile("list", list).revocations().size());
  }

  @Test
  void bundlesThatWereCutShortAreRefused() throws IOException {
    String one = Files.readString(new TestAuthority(directory, "one").authorityFile());
    Path bundle = directory.resolve("bundle.pem");
    String half = one.substring(0, 200);
    Files.writeString(bundle, "# the house's\n" + half + "\n" + one);
    assertRefused("the certificate " + bundle + ": the PEM block at line 2 is corrupt", bundle);
    Files.writeString(bundle, (one + half).replace("\n", "\r"));
    long second = one.lines().count() + 1;
    assertRefused(
        "the certificate " + bundle + ": the PEM block at line " + second + " is corrupt", bundle);
  }

  /** Web servers want them beside the certificate. */
  @Test
  void entriesOfOtherKindsArePassedOver() throws IOException {
    Path file = new TestAuthority(directory, "one").authorityFile();
    List<X509Certificate> alone = new PemFile("certificate", file).certificates();
    String parameters = Files.readString(pem("DH PARAMETERS", new byte[] {0x30, 0}));
    Files.writeString(file, parameters + Files.readString(file) + parameters);
    assertEquals(alone, new PemFile("certificate", file).certificates());
  }

  @Test
  void whatIsThereInsteadIsNamed() throws IOException {
    KeyPair pair = TestAuthority.newPair("EC");
    Path key = pem("PRIVATE KEY", pair.getPrivate().getEncoded());
    String none = "the certificate " + key + ": it contains no PEM certificate";
    assertRefused(none + ", only a private key", key);
    byte[] once = Files.readAllBytes(key);
    Files.writeString(key, Base64.getEncoder().encodeToString(once));
    assertRefused("the certificate " + key + ": it is base64-encoded PEM", key);
    Files.writeString(key, "harbour\n");
    assertRefused(none, key);
  }

  @Test
  void binaryFilesAreCalledThat() throws IOException, CertificateEncodingException {
    Path file = new TestAuthority(directory, "one").authorityFile();
    X509Certificate certificate = new PemFile("certificate", file).certificates().get(0);
    Files.write(file, certificate.getEncoded());
    assertRefused(
        "the certificate " + file + ": expected PEM, but it is binary (DER or PKCS #12)", file);
  }

  @Test
  void revocationListsOfSeveralAuthoritiesAreAllRead() throws IOException {
    Path one = new TestAuthority(directory, "one").revoke("one.crl");
    Path two = new TestAuthority(directory, "two").revoke("two.crl");
    Files.writeString(one, MARK + Files.readString(one) + Files.readString(two));
    assertEquals(
        List.of("CN=one", "CN=two"),
        new PemFile("list", one)
            .revocations().stream().map(each -> each.getIssuerX500Principal().getName()).toList());
  }

  @Test
  void encryptedKeysAreRefusedWithTheWayOut() throws IOException {
    Path file = directory.resolve("encrypted.key");
    Files.writeString(
        file,
        "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n"
            + "DEK-Info: AES-256-CBC,00112233445566778899AABBCCDDEEFF\n\n"
            + Base64.getEncoder().encodeToString(new byte[32])
            + "\n-----END RSA PRIVATE KEY-----\n");
    StartupException refused =
        assertThrows(StartupException.class, () -> new PemFile("private key", file).privateKey());
    assertTrue(refused.getMessage().contains("decrypt it with openssl pkey"), refused::getMessage);
  }

  @Test
  void aKeyOfAnotherCertificateIsRefused() {
    TestAuthority authority = new TestAuthority(directory, "authority");
    KeyFiles one = authority.issue("one", "one", "a.example");
    for (String algorithm : new String[] {"EC", "RSA", "Ed25519"}) {
      KeyFiles other =
          authority.issue("other", "other", algorithm, Instant.now().plusSeconds(60), "b.example");
      assertEquals(1, Identity.read(other).chain().size());
      KeyFiles mixed = new KeyFiles(one.certificate(), other.key());
      StartupException refused = assertThrows(StartupException.class, () -> Identity.read(mixed));
      assertTrue(refused.getMessage().contains("does not match"), refused::getMessage);
    }
  }

  @Test
  void aChainInTheWrongOrderIsCalledThat() throws IOException {
    TestAuthority authority = new TestAuthority(directory, "authority");
    KeyFiles own = authority.issue("one", "one", "a.example");
    String authorityFirst =
        Files.readString(authority.authorityFile()) + Files.readString(own.certificate());
    Files.writeString(own.certificate(), authorityFirst);
    StartupException refused = assertThrows(StartupException.class, () -> Identity.read(own));
    assertTrue(refused.getMessage().contains("must be the first in"), refused::getMessage);
  }

  private Path pem(String form, byte[] content) throws IOException {
    Path file = directory.resolve("some.pem");
    Files.writeString(
        file,
        "-----BEGIN "
            + form
            + "-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
            + "\n-----END "
            + form
            + "-----\n");
    return file;
  }
}
