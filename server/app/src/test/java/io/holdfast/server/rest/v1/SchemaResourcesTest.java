package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.configuration.check.SchemaStore;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Schemas through the REST API and the JSON gateway. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class SchemaResourcesTest {
  private static final String JSON = "application/json";
  private static final String TYPE = "Content-Type";

  @TempDir static Path directory;
  private static SchemaStore store;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
    http = new Probe(store.member());
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  private static JsonObject json(int status, HttpResponse<byte[]> response) {
    assertEquals(status, response.statusCode(), Probe.text(response));
    return new JsonObject(Probe.text(response));
  }

  @Test
  void aVersionIsCheckedAndRegistered() throws Exception {
    String schema =
        SchemaStore.shop(
            "'version':'2'",
            "'name':'size','type':'int','required':true",
            "'name':'db.password','type':'int','secret':true");
    http.put("/api/v1/keys/apps/shop,prod/db/password", "hunter2");
    String query = "?target=apps/shop/&profile=prod";
    JsonObject verdict = json(200, http.send("POST", "/api/v1/schemas/check" + query, schema));
    assertEquals(2, verdict.getJsonArray("violations").size());
    assertEquals(-1, verdict.encode().indexOf("hunter2"));
    assertEquals(List.of(), store.schemas().get("apps/shop/"));
    String next = "/api/v1/schemas/next" + query + "&env=SIZE&ttl=";
    json(400, http.send("PUT", next + "-1", schema));
    assertEquals(
        1, json(200, http.send("PUT", next + 600, schema)).getJsonArray("violations").size());
    assertEquals(List.of("prod"), store.schemas().get("apps/shop/").get(0).profiles());
    assertEquals(
        List.of(
            "whether a ${...} reference is defined: the schema lacks the names in other sources"),
        json(200, http.get("/api/v1/schemas?target=apps/shop/"))
            .getJsonArray("schemas")
            .getJsonObject(0)
            .getJsonArray("unchecked")
            .getList());
    store.schemas().delete("apps/shop/");
  }

  @Test
  void everyWayToWriteIsChecked() throws Exception {
    String key = "/api/v1/keys/limits/a";
    http.send("PUT", key, "{\"max\":1}", TYPE, JSON);
    store.set("limits/", "properties: {max: {type: integer}}");
    String wrong = "{\"max\":\"x\"}";
    String batch =
        new JsonArray()
            .add(new JsonObject().put("key", "limits/b").put("modRevision", 0).put("value", wrong))
            .encode();
    for (HttpResponse<byte[]> response :
        List.of(
            http.send("PUT", key, wrong),
            http.send(
                "PATCH",
                "/api/v1/tree/limits",
                "{\"c\":" + Json.encode(wrong) + "}",
                TYPE,
                "application/merge-patch+json"),
            http.send("POST", "/api/v1/batch", batch, TYPE, JSON))) {
      JsonObject problem = json(422, response);
      assertEquals("urn:holdfast:problem:schema-violation", problem.getString("type"));
      assertTrue(problem.getString("detail").matches("limits/.: max: string found.*]"));
    }
    String put = "{\"key\":\"bGltaXRzL2E=\",\"value\":\"eyJtYXgiOiJ5In0=\"}";
    assertTrue(json(400, http.send("POST", "/v3/kv/put", put)).encode().contains("limits/a: max"));
    JsonArray violations =
        json(200, http.send("POST", "/api/v1/check", batch, TYPE, JSON)).getJsonArray("violations");
    assertEquals("limits/b", violations.getJsonObject(0).getString("key"));

    json(200, http.send("POST", "/v3/kv/put", put, "Holdfast-Override-Schema", "true"));
    assertEquals(
        204, http.send("PUT", key, wrong, "Holdfast-Override-Schema", "true").statusCode());
  }

  @Test
  void aSchemaIsSetListedCheckedAndDeleted() throws Exception {
    String address = "/api/v1/schemas?target=numbers/";
    store.put("numbers/a", "x");
    JsonObject found = json(200, http.send("PUT", address + "&mode=warn", "type: integer"));
    assertEquals(1, found.getJsonArray("violations").size());
    assertEquals(
        found.getJsonArray("violations"),
        http.json("/api/v1/schemas/violations?prefix=numbers/").getJsonArray("violations"));
    JsonObject listed = http.json(address).getJsonArray("schemas").getJsonObject(0);
    assertEquals(
        List.of("json", "warn", "type: integer"),
        List.of(listed.getString("kind"), listed.getString("mode"), listed.getString("document")));
    json(200, http.send("PUT", address + "&mode=enforce", ""));
    json(422, http.send("PUT", "/api/v1/keys/numbers/a", "y"));
    assertEquals(
        "urn:holdfast:problem:invalid-schema",
        json(400, http.send("PUT", address, "type: 5")).getString("type"));
    assertTrue(json(200, http.send("DELETE", address, "")).getBoolean("deleted"));
    assertTrue(http.json(address).getJsonArray("schemas").isEmpty());
  }

  @Test
  void propertiesHaveTheirDeclarationsAndNoSecretsUnlessRevealed() throws Exception {
    store.put("config/shop/pin", "1234");
    store.put("config/shop,prod/pin", "5678");
    store.set(
        "config/shop/",
        SchemaStore.shop(
            "",
            "'name':'pin','type':'int','secret':true",
            "'name':'size','type':'int','default':'5'"));
    String address = "/api/v1/properties?application=shop&profile=prod";
    JsonArray masked = http.json(address).getJsonArray("properties");
    assertFalse(masked.encode().contains("\"value\""), masked::encode);
    assertEquals("5", masked.getJsonObject(1).getJsonObject("declared").getString("default"));
    JsonObject pin =
        http.json(address + "&reveal=true").getJsonArray("properties").getJsonObject(0);
    assertEquals("5678", pin.getString("value"));
    assertEquals("1234", pin.getJsonArray("hidden").getJsonObject(0).getString("value"));
    json(400, http.send("GET", "/api/v1/properties?application=a/b", ""));

    store.put("config/shop/mp.openapi.scan.disable", "ten");
    assertEquals(
        "the value of mp.openapi.scan.disable: no schema declares a type",
        http.json(address).getJsonArray("unchecked").getString(1));
    store.connection().delete("config/shop/mp.openapi.scan.disable");
  }
}
