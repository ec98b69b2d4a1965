package io.holdfast.server.cli.gitops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.HistoryCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import io.holdfast.server.seed.SeedSource;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** The responses that the console's pages display, and the commands, mask the same values. */
public abstract class SecretsScenarios extends GitOpsFixture {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** As a library publishes it: each name that looks like a secret's is marked. */
  private static final String SCHEMA =
      """
      {"holdfastSchema": 1, "application": "shop", "provided": [], "properties": [
        {"name": "jwt.token-ttl", "type": "duration", "secret": true},
        {"name": "auth.token-kind", "type": "enum", "values": ["OPAQUE"], "secret": true},
        {"name": "llm.max-tokens", "type": "int", "secret": true},
        {"name": "door.password", "type": "int", "secret": true},
        {"name": "card.pin", "type": "string", "secret": true}]}
      """;

  /** {@code marker} is a part of the value that no other value has. */
  private record Sample(String name, String value, String marker, boolean secret) {}

  private static final List<Sample> SAMPLES =
      List.of(
          secret("db.password", "hunterA${pg}", "hunterA"),
          secret("pg", "hunterB${deeper}", "hunterB"),
          secret("deeper", "hunterC", "hunterC"),
          secret("card.pin", "hunterD", "hunterD"),
          secret("partner.id", "hunterE", "hunterE"),
          secret("door.password", "70707071", "70707071"),
          secret("db.url", "postgres://app:hunterF@db/shop", "hunterF"),
          secret("db.options", "user=app;pass=hunterG", "hunterG"),
          secret("start.arguments", "run --password hunterH", "hunterH"),
          secret("proxy.header", "Basic dTpodW50ZXI=", "dTpodW50ZXI"),
          secret("mail.xml", "<mail><password>hunterI</password></mail>", "hunterI"),
          secret("jose", "{\"kty\":\"oct\",\"k\":\"hunterJ\"}", "hunterJ"),
          secret("llm.max-tokens-key", "hunterK", "hunterK"),
          ordinary("features.password-reset", "TRUE"),
          ordinary("jwt.token-ttl", "PT707M"),
          ordinary("auth.token-kind", "OPAQUE"),
          ordinary("llm.max-tokens", "70707072"),
          ordinary("password.min-length", "70707073"),
          ordinary("plan", "Basic plan"),
          ordinary("region", "northwest"));

  private static Sample secret(String name, String value, String marker) {
    return new Sample(name, value, marker, true);
  }

  private static Sample ordinary(String name, String value) {
    return new Sample(name, value, value, false);
  }

  @BeforeEach
  void useDefaultRoot() {
    prefix += "config/";
  }

  private Result declare(String words) {
    return admin("schema secrets " + prefix + words);
  }

