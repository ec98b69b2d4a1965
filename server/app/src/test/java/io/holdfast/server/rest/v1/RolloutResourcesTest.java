package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Drafts, rollouts, uploads and alerts through the REST API, without authentication. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class RolloutResourcesTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static Probe http;
  private static JsonCaller api;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    http = new Probe(member);
    api = new JsonCaller(http);
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static String value(String key) throws Exception {
    return Probe.text(http.get("/api/v1/keys/" + key));
  }

  private static String state(String name) throws Exception {
    return api.get("rollouts/" + name).getString("state");
  }

  @Test
  void aDraftIsShownPublishedRevertedAndDeleted() throws Exception {
    http.put("/api/v1/keys/config/shop/old", "1");
    http.put("/api/v1/keys/config/shop/password", "hunter2");
    JsonObject draft =
        api.post(
            "rollouts",
            "{'name':'tidy','target':'config/shop/','message':'Tidy up','changes':["
                + "{'key':'config/shop,prod/limits','value':'{}','contentType':'application/json'},"
                + "{'key':'config/shop/binary','valueBase64':'/w=='},"
                + "{'key':'config/shop/old','deleted':true},"
                + "{'key':'config/shop/password','value':'hunter3'}]}");
    assertEquals(List.of("draft", "Tidy up", 4), fields(draft, "state", "message", "keys"));
    assertEquals("1", value("config/shop/old"));
    assertEquals(
        new JsonArray(
            JsonCaller.json(
                "[{'key':'config/shop,prod/limits','after':{'value':'{}','contentType':'application/json'}},"
                    + "{'key':'config/shop/binary','after':{'valueBase64':'/w==','contentType':'application/octet-stream'}},"
                    + "{'key':'config/shop/old','before':{'value':'1','contentType':'text/plain; charset=utf-8'}},"
                    + "{'key':'config/shop/password','before':{},'after':{},'masked':true}]")),
        api.get("rollouts/tidy/changes").getJsonArray("changes"));
    assertTrue(api.get("rollouts/tidy/changes?reveal=true").encode().contains("hunter3"));
    assertEquals(1, api.get("rollouts?target=config/shop/").getJsonArray("rollouts").size());

    assertEquals("completed", api.post("rollouts/tidy/start", "").getString("state"));
    assertEquals(
        "application/json",
        Probe.header(http.get("/api/v1/keys/config/shop,prod/limits"), "Content-Type"));
    assertEquals(404, http.get("/api/v1/keys/config/shop/old").statusCode());

    http.put("/api/v1/keys/config/shop/password", "hunter4");
    api.refused(409, "draft-conflict", "POST", "rollouts/tidy/revert", "");
    String revert = api.post("rollouts/tidy/revert", "{'force':true}").getString("name");
    assertEquals("completed", state(revert));
    assertEquals("hunter2", value("config/shop/password"));
    assertEquals(204, http.send("DELETE", "/api/v1/rollouts/tidy", "").statusCode());
    api.refused(404, "no-such-rollout", "GET", "rollouts/tidy", "");
  }

  private static List<Object> fields(JsonObject object, String... names) {
    return List.of(names).stream().map(object::getValue).toList();
  }

  @Test
  void aStagedRolloutIsPausedResumedAbortedAndPromoted() throws Exception {
    api.report("till");
    api.draft("staged", "till");
    String plan = "{'stages':'zone=a@10m,100%','bakeSeconds':0.5,'reportTimeoutSeconds':600}";
    assertEquals(
        List.of("zone=a 600.0", "100% 0.5"),
        api.post("rollouts/staged/start", plan).getJsonArray("stages").stream()
            .map(JsonObject.class::cast)
            .map(stage -> stage.getString("selector") + " " + stage.getDouble("bakeSeconds"))
            .toList());
    JsonObject running;
    do {
      running = api.get("rollouts/staged");
    } while (running.getInteger("chosen") == 0);
    assertEquals(List.of("running", 0, "delivering"), fields(running, "state", "stage", "phase"));
    assertEquals(
        List.of("till-1", "pending", new JsonArray().add("zone=a")),
        fields(running.getJsonArray("instances").getJsonObject(0), "name", "state", "labels"));
    api.refused(409, "rollout-state", "DELETE", "rollouts/staged", "");
    assertEquals("paused", api.post("rollouts/staged/pause", "").getString("state"));
    assertEquals("running", api.post("rollouts/staged/resume", "{}").getString("state"));
    JsonObject aborted = api.post("rollouts/staged/abort", "{'reason':'too slow'}");
    assertEquals("rolled-back", aborted.getString("state"));
    assertTrue(aborted.getString("reason").contains("too slow"), aborted::encode);
    api.post("rollouts/staged/start", plan);
    assertEquals("completed", api.post("rollouts/staged/promote", "").getString("state"));
    assertEquals("staged", value("config/till/key"));
  }

  @Test
  void aReplacedOrOutdatedDraftDoesNotStart() throws Exception {
    String reviewed = api.draft("late", "desk").getString("draftId");
    String other =
        "{'name':'late','target':'config/desk/','changes':[{'key':'config/desk/key','value':'2'}]";
    api.refused(409, "rollout-state", "POST", "rollouts", other + "}");
    api.post("rollouts", other + ",'replace':true}");
    String named = "{'draftId':'" + reviewed + "'}";
    api.refused(409, "rollout-state", "POST", "rollouts/late/start", named);
    api.refused(409, "rollout-state", "DELETE", "rollouts/late?draftId=" + reviewed, "");

    http.put("/api/v1/keys/config/desk/key", "3");
    assertEquals(
        List.of("config/desk/key"), api.get("rollouts/late").getJsonArray("conflicts").getList());
    assertTrue(
        api.get("rollouts/late/changes")
            .getJsonArray("changes")
            .getJsonObject(0)
            .getBoolean("conflict"));
    String detail = api.refused(409, "draft-conflict", "POST", "rollouts/late/start", "");
    assertTrue(detail.contains("config/desk/key"), detail);
  }

  /** Uploads 10,000 keys with about 4 MB, and returns the fields that refer to them. */
  private static String upload(String prefix) throws Exception {
    JsonObject upload = null;
    for (int part = 0; part < 5; part++) {
      JsonArray changes = new JsonArray();
      for (int i = 0; i < 2000; i++) {
        String key = prefix + (part * 2000 + i);
        changes.add(Map.of("key", key, "modRevision", 0, "value", "v".repeat(400)));
      }
      upload =
          api.post(
              "uploads", new JsonObject().put("upload", upload).put("changes", changes).encode());
    }
    return "'upload':" + upload.encode();
  }

  @Test
  void tenThousandKeysAreWrittenInOneRevision() throws Exception {
    long revision = api.post("apply", "{" + upload("many/") + "}").getLong("revision");
    assertEquals(10_000, api.get("count?prefix=many/").getInteger("count"));
    assertTrue(
        api.get("keys?prefix=many/&revision=" + (revision - 1)).getJsonArray("keys").isEmpty());

    JsonObject conflict =
        api.expect(
            412,
            "POST",
            "apply",
            "{'changes':[{'key':'many/1','modRevision':0,'value':'x'},{'key':'many/2','value':'x'}]}");
    assertEquals(List.of("many/1"), conflict.getJsonArray("keys").getList());
    assertEquals(400, value("many/2").length());
    api.post("apply", "{'changes':[{'key':'many/2','value':'x'}]}");
    assertEquals("x", value("many/2"));
  }

  @Test
  void theChangesOfALargeDraftComeInPages() throws Exception {
    api.post(
        "rollouts", "{'name':'large','target':'config/large/'," + upload("config/large/") + "}");
    List<Integer> sizes = new ArrayList<>();
    for (String next = "/api/v1/rollouts/large/changes"; next != null; ) {
      JsonObject page = http.json(next);
      sizes.add(page.getJsonArray("changes").size());
      next = page.getString("next");
    }
    assertTrue(sizes.size() > 1, sizes::toString);
    assertEquals(10_000, sizes.stream().mapToInt(Integer::intValue).sum());
  }

  @Test
  void invalidRequestsSayWhatIsWrong() throws Exception {
    api.draft("valid", "till2");
    String start = "rollouts/valid/start";
    assertTrue(
        api.refused(400, "invalid-body", "POST", start, "{'bake':1}").contains("bakeSeconds"));
    assertEquals(
        "The field bakeSeconds must be a number.",
        api.refused(400, "invalid-body", "POST", start, "{'bakeSeconds':'5m'}"));
    api.refused(400, "invalid-body", "POST", start, "{'bakeSeconds':-1}");
    api.refused(400, "invalid-body", "POST", start, "[]");
    assertTrue(
        api.refused(400, "invalid-rollout", "POST", start, "{'stages':'soon'}")
            .startsWith("stage 1 must be"));
    assertEquals("draft", state("valid"));
    api.refused(400, "invalid-rollout", "POST", "rollouts", "");
    api.refused(400, "invalid-body", "POST", "apply", "{'upload':{'id':'x','parts':1}}");
    api.refused(400, "invalid-rollout", "POST", "apply", "{'upload':{'id':'1','parts':1}}");
    api.refused(400, "invalid-batch", "POST", "apply", "{'changes':[null]}");
    api.refused(
        400, "invalid-batch", "POST", "apply", "{'changes':[{'key':'a','value':'','lease':'1'}]}");
    api.refused(400, "invalid-parameter", "PUT", "approval-rules", "");
    api.refused(400, "invalid-body", "POST", "alerts", "{}");
    api.refused(400, "invalid-parameter", "POST", "alerts?application=a/b", "{'alerts':[]}");
    api.refused(400, "invalid-parameter", "POST", "alerts?prefix=config", "{'alerts':[]}");
    api.refused(404, "no-such-address", "POST", "rollouts/valid/finish", "");
    assertEquals("Use POST, OPTIONS.", api.refused(405, "method-not-allowed", "GET", start, ""));
  }

  @Test
  void aFiringAlertAbortsTheRolloutOfItsApplication() throws Exception {
    for (String name : List.of("cart", "mail", "search")) {
      api.run(name, name);
    }
    String notification =
        JsonCaller.notification(
            JsonCaller.alert("firing", "cart", "5% of requests\\nfail " + "x".repeat(5000)),
            JsonCaller.alert("resolved", "mail", ""),
            JsonCaller.alert("firing", "idle", ""),
            JsonCaller.alert("firing", "not/a,name", ""),
            "{'status':'firing'}");
    JsonObject outcome = api.post("alerts", notification);
    assertEquals(2, outcome.getInteger("unmatched"));
    assertEquals(1, outcome.getJsonArray("aborted").size());
    String reason = api.get("rollouts/cart").getString("reason");
    assertTrue(reason.contains("alert HighErrorRate is firing: 5% of requests fail xx"), reason);
    assertTrue(reason.length() < 300, reason);
    assertEquals("running", state("mail"));
    assertTrue(api.post("alerts", notification).getJsonArray("aborted").isEmpty());

    api.post("alerts?application=search&prefix=other/", notification);
    assertNull(api.get("rollouts/search").getString("reason"));
    assertFalse(
        api.post("alerts?application=search", notification).getJsonArray("aborted").isEmpty());
    assertEquals(List.of("rolled-back", "running"), List.of(state("search"), state("mail")));
  }

  @Test
  void anAlertThatFiredEarlierBlocksARolloutUntilItIsResolved() throws Exception {
    String firing = JsonCaller.notification(JsonCaller.alert("firing", "pay", "5% fail"));
    String start = "rollouts/pay/start";
    String staged = "{'stages':'1','reportTimeoutSeconds':600}";
    api.report("pay");
    api.draft("pay", "pay");
    api.post("alerts", firing);
    String refusal = api.expect(409, "POST", start, staged).getString("detail");
    assertTrue(refusal.contains("alert HighErrorRate is firing for config/pay/"), refusal);

    api.post(start, staged.replace("}", ",'ignoreAlerts':true}"));
    assertEquals(1, api.post("alerts", firing).getInteger("recorded"));
    assertEquals("running", state("pay"));
    api.post("alerts", firing.replace("5ef77f1f8a3ecfa4", "1").replace("HighErrorRate", "Slow"));
    assertEquals("rolled-back", state("pay"));

    api.post("alerts", firing.replace("firing", "resolved"));
    JsonArray left = api.get("alerts?layer=config/pay/").getJsonArray("alerts");
    assertEquals(List.of("Slow", "5% fail"), fields(left.getJsonObject(0), "name", "summary"));
    api.expect(409, "POST", start, staged);
    assertEquals(
        left, api.expect(200, "DELETE", "alerts?layer=config/pay/", "").getJsonArray("alerts"));

    // A script's call has no fingerprint, and is never resolved.
    api.post("alerts?application=pay", "{'alerts':[{'status':'firing'}]}");
    api.post(start, staged);
  }

  @Test
  void anAlertAbortsWhatReachesItsProfile() throws Exception {
    List<String> profiles = List.of("dev", "test", "prod");
    for (String profile : profiles) {
      String layer = "config/till," + profile + "/";
      String report =
          new JsonObject()
              .put("id", "a" + profiles.indexOf(profile))
              .put("prefixes", List.of(layer))
              .encode();
      api.post(
          "apply",
          "{'changes':[{'key':'holdfast/instances/till/%s','value':%s}]}"
              .formatted(profile, Json.encode(report)));
      api.post(
          "rollouts",
          "{'name':'same','target':'config/till/','changes':[{'key':'%sa','value':'1'}]}"
              .formatted(layer));
      api.post(
          "rollouts/same@till," + profile + "/start", "{'stages':'1','reportTimeoutSeconds':600}");
    }
    api.post(
        "alerts",
        JsonCaller.notification(
            "{'status':'firing','labels':{'application':'till','profile':'dev'}}"));
    String general = JsonCaller.notification(JsonCaller.alert("firing", "till", ""));
    api.post("alerts?profile=other", general);
    assertEquals(
        List.of("rolled-back", "running"),
        List.of(state("same@till,dev"), state("same@till,prod")));
    api.post("alerts", general);
    assertEquals(
        List.of("rolled-back", "rolled-back"),
        List.of(state("same%40till%2Ctest"), state("same@till,prod")));
    api.expect(200, "DELETE", "alerts?layer=config/till/", "");
  }

  @Test
  void eachEnvironmentHasItsOwnLimitOfUploads() throws Exception {
    String part = "{'changes':[{'key':'config/bulk,%s/a','value':'1'}]}";
    for (int i = 0; i < 100; i++) {
      api.post("uploads", part.formatted("dev"));
    }
    api.refused(400, "invalid-rollout", "POST", "uploads", part.formatted("dev"));
    api.post("uploads", part.formatted("prod"));
  }
}
