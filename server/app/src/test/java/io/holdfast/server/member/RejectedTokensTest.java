package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.OpenIdTokens;
import io.holdfast.server.token.TestIssuer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The server log has the reason for every kind of rejected token, however quickly they follow. */
@Tag("unit")
@Tag("alone")
@Timeout(120)
@Isolated("it captures the log")
class RejectedTokensTest {
  @TempDir Path directory;
  private final Logger log = Logger.getLogger(OpenIdTokens.class.getName());
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private TestIssuer issuer;
  private Member member;

  @BeforeEach
  void listen() throws Exception {
    issuer = new TestIssuer();
    log.setFilter(
        line -> lines.add(line.getLevel().getName().substring(0, 4) + " " + line.getMessage()));
  }

  @AfterEach
  void close() {
    log.setFilter(null);
    member.close();
    issuer.close();
  }

  private void start(Optional<OpenIdOptions> options) throws Exception {
    member =
        Member.start(
            MemberConfig.builder("default", directory)
                .auth(new AuthOptions(300, 4, 0, Optional.empty(), options.stream().toList()))
                .build());
    await(member.joined());
    await(member.auth().userAdd(Caller.ANONYMOUS, "root", "geheim", false));
    await(member.auth().userGrantRole(Caller.ANONYMOUS, "root", "root"));
    await(member.auth().enable(Caller.ANONYMOUS));
    await(member.auth().catchUp());
  }

  private void assertRejected(String token, String reason) {
    assertThrows(StoreException.class, () -> member.auth().recognize(token));
    assertLogged(token, reason);
  }

  private void assertLogged(String token, String reason) {
    assertEquals(1, lines.size(), () -> reason + ": " + lines);
    String line = lines.remove(0);
    assertTrue(line.contains(reason), line);
    assertFalse(line.contains(token), line);
  }

  private static String unsigned(String claims) {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    return base64.encodeToString("{\"alg\":\"RS256\"}".getBytes(StandardCharsets.UTF_8))
        + "."
        + base64.encodeToString(claims.getBytes(StandardCharsets.UTF_8))
        + ".AAAA";
  }

  @Test
  void tokensThatAreNotFromTheIssuer() throws Exception {
    start(Optional.of(issuer.options()));
    assertRejected("b3BhcXVl", "WARN rejected an OIDC token: it is not a JWT");
    assertRejected(issuer.token("ann").substring(0, 60), "malformed, truncated or encrypted");
    assertRejected("x".repeat(20_000), "it is longer than 16384 characters");
    assertRejected(unsigned("{\"iss\":\"https://other\"}"), "iss is \"https://other\"");
    assertRejected(unsigned("{\"sub\":\"ann\"}"), "it has no iss claim");
    assertRejected(unsigned("{\"exp\":60}"), "INFO rejected a token: it expired at 1970");
    assertRejected("abcdefghijklmnop.1", "INFO rejected a token: this simple token has expired");
  }

  @Test
  void aMemberWithoutAnIssuerNamesTheFlag() throws Exception {
    start(Optional.empty());
    assertRejected(issuer.token("ann"), "started without --oidc-issuer-url");
    assertRejected("b3BhcXVl", "neither a simple token nor a JWT");
  }

  @Test
  void aWrongPasswordIsLoggedOnlyIfItLooksLikeAJwt() throws Exception {
    start(Optional.empty());
    assertThrows(StoreException.class, () -> await(member.auth().authenticate("root", "wrong")));
    assertEquals(List.of(), lines);
    String token = issuer.token("ann");
    assertThrows(StoreException.class, () -> await(member.auth().authenticate("ann", token)));
    assertLogged(token, "started without --oidc-issuer-url");
  }

  @Test
  void aValidTokenWithoutARoleHasItsGroupsLogged() throws Exception {
    start(Optional.of(issuer.options()));
    member.auth().recognize(issuer.token("eve", "admins"));
    assertEquals(List.of(), lines);
    // The group is mapped, but its role does not exist.
    String token = issuer.token("ann", "team");
    member.auth().recognize(token);
    assertLogged(token, "grants no role: its claim \"realm.groups\" is \"[team]\"");
  }
}