  @ParameterizedTest
  @SeedSource(last = 4)
  void everyPageAndCommandMasksTheSameValues(long seed) throws Exception {
    prefix = "seed" + seed + "/config/";
    String shop = prefix + "shop/";
    Administration.of(store).schemas().set(shop, Bytes.utf8(SCHEMA));
    admin("schema mode " + shop + " warn").exits(0);
    declare("shop/ partner").exits(0);
    declare("shop/ llm.max-tokens password.min-length --ordinary").exits(0);
    Map<String, List<Sample>> byKey = spread(new Random(seed * 0x9E3779B97F4A7C15L));
    KeyChange[] puts =
        byKey.entrySet().stream()
            .map(one -> KeyChange.put(one.getKey(), valueOf(one.getKey(), one.getValue())))
            .toArray(KeyChange[]::new);
    String draft = "seed" + seed;
    Administration.of(store).rollouts().create(Draft.of(draft, shop, "", puts));
    // Commands that compare keys mask a document as a whole.
    List<Sample> inOrdinaryKeys =
        byKey.values().stream()
            .filter(all -> all.stream().noneMatch(Sample::secret))
            .flatMap(List::stream)
            .toList();

    assertShows(SAMPLES, page("rollouts/" + draft + "/changes?reveal=true"));
    assertShows(inOrdinaryKeys, get("rollouts/" + draft + "/changes"));
    assertShows(SAMPLES, get("rollouts/" + draft + "/plan"));
    Result diff = admin("draft diff " + draft).exits(0);
    assertShows(SAMPLES, diff.out() + diff.err());

    long empty = revision();
    for (KeyChange put : puts) {
      store.put(put.key(), put.value().orElseThrow().bytes());
    }
    String application = "application=shop&prefix=" + prefix;
    assertShows(SAMPLES, page("keys?values=true&prefix=" + prefix));
    assertShows(SAMPLES, page("search?text=shop&prefix=" + prefix));
    assertShows(SAMPLES, page("changes?limit=100&prefix=" + prefix));
    assertShows(SAMPLES, get("properties?profile=prod&" + application));
    assertShows(SAMPLES, get("application-history?limit=100&" + application));
    assertShows(SAMPLES, get("export?masked=true&prefix=" + prefix));
    assertShows(SAMPLES, get("export?masked=true&style=exact&format=json&prefix=" + prefix));
    assertShows(SAMPLES, get("export?masked=true&style=application&prefix=" + shop));
    assertShows(
        SAMPLES,
        page("folders?values=true&prefix=" + shop)
            + page("folders?values=true&prefix=" + prefix + "shop,prod/"));
    assertShows(List.of(), get("properties?" + application));
    String options = " shop --prefix=" + prefix;
    assertShows(SAMPLES, admin("config show --profile=prod" + options).exits(0).out());
    assertShows(SAMPLES, admin("config history --limit=100" + options).exits(0).out());
    Result rollback = run(new RollbackCommand(), prefix, "" + empty, "--dry-run", ROOT).exits(0);
    assertShows(SAMPLES, rollback.out() + rollback.err());
    StringBuilder pages = new StringBuilder();
    StringBuilder editors = new StringBuilder();
    StringBuilder commands = new StringBuilder();
    StringBuilder json = new StringBuilder();
    StringBuilder revealed = new StringBuilder();
    for (KeyChange put : puts) {
      String key = put.key().asUtf8();
      pages.append(page("history/" + key));
      editors.append(typed(key, put.value().orElseThrow().bytes().asUtf8(), "root"));
      commands.append(run(new HistoryCommand(), key, ROOT).exits(0).out());
      json.append(run(new HistoryCommand(), key, "-w=json", ROOT).exits(0).out());
      revealed.append(run(new HistoryCommand(), key, "-w=json", "--reveal", ROOT).exits(0).out());
    }
    assertShows(SAMPLES, pages.toString());
    assertShows(SAMPLES, editors.toString());
    assertShows(inOrdinaryKeys, commands.toString());
    assertShows(inOrdinaryKeys, json.toString());
    assertTrue(SAMPLES.stream().allMatch(one -> revealed.indexOf(one.marker) >= 0));
    assertShows(
        inOrdinaryKeys, run(new ExportCommand(), prefix, "--no-secrets", ROOT).exits(0).out());
  }

  /** Puts each sample into a key of its own or into a document, of the base or of a profile. */
  private Map<String, List<Sample>> spread(Random random) {
    List<Sample> samples = new ArrayList<>(SAMPLES);
    Collections.shuffle(samples, random);
    Map<String, List<Sample>> byKey = new TreeMap<>();
    for (Sample one : samples) {
      List<String> paths = List.of(one.name, one.name, "a.yaml", "b.properties", "c.json");
      String layer = random.nextBoolean() ? "shop/" : "shop,prod/";
      byKey
          .computeIfAbsent(
              prefix + layer + paths.get(random.nextInt(paths.size())), first -> new ArrayList<>())
          .add(one);
    }
    return byKey;
  }

  private static String valueOf(String key, List<Sample> samples) {
    if (key.endsWith(".properties")) {
      return samples.stream()
          .map(one -> one.name + "=" + one.value + "\n")
          .collect(Collectors.joining());
    } else if (!key.endsWith(".yaml") && !key.endsWith(".json")) {
      return samples.get(0).value;
    }
    Map<String, Object> tree = new TreeMap<>();
    for (Sample one : samples) {
      String[] path = one.name.split("\\.", 2);
      if (path.length == 1) {
        tree.put(one.name, one.value);
      } else {
        ((JsonObject) tree.computeIfAbsent(path[0], first -> new JsonObject()))
            .put(path[1], one.value);
      }
    }
    String json = new JsonObject(tree).encodePrettily().replace("\r", "");
    return key.endsWith(".json")
        ? json
        : json.replaceAll("(?m)^ *[{}],?$\n?| \\{$|,$", "")
            .replaceAll("(?m)^  ( *)\"([^\"]+)\" :", "$1$2:");
  }

