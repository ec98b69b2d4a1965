package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The history of a prefix, batches, and files in and out. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ManyKeysAtOnceTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory, new RecordedAudit());
    http = new Probe(member);
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static long put(String key, String value) throws Exception {
    return Long.parseLong(
        Probe.header(http.put("/api/v1/keys/" + key, value), "Holdfast-Revision"));
  }

  private static HttpResponse<byte[]> batch(String changes) throws Exception {
    return http.send("POST", "/api/v1/batch", changes.replace('\'', '"'));
  }

  private static List<Long> revisions(String scope) throws Exception {
    List<Long> all = new ArrayList<>();
    String before = "";
    do {
      JsonObject page = http.json("/api/v1/changes?limit=2&" + scope + before);
      page.getJsonArray("changes")
          .forEach(change -> all.add(((JsonObject) change).getLong("modRevision")));
      before = page.containsKey("before") ? "&before=" + page.getLong("before") : "";
    } while (!before.isEmpty());
    return all;
  }

  @Test
  void changesComeNewestFirstBackToTheCompaction() throws Exception {
    List<Long> made = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      made.add(0, put("paged/key", "v" + i));
      for (int other = 0; other < i * i; other++) {
        put("elsewhere", "x");
      }
    }
    assertEquals(made, revisions("prefix=paged/"));
    assertEquals(made, revisions("key=paged/key"));
    assertEquals(List.of(), revisions("prefix=never/"));
    http.send("POST", "/v3/kv/compaction", "{\"revision\":" + made.get(3) + "}");
    assertEquals(made.subList(0, 3), revisions("prefix=paged/"));
    JsonObject behind = http.json("/api/v1/changes?prefix=paged/&before=" + made.get(5));
    assertEquals(made.get(3), behind.getLong("compactRevision"));
  }

  @Test
  void aBatchIsOneRevisionOrNothing() throws Exception {
    long first = put("batch/a", "1");
    String changes =
        "[{'key':'batch/a','modRevision':%s,'deleted':true},"
            + "{'key':'batch/b','modRevision':0,'value':'{}','contentType':'application/json'}]";
    long second = put("batch/a", "2");
    HttpResponse<byte[]> stale = batch(changes.formatted(first));
    assertEquals(412, stale.statusCode());
    assertEquals(JsonArray.of("batch/a"), new JsonObject(Probe.text(stale)).getJsonArray("keys"));
    assertEquals(404, http.get("/api/v1/keys/batch/b").statusCode());

    assertEquals(200, batch(changes.formatted(second)).statusCode());
    assertEquals(
        "application/json", Probe.header(http.get("/api/v1/keys/batch/b"), "Content-Type"));
    JsonObject newest =
        http.json("/api/v1/changes?prefix=batch/").getJsonArray("changes").getJsonObject(0);
    assertEquals(
        "[{'key':'batch/a','before':{'value':'2'}},{'key':'batch/b','after':{'value':'{}'}}]",
        newest.getJsonArray("keys").encode().replace('"', '\''));
    assertTrue(newest.getInstant("at").isAfter(Instant.EPOCH));
  }

  @Test
  void aMalformedBatchIsRefusedWithoutItsValues() throws Exception {
    for (String body :
        List.of(
            "",
            "null",
            "geheim",
            "{}",
            "[1]",
            "[null]",
            "[{'key':'k','value':'geheim'}]",
            "[{'key':'k','modRevision':0}]",
            "[{'key':'k','modRevision':0,'value':5}]",
            "[{'key':'k','modRevision':0,'value':'geheim','deleted':true}]",
            "[{'key':'k','modRevision':0,'valueBase64':'geheim!'}]",
            "[{'key':'k','modRevision':0,'value':'geheim','leese':'1'}]")) {
      HttpResponse<byte[]> answer = batch(body);
      assertEquals(400, answer.statusCode(), body);
      assertFalse(Probe.text(answer).contains("geheim"), body);
    }
  }

  @Test
  void anExportIsReadBackHoweverItWasSaved() throws Exception {
    long revision = put("file/db/motd", "Grüße\nund mehr");
    http.send("PUT", "/api/v1/keys/file/binary", new byte[] {-1});
    for (String format : List.of("yaml", "JSON", "properties")) {
      String file =
          Probe.text(
              http.get("/api/v1/export?prefix=file/&format=" + format + "&revision=" + revision));
      byte[] saved = file.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16);
      assertEquals(
          "[{\"key\":\"db/motd\",\"value\":\"Grüße\\nund mehr\"}]",
          parsed("format=" + format, saved).getJsonArray("keys").encode());
    }
    assertEquals(422, http.get("/api/v1/export?prefix=file/&format=json").statusCode());
    assertEquals(400, http.get("/api/v1/export?format=xml").statusCode());
  }

  @Test
  void jsonMayEscapeItsSlashes() throws Exception {
    assertEquals(
        "[{\"key\":\"url\",\"value\":\"a/b\\\\/c\"}]",
        parsed("format=json", "{\"url\":\"a\\/b\\\\/c\"}").getJsonArray("keys").encode());
  }

  private static JsonObject parsed(String query, String file) throws Exception {
    return parsed(query, file.getBytes(StandardCharsets.UTF_8));
  }

  private static JsonObject parsed(String query, byte[] file) throws Exception {
    return new JsonObject(Probe.text(http.send("POST", "/api/v1/parse?" + query, file)));
  }

  @Test
  void theChangesOfAnImportAreABatch() throws Exception {
    put("apps/shop/ports%5B1%5D", "443");
    JsonObject plan = parsed("prefix=apps/shop", "ports: [80]\n'%dev': {motd: \"hi\\n\"}");
    assertEquals(List.of("apps/shop/", "apps/shop,dev/"), plan.getJsonArray("folders").getList());
    assertEquals(
        200,
        http.send("POST", "/api/v1/batch", plan.getJsonArray("changes").encode()).statusCode());
    assertEquals(
        "%dev.motd=hi\\n\nports=80\nports[0]=80\n",
        Probe.text(
            http.get("/api/v1/export?prefix=apps/shop&style=application&format=properties")));
    String exact = Probe.text(http.get("/api/v1/export?prefix=apps/&style=exact"));
    assertEquals(new JsonArray(), parsed("prefix=apps&replace", exact).getJsonArray("changes"));
    assertEquals(422, parsed("prefix=apps&replace", "# nothing").getInteger("status"));
  }

  @Test
  void anExportHasSecretsOnlyOnRequestAndNoTemporaryValue() throws Exception {
    put("lasting/shop/level", "INFO");
    String draft =
        "{'name':'debug','target':'lasting/shop/','durationSeconds':3600,'changes':"
            + "[{'key':'lasting/shop/level','value':'DEBUG'},{'key':'lasting/shop/trace','value':'on'}]}";
    http.send("POST", "/api/v1/rollouts", draft.replace('\'', '"'));
    assertEquals(200, http.send("POST", "/api/v1/rollouts/debug/start", "{}").statusCode());
    String export = "/api/v1/export?prefix=lasting/shop/&format=properties";
    assertEquals("level=INFO\n", Probe.text(http.get(export)));

    long revision = put("lasting/shop/password", "hunter2");
    HttpResponse<byte[]> refused = http.get(export);
    assertEquals(400, refused.statusCode());
    assertTrue(Probe.text(refused).contains("lasting/shop/password"));
    assertFalse(Probe.text(refused).contains("hunter2"));
    assertEquals("level=INFO\npassword=hunter2\n", Probe.text(http.get(export + "&reveal=true")));
    assertEquals(
        "level=DEBUG\npassword=hunter2\ntrace=on\n",
        Probe.text(http.get(export + "&reveal=true&revision=" + revision)));
  }

  @Test
  void theSchemaOrAParameterGivesTheDialect() throws Exception {
    put(
        "holdfast/schemas/boot/shop/@application/1",
        "{\"holdfastSchema\":2,\"dialect\":\"spring\",\"application\":\"shop\"}");
    String file = "log: {a.b: 010}";
    assertEquals(
        "010",
        parsed("prefix=boot/shop,dev&dialect=smallrye", file)
            .getJsonArray("changes")
            .getJsonObject(0)
            .getString("value"));
    batch(parsed("prefix=boot/shop,dev", file).getJsonArray("changes").encode());
    String export = "/api/v1/export?prefix=boot/shop&style=application&format=properties";
    assertEquals(
        "spring.config.activate.on-profile=dev\nlog.a.b=8\n", Probe.text(http.get(export)));
    assertEquals("%dev.log.a.b=8\n", Probe.text(http.get(export + "&dialect=smallrye")));
  }

  @Test
  void aValueIsCheckedAsItsKeysDocument() throws Exception {
    JsonObject problem = parsed("key=shop/application.yaml", "a: 1\n    b: [3");
    assertEquals(
        List.of(422, 2, 6),
        Stream.of("status", "line", "column").map(problem::getInteger).toList());
    assertEquals(
        422, parsed("key=shop/limits&contentType=application/json", "{").getInteger("status"));
    assertEquals("{\"notes\":[]}", parsed("key=shop/text", "a: [").encode());
  }

  @Test
  void aFileThatStandsForFarMoreIsRefused() throws Exception {
    for (String file :
        List.of(
            "a: &a {<<: *a}",
            "a: {<<: &b [*b]}",
            "a: &a " + "x".repeat(10_000) + "\nb: [" + "*a, ".repeat(5_000) + "]")) {
      assertEquals(422, http.send("POST", "/api/v1/parse", file).statusCode());
    }
  }
}
