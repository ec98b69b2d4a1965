package io.holdfast.server.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StartupException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
@Tag("slow")
@Timeout(60)
@Isolated("it captures the log")
class OpenIdTokensTest {
  private final AtomicLong nanos = new AtomicLong();
  private TestIssuer issuer;
  private OpenIdTokens tokens;

  @BeforeEach
  void open() throws Exception {
    issuer = new TestIssuer();
    tokens = OpenIdTokens.open(issuer.options(), nanos::get);
    tokens.settled().join();
  }

  @AfterEach
  void close() {
    issuer.close();
  }

  private Optional<ExternalUser> verify(String token) {
    return tokens.verify(token, System.currentTimeMillis());
  }

  private static NumericDate inSeconds(long seconds) {
    return NumericDate.fromSeconds(NumericDate.now().getValue() + seconds);
  }

  @Test
  void groupsGiveTheRolesThatTheyAreMappedTo() throws Exception {
    String token = issuer.token("ann", "team", "strangers");
    assertTrue(tokens.isOfIssuer(token));
    ExternalUser ann = verify(token).orElseThrow();
    assertEquals("oidc:ann", ann.name());
    assertEquals(List.of("shop"), ann.roles());
    assertEquals(
        List.of("audit", "shop"),
        verify(issuer.token("cy", "leads", "team")).orElseThrow().roles());
    assertEquals(List.of(), verify(issuer.token("bob")).orElseThrow().roles());
  }

  @Test
  void clocksMayDifferByAMinute() throws Exception {
    assertTrue(
        verify(issuer.token("ann", List.of(), claims -> claims.setExpirationTime(inSeconds(-40))))
            .isPresent());
    assertTrue(
        verify(issuer.token("ann", List.of(), claims -> claims.setNotBefore(inSeconds(40))))
            .isPresent());
    assertFalse(
        verify(issuer.token("ann", List.of(), claims -> claims.setExpirationTime(inSeconds(-80))))
            .isPresent());
    assertFalse(
        verify(issuer.token("ann", List.of(), claims -> claims.setNotBefore(inSeconds(80))))
            .isPresent());
  }

  @Test
  void whatIsNotMeantForTheStoreIsRefused() throws Exception {
    for (String claim : List.of("aud", "exp", "sub")) {
      String token = issuer.token("ann", List.of("team"), claims -> claims.unsetClaim(claim));
      assertFalse(verify(token).isPresent(), "without " + claim);
    }
    assertFalse(
        verify(issuer.token("ann", List.of(), claims -> claims.setAudience("other"))).isPresent());
    String other = issuer.token("ann", List.of(), claims -> claims.setIssuer("https://other"));
    assertFalse(tokens.isOfIssuer(other));
    assertFalse(verify(other).isPresent());
  }

  @Test
  void rejectionsReachTheServerLogButDoNotFloodIt() throws Exception {
    String token = issuer.token("ann", List.of(), claims -> claims.setAudience("other"));
    List<LogRecord> records = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(OpenIdTokens.class.getName());
    log.setFilter(records::add);
    try {
      for (int i = 0; i < 50; i++) {
        assertFalse(verify(token).isPresent());
      }
    } finally {
      log.setFilter(null);
    }
    assertTrue(!records.isEmpty() && records.size() < 50, records.size() + " lines");
    assertEquals(Level.WARNING, records.get(0).getLevel());
  }

  /** Checks the one line that a rejected token causes, whichever way it is presented. */
  private void assertLogged(String reason, String token) {
    List<String> lines = new ArrayList<>();
    OpenIdTokens logging =
        OpenIdTokens.open(issuer.options(), nanos::get, (level, line) -> lines.add(line));
    logging.settled().join();
    assertFalse(logging.isTokenOf("ann", token, System.currentTimeMillis()));
    new UnknownTokens(List.of(issuer.options()), (level, line) -> lines.add(line))
        .reportPassword(token, System.currentTimeMillis());
    assertEquals(1, lines.size(), lines::toString);
    String line = lines.get(0);
    assertTrue(line.startsWith("rejected an OIDC token: " + reason), line);
    assertTrue(line.matches("[ -~]{1,400}"), line);
    assertFalse(line.contains(token.substring(token.length() - 20)), line);
  }

  private String tokenWith(String claim, Object value) throws Exception {
    return issuer.token("ann", List.of(), claims -> claims.setClaim(claim, value));
  }