  /** No secret appears, and each ordinary value of some samples does. */
  private static void assertShows(List<Sample> some, String text) {
    Set<String> wrong = new TreeSet<>();
    for (Sample one : SAMPLES) {
      if (one.secret
          ? text.contains(one.marker)
          : some.contains(one) && !text.contains(one.marker)) {
        wrong.add(one.name);
      }
    }
    assertEquals(Set.of(), wrong, text);
  }

  @Test
  void aSecretOfAnyApplicationMasksTheSharedValueThatItRefersTo() throws Exception {
    put("application/pg", "hunter");
    put("cart/pg", "visible");
    String keys = "keys?values=true&prefix=" + prefix;
    assertTrue(page(keys).contains("hunter"));

    put("shop,prod/db.password", "${pg}");
    assertFalse(page(keys).contains("hunter"));
    assertTrue(page(keys).contains("visible"));
    admin("config show bank --prefix=" + prefix).says("pg").omits("hunter");

    store.delete(prefix + "shop,prod/db.password");
    put("shop/other", "1");
    store.compact(revision());
    assertTrue(page(keys).contains("hunter"));
  }

  @Test
  void aTeamUnmasksOnlyItsOwnValuesAndOnlyAGuess() throws Exception {
    put("application/jwt.token-ttl", "PT1hunter");
    put("cart/llm.max-tokens", "hunter");
    put("shop/llm.max-tokens", "4096");
    put("shop/llm.max-tokens.key", "hunter");
    put("shop/token.address", "https://app:hunter@example.org");
    put("shop/password.seed", "hunter");
    put("shop/db.password", "${password.seed}");
    String keys = "keys?values=true&prefix=" + prefix;
    assertFalse(page(keys).contains("4096"));
    store.put("holdfast/schemas/" + prefix + "shop/@mode", "warn");
    Administration.of(store).schemas().set(prefix + "shop/", Bytes.utf8(SCHEMA));

    declare("shop/ llm.max-tokens jwt.token-ttl token.address password.seed --ordinary").exits(0);
    declare("application/ llm.max-tokens --ordinary").exits(0);

    assertTrue(page(keys).contains("4096"));
    assertFalse(page(keys).contains("hunter"), page(keys));
    admin("config show shop --prefix=" + prefix).says("4096").omits("hunter");
    assertEquals("", declare("shop/").exits(0).out());
    declare("shop/ llm").exits(0);
    assertFalse(page(keys).contains("4096"));
  }

  @Test
  void theDeclarationsOfAnotherTeamStayItsOwn() throws Exception {
    declare("bank/ pin").exits(0);
    user("stranger", "shop", "viewer", "*");

    assertEquals("(masked)", typed(prefix + "bank/pin", "1", "root"));
    assertEquals("1", typed(prefix + "bank/pin", "1", "stranger"));
    assertEquals("(masked)", typed(prefix + "bank/password", "1", "stranger"));
  }

  @Test
  void aDocumentHidesASecretWhereverItIsWritten() throws Exception {
    declare("shop/ card.pin").exits(0);
    Map<String, String> documents =
        Map.of(
            "alias.yaml", "base: &one hunter\npassword: *one\n",
            "block.yaml", "card:\n  pin: |\n    hunter\n    hunter\nvisible: 1\n",
            "comment.yaml", "visible: 1 # password: hunter\n",
            "list.yaml", "tokens:\n- hunter\n- hunter\nvisible: 1\n",
            "invalid.yaml", "card:\n  pin: hunter\nvisible: [\n",
            "twice.properties", "card.pin=hunter\nvisible=1\ncard.pin=hunter\\\n  hunter\n",
            "returns.properties", "a=1\rcard.pin=hunter\r",
            "secrets.yaml", "a: hunter\n",
            "key.json", "{\n\"kty\": \"EC\",\n\"x\": \"visible\",\n\"d\": \"hunter\"\n}",
            "windows.yaml", "card:\r\n  pin: hunter\r\nvisible: 1\r\n");
    for (Map.Entry<String, String> one : documents.entrySet()) {
      String shown = typed(prefix + "shop/" + one.getKey(), one.getValue(), "root");
      assertFalse(shown.contains("hunter"), shown);
      assertEquals(one.getValue().contains("visible"), shown.contains("visible"), shown);
    }
    String ordinary = "features:\n  password-reset: true\n";
    assertEquals(ordinary, typed(prefix + "shop/a.yaml", ordinary, "root"));
  }

