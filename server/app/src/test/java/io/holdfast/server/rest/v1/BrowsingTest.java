package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Folders and searches, with more keys than one step reads. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class BrowsingTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    http = new Probe(member);
    for (int i = 0; i < 250; i++) {
      http.put("/api/v1/keys/config/shop/" + i, "value " + i);
    }
    http.put("/api/v1/keys/config/app", "Blue");
    http.put("/api/v1/keys/config/typed", "{}", "Content-Type", "application/json");
    http.put("/api/v1/keys/config/zoo/a", "x");
    http.put("/api/v1/keys/config//odd", "x");
    http.put("/api/v1/keys/top", "green");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static List<String> names(JsonArray keys) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      names.add(keys.getJsonObject(i).getString("key"));
    }
    return names;
  }

  @Test
  void aLevelHasItsFoldersAndKeys() throws Exception {
    JsonObject root = http.json("/api/v1/folders");
    assertEquals(new JsonArray(List.of("config/")), root.getJsonArray("folders"));
    assertEquals(List.of("top"), names(root.getJsonArray("keys")));
    JsonObject config = http.json("/api/v1/folders?prefix=config/");
    assertEquals(
        new JsonArray(List.of("config//", "config/shop/", "config/zoo/")),
        config.getJsonArray("folders"));
    assertEquals(List.of("config/app", "config/typed"), names(config.getJsonArray("keys")));
    assertEquals(250, http.json("/api/v1/folders?prefix=config/shop/").getJsonArray("keys").size());
  }

  @Test
  void aFolderOfTypedKeysIsListedOnce() throws Exception {
    for (int i = 0; i < 60; i++) {
      http.put("/api/v1/keys/config/zoo/kinds/" + i, "{}", "Content-Type", "application/json");
    }
    assertEquals(
        new JsonArray(List.of("config/zoo/kinds/")),
        http.json("/api/v1/folders?prefix=config/zoo/k").getJsonArray("folders"));
  }

  @Test
  void aLevelComesInParts() throws Exception {
    List<String> all = new ArrayList<>();
    String after = "";
    do {
      JsonObject part = http.json("/api/v1/folders?prefix=config/&limit=1" + after);
      part.getJsonArray("folders").forEach(folder -> all.add((String) folder));
      all.addAll(names(part.getJsonArray("keys")));
      after = part.containsKey("after") ? "&after=" + part.getString("after") : "";
    } while (!after.isEmpty());
    assertEquals(
        List.of("config//", "config/app", "config/shop/", "config/typed", "config/zoo/"), all);
  }

  @Test
  void keysAndValuesAreSearched() throws Exception {
    assertEquals(
        List.of("config/app"), names(http.json("/api/v1/search?text=BLUE").getJsonArray("keys")));
    assertEquals(
        List.of("config/typed"),
        names(http.json("/api/v1/search?text=typ&values=false").getJsonArray("keys")));
    assertEquals(0, http.json("/api/v1/search?text=blue&prefix=top").getJsonArray("keys").size());
    JsonObject first = http.json("/api/v1/search?text=value&limit=200");
    assertEquals(200, first.getJsonArray("keys").size());
    JsonObject rest =
        http.json("/api/v1/search?text=value&limit=200&after=" + first.getString("after"));
    assertEquals(50, rest.getJsonArray("keys").size());
    assertTrue(!rest.containsKey("after"));
  }

  @Test
  void propertiesAreFoundInKeysAndDocuments() throws Exception {
    String folder = "/api/v1/keys/config/zoo/app/";
    http.put(folder + "spring/datasource/url", "a");
    http.put(folder + "all.yaml", "a: 1\nspring:\n  datasource:\n    url: b\n");
    http.put(folder + "broken.yaml", "spring: [datasource url");
    http.put(folder + "other.yaml", "spring: 1\ndatasource: 2\nurl: 3\n");
    http.put(folder + "plain", "spring: {datasource: {url: d}}");
    http.put(
        folder + "spring",
        "{\"datasource\": {\"url\": \"c\"}}",
        "Content-Type",
        "application/json");
    String search = "/api/v1/search?prefix=config/zoo/app/&text=";
    JsonObject plain = http.json(search + "spring.datasource.url");
    assertEquals(List.of(), names(plain.getJsonArray("keys")));
    assertFalse(plain.containsKey("properties"));
    for (String text : List.of("spring.datasource.url", "SPRING_DATASOURCE_URL", "ing.datas")) {
      List<String> found = new ArrayList<>();
      String after = "";
      do {
        JsonObject part = http.json(search + text + "&properties=true&limit=1" + after);
        found.addAll(names(part.getJsonArray("keys")));
        for (Object entry : part.getJsonArray("properties")) {
          found.add(
              ((JsonObject) entry).getString("name")
                  + ":"
                  + ((JsonObject) entry).getInteger("line"));
        }
        after = part.containsKey("after") ? "&after=" + part.getString("after") : "";
      } while (!after.isEmpty());
      assertEquals(
          List.of(
              "config/zoo/app/all.yaml",
              "spring.datasource.url:4",
              "config/zoo/app/spring",
              "datasource.url:1",
              "config/zoo/app/spring/datasource/url"),
          found,
          text);
    }
  }

  @Test
  void aFoundKeyNamesItsApplicationAndProperty() throws Exception {
    http.put("/api/v1/keys/config/zoo,prod/pool/size", "5");
    assertEquals(
        new JsonArray(
            """
            [{"key": "config/zoo,prod/pool/size", "prefix": "config/", "application": "zoo",
              "profile": "prod", "property": "pool.size"}]
            """),
        http.json("/api/v1/search?text=POOL_SIZE&properties=true").getJsonArray("inLayers"));
    http.send("DELETE", "/api/v1/keys/config/zoo,prod/pool/size", "");
  }

  @Test
  void keysAreCountedWithoutTheirContentTypes() throws Exception {
    for (String key : List.of("a", "b/1", "b/2/3", "c/1")) {
      http.put("/api/v1/keys/config/zoo/count/" + key, "{}", "Content-Type", "application/json");
    }
    JsonObject counts = http.json("/api/v1/count?prefix=config/zoo/count/");
    assertEquals(4, counts.getInteger("count"));
    assertFalse(counts.getBoolean("more"));
    assertEquals(
        new JsonArray(
            """
            [{"prefix": "config/zoo/count/b/", "count": 2, "more": false},
             {"prefix": "config/zoo/count/c/", "count": 1, "more": false}]
            """),
        counts.getJsonArray("folders"));
  }

  @Test
  void theConsoleIsServedWithAStrictPolicy() throws Exception {
    assertEquals(308, http.get("/console").statusCode());
    for (String file :
        List.of(
            "",
            "console.js",
            "tree.js",
            "console.css",
            "icon.svg",
            "codemirror.js",
            "secrets.js")) {
      var found = http.get("/console/" + file);
      assertEquals(200, found.statusCode(), file);
      String policy = found.headers().firstValue("Content-Security-Policy").orElse("");
      assertTrue(policy.startsWith("default-src 'none'") && !policy.contains("unsafe"), policy);
      String tag = found.headers().firstValue("ETag").orElseThrow();
      assertEquals(304, http.get("/console/" + file, "If-None-Match", tag).statusCode());
    }
    assertEquals(404, http.get("/console/other.js").statusCode());
    assertEquals(404, http.get("/webjars/codemirror/5.65.21/package.json").statusCode());
  }
}
