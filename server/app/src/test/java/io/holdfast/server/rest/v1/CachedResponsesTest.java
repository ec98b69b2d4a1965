package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.service.MemberTimings;
import io.quarkus.arc.Arc;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Repeated and conditional requests for an application's properties. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class CachedResponsesTest {
  private static final String ENVIRONMENT = "/api/v1/config-server/shop/prod";
  private static final String PROPERTIES = "/api/v1/properties?application=shop&profile=prod";
  private static final List<String> ROUTES =
      List.of(
          ENVIRONMENT,
          "/api/v1/config-server/shop-prod.properties",
          PROPERTIES,
          PROPERTIES + "&format=json");
  private static final String AUTHORIZATION = "Authorization";
  private static final int TXN_OPERATIONS_MAX = 32;

  private final AtomicLong ranges = new AtomicLong();
  private final List<Boolean> inResource = new CopyOnWriteArrayList<>();
  private LiveMember member;
  private Probe http;
  private JsonCaller caller;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    KeyRing keys = KeyRing.open(() -> "ab".repeat(32).getBytes(StandardCharsets.UTF_8));
    MemberTimings counting =
        new MemberTimings() {
          @Override
          public void range(boolean success, long nanos) {
            ranges.incrementAndGet();
          }

          @Override
          public void request(String type, boolean success, long nanos) {
            inResource.add(Arc.container().requestContext().isActive());
          }
        };
    member =
        LiveMember.startConfigured(
            directory,
            config -> config.encryptionKeys(keys).timings(counting).maxTxnOps(TXN_OPERATIONS_MAX));
    http = new Probe(member);
    caller = new JsonCaller(http);
    put("shop/color", "green");
  }

  @AfterEach
  void stop() throws Exception {
    member.close();
  }

  @Test
  void theNextResponseHasEachChange() throws Exception {
    assertAllHave("green", true);
    put("shop/color", "olive");
    assertAllHave("olive", true);
    put("application,prod/zone", "west");
    assertAllHave("west", true);
    caller.expect(204, "DELETE", "keys/config/application,prod/zone", "");
    assertAllHave("west", false);

    put("kafka/servers", "broker");
    assertAllHave("broker", false);
    run("application", "use", "shop", "kafka");
    assertAllHave("broker", true);
    put("kafka,prod/servers", "cluster");
    assertAllHave("cluster", true);

    caller.post("/v3/lease/grant", "{'TTL':600,'ID':7}");
    put("shop/owner?lease=7", "leased");
    assertAllHave("leased", true);
    caller.post("/v3/lease/revoke", "{'ID':7}");
    assertAllHave("leased", false);
  }

  @Test
  void aDeletionIsSeenAfterItsCompaction() throws Exception {
    assertAllHave("green", true);
    caller.expect(204, "DELETE", "keys/config/shop/color", "");
    put("other/size", "1");
    long revision = caller.get("keys").getLong("revision");
    caller.post("/v3/kv/compaction", "{'physical':true,'revision':" + revision + "}");
    assertAllHave("green", false);
  }

  @Test
  void aNewContentTypeOrProfileChangesTheFile() throws Exception {
    String file = "/api/v1/config-server/shop-prod.properties";
    put("shop/shade", "${color}");
    assertEquals("color: green\nshade: green\n", repeated(file));
    assertEquals("color: green\nshade: ${color}\n", repeated(file + "?resolvePlaceholders=false"));
    put("shop/shade", "${color}", "Content-Type", StoredValue.LITERAL);
    assertEquals("color: green\nshade: ${color}\n", repeated(file));

    put("shop/spring.profiles.include", "eu");
    assertFalse(repeated(file).contains("blue"));
    put("shop,eu/color", "blue");
    assertTrue(repeated(file).contains("blue"));
  }

  @Test
  void anUnchangedApplicationIsNotResolvedAgain() throws Exception {
    String first = repeated(ENVIRONMENT);
    put("other/size", "1");
    long before = ranges.get();
    assertEquals(first.replace("\"version\":\"2\"", "\"version\":\"3\""), repeated(ENVIRONMENT));
    assertEquals(before, ranges.get());
  }

  @Test
  void aRepeatedRequestSkipsQuarkusRest() throws Exception {
    http.get(ENVIRONMENT);
    inResource.clear();
    repeated(ENVIRONMENT);
    assertEquals(List.of(true, false, false), inResource);
  }

  @Test
  void aRepeatedUrlIsStillJudgedByItsMethodAndHeaders() throws Exception {
    String spring = "application/vnd.spring-cloud.config-server.v2+json";
    String allowed = "Holdfast-Allow-Expressions";
    put("shop/sum", "#{1 + 2}");
    assertFalse(repeated(ENVIRONMENT).contains("origin"));
    assertTrue(repeated(ENVIRONMENT, "Accept", spring, allowed, "sum").contains("origin"));
    assertEquals(422, http.get(ENVIRONMENT, "Accept", spring).statusCode());
    assertEquals(403, http.get(ENVIRONMENT, "Origin", "https://other.example").statusCode());
    assertEquals(405, http.put(ENVIRONMENT, "").statusCode());
  }

  @Test
  void aRepeatedUrlNeedsTheCurrentPassword() throws Exception {
    addUser("root", "root");
    caller.post("/v3/auth/enable", "{}");
    String old = "Basic " + base64("root:secret");
    for (String route : ROUTES) {
      assertTrue(repeated(route, AUTHORIZATION, old).contains("green"), route);
    }
    caller
        .with(AUTHORIZATION, tokenOf("root"))
        .post("/v3/auth/user/changepw", "{'name':'root','password':'other'}");
    for (String route : ROUTES) {
      HttpResponse<byte[]> refused = http.get(route, AUTHORIZATION, old);
      assertEquals(401, refused.statusCode(), route);
      assertTrue(Probe.text(refused).contains("Check the user name and the password."), route);
      assertTrue(repeated(route, AUTHORIZATION, "Basic " + base64("root:other")).contains("green"));
    }
  }

  @Test
  void anInstalledSnapshotEmptiesTheCache() throws Exception {
    String first = repeated(ENVIRONMENT);
    long before = ranges.get();
    // Neither the revision nor a key changes, so the entry would still be confirmed.
    ResourceServices services = member.served().useCases().extensions().get(ResourceServices.class);
    services.responses().stateReplaced(null);
    assertEquals(first, repeated(ENVIRONMENT));
    assertTrue(ranges.get() > before, "the layers are read again");
  }

  @Test
  void aConditionalRequestGets304UntilTheApplicationChanges() throws Exception {
    for (String route : ROUTES) {
      HttpResponse<byte[]> first = http.get(route);
      String tag = Probe.header(first, "ETag");
      assertEquals(List.of("no-store"), first.headers().allValues("Cache-Control"), route);
      put("other/size", route);
      for (String tags : List.of(tag, "\"7\", " + tag.substring("W/".length()), "*")) {
        HttpResponse<byte[]> again = http.get(route, "If-None-Match", tags);
        assertEquals(304, again.statusCode(), route);
        assertEquals("", Probe.text(again));
        assertEquals(tag, Probe.header(again, "ETag"));
        assertEquals("no-store", Probe.header(again, "Cache-Control"));
      }
      put("shop/color", "after " + ROUTES.indexOf(route));
      HttpResponse<byte[]> changed = http.get(route, "If-None-Match", tag);
      assertEquals(200, changed.statusCode(), route);
      assertNotEquals(tag, Probe.header(changed, "ETag"));
    }
  }

  @Test
  void theTagOfAFileDoesNotDependOnASecretThatItLeavesOut() throws Exception {
    String file = PROPERTIES + "&format=json&noSecrets=true";
    put("shop/password", "first");
    String tag = Probe.header(http.get(file), "ETag");
    put("shop/password", "second");
    assertEquals(304, http.get(file, "If-None-Match", tag).statusCode());
    assertTrue(repeated(file + "&reveal=true").contains("second"));
    assertEquals(400, http.get(PROPERTIES + "&format=json").statusCode());
  }

  @Test
  void aValueIsMaskedOnceItIsASecret() throws Exception {
    String masking = PROPERTIES + "&maskEncrypted=true";
    assertTrue(repeated(masking).contains("green"));
    // This changes no revision.
    caller.post("/v3/holdfast/encryption/change", "{'marked':['" + base64("config/shop/") + "']}");
    assertFalse(repeated(masking).contains("green"));

    assertTrue(repeated(PROPERTIES).contains("green"));
    run("schema", "secrets", "config/shop/", "color");
    assertFalse(repeated(PROPERTIES).contains("green"));
    assertTrue(repeated(PROPERTIES + "&reveal=true").contains("green"));
  }

  @Test
  void eachCallerGetsOnlyWhatItMayReadNow() throws Exception {
    put("shop,prod/size", "large");
    addUser("root", "root");
    caller.post("application-grants?role=prod&application=shop&as=viewer&profile=prod", "");
    caller.post("application-grants?role=dev&application=shop&as=viewer&profile=dev", "");
    addUser("ann", "prod");
    addUser("bob", "dev");
    assertAllHave("large", true);
    caller.post("/v3/auth/enable", "{}");
    String root = tokenOf("root");
    String ann = tokenOf("ann");
    String bob = tokenOf("bob");

    for (String route : ROUTES) {
      assertEquals(401, http.get(route).statusCode(), route);
      assertTrue(repeated(route, AUTHORIZATION, ann).contains("large"), route);
      assertEquals(401, http.get(route, AUTHORIZATION, "wrong").statusCode(), route);
      assertLacksProfile(route, bob);
    }
    caller.with(AUTHORIZATION, root).post("/v3/auth/user/revoke", "{'name':'ann','role':'prod'}");
    for (String route : ROUTES) {
      assertTrue(repeated(route, AUTHORIZATION, root).contains("large"), route);
      assertEquals(403, http.get(route, AUTHORIZATION, ann, "If-None-Match", "*").statusCode());
    }
    caller.with(AUTHORIZATION, root).expect(204, "POST", "sign-out", "");
    for (String route : ROUTES) {
      assertEquals(401, http.get(route, AUTHORIZATION, root).statusCode(), route);
    }
  }

  private void assertLacksProfile(String route, String token) throws Exception {
    HttpResponse<byte[]> response = http.get(route, AUTHORIZATION, token);
    assertEquals(route.equals(PROPERTIES) ? 200 : 403, response.statusCode(), route);
    assertFalse(Probe.text(response).contains("\"large\""), route);
  }

  @Test
  void largeResponsesAndManyLayersAreServedAgain() throws Exception {
    String text = "Zürich 東京 ".repeat(30_000) + "end";
    put("shop/text", text);
    assertAllHave(text, true);

    List<String> profiles = new ArrayList<>();
    while (profiles.size() < TXN_OPERATIONS_MAX) {
      profiles.add("p" + profiles.size());
    }
    assertTrue(repeated("/api/v1/config-server/shop/" + String.join(",", profiles)).contains(text));
  }

  private void assertAllHave(String value, boolean expected) throws Exception {
    for (String route : ROUTES) {
      assertEquals(expected, repeated(route).contains(value), route);
    }
  }

  /** Returns a response body, and checks that the cache and then the shortcut send the same. */
  private String repeated(String route, String... headers) throws Exception {
    HttpResponse<byte[]> first = http.get(route, headers);
    assertEquals(200, first.statusCode(), () -> route + ": " + Probe.text(first));
    for (int repetition = 0; repetition < 2; repetition++) {
      HttpResponse<byte[]> again = http.get(route, headers);
      assertEquals(Probe.text(first), Probe.text(again), route);
      assertEquals(first.headers(), again.headers(), route);
    }
    return Probe.text(first);
  }

  private void addUser(String name, String role) throws Exception {
    caller.post("/v3/auth/user/add", "{'name':'" + name + "','password':'secret'}");
    caller.post("/v3/auth/user/grant", "{'user':'" + name + "','role':'" + role + "'}");
  }

  private String tokenOf(String name) throws Exception {
    JsonObject signedIn =
        caller.post("/v3/auth/authenticate", "{'name':'" + name + "','password':'secret'}");
    return signedIn.getString("token");
  }

  private void put(String key, String value, String... headers) throws Exception {
    HttpResponse<byte[]> response = http.put("/api/v1/keys/config/" + key, value, headers);
    assertTrue(response.statusCode() < 300, () -> Probe.text(response));
  }

  private void run(String command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--endpoints=127.0.0.1:" + member.address().getPort());
    words.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    CommandLine line = new CommandLine(AdministrationCommands.all().get(command).get());
    assertEquals(0, line.execute(words.toArray(String[]::new)));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
