package io.holdfast.server.tls;

import static io.holdfast.server.disk.FilePrivacy.assertPrivate;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("unit")
@Tag("slow")
@Isolated("the JVM skips System.gc() while another thread inflates a jar entry")
class TlsMaterialTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long DAY_SECONDS = 86_400;

  @TempDir Path directory;
  private final AtomicLong now = new AtomicLong();
  private TestAuthority authority;
  private KeyFiles files;

  @BeforeEach
  void issue() {
    authority = new TestAuthority(directory, "authority");
    files = authority.issue("server", "server", "localhost");
  }

  private TlsMaterial load(TlsOptions options) {
    return TlsMaterial.load(options, List.of("h2"), now::get);
  }

  @Test
  void filesAreLookedAtOnceASecondAndReadWhenTheyHaveChanged() {
    TlsMaterial material = load(TlsOptions.ofServer(files));
    SslContext first = material.server();
    now.addAndGet(2 * SECOND);
    assertSame(first, material.server(), "nothing has changed");
    authority.issue("server", "renewed", "localhost");
    now.addAndGet(SECOND / 2);
    assertSame(first, material.server(), "not looked at again yet");
    now.addAndGet(SECOND);
    assertNotSame(first, material.server());
  }

  /** Native memory is freed when its context is collected. */
  @Test
  void nothingKeepsAReplacedContext() {
    TlsMaterial material = load(TlsOptions.ofServer(files).demanding(authority.authorityFile()));
    var replaced =
        List.of(new WeakReference<>(material.server()), new WeakReference<>(material.client()));
    authority.issue("server", "renewed", "localhost");
    now.addAndGet(2 * SECOND);
    material.server();
    System.gc();
    replaced.forEach(context -> assertNull(context.get()));
    Reference.reachabilityFence(material);
  }

  @Test
  void filesThatCannotBeUsedLeaveTheOldOnesInForceUntilTheyCan() throws IOException {
    TlsMaterial material = load(TlsOptions.ofServer(files));
    SslContext first = material.server();
    byte[] key = Files.readAllBytes(files.key());
    Files.writeString(files.key(), "half a fi");
    now.addAndGet(2 * SECOND);
    assertSame(first, material.server());
    Files.delete(files.key());
    now.addAndGet(2 * SECOND);
    assertSame(first, material.server());
    Files.write(files.key(), key);
    now.addAndGet(2 * SECOND);
    assertNotSame(first, material.server(), "read again once they are good");
  }

  @Test
  void everyFileCounts() throws IOException {
    Path list = authority.revoke("revoked.crl");
    KeyFiles asClient = authority.issue("caller", "caller");
    TlsOptions options =
        new TlsOptions(
            Optional.of(files),
            Optional.of(asClient),
            Optional.of(authority.authorityFile()),
            CallerCertificates.DEMANDED,
            Optional.of(list),
            List.of(),
            List.of(),
            false,
            true,
            List.of(),
            TlsVersion.TLS_1_2,
            TlsVersion.TLS_1_3,
            1);
    for (Path file :
        List.of(
            files.certificate(),
            files.key(),
            asClient.certificate(),
            asClient.key(),
            authority.authorityFile(),
            list)) {
      byte[] content = Files.readAllBytes(file);
      Files.delete(file);
      StartupException refused = assertThrows(StartupException.class, () -> load(options));
      assertTrue(refused.getMessage().contains(file.toString()), refused::getMessage);
      Files.write(file, content);
      TlsMaterial material = load(options);
      SslContext first = material.client();
      Files.write(file, content);
      Files.setLastModifiedTime(file, java.nio.file.attribute.FileTime.fromMillis(1));
      now.addAndGet(2 * SECOND);
      assertNotSame(first, material.client(), file::toString);
    }
  }

  @Test
  void theFirstCertificateToExpireIsTold() {
    Instant soon = Instant.now().plusSeconds(5 * DAY_SECONDS).truncatedTo(ChronoUnit.SECONDS);
    KeyFiles asClient = authority.issue("caller", "caller", "EC", soon.minusSeconds(DAY_SECONDS));
    files = authority.issue("server", "server", "EC", soon, "localhost");
    assertEquals(soon, load(TlsOptions.ofServer(files)).expiry());
    Validity validity = Validity.of(files.certificate(), Identity.read(files).chain());
    Validity shorter = Validity.of(asClient.certificate(), Identity.read(asClient).chain());
    assertEquals(shorter, validity.orShorter(shorter));
    assertEquals(shorter, shorter.orShorter(validity));
  }

  @Test
  void certificatesAreWarnedOfThirtyDaysBeforeTheyExpire() {
    Instant end = Instant.parse("2030-06-30T00:00:00Z");
    Validity validity = new Validity(Path.of("a.pem"), Instant.parse("2030-01-01T00:00:00Z"), end);
    Map<String, String> warnings =
        Map.of(
            "2029-12-31T00:00:00Z",
            "is not valid before 2030-01-01T00:00:00Z: check the system clock",
            "2030-05-30T23:59:59Z",
            "",
            "2030-05-31T00:00:00Z",
            "expires on 2030-06-30T00:00:00Z, in 30 days: renew",
            "2030-06-30T00:00:00Z",
            "expired on 2030-06-30T00:00:00Z, and clients and peers reject it: renew");
    warnings.forEach(
        (now, warning) ->
            assertEquals(
                warning.isEmpty() ? "" : "the certificate a.pem " + warning,
                validity.warning(Instant.parse(now), "renew").orElse("")));
  }

  @Test
  void aSelfSignedIdentityStaysFromStartToStart() throws IOException {
    Path folder = directory.resolve("fixtures/client");
    SelfSigned selfSigned = new SelfSigned(folder, List.of("localhost", "127.0.0.1"));
    KeyFiles made = selfSigned.ensure(1);
    byte[] first = Files.readAllBytes(made.certificate());
    assertPrivate(made.key());
    assertPrivate(folder);
    selfSigned.ensure(1);
    assertEquals(new String(first, StandardCharsets.UTF_8), Files.readString(made.certificate()));
    CertificateNames names = new CertificateNames(Identity.read(made).chain().get(0));
    assertTrue(names.covers("127.0.0.1") && names.covers("LOCALHOST"));
    new SelfSigned(folder, List.of("elsewhere.example")).ensure(1);
    assertTrue(
        !new String(first, StandardCharsets.UTF_8).equals(Files.readString(made.certificate())),
        "for other hosts");
  }
}
