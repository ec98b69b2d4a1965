package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Approval rules hold for the REST API and the JSON gateway. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ApprovalOverHttpTest {
  private static final String EMERGENCY = "Holdfast-Emergency";
  private static final Map<String, JsonCaller> USERS = new HashMap<>();

  @TempDir static Path directory;
  private static LiveMember member;
  private static JsonCaller root;
  private static JsonCaller ann;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    JsonCaller anyone = new JsonCaller(new Probe(member));
    Map<String, String> folders =
        Map.of(
            "root",
            "none",
            "ann",
            "config",
            "bob",
            "config",
            "oncall",
            "config",
            "webhook",
            "holdfast/instances/cart");
    for (Map.Entry<String, String> user : folders.entrySet()) {
      String name = user.getKey();
      anyone.post("/v3/auth/user/add", "{'name':'" + name + "','password':'secret'}");
      anyone.post("/v3/auth/role/add", "{'name':'" + name + "'}");
      anyone.post("/v3/auth/user/grant", "{'user':'" + name + "','role':'" + name + "'}");
      anyone.post(
          "/v3/auth/role/grant",
          "{'name':'" + name + "','perm':{'permType':'READWRITE'," + range(user.getValue()) + "}}");
    }
    anyone.post(
        "/v3/holdfast/role/privilege/grant", "{'role':'oncall','privileges':['EMERGENCY_WRITE']}");
    anyone.expect(201, "PUT", "keys/config/shop/size", "1");
    anyone.post("/v3/auth/enable", "{}");
    for (String name : folders.keySet()) {
      JsonObject session =
          anyone.post("/v3/auth/authenticate", "{'name':'" + name + "','password':'secret'}");
      USERS.put(name, anyone.with("Authorization", session.getString("token")));
    }
    root = USERS.get("root");
    ann = USERS.get("ann");
    root.expect(200, "PUT", "approval-rules?prefix=config/shop/", "");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String range(String folder) {
    return "'key':'" + base64(folder + "/") + "','range_end':'" + base64(folder + "0") + "'";
  }

  @Test
  void aPreviewNamesTheRuleAndEveryOtherRefusal() throws Exception {
    String large = "{'key':'config/cart/blob','value':'" + "x".repeat(2 << 20) + "'}";
    String changes =
        "'changes':[{'key':'config/shop,eu/password','value':'2'},"
            + large
            + ",{'key':'frozen/a','deleted':true}]";

    JsonObject preview = ann.post("preview", "{" + changes + "}");

    // The large value fills the first page, and a later one could show that it is a secret.
    assertEquals("config/cart/", preview.getJsonObject("plan").getString("next"));
    assertEquals(
        JsonCaller.json(
            "[{'revision':0,'key':'config/shop,eu/password','action':'create','secret':true},"
                + "{'revision':0,'key':'config/cart/blob','action':'create','secret':true},"
                + "{'revision':0,'key':'frozen/a','action':'unknown','secret':true}]"),
        preview.getJsonArray("writes").encode());
    assertEquals(
        List.of(
            "size config/cart/blob true", "permission frozen/a true", "approval config/shop/ true"),
        findings(preview));
    String one = "'revisions':[[{'key':'config/shop,eu/size','value':'2'}]]";
    JsonObject draft = ann.post("preview", "{" + one + ",'draft':{'name':'a/b'}}");
    assertEquals(List.of("draft_name null true", "approval config/shop/ false"), findings(draft));
    assertEquals(false, draft.getJsonArray("writes").getJsonObject(0).getBoolean("secret"));
    assertEquals(
        "shop",
        draft
            .getJsonObject("plan")
            .getJsonArray("applications")
            .getJsonObject(0)
            .getString("application"));
    assertEquals(
        List.of("approval config/shop/ false"),
        findings(USERS.get("oncall").with(EMERGENCY, "true").post("preview", "{" + one + "}")));
    assertEquals(
        List.of("reserved_key frozen/a true"),
        findings(root.post("preview", "{'changes':[{'key':'frozen/a','value':'1'}]}")));
    for (String invalid :
        List.of("{'changes':[],'revisions':[]}", "{'assumed':[null]}", "{'after':'?'}", "[]")) {
      ann.refused(400, "invalid-body", "POST", "preview", invalid);
    }
    ann.expect(413, "POST", "preview", "{'changes':[" + "{},".repeat(5_000_000) + "{}]}");
  }

  private static List<String> findings(JsonObject preview) {
    return preview.getJsonArray("findings").stream()
        .map(JsonObject.class::cast)
        .map(
            one ->
                one.getString("kind")
                    + " "
                    + one.getString("key")
                    + " "
                    + one.getBoolean("refusal"))
        .toList();
  }

  @Test
  void everyWayToWriteIsRefused() throws Exception {
    JsonArray before = root.get("keys?prefix=config/shop&values=true").getJsonArray("keys");
    String changes = "[{'key':'config/shop,prod/size','modRevision':0,'value':'2'}]";
    String put = "{'key':'" + base64("config/shop/size") + "','value':'Mg=='}";
    String named = "{'name':'" + base64("config/shop/lock") + "'}";
    for (JsonCaller user : List.of(ann, USERS.get("oncall"), root)) {
      String upload = user.post("uploads", "{'changes':" + changes + "}").encode();
      JsonCaller patching = user.with("Content-Type", "application/merge-patch+json");
      for (List<String> request :
          List.of(
              List.of("PUT", "keys/config/shop/size", "2"),
              List.of("PUT", "keys/config/shop,prod/size", "2"),
              List.of("DELETE", "keys/config/shop/size", ""),
              List.of("PATCH", "tree/config/shop", "{'size':2}"),
              List.of("PATCH", "tree/config", "{'shop':null}"),
              List.of("POST", "batch", changes),
              List.of("POST", "apply", "{'changes':" + changes + "}"),
              List.of("POST", "apply", "{'upload':" + upload + "}"))) {
        String detail =
            (request.get(0).equals("PATCH") ? patching : user)
                .refused(403, "approval-required", request.get(0), request.get(1), request.get(2));
        assertTrue(detail.contains("config/shop/"), detail);
      }
      for (List<String> request :
          List.of(
              List.of("kv/put", put),
              List.of("kv/deleterange", "{" + range("config") + "}"),
              List.of("kv/txn", "{'success':[{'request_put':" + put + "}]}"),
              List.of(
                  "kv/txn",
                  "{'success':[{'request_txn':{'success':[{'request_put':" + put + "}]}}]}"),
              List.of("lock/lock", named),
              List.of("lock/unlock", "{'key':'" + base64("config/shop/size") + "'}"),
              List.of("election/campaign", named),
              List.of(
                  "holdfast/rollout/apply",
                  "{'changes':{'changes':[{'key':'" + base64("config/shop/size") + "'}]}}"))) {
        // As in etcd, every error of a lock or an election has the code UNKNOWN.
        int status = request.get(0).matches("(lock|election)/.*") ? 500 : 403;
        String message =
            user.expect(status, "POST", "/v3/" + request.get(0), request.get(1))
                .getString("message");
        assertTrue(message.startsWith("holdfast: approval required"), request + ": " + message);
      }
    }
    root.refused(403, "reserved-key", "DELETE", "keys/holdfast/rollouts/approval/config/shop/", "");
    assertEquals(before, root.get("keys?prefix=config/shop&values=true").getJsonArray("keys"));
  }

  @Test
  void anEmergencyWriteNeedsThePrivilege() throws Exception {
    String key = "keys/config/shop/urgent";
    String put = "{'key':'" + base64("config/shop/urgent") + "'}";
    ann.with(EMERGENCY, "true").refused(403, "emergency-denied", "PUT", key, "1");
    ann.with(EMERGENCY, "true").expect(403, "POST", "/v3/kv/put", put);
    USERS.get("oncall").with(EMERGENCY, "false").refused(403, "approval-required", "PUT", key, "1");
    JsonCaller oncall = USERS.get("oncall").with(EMERGENCY, "true");
    oncall.expect(201, "PUT", key, "1");
    oncall.post("/v3/kv/put", put);
    oncall.post("apply", "{'changes':[{'key':'config/shop/urgent','deleted':true}]}");
    ann.draft("urgent", "shop");
    assertEquals("completed", oncall.post("rollouts/urgent/start", "").getString("state"));
  }

  private static JsonObject approve(String user, String path) throws Exception {
    String id = USERS.get(user).get(path).getString("draftId");
    return USERS.get(user).post(path + "/approve", "{'draftId':'" + id + "'}");
  }

  @Test
  void anAuthorCannotApprove() throws Exception {
    for (String author : List.of("ann", "root")) {
      JsonCaller user = USERS.get(author);
      String path = "rollouts/by-" + author;
      assertTrue(user.draft("by-" + author, "shop").getBoolean("needsApproval"));
      user.refused(403, "approval-required", "POST", path + "/start", "");
      user.refused(403, "approval-denied", "POST", path + "/approve", "");
      user.expect(403, "POST", "/v3/holdfast/rollout/approve", "{'name':'by-" + author + "'}");
      USERS.get("bob").refused(400, "invalid-rollout", "POST", path + "/approve", "");
      assertEquals("bob", approve("bob", path).getString("approver"));
      assertEquals("completed", user.post(path + "/start", "").getString("state"));
    }
  }

  @Test
  void aReviewerFindsADraftSeesItsPlanAndRejectsIt() throws Exception {
    JsonCaller bob = USERS.get("bob");
    root.expect(200, "PUT", "approval-rules?prefix=config/desk/", "");
    String changes = "[{'key':'config/desk,prod/size','value':'2'}]";
    ann.post("rollouts", "{'name':'inbox','target':'config/desk/','changes':" + changes + "}");
    String inbox = "rollouts?target=config/desk/&review=true";
    JsonObject waiting = bob.get(inbox).getJsonArray("rollouts").getJsonObject(0);
    assertTrue(waiting.getBoolean("needsApproval") && waiting.getBoolean("mayApprove"));
    assertEquals(
        null, ann.get(inbox).getJsonArray("rollouts").getJsonObject(0).getBoolean("mayApprove"));
    JsonArray expected =
        new JsonArray(
            JsonCaller.json(
                "[{'prefix':'config/','application':'desk','problems':[],'profiles':["
                    + "{'profiles':[],'changes':[]},{'profiles':['prod'],'changes':[{'name':'size',"
                    + "'after':{'value':'2','key':'config/desk,prod/size','layer':'config/desk,prod/'},"
                    + "'secret':false,'restartRequired':false}]}]}]"));
    assertEquals(expected, bob.get("rollouts/inbox/plan").getJsonArray("applications"));
    assertEquals(expected, bob.post("plan", changes).getJsonArray("applications"));
    bob.post("rollouts/inbox/reject", "{'message':'too small'}");
    JsonObject rejection = ann.get("rollouts/inbox").getJsonObject("rejection");
    assertEquals(
        "bob: too small", rejection.getString("user") + ": " + rejection.getString("message"));
    root.expect(200, "DELETE", "approval-rules?prefix=config/desk/", "");
  }

  @Test
  void rootManagesRulesThatMayNameARole() throws Exception {
    String rule = "approval-rules?prefix=config/bank/";
    ann.refused(403, "permission-denied", "PUT", rule, "");
    root.expect(200, "PUT", rule + "&approverRole=oncall", "");
    assertEquals(
        new JsonArray(
            JsonCaller.json(
                "[{'prefix':'config/bank/','approverRole':'oncall','approvers':1},{'prefix':'config/shop/','approvers':1}]")),
        ann.get("approval-rules").getJsonArray("rules"));
    ann.draft("bank", "bank");
    USERS.get("bob").refused(403, "approval-denied", "POST", "rollouts/bank/approve", "");
    approve("oncall", "rollouts/bank");
    ann.refused(403, "permission-denied", "DELETE", rule, "");
    assertEquals(1, root.expect(200, "DELETE", rule, "").getJsonArray("rules").size());
    ann.expect(201, "PUT", "keys/config/bank/direct", "1");
  }

  @Test
  void aWebhookAbortsWhatItMayEvenIfAnotherAlertIsDenied() throws Exception {
    root.run("mail", "mail");
    root.run("cart", "cart");
    String notification =
        JsonCaller.notification(
            JsonCaller.alert("firing", "mail", ""), JsonCaller.alert("firing", "cart", ""));
    new JsonCaller(ann.http()).expect(401, "POST", "alerts", JsonCaller.notification());
    USERS.get("webhook").refused(403, "permission-denied", "POST", "alerts", notification);
    assertEquals("running", ann.get("rollouts/mail").getString("state"));
    assertEquals("rolled-back", ann.get("rollouts/cart").getString("state"));
  }
}
