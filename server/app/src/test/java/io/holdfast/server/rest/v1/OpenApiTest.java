package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The description and the server say the same. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class OpenApiTest {
  @TempDir Path directory;

  @Test
  void theDescriptionNamesTheMethodsAndParametersThatAreServed() throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      Probe http = new Probe(member);
      JsonObject description = http.json("/api/v1/openapi.json");
      assertEquals("3.1.0", description.getString("openapi"));
      JsonObject paths = description.getJsonObject("paths");
      assertTrue(paths.containsKey("/api/v1/keys"), paths.fieldNames()::toString);
      for (String path : paths.fieldNames()) {
        String address = path.replace("{name}", "some").replaceAll("\\{.*}", "some/key");
        Set<String> described = new TreeSet<>();
        for (String method : paths.getJsonObject(path).fieldNames()) {
          if (!method.equals("parameters")) {
            described.add(method.toUpperCase(Locale.ROOT));
          }
        }
        String allow = Probe.header(http.send("TRACE", address, ""), "Allow");
        Set<String> served = new TreeSet<>(Arrays.asList(allow.split(", ")));
        served.remove("OPTIONS");
        assertEquals(served, described, path);
        parametersAreKnown(http, paths.getJsonObject(path), address);
      }
    }
  }

  @Test
  void everyFieldOfAResponseIsDescribed() throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      Probe http = new Probe(member);
      http.put("/api/v1/keys/a/b", "text");
      http.send("PUT", "/api/v1/keys/a/b", new byte[] {-1});
      http.put("/api/v1/keys/c", "text");
      new JsonCaller(http).run("some", "shop");
      JsonObject description = http.json("/api/v1/openapi.json");
      for (String request :
          List.of(
              "keys?values&limit=1",
              "folders?values",
              "search?text=t",
              "search?text=t&properties=true",
              "count",
              "backups",
              "history/{key}",
              "changes?prefix=",
              "activity",
              "rollouts",
              "rollouts/{name}",
              "rollouts/{name}/changes",
              "leases",
              "rights",
              "members")) {
        JsonObject schema =
            description
                .getJsonObject("paths")
                .getJsonObject("/api/v1/" + request.split("\\?", 2)[0])
                .getJsonObject("get")
                .getJsonObject("responses")
                .getJsonObject("200")
                .getJsonObject("content")
                .getJsonObject("application/json")
                .getJsonObject("schema");
        assertDescribed(
            http.json("/api/v1/" + request.replace("{key}", "a/b").replace("{name}", "some")),
            schema,
            description);
      }
    }
  }

  private static void assertDescribed(Object value, JsonObject given, JsonObject description) {
    JsonObject schema =
        given.containsKey("$ref")
            ? (JsonObject)
                JsonPointer.from(given.getString("$ref").substring(1)).queryJson(description)
            : given;
    if (value instanceof JsonArray array) {
      array.forEach(
          element -> assertDescribed(element, schema.getJsonObject("items"), description));
    } else if (value instanceof JsonObject object) {
      JsonObject properties = schema.getJsonObject("properties");
      for (String field : object.fieldNames()) {
        assertTrue(properties.containsKey(field), field + " is not in " + properties.fieldNames());
        assertDescribed(object.getValue(field), properties.getJsonObject(field), description);
      }
    }
  }

  /** What is described is understood: an unknown parameter would be refused by its name. */
  private static void parametersAreKnown(Probe http, JsonObject path, String address)
      throws Exception {
    JsonObject get = path.getJsonObject("get");
    if (get == null || !get.containsKey("parameters")) {
      return;
    }
    for (int i = 0; i < get.getJsonArray("parameters").size(); i++) {
      JsonObject parameter = get.getJsonArray("parameters").getJsonObject(i);
      if ("query".equals(parameter.getString("in"))) {
        String name = parameter.getString("name");
        String answer = Probe.text(http.get(address + "?" + name + "=!&unknown=1"));
        assertTrue(answer.contains("Unknown parameter unknown"), answer);
        assertTrue(answer.contains(name), answer);
      }
    }
  }

  @Test
  void aRequestBodyIsDescribedByItsRecord() throws Exception {
    JsonObject paths;
    try (LiveMember member = LiveMember.start(directory)) {
      paths = new Probe(member).json("/api/v1/openapi.json").getJsonObject("paths");
    }
    assertBody(paths.getJsonObject("/api/v1/rollouts"), "NewDraft", true);
    assertBody(paths.getJsonObject("/api/v1/rollouts/{name}/approve"), "ReviewedDraft", false);
  }

  private static void assertBody(JsonObject path, String schema, boolean required) {
    JsonObject body = path.getJsonObject("post").getJsonObject("requestBody");
    assertEquals(required, body.getBoolean("required", false), body::encode);
    assertEquals(
        "{\"application/json\":{\"schema\":{\"$ref\":\"#/components/schemas/" + schema + "\"}}}",
        body.getJsonObject("content").encode());
  }

  @Test
  void everyReferenceLeadsSomewhere() throws Exception {
    String text;
    try (LiveMember member = LiveMember.start(directory)) {
      text = Probe.text(new Probe(member).get("/api/v1/openapi.json"));
    }
    JsonObject components = new JsonObject(text).getJsonObject("components");
    List<String> parts = List.of(text.split("\"#/components/", -1));
    for (String part : parts.subList(1, parts.size())) {
      String[] names = part.substring(0, part.indexOf('"')).split("/", -1);
      assertTrue(components.getJsonObject(names[0]).containsKey(names[1]), names[1]);
    }
  }
}
