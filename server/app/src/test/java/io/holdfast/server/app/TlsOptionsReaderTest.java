package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.tls.CallerCertificates;
import io.holdfast.server.tls.TlsOptions;
import io.holdfast.server.tls.TlsVersion;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class TlsOptionsReaderTest {
  private static final String SECURE =
      "listen-client-urls=https://localhost:1 advertise-client-urls=https://localhost:1";
  private static final String SECURE_PEERS = "listen-peer-urls=https://localhost:2";
  private static final String PAIR = " cert-file=/a key-file=/b";
  private static final String PEER_PAIR = " peer-cert-file=/a peer-key-file=/b";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        SECURE
            + "|--listen-client-urls=https://localhost:1: TLS requires a certificate; set"
            + " --cert-file",
        "listen-metrics-urls=https://localhost:3"
            + "|--listen-metrics-urls=https://localhost:3: TLS requires a certificate; set"
            + " --cert-file",
        "listen-client-http-urls=https://localhost:4"
            + "|--listen-client-http-urls=https://localhost:4: TLS requires a certificate; set"
            + " --cert-file",
        SECURE + " cert-file=/a|--cert-file and --key-file: set both or neither",
        SECURE + " key-file=/a|--cert-file and --key-file: set both or neither",
        SECURE + PAIR + " client-cert-file=/c|--client-cert-file and --client-key-file",
        SECURE + PAIR + " client-cert-auth=true|set --trusted-ca-file",
        SECURE + PAIR + " trusted-ca-file=/c rest-cert-auth=true|requires --client-cert-auth",
        SECURE + PAIR + " tls-min-version=TLS1.1|must be one of TLS1.2, TLS1.3",
        SECURE + PAIR + " tls-min-version=TLS1.3 tls-max-version=TLS1.2|is older than",
        SECURE + PAIR + " cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA255|did you mean",
        SECURE + PAIR + " cipher-suites=x tls-min-version=TLS1.3|for TLS 1.2 only",
        SECURE + PAIR + " self-signed-cert-validity=-1|out of range",
        SECURE_PEERS
            + "|--listen-peer-urls=https://localhost:2: TLS requires a certificate; set --peer-cert",
        SECURE_PEERS + PEER_PAIR + " peer-client-cert-auth=true|set --peer-trusted-ca-file"
      })
  void whatCannotBeMeantIsSaidInOneLine(String flags, String part) {
    UsageException refused = assertThrows(UsageException.class, () -> read(flags));
    assertTrue(refused.getMessage().contains(part), refused.getMessage());
    assertEquals(1, refused.getMessage().lines().count());
  }

  @Test
  void withoutASecureUrlNothingIsProtectedAndThatIsSaid() {
    ServerOptions options = read("cert-file=/a key-file=/b peer-auto-tls=true");
    assertEquals(Optional.empty(), options.clientTls());
    assertEquals(Optional.empty(), options.peerTls());
    assertEquals(
        List.of(
            "--cert-file has no effect: no URL of --listen-client-urls begins with https",
            "--key-file has no effect: no URL of --listen-client-urls begins with https",
            "--peer-auto-tls has no effect: no URL of --listen-peer-urls begins with https"),
        options.warnings());
  }

  @Test
  void aMemberWithoutTlsOfItsOwnMayCallOthersThatHaveIt() {
    ServerOptions options = read("peer-cert-file=/a peer-key-file=/b peer-trusted-ca-file=/c");
    assertEquals(
        Path.of("/c").toAbsolutePath(), options.peerTls().orElseThrow().trustedCa().orElseThrow());
    assertEquals(List.of(), options.warnings());
  }

  @Test
  void clientsAreAskedForCertificatesOnceThereIsAnAuthority() {
    TlsOptions alone = read(SECURE + PAIR).clientTls().orElseThrow();
    assertEquals(CallerCertificates.IGNORED, alone.callerCertificates());
    assertEquals(Path.of("/a").toAbsolutePath(), alone.own().orElseThrow().certificate());
    assertEquals(TlsVersion.TLS_1_2, alone.min());
    assertEquals(TlsVersion.TLS_1_3, alone.max());
    assertFalse(alone.bindsCallersToAddresses());
    TlsOptions asking = read(SECURE + PAIR + " trusted-ca-file=/c").clientTls().orElseThrow();
    assertEquals(CallerCertificates.DEMANDED, asking.callerCertificates());
    TlsOptions self = read(SECURE + " auto-tls=true").clientTls().orElseThrow();
    assertEquals(Optional.empty(), self.own());
    assertEquals(CallerCertificates.IGNORED, self.callerCertificates());
  }

  /** Who gives a list of authorities has not said that whoever they sign for is a user. */
  @Test
  void certificatesSayWhoCallsOnlyWhereThatWasAskedFor() {
    String demanding = " trusted-ca-file=/c client-cert-auth=true";
    TlsOptions clients = read(SECURE + PAIR + demanding).clientTls().orElseThrow();
    assertEquals(CallerCertificates.IDENTIFYING, clients.callerCertificates());
    String peers = " peer-trusted-ca-file=/c peer-client-cert-auth=true";
    assertEquals(
        CallerCertificates.DEMANDED,
        read(SECURE_PEERS + PEER_PAIR + peers).peerTls().orElseThrow().callerCertificates());
  }

  @Test
  void membersAreHeldToTheirAddressesUnlessToldOtherwise() {
    TlsOptions peers =
        read(SECURE_PEERS + PEER_PAIR + " peer-cert-allowed-cn=x,y").peerTls().orElseThrow();
    assertTrue(peers.bindsCallersToAddresses());
    assertTrue(peers.verifiesServers());
    assertEquals(List.of("x", "y"), peers.allowedCommonNames());
    assertFalse(
        read(SECURE_PEERS + PEER_PAIR + " peer-skip-client-san-verification=true")
            .peerTls()
            .orElseThrow()
            .bindsCallersToAddresses());
    assertFalse(
        read(SECURE_PEERS + " peer-auto-tls=true").peerTls().orElseThrow().verifiesServers());
  }

  @Test
  void suitesMayBeNamedAsGoNamesThem() {
    TlsOptions options =
        read(SECURE
                + PAIR
                + " cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,"
                + "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
            .clientTls()
            .orElseThrow();
    assertEquals(
        List.of(
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"),
        options.cipherSuites());
  }

  private static ServerOptions read(String flags) {
    Map<String, String> given = new HashMap<>();
    for (String flag : flags.split(" ", -1)) {
      int equals = flag.indexOf('=');
      given.put(flag.substring(0, equals), flag.substring(equals + 1));
    }
    return ServerOptionsReader.read(FlagValues.of(given, Map.of()));
  }
}
