package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.FrameworkHttp;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.ChangingRoles;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.grpc.listener.Protection;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.rest.http.ServedMember;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.netty.handler.ssl.JdkSslContext;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passwords and client certificates on the REST API. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class IdentitiesTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static TestAuthority authority;
  private static HttpProbe ann;

  @BeforeAll
  static void start() throws Exception {
    authority = new TestAuthority(directory, "authority");
    KeyFiles own = authority.issue("server", "server", "localhost", "127.0.0.1");
    TlsOptions options = TlsOptions.ofServer(own).identifying(authority.authorityFile());
    TlsMaterial material = TlsMaterial.load(options, List.of("http/1.1", "h2"), null);
    member =
        LiveMember.start(
            directory.resolve("data"),
            given -> given.withProtection(new Protection(material, false)));
    ann = withCertificateOf("ann");
    assertEquals(200, ann.get("/api/v1/keys", "Authorization", basic("of-a-proxy:x")).statusCode());
    post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
    post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"pä:ss\"}");
    post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    post("/v3/auth/user/add", "{\"name\":\"ann\",\"password\":\"secret\"}");
    post("/v3/auth/role/add", "{\"name\":\"reader\"}");
    post("/v3/auth/role/grant", "{\"name\":\"reader\",\"perm\":{\"key\":\"YQ==\"}}");
    post("/v3/auth/user/grant", "{\"user\":\"ann\",\"role\":\"reader\"}");
    post("/v3/auth/enable", "{}");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @Test
  void aPasswordGivesItsUsersPermissions() throws Exception {
    assertEquals("root", user(ann, "Authorization", basic("root:pä:ss")));
    assertEquals("1", ann.get("/api/v1/keys/a", "Authorization", basic("ann:secret")).body());
    assertEquals(403, ann.get("/api/v1/keys/b", "Authorization", basic("ann:secret")).statusCode());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsSucceedWhileRolesKeepChanging(boolean jwt, @TempDir Path folder) throws Exception {
    try (ChangingRoles store = new ChangingRoles(folder, jwt)) {
      HttpProbe http = new HttpProbe(store.address());
      String root = basic("root:" + ChangingRoles.PASSWORD);
      for (int i = 0; i < 6; i++) {
        assertEquals(2, http.status("PUT", "/api/v1/keys/k", "v" + i, "Authorization", root) / 100);
        assertEquals("v" + i, http.get("/api/v1/keys/k", "Authorization", root).body());
      }
    }
  }

  @Test
  void onlyTheFirstRequestWithAPasswordWritesToTheRaftLog() throws Exception {
    user(ann, "Authorization", basic("ann:secret"));
    // A token ends with the index of its entry in the log.
    long before = Long.parseLong(token("ann", "secret").split("\\.", -1)[1]);
    for (int request = 0; request < 20; request++) {
      assertEquals("ann", user(ann, "Authorization", basic("ann:secret")));
    }
    long entries = Long.parseLong(token("ann", "secret").split("\\.", -1)[1]) - before;
    assertTrue(entries >= 1 && entries < 20, entries + " entries");
  }

  /** As on a member that recognizes a token before it has applied the new password. */
  @Test
  void aReadOfApplicationsEndsWithItsCallersPassword() throws Exception {
    String[] root = {"Authorization", token("root", "pä:ss")};
    post("/v3/auth/user/add", "{\"name\":\"eve\",\"password\":\"first\"}", root);
    ClientApi.UseCases useCases = member.served().useCases();
    Caller eve = useCases.auth().recognize(token("eve", "first"));
    ClientWork work = useCases.extensions().get(ResourceServices.class).work();
    post("/v3/auth/role/add", "{\"name\":\"unrelated\"}", root);
    assertEquals(
        "read", work.respond(eve, Optional.empty(), store -> "read").toCompletableFuture().join());

    post("/v3/auth/user/changepw", "{\"name\":\"eve\",\"password\":\"second\"}", root);
    CompletionException refused =
        assertThrows(
            CompletionException.class,
            () ->
                work.respond(eve, Optional.empty(), store -> "read").toCompletableFuture().join());
    assertEquals(EtcdError.AUTH_REVISION_OLD, ((StoreException) refused.getCause()).error());
    assertThrows(
        CompletionException.class,
        () -> useCases.auth().userRoles(eve, "eve").toCompletableFuture().join());
  }

  @Test
  void aPasswordEndsWithItsChangeAndWithItsUser() throws Exception {
    String[] root = {"Authorization", token("root", "pä:ss")};
    post("/v3/auth/user/add", "{\"name\":\"bob\",\"password\":\"first\"}", root);
    assertEquals("bob", user(ann, "Authorization", basic("bob:first")));
    assertEquals(401, ann.get("/api/v1/rights", "Authorization", basic("bob:x")).statusCode());

    post("/v3/auth/user/changepw", "{\"name\":\"bob\",\"password\":\"second\"}", root);
    assertEquals("bob", user(ann, "Authorization", basic("bob:second")));
    assertEquals(401, ann.get("/api/v1/rights", "Authorization", basic("bob:first")).statusCode());

    post("/v3/auth/user/delete", "{\"name\":\"bob\"}", root);
    assertEquals(401, ann.get("/api/v1/rights", "Authorization", basic("bob:second")).statusCode());
  }

  @Test
  void wrongPasswordsAndUnknownUsersGetTheSameResponse() throws Exception {
    HttpResponse<String> wrong = ann.get("/api/v1/keys/a", "Authorization", basic("ann:wrong"));
    assertEquals(401, wrong.statusCode());
    assertEquals(List.of("Bearer"), wrong.headers().allValues("WWW-Authenticate"));
    assertEquals(
        "urn:holdfast:problem:authentication-failed",
        new JsonObject(wrong.body()).getString("type"));
    for (String other :
        List.of(basic("nobody:secret"), basic("ann:"), basic(":"), basic("ann"), "Basic !")) {
      assertEquals(wrong.body(), ann.get("/api/v1/keys/a", "Authorization", other).body(), other);
    }
  }

  @Test
  void aCertificateIdentifiesItsUserOnlyOnRequest() throws Exception {
    assertEquals(401, ann.get("/api/v1/keys/a").statusCode());
    try (FrameworkHttp http = acceptingCertificates()) {
      assertEquals("ann", user(ann));
      assertEquals("1", ann.get("/api/v1/keys/a").body());
      assertEquals(200, ann.get("/api/v1/history/a").statusCode());
      assertEquals(403, ann.get("/api/v1/keys/b").statusCode());
      assertEquals(403, withCertificateOf("stranger").get("/api/v1/keys/a").statusCode());
    }
  }

  @Test
  void aCertificateYieldsToTheHeaderAndServesNeitherOtherOriginsNorTheGateway() throws Exception {
    try (FrameworkHttp http = acceptingCertificates()) {
      assertEquals("root", user(ann, "Authorization", basic("root:pä:ss")));
      assertEquals(401, ann.get("/api/v1/keys/a", "Authorization", "Bearer no.1").statusCode());
      assertEquals(403, ann.get("/api/v1/keys/a", "Origin", "https://other.example").statusCode());
      String gateway =
          ann.post(
                  "/v3/kv/range",
                  "{\"key\":\"YQ==\"}",
                  "Grpc-Metadata-holdfast-certified-name-bin",
                  "cm9vdA==")
              .body();
      assertTrue(gateway.contains("user name is empty"), gateway);
    }
  }

  private static FrameworkHttp acceptingCertificates() {
    ServedMember served = member.served();
    return new FrameworkHttp(
        new ServedMember(served.channel(), served.useCases(), served.memory(), true));
  }

  private static HttpProbe withCertificateOf(String user) throws Exception {
    KeyFiles files = authority.issue(user, user);
    return new HttpProbe(
        member.address(), ((JdkSslContext) authority.client(files).build()).context());
  }

  private static String token(String user, String password) throws Exception {
    String body = new JsonObject().put("name", user).put("password", password).encode();
    return new JsonObject(ann.post("/v3/auth/authenticate", body).body()).getString("token");
  }

  private static void post(String path, String body, String... headers) throws Exception {
    HttpResponse<String> response = ann.post(path, body, headers);
    assertEquals(200, response.statusCode(), response.body());
  }

  private static String user(HttpProbe client, String... headers) throws Exception {
    return new JsonObject(client.get("/api/v1/rights", headers).body()).getString("user");
  }

  private static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }
}
