package io.holdfast.server.tls;

import static io.holdfast.server.disk.FilePrivacy.assertPrivate;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class DevelopmentCaTest {
  private static final String SERVER = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

  @TempDir Path directory;

  @Test
  void signsWhatMembersAndClientsNeed() throws GeneralSecurityException {
    DevelopmentCa authority = DevelopmentCa.in(directory);
    X509Certificate member =
        signedBy(authority, authority.issueToMember("m1", List.of("m1.example", "10.0.0.1"), 30));
    assertEquals(List.of(SERVER, CLIENT), member.getExtendedKeyUsage());
    CertificateNames names = new CertificateNames(member);
    assertTrue(names.covers("m1.example") && names.covers("10.0.0.1"));
    assertFalse(names.covers("m2.example"));
    X509Certificate client = signedBy(authority, authority.issueToClient("ann, of the shop", 30));
    assertEquals(List.of(CLIENT), client.getExtendedKeyUsage());
    assertEquals(Optional.of("ann, of the shop"), new CertificateNames(client).commonName());
  }

  @Test
  void signsMoreWhenItIsOpenedAgainAndTouchesNoFile() throws GeneralSecurityException {
    KeyFiles first = DevelopmentCa.in(directory).issueToClient("ann", 30);
    X509Certificate before = Identity.read(first).chain().get(0);
    DevelopmentCa again = DevelopmentCa.in(directory);
    signedBy(again, again.issueToClient("bob", 30));
    assertThrows(StartupException.class, () -> again.issueToClient("ann", 30));
    assertEquals(before, signedBy(again, first));
  }

  @Test
  void onlyTheOwnerReadsTheFiles() throws IOException {
    Path made = directory.resolve("new");
    KeyFiles client = DevelopmentCa.in(made).issueToClient("ann", 30);
    assertPrivate(made);
    for (Path key : List.of(client.key(), made.resolve("ca.key"))) {
      assertPrivate(key);
    }
  }

  /** The certificate, once the way from the authority to it has been checked. */
  private static X509Certificate signedBy(DevelopmentCa authority, KeyFiles files)
      throws GeneralSecurityException {
    X509Certificate certificate = Identity.read(files).chain().get(0);
    X509Certificate issuer =
        new PemFile("authority", authority.certificate()).certificates().get(0);
    PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(issuer, null)));
    trust.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), trust);
    return certificate;
  }
}