  @Test
  void theLogNamesTheReasonOfARejection() throws Exception {
    assertLogged("aud is \"x\", but --oidc-client-id is \"holdfast\"", tokenWith("aud", "x"));
    assertLogged("iss is \"https://other\", but --oidc-issuer", tokenWith("iss", "https://other"));
    assertLogged("it expired at 1970-01-01T00:01:00Z", tokenWith("exp", 60));
    assertLogged("it is not valid before ", tokenWith("nbf", inSeconds(600).getValue()));
    assertLogged("it has no user name in the claim \"sub\"", tokenWith("sub", ""));
    assertLogged("it is for \"oidc:bob\"", issuer.token("bob"));
    assertLogged("it is longer than 16384", tokenWith("big", "x".repeat(20_000)));
    String good = issuer.token("ann");
    String other = issuer.token("bob");
    assertLogged(
        "its signature is invalid",
        good.substring(0, good.lastIndexOf('.')) + other.substring(other.lastIndexOf('.')));
    issuer.changeKey();
    assertLogged("the issuer publishes no key with kid \"key1\"", good);
    issuer.status = 500;
    assertLogged("the issuer's keys have not been fetched", issuer.token("ann"));
  }

  @Test
  void claimsAreEscapedAndCutShortInTheLog() throws Exception {
    assertLogged("iss is \"a\\u000ab\\u0022", tokenWith("iss", "a\nb\"" + "\t".repeat(3000)));
  }

