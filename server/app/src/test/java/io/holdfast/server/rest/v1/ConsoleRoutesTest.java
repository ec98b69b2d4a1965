package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The root path, updates of layers and properties, one's own password and token, and leases. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ConsoleRoutesTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static JsonCaller anonymous;
  private static JsonCaller root;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    anonymous = new JsonCaller(new Probe(member)).with("Content-Type", "application/json");
    anonymous.post("/v3/auth/user/add", "{'name':'root','password':'top'}");
    anonymous.post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
    anonymous.post("/v3/auth/enable", "{}");
    root = anonymous.with("Authorization", tokenOf("root", "top"));
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @Test
  void onlyABrowserIsLedToTheConsole() throws Exception {
    HttpResponse<byte[]> led = anonymous.http().get("/", "Accept", "text/html,*/*;q=0.8");
    assertEquals(302, led.statusCode());
    assertEquals("console/", Probe.header(led, "Location"));
    assertEquals(404, anonymous.http().get("/", "Accept", "*/*").statusCode());
    assertEquals(404, anonymous.http().get("/other", "Accept", "text/html").statusCode());
  }

  @Test
  void aNewKeyReplacesAnotherSpellingButNoElementOfAList() throws Exception {
    put("eu/new/mail.port", "25");
    put("eu/new/hosts[1]", "b");
    String write = "{'target':'eu/new/','keys':['mail/port','hosts[0]']";
    assertCorrections("", "", "", write + "}");
    assertCorrections("", "'eu/new/mail.port'", "", write + ",'prefix':'eu/'}");
  }

  @Test
  void aCopyLeavesOutHiddenKeysAndReplacesLists() throws Exception {
    put("config/from/mail.port", "25");
    put("config/from/mail/port", "587");
    put("config/from/hosts[0]", "a");
    put("config/to/hosts[1]", "y");
    assertCorrections(
        "",
        "'config/to/hosts[1]'",
        "'config/to/mail.port'",
        "{'source':'config/from/','target':'config/to/',"
            + "'keys':['mail.port','mail/port','hosts[0]']}");
  }

  @Test
  void theWinningDocumentStaysNewerOrTheWriteIsRefused() throws Exception {
    long first = put("config/two/base.yaml", "threads: 1");
    put("config/two/application.yaml", "threads: 2");
    String rename =
        "{'source':'config/two/base.yaml','keys':[''],'move':true,'target':'config/two/";
    assertCorrections("'config/two/application.yaml'", "", "", rename + "old.yaml'}");
    String refusal =
        root.refused(409, "order-conflict", "POST", "layer-update", rename + "a.yaml'}");
    assertTrue(
        refusal.contains("application.yaml must stay newer than config/two/a.yaml"), refusal);

    put("config/two/base.yaml", "threads: 3");
    assertCorrections(
        "'config/two/application.yaml'",
        "",
        "",
        "{'source':'','target':'','keys':['config/two/base.yaml'],'revision':" + first + "}");
  }

  @Test
  void anEditKeepsItsKeyAndCopiesTheListOfItsOwnLayer() throws Exception {
    put("config/edit/application.yaml", "hosts: [a, b]");
    put("config/edit/mail.port", "25");
    put("config/edit,prod/hosts[0]", "p");
    String edits = "'application':'edit','set':['hosts[0]','mail.port'],";

    assertEquals(
        List.of(
            "set config/edit,dev/hosts[0]",
            "copy config/edit,dev/hosts[1] b",
            "set config/edit,dev/mail/port"),
        writes(edits + "'profile':'dev'"));
    assertEquals(
        List.of(
            "set config/edit/hosts[0] config/edit,prod/",
            "copy config/edit/hosts[1] b",
            "set config/edit/mail.port"),
        writes(edits + "'profile':'prod','layer':'config/edit/'"));
    for (String invalid :
        List.of(
            "'layer':'config/other/'", "'copy':[]", "'remove':[null]", "'remove':['mail.port']")) {
      root.refused(400, "invalid-body", "POST", "property-update", "{" + edits + invalid + "}");
    }
  }

  @Test
  void aCopyReplacesAListUnderEverySpellingOfSpring() throws Exception {
    root.expect(
        201,
        "PUT",
        "keys/holdfast/schemas/config/boot/@application/1",
        "{'holdfastSchema':2,'application':'boot','version':'1','dialect':'spring','profiles':[],'mappings':[],'provided':[],'properties':[]}");
    put("config/boot,dev/my-hosts[0]", "a");
    put("config/boot,prod/myHosts[0]", "p");
    put("config/boot,prod/myHosts[1]", "q");

    assertEquals(
        List.of("copy config/boot,prod/myHosts[0] a", "remove config/boot,prod/myHosts[1]"),
        writes("'application':'boot','profile':'prod','from':'dev','copy':['my-hosts[0]']"));
  }

  @Test
  void aCopyIsRefusedIfItsSourceIsUnreadableOrADocumentKeepsTheValue() throws Exception {
    put("config/stuck,prod/application.yaml", "size: 1");
    String copy = "{'application':'stuck','profile':'prod','from':'dev','copy':['size']}";
    String refusal = root.refused(409, "still-set", "POST", "property-update", copy);
    assertTrue(refusal.contains("config/stuck,prod/application.yaml"), refusal);

    root.post("application-grants?role=stuck&application=stuck&profile=prod&as=editor", "");
    root.post("/v3/auth/user/add", "{'name':'bob','password':'pw'}");
    root.post("/v3/auth/user/grant", "{'user':'bob','role':'stuck'}");
    JsonCaller bob = anonymous.with("Authorization", tokenOf("bob", "pw"));
    bob.refused(403, "permission-denied", "POST", "property-update", copy);
  }

  @Test
  void renamesArePairedInOrderAndOnlyAmongReadableKeys() throws Exception {
    long created = put("old/a", "same");
    put("old/b", "same");
    put("hidden/c", "other");
    put("old/spelling", "replaced");
    String changes =
        "{'changes':[{'key':'new/a','value':'same'},{'key':'new/b','value':'same'},"
            + "{'key':'new/c','value':'other'},{'key':'old/a','deleted':true},"
            + "{'key':'old/b','deleted':true},{'key':'hidden/c','deleted':true},"
            + "{'key':'old/spelling','deleted':true}]}";
    String renames = "renames?revision=" + root.post("apply", changes).getLong("revision");
    put("new/a", "later");
    root.post("/v3/auth/role/add", "{'name':'mover'}");
    // The prefixes old/ and new/, and one without keys.
    for (String range :
        List.of(
            "'b2xkLw==','range_end':'b2xkMA=='", "'bmV3Lw==','range_end':'bmV3MA=='", "'eg=='")) {
      root.post("/v3/auth/role/grant", "{'name':'mover','perm':{'key':" + range + "}}");
    }
    root.post("/v3/auth/user/add", "{'name':'mo','password':'pw'}");
    root.post("/v3/auth/user/grant", "{'user':'mo','role':'mover'}");
    JsonCaller mo = anonymous.with("Authorization", tokenOf("mo", "pw"));
    String readable = "{'renames':[{'from':'old/a','to':'new/a'},{'from':'old/b','to':'new/b'}";

    assertJson(
        readable + ",{'from':'hidden/c','to':'new/c'}],'otherKeys':['old/spelling']}",
        root.get(renames));
    assertJson(readable + "],'otherKeys':[]}", mo.get(renames));
    assertJson("{'renames':[],'otherKeys':[]}", root.get("renames?revision=" + created));
    root.expect(400, "GET", "renames?revision=" + Long.MAX_VALUE, "");
    anonymous.expect(401, "GET", renames, "");
  }

  private static void assertJson(String expected, JsonObject actual) {
    assertEquals(new JsonObject(JsonCaller.json(expected)), actual);
  }

  @Test
  void aWarningAboutADocumentHasItsLine() throws Exception {
    JsonObject parsed = root.post("parse?key=application.properties", "a=1\nb=2 \n");
    assertEquals(2, parsed.getJsonArray("messages").getJsonObject(0).getInteger("line"));
  }

  @Test
  void onlyAKeyThatLosesByItsAgeIsMarkedAsTied() throws Exception {
    put("config/tie/a.b", "duplicate");
    put("config/tie/a/b", "plain");
    put("config/tie/one.json", "{\\'a\\':{\\'b\\':1}}");
    put("config/tie/two.properties", "a.b=2");
    put("config/tie/%prod.a.b", "profile");
    JsonArray hidden =
        root.get("properties?application=tie&profile=prod")
            .getJsonArray("properties")
            .getJsonObject(0)
            .getJsonArray("hidden");
    assertEquals(
        List.of("duplicate", "1"),
        hidden.stream()
            .map(JsonObject.class::cast)
            .filter(source -> source.getBoolean("tied"))
            .map(source -> source.getString("value"))
            .toList());
  }

  @Test
  void aUserWithoutARoleChangesOnlyTheirPasswordAndMustKnowIt() throws Exception {
    root.post("/v3/auth/user/add", "{'name':'ann','password':'old'}");
    String token = tokenOf("ann", "old");
    JsonCaller ann = anonymous.with("Authorization", token);
    String change = "{'currentPassword':'%s','newPassword':'new'}";
    anonymous.expect(401, "POST", "password", change.formatted("old"));
    for (String wrong : new String[] {"", "top", token}) {
      ann.refused(403, "wrong-password", "POST", "password", change.formatted(wrong));
    }
    ann.expect(400, "POST", "password", "{'currentPassword':'old','newPassword':''}");

    ann.expect(204, "POST", "password", change.formatted("old"));

    ann.expect(401, "GET", "rights", "");
    anonymous.expect(400, "POST", "/v3/auth/authenticate", "{'name':'ann','password':'old'}");
    JsonCaller renewed = anonymous.with("Authorization", tokenOf("ann", "new"));
    assertEquals(false, renewed.get("rights").getBoolean("root"));
  }

  @Test
  void signingOutRevokesOnlyTheBearerTokenOfTheRequest() throws Exception {
    root.post("/v3/auth/user/add", "{'name':'cem','password':'pw'}");
    JsonCaller first = anonymous.with("Authorization", "Bearer " + tokenOf("cem", "pw"));
    JsonCaller second = anonymous.with("Authorization", tokenOf("cem", "pw"));
    JsonCaller basic = anonymous.with("Authorization", "Basic Y2VtOnB3");
    anonymous.refused(400, "no-token", "POST", "sign-out", "");
    basic.refused(400, "no-token", "POST", "sign-out", "");
    for (String invalid : List.of("nonsense", "ahead.99999999")) {
      anonymous.with("Authorization", invalid).expect(401, "POST", "sign-out", "");
    }

    first.expect(204, "POST", "sign-out", "");

    first.expect(401, "GET", "rights", "");
    first.expect(401, "POST", "/v3/maintenance/status", "{}");
    first.expect(204, "POST", "sign-out", "");
    assertEquals("cem", second.get("rights").getString("user"));
    assertEquals("cem", basic.get("rights").getString("user"));
  }

  @Test
  void aUserListsOnlyTheLeasesWhoseKeysTheyMayAllRead() throws Exception {
    root.post("application-grants?role=leased&application=leased&as=viewer", "");
    root.post("/v3/auth/user/add", "{'name':'dee','password':'pw'}");
    root.post("/v3/auth/user/grant", "{'user':'dee','role':'leased'}");
    for (int id = 0xa1; id <= 0xa4; id++) {
      root.post("/v3/lease/grant", "{'ID':" + id + ",'TTL':600}");
    }
    for (String key :
        List.of(
            "config/leased/a?lease=a1",
            "config/leased/b?lease=a2",
            "foreign/a?lease=a2",
            "foreign/b?lease=a3")) {
      root.expect(201, "PUT", "keys/" + key, "1");
    }
    JsonCaller dee = anonymous.with("Authorization", tokenOf("dee", "pw"));

    assertEquals(JsonCaller.json("{'ids':['a1'],'count':1}"), dee.get("leases").encode());
    assertEquals(
        JsonCaller.json("{'ids':['a1','a2'],'count':4}"), root.get("leases?limit=2").encode());
    assertEquals(
        JsonCaller.json("{'ids':['a4'],'count':1}"), root.get("leases?containing=4").encode());
  }

  private static String tokenOf(String user, String password) throws Exception {
    return anonymous
        .post("/v3/auth/authenticate", "{'name':'" + user + "','password':'" + password + "'}")
        .getString("token");
  }

  private static long put(String key, String value) throws Exception {
    return root.post("apply", "{'changes':[{'key':'" + key + "','value':'" + value + "'}]}")
        .getLong("revision");
  }

  private static List<String> writes(String fields) throws Exception {
    return root.post("property-update", "{" + fields + "}").getJsonArray("writes").stream()
        .map(JsonObject.class::cast)
        .map(
            write ->
                Stream.of("action", "key", "value", "hiddenBy")
                    .filter(write::containsKey)
                    .map(write::getString)
                    .collect(Collectors.joining(" ")))
        .toList();
  }

  private static void assertCorrections(String rewrite, String remove, String omit, String write)
      throws Exception {
    JsonObject found = root.post("layer-update", write);
    found.remove("atomic");
    String expected = "{'rewrite':[%s],'remove':[%s],'omit':[%s]}".formatted(rewrite, remove, omit);
    assertEquals(new JsonObject(JsonCaller.json(expected)), found);
  }
}