  @Test
  void theHistoryShowsEachDeclaration() {
    put("shop/pin", "1");
    declare("shop/ pin").exits(0);
    declare("shop/ pin").exits(0);
    declare("shop/ pin --remove").exits(0);
    declare("shop/ max-tokens --ordinary").exits(0);
    declare("shop/ max-tokens --ordinary --remove").exits(0);
    declare("cart/ other").exits(0);
    store.compact(revision());

    assertEquals(
        List.of(
            "by root  (max-tokens is no longer declared ordinary)",
            "by root  (max-tokens is declared ordinary)",
            "by root  (pin is no longer declared secret)",
            "by root  (pin is declared secret)",
            "by root"),
        admin("config history shop --prefix=" + prefix)
            .exits(0)
            .out()
            .lines()
            .filter(line -> line.startsWith("revision"))
            .map(line -> line.substring(line.indexOf("by ")))
            .toList());
  }

  @Test
  void declarationsUnderAnotherRootMaskAndAreRecorded() throws Exception {
    prefix = "settings/";
    admin("config record-history settings/").exits(0);
    admin("config record-history holdfast/schemas/settings/").exits(0);
    put("shop/pin", "hunter");
    declare("shop/ pin").exits(0);

    assertEquals("(masked)", page("keys?values=true&prefix=settings/"));
    assertTrue(
        get("export?masked=true&format=properties&prefix=settings/shop/").contains("pin=••••••••"));
    admin("config history shop --prefix=settings/").exits(0).says("pin is declared secret");
  }

  @Test
  void aFileOfValuesIsCompleteOrRefused() throws Exception {
    put("shop/size", "1");
    put("shop/password", "hunter");
    String file = "properties?application=shop&format=env&prefix=" + prefix;
    assertEquals(400, statusOf(file));
    assertEquals("SIZE='1'\n", get(file + "&noSecrets=true"));
    assertTrue(get(file + "&reveal=true").contains("hunter"));
    put("shop/path", ".");
    assertEquals(400, statusOf(file + "&reveal=true"));
  }

  /** What an editor shows of a value. */
  private static String typed(String key, String value, String user) throws Exception {
    JsonObject entry = JsonObject.of("key", key, "value", value);
    String body = JsonObject.of("values", JsonArray.of(entry)).encode();
    String response = send(request("masks", user).POST(BodyPublishers.ofString(body)));
    return shown(entry.mergeIn(new JsonObject(response).getJsonArray("values").getJsonObject(0)));
  }

  /** The values of a response, as the console displays them. */
  private static String page(String path) throws Exception {
    return shown(Json.decodeValue(send(request(path, "root").header("Holdfast-Masks", "true"))));
  }

  private static String shown(Object json) {
    if (json instanceof JsonArray all) {
      return all.stream().map(SecretsScenarios::shown).collect(Collectors.joining("\n"));
    } else if (!(json instanceof JsonObject)) {
      return "";
    }
    JsonObject entry = (JsonObject) json;
    if (!entry.containsKey("value")) {
      return entry.stream().map(one -> shown(one.getValue())).collect(Collectors.joining());
    } else if (entry.getBoolean("secret") && !entry.containsKey("masks")) {
      return "(masked)";
    }
    StringBuilder text = new StringBuilder(entry.getString("value"));
    JsonArray masks = entry.getJsonArray("masks", new JsonArray());
    for (int at = masks.size() - 1; at >= 0; at--) {
      JsonArray part = masks.getJsonArray(at);
      text.replace(part.getInteger(0), part.getInteger(1), "(masked)");
    }
    return text.toString();
  }

  private static int statusOf(String path) throws Exception {
    return HTTP.send(request(path, "root").build(), BodyHandlers.discarding()).statusCode();
  }

  private static String get(String path) throws Exception {
    return send(request(path, "root"));
  }

  private static HttpRequest.Builder request(String path, String user) {
    String login = Base64.getEncoder().encodeToString((user + ":pw").getBytes(UTF_8));
    return HttpRequest.newBuilder(URI.create("http://" + endpoint() + "/api/v1/" + path))
        .header("Authorization", "Basic " + login);
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