  /** Everybody has the public key. */
  @Test
  void thePublicKeyIsNoSecretToSignWith() throws Exception {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(issuer.address().toString());
    claims.setAudience(TestIssuer.CLIENT);
    claims.setSubject("ann");
    claims.setExpirationTime(inSeconds(60));
    JsonWebSignature forged = new JsonWebSignature();
    forged.setAlgorithmHeaderValue(AlgorithmIdentifiers.HMAC_SHA256);
    forged.setKeyIdHeaderValue(issuer.key.getKeyId());
    forged.setKey(new HmacKey(issuer.key.getKey().getEncoded()));
    forged.setPayload(claims.toJson());
    assertFalse(verify(forged.getCompactSerialization()).isPresent());
    String[] parts = issuer.token("ann", "team").split("\\.", -1);
    String none =
        java.util.Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));
    assertFalse(verify(none + "." + parts[1] + ".").isPresent());
  }

  @Test
  void aNewKeyIsFetchedWhenItIsMissed() throws Exception {
    String old = issuer.token("ann");
    assertTrue(verify(old).isPresent());
    issuer.changeKey();
    String token = issuer.token("ann", "team");
    assertFalse(tokens.isAhead(token), "asked again within seconds");
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
    assertTrue(tokens.isAhead(token));
    tokens.settled().join();
    assertFalse(tokens.isAhead(token));
    assertTrue(verify(token).isPresent());
    assertFalse(verify(old).isPresent(), "its key is withdrawn");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "always-the-same")
  void aRotatedKeyIsFetchedAlthoughTheKeyIdDoesNotChange(String keyId) throws Exception {
    for (int rotation = 0; rotation < 3; rotation++) {
      issuer.changeKey();
      issuer.key.setKeyId(keyId);
      String token = issuer.token("ann");
      assertFalse(tokens.isAhead(token), "fetched again within ten seconds");
      assertFalse(verify(token).isPresent());
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
      tokens.isAhead(token);
      tokens.settled().join();
      assertTrue(verify(token).isPresent(), "rotation " + rotation);
    }
  }

  @Test
  void aTokenWithoutKeyIdIsVerifiedWithEachPublishedKey() throws Exception {
    issuer.key.setKeyId(null);
    String before = issuer.token("ann");
    issuer.formerKey = Optional.of(issuer.key);
    issuer.changeKey();
    issuer.key.setKeyId(null);
    tokens = OpenIdTokens.open(issuer.options(), nanos::get);
    tokens.settled().join();
    assertTrue(verify(before).isPresent());
    assertTrue(verify(issuer.token("bob")).isPresent());
  }

  @Test
  void aNestedClaimIsFoundBelowANameWithDots() throws Exception {
    tokens = OpenIdTokens.open(issuer.options("kubernetes.io.serviceaccount.name"), nanos::get);
    tokens.settled().join();
    String token =
        issuer.token(
            "ann",
            List.of(),
            claims -> {
              claims.setClaim("kubernetes", Map.of("version", "1"));
              claims.setClaim("kubernetes.io", Map.of("serviceaccount", Map.of("name", "shop")));
            });
    assertEquals("oidc:shop", verify(token).orElseThrow().name());
  }

  @Test
  void keysAreFetchedWithTheCurrentContentOfTheTokenFile(@TempDir Path folder) throws Exception {
    issuer.requiredToken = Optional.of("first");
    tokens = OpenIdTokens.open(issuer.options(), nanos::get);
    tokens.settled().join();
    assertFalse(verify(issuer.token("ann")).isPresent());

    Path file = Files.writeString(folder.resolve("token"), "\uFEFFfirst\r\n");
    tokens = OpenIdTokens.open(issuer.options("sub", Optional.of(file)), nanos::get);
    tokens.settled().join();
    assertTrue(verify(issuer.token("ann")).isPresent());

    issuer.requiredToken = Optional.of("second");
    Files.writeString(file, "second\r\n", StandardCharsets.UTF_16);
    issuer.changeKey();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
    String token = issuer.token("ann");
    tokens.isAhead(token);
    tokens.settled().join();
    assertTrue(verify(token).isPresent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Bearer hidden", "hidden\nhidden", "h\0i\0d\0"})
  void anUnusableTokenFileIsRejectedWithoutItsContent(String content, @TempDir Path folder)
      throws Exception {
    Path file = Files.writeString(folder.resolve("token"), content);
    OpenIdOptions options = issuer.options("sub", Optional.of(file));
    String message =
        assertThrows(StartupException.class, () -> OpenIdTokens.open(options, nanos::get))
            .getMessage();
    String cause = content.contains("\0") ? ": a zero byte" : ": it must contain only a token";
    assertTrue(message.startsWith("--oidc-token-file=" + file + cause), message);
    assertFalse(message.contains("hidden"), message);
  }

  @Test
  void theLogNamesTheFlagWhenTheIssuerRequiresAToken() {
    issuer.requiredToken = Optional.of("first");
    List<LogRecord> records = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(OpenIdKeys.class.getName());
    log.setFilter(records::add);
    try {
      OpenIdTokens.open(issuer.options(), nanos::get).settled().join();
    } finally {
      log.setFilter(null);
    }
    List<String> lines =
        records.stream()
            .map(LogRecord::getMessage)
            .filter(line -> line.contains(issuer.address() + " ("))
            .toList();
    assertEquals(1, lines.size(), lines::toString);
    assertTrue(
        lines.get(0).contains("401; if the issuer requires a bearer token, set --oidc-token-file"),
        lines::toString);
    assertFalse(lines.get(0).contains("Exception"), lines::toString);
  }

  @Test
  void anAnswerThatStallsIsGivenUp() throws Exception {
    issuer.changeKey();
    String token = issuer.token("ann");
    for (boolean stalls : List.of(true, false)) {
      issuer.stallsAfterHeaders = stalls;
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
      tokens.isAhead(token);
      tokens.settled().get();
      assertEquals(!stalls, verify(token).isPresent());
    }
  }

  @Test
  void anAddressThatIsNotVerifiedNamesNobody() throws Exception {
    tokens = OpenIdTokens.open(issuer.options("email"), nanos::get);
    tokens.settled().get();
    for (boolean verified : List.of(true, false)) {
      String token =
          issuer.token(
              "ann",
              List.of(),
              claims -> {
                claims.setClaim("email", "ann@shop.example");
                claims.setClaim("email_verified", verified);
              });
      assertEquals(verified, verify(token).isPresent());
    }
  }

  @Test
  void aNameThatBeginsLikeLoopbackIsNone() {
    assertTrue(OpenIdKeys.requireSecure(URI.create("http://127.0.0.1.example")).isPresent());
    assertTrue(OpenIdKeys.requireSecure(URI.create("http://127.0.0.1:8080")).isEmpty());
  }

  @Test
  void whileTheIssuerIsAwayItsKeysStayKnown() throws Exception {
    issuer.status = 500;
    nanos.addAndGet(TimeUnit.HOURS.toNanos(2));
    tokens.refreshIfDue();
    assertTrue(verify(issuer.token("ann")).isPresent());
    tokens.settled().join();
    assertTrue(verify(issuer.token("bob")).isPresent());
  }

  @Test
  void whoCallsItselfOtherwiseIsNotBelieved() {
    issuer.name = "https://other";
    OpenIdTokens deceived = OpenIdTokens.open(issuer.options(), nanos::get);
    deceived.settled().join();
    assertThrows(
        java.util.NoSuchElementException.class,
        () -> deceived.verify(issuer.token("ann"), System.currentTimeMillis()).orElseThrow());
  }

  @Test
  void keysAreFetchedOverTlsOnly() {
    OpenIdOptions options = issuer.options();
    OpenIdOptions open =
        new OpenIdOptions(
            URI.create("http://issuer.example"),
            options.clientId(),
            options.userClaim(),
            options.userPrefix(),
            options.groupsClaim(),
            options.rolesByGroup(),
            options.authority(),
            options.tokenFile(),
            false);
    StartupException refusal =
        assertThrows(StartupException.class, () -> OpenIdTokens.open(open, nanos::get));
    assertTrue(refusal.getMessage().contains("https://"), refusal::getMessage);
  }
}
