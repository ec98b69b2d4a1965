package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.console.ConsoleSso;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.token.JwtOptions;
import io.holdfast.server.token.SigningMethod;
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
class AuthOptionsReaderTest {
  @Test
  void tokensAreSimpleOnesUnlessAskedOtherwise() {
    assertEquals(AuthOptions.defaults(), ServerOptionsReader.read(values(Map.of())).auth());
    assertEquals(Optional.empty(), read("simple"));
  }

  @Test
  void etcdsOptionsOfSignedTokensAreUnderstood() {
    assertEquals(
        Optional.of(
            new JwtOptions(
                SigningMethod.ES384,
                Optional.of(Path.of("/keys/public").toAbsolutePath()),
                Optional.of(Path.of("/keys/private").toAbsolutePath()),
                90_000,
                Optional.empty())),
        read("jwt,pub-key=/keys/public,priv-key=/keys/private,sign-method=ES384,ttl=1m30s"));
    assertEquals(
        Optional.of(
            new JwtOptions(
                SigningMethod.EDDSA,
                Optional.of(Path.of("/p").toAbsolutePath()),
                Optional.empty(),
                300_000,
                Optional.of("holdfast"))),
        read("jwt,sign-method=EdDSA,pub-key=/p,audience=holdfast"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "token|expected simple, or jwt,sign-method=RS256,priv-key=FILE",
        "jwt|set sign-method= to one of RS256, RS384",
        "JWT|set sign-method= to one of RS256, RS384",
        "jwt,sign-method=none,priv-key=/a|set sign-method= to one of RS256, RS384",
        "jwt,sign-method=rs256,priv-key=/a|set sign-method= to one of RS256, RS384",
        "jwt,sign-method=RS256|set priv-key=FILE, or pub-key=FILE for a member that only",
        "jwt,sign-method=HS256,pub-key=/a|set priv-key=FILE to the file with the shared secret",
        "jwt,sign-method=RS256,priv-key=|expected priv-key=VALUE",
        "jwt,sign-method=RS256,priv-key|expected priv-key=VALUE",
        "jwt,sign-method=RS256,privkey=/a|\"privkey\" is not an option of jwt; did you mean"
            + " priv-key",
        "jwt,sign-method=RS256,priv-key=/a,priv-key=/b|priv-key is given twice",
        "jwt,sign-method=RS256,priv-key=/a,ttl=0s|ttl= must be at least 1s",
        "jwt,sign-method=RS256,priv-key=/a,ttl=-5m|ttl= must be at least 1s",
        "jwt,sign-method=RS256,priv-key=/a,ttl=soon|ttl= must be at least 1s"
      })
  void whatCannotBeMeantIsSaidInOneLine(String flag, String part) {
    String message = assertThrows(UsageException.class, () -> read(flag)).getMessage();
    assertTrue(message.startsWith("--auth-token=" + flag + ": "), message);
    assertTrue(message.contains(part), message);
    assertEquals(1, message.lines().count());
  }

  @Test
  void theConsoleOffersSingleSignOnOnlyWithItsClientId() {
    Map<String, String> flags =
        new HashMap<>(
            Map.of("oidc-issuer-url", "https://login.example", "oidc-client-id", "holdfast"));
    assertEquals(Optional.empty(), consoleClient(flags));
    flags.put("oidc-console-client-id", "console");
    assertEquals(
        Optional.of(new ConsoleSso.Client("console", List.of("openid", "profile", "email"))),
        consoleClient(flags));
    flags.put("oidc-console-scopes", "groups, openid offline_access");
    assertEquals(
        List.of("openid", "groups", "offline_access"), consoleClient(flags).orElseThrow().scopes());
    flags.remove("oidc-issuer-url");
    String message = assertThrows(UsageException.class, () -> consoleClient(flags)).getMessage();
    assertTrue(message.contains("requires --oidc-issuer-url"), message);
  }

  private static Optional<ConsoleSso.Client> consoleClient(Map<String, String> flags) {
    return ServerOptionsReader.read(values(flags)).pages().consoleClient();
  }

  private static Optional<JwtOptions> read(String flag) {
    return ServerOptionsReader.read(values(Map.of("auth-token", flag))).auth().signedTokens();
  }

  private static FlagValues values(Map<String, String> flags) {
    return FlagValues.of(flags, Map.of());
  }
}
