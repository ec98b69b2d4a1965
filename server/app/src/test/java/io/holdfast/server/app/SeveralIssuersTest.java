package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.TestIssuer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Covers {@code --oidc-issuers} and the driver's {@code tokenFile}, from the flags to a request.
 */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class SeveralIssuersTest {
  @TempDir Path directory;

  @Test
  void eachIssuerHasItsOwnNamesRolesAndKeys() throws Exception {
    try (TestIssuer people = new TestIssuer();
        TestIssuer pods = new TestIssuer();
        LiveMember member = start(people, pods)) {
      AuthService auth = enableAuthentication(member);

      assertEquals("oidc:ann [root]", caller(auth, people.token("ann", "admins")));
      assertEquals("k8s:ann []", caller(auth, pods.token("ann", "admins")));
      assertEquals("k8s:shop [root]", caller(auth, pods.token("shop")));
      assertEquals("oidc:shop []", caller(auth, people.token("shop")));
      String signedByTheOther =
          pods.token(
              "ann", List.of("admins"), claims -> claims.setIssuer(people.address().toString()));
      assertThrows(StoreException.class, () -> auth.recognize(signedByTheOther));
      String token = pods.token("shop");
      assertEquals(token, auth.authenticate("shop", token).toCompletableFuture().get().body());
    }
  }

  @Test
  void theDriverReadsARotatedToken() throws Exception {
    try (TestIssuer people = new TestIssuer();
        TestIssuer pods = new TestIssuer();
        LiveMember member = start(people, pods)) {
      String expired =
          pods.token(
              "shop", List.of(), claims -> claims.setExpirationTime(NumericDate.fromSeconds(1)));
      Path file = Files.writeString(directory.resolve("token"), expired);
      Properties properties = new Properties();
      properties.setProperty("tokenFile", file.toString());
      properties.setProperty("requestTimeout", "60s");
      try (Connection store =
          Drivers.connect("etcd://127.0.0.1:" + member.address().getPort(), properties)) {
        assertEquals(Optional.empty(), refusal(store));
        enableAuthentication(member);
        assertEquals(ErrorState.INVALID_AUTHORISATION, refusal(store).orElseThrow().errorState());

        Files.writeString(file, "Bearer " + expired);
        String message = refusal(store).orElseThrow().getMessage();
        assertTrue(message.contains("must contain only a token"), message);
        assertFalse(message.contains(expired));

        Files.writeString(file, pods.token("shop") + "\r\n", StandardCharsets.UTF_16);
        assertEquals(Optional.empty(), refusal(store));

        // The previous token is still valid, so only the periodic read finds this one.
        Files.writeString(file, pods.token("other"));
        while (refusal(store).isEmpty()) {
          Thread.sleep(200);
        }
        assertEquals(ErrorState.PERMISSION_DENIED, refusal(store).orElseThrow().errorState());
      }
    }
  }

  @Test
  void theManualsExampleHasBothSubjectsOfGitHub() throws Exception {
    String page = Files.readString(Path.of("../../docs/operate/sso.md"));
    int start = page.indexOf("oidc-issuers:");
    Path file =
        Files.writeString(
            directory.resolve("holdfast.yaml"), page.substring(start, page.indexOf("```", start)));
    assertEquals(
        Set.of(
            "repo:example/config:ref:refs/heads/main",
            "repo:example@123/config@456:ref:refs/heads/main"),
        read(Map.of("config-file", file.toString())).issuers().get(0).rolesByGroup().keySet());
  }

  @Test
  void aConfigurationFileHasTheListAsYaml() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("ann's #1"));
    Path file =
        Files.writeString(
            folder.resolve("holdfast.yaml"),
            """
            oidc-issuers:
              - issuer-url: https://ci.example
                client-id: 007
                username-prefix: "ci:"
                group-roles: [a=shop, a=audit]
                ca-file: ${config-dir}/ca.pem
            """);

    OpenIdOptions issuer = read(Map.of("config-file", file.toString())).issuers().get(0);

    assertEquals("007", issuer.clientId());
    assertEquals(Map.of("a", List.of("shop", "audit")), issuer.rolesByGroup());
    assertEquals(Optional.of(folder.resolve("ca.pem")), issuer.authority());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://b.example | expected a list of mappings
          [{issuer-url: "https://b.example", client-id: h}] | entry 1: username-prefix is missing
          [{issuer-url: "https://b.example", client-id: h, username-prefix: oidc}] | overlaps
          [{issuer-url: "https://b.example", client-id: h, username-prefix: "oidc:b"}] | overlaps
          [{issuer-url: "https://a.example", client-id: h, username-prefix: b}] | given twice
          [{issuer-url: "https://b.example", clientid: h}] | did you mean client-id?
          [{issuer-url: b, client-id: h, username-prefix: b, console-scopes: c}] | cannot have this key
          """)
  void aWrongListIsRefused(String list, String reason) {
    Map<String, String> flags =
        Map.of("oidc-issuer-url", "https://a.example", "oidc-client-id", "h", "oidc-issuers", list);
    String message = assertThrows(UsageException.class, () -> read(flags)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static AuthOptions read(Map<String, String> flags) {
    return new AuthOptionsReader(FlagValues.of(flags, Map.of()), (flag, text) -> Path.of(text))
        .read();
  }

  private LiveMember start(TestIssuer people, TestIssuer pods) throws Exception {
    String list =
        """
        [{"issuer-url":"%s","client-id":"holdfast","username-prefix":"k8s:",
          "groups-claim":"sub","group-roles":"shop=root"}]
        """
            .formatted(pods.address());
    return LiveMember.start(
        directory.resolve("data"),
        read(
            Map.of(
                "oidc-issuer-url", people.address().toString(),
                "oidc-client-id", "holdfast",
                "oidc-groups-claim", "realm.groups",
                "oidc-group-roles", "admins=root",
                "oidc-issuers", list)));
  }

  private static AuthService enableAuthentication(LiveMember member) throws Exception {
    AuthService auth = member.served().useCases().auth();
    auth.userAdd(Caller.ANONYMOUS, "root", "", true).toCompletableFuture().get();
    auth.userGrantRole(Caller.ANONYMOUS, "root", "root").toCompletableFuture().get();
    auth.enable(Caller.ANONYMOUS).toCompletableFuture().get();
    auth.catchUp().toCompletableFuture().get();
    return auth;
  }

  private static String caller(AuthService auth, String token) throws Exception {
    while (auth.isAhead(token)) {
      auth.catchUp().toCompletableFuture().get();
    }
    Caller.SignedIn caller = (Caller.SignedIn) auth.recognize(token);
    return caller.user() + " " + caller.roles();
  }

  private static Optional<HoldfastException> refusal(Connection store) {
    try {
      store.put("key", "value");
      return Optional.empty();
    } catch (HoldfastException refused) {
      return Optional.of(refused);
    }
  }
}
