package io.holdfast.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
@Tag("slow")
class CertificateNamesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "a.example, a.example, true",
    "a.example, A.Example, true",
    "a.example, b.a.example, false",
    "*.example, a.example, true",
    "*.example, example, false",
    "*.example, b.a.example, false",
    "*.example, .example, false",
    "127.0.0.1, 127.0.0.1, true",
    "127.0.0.1, 127.0.0.2, false",
    "::1, 0:0:0:0:0:0:0:1, true",
    "a.example, 127.0.0.1, false"
  })
  void hostsAreCoveredByNameOrAddress(String certified, String host, boolean covered) {
    KeyFiles files = new TestAuthority(directory, "ca").issue("one", "somebody", certified);
    CertificateNames names = new CertificateNames(Identity.read(files).chain().get(0));
    assertEquals(covered, names.covers(host));
    assertEquals("somebody", names.commonName().orElseThrow());
    assertEquals(false, names.covers("somebody"), "the common name is no host");
  }

  /** A user is whom it names, so another reading would be somebody else. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CN=alice|alice",
        "CN=stranger,CN=alice|alice",
        "CN=alice,O=house|alice",
        "O=CN\\=root,CN=alice|alice",
        "CN=alice\\,CN\\=root|alice,CN=root",
        "CN=\\ alice|' alice'",
        "O=house+CN=alice|alice",
        "CN=alice+CN=root|nobody",
        "O=house|nobody"
      })
  void theCommonNameIsTheLastOneAsItWasWritten(String subject, String name) {
    KeyFiles files = new TestAuthority(directory, "ca").issue("one", subject);
    CertificateNames names = new CertificateNames(Identity.read(files).chain().get(0));
    assertEquals(name, names.commonName().orElse("nobody"));
  }

  @Test
  void certificatesWithoutHostsCoverNone() {
    KeyFiles files = new TestAuthority(directory, "ca").issue("one", "a.example");
    CertificateNames names = new CertificateNames(Identity.read(files).chain().get(0));
    assertEquals(false, names.hasHosts());
    assertEquals(false, names.covers("a.example"));
  }
}
