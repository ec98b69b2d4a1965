package io.holdfast.server.rest;

import io.grpc.MethodDescriptor;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * What every call is asked for, by people who differ in what they may do with keys that begin with
 * {@code own/}. Whatever a right would change is made anew before each call, or does not exist: who
 * has the right is told so.
 */
final class SampleRequests {
  private static final String KEY = base64("own/key");
  private static final String ALERT =
      "{\"layer\":\"own/alerted/\",\"firing\":[{\"fingerprint\":\"1\"}]}";
  private static final String VERSION = "{\"holdfastSchema\":1,\"application\":\"none\"}";

  /**
   * @param note behind the call's name, where there are several
   * @param requests each time what all has to be answered alike
   */
  record Sample(String note, Callable<List<String>> requests) {}

  private final Doors doors;
  private final Map<String, String> tokens = new HashMap<>();
  private final Map<String, List<Sample>> samples = new HashMap<>();
  private int number;

  SampleRequests(Doors doors) {
    this.doors = doors;
    ofKeys();
    ofLeases();
    ofRecipes();
    ofOperators();
    ofUsers();
    ofRollouts();
    ofApplications();
  }

  /** Adds users with passwords and roles like their names, and has everybody sign in. */
  void addUsers(List<String> names) throws Exception {
    for (String name : names.subList(1, names.size())) {
      String credentials = "{\"name\":\"" + name + "\",\"password\":\"" + name + "\"}";
      doors.ask("/v3/auth/user/add", credentials, "");
      doors.ask("/v3/auth/role/add", "{\"name\":\"" + name + "\"}", "");
      String both = "{\"user\":\"" + name + "\",\"role\":\"" + name + "\"}";
      doors.ask("/v3/auth/user/grant", both, "");
    }
    grant("reader", "READ", "own");
    grant("writer", "WRITE", "own");
    grant("owner", "READWRITE", "own");
    grant("revoked", "READWRITE", "own");
    grant("other", "READWRITE", "other");
    doors.ask(
        "/v3/holdfast/role/privilege/grant",
        "{\"role\":\"operator\",\"privileges\":[1,2,3,4,5,6,7,8,9]}",
        "");
    doors.ask("/v3/kv/put", "{\"key\":\"" + KEY + "\"}", "");
    doors.ask("/v3/election/campaign", "{\"name\":\"" + base64("own/office") + "\"}", "");
    doors.ask("/v3/auth/enable", "{}", "");
    tokens.put(names.get(0), "");
    for (String name : names.subList(1, names.size())) {
      String credentials = "{\"name\":\"" + name + "\",\"password\":\"" + name + "\"}";
      tokens.put(name, doors.ask("/v3/auth/authenticate", credentials, "").getString("token"));
    }
    doors.ask(
        "/v3/auth/user/revoke", "{\"name\":\"revoked\",\"role\":\"revoked\"}", tokenOf("root"));
  }

  private void grant(String role, String kind, String prefix) throws Exception {
    JsonObject permission =
        new JsonObject()
            .put("permType", kind)
            .put("key", base64(prefix + "/"))
            .put("range_end", base64(prefix + "0"));
    JsonObject request = new JsonObject().put("name", role).put("perm", permission);
    doors.ask("/v3/auth/role/grant", request.encode(), "");
  }

  String tokenOf(String user) {
    return tokens.get(user);
  }

  /** One or more rows. */
  List<Sample> of(MethodDescriptor<?, ?> method) {
    List<Sample> known = samples.get(method.getFullMethodName());
    if (known == null) {
      throw new AssertionError("say what to ask " + method.getFullMethodName() + " for");
    }
    return known;
  }

  private void add(String method, String note, Callable<List<String>> requests) {
    samples.computeIfAbsent(method, name -> new ArrayList<>()).add(new Sample(note, requests));
  }

  private void add(String service, String request, String... methods) {
    for (String method : methods) {
      add(service + "/" + method, "", () -> List.of(request));
    }
  }

  private void ofKeys() {
    String key = "{\"key\":\"" + KEY + "\"}";
    add("etcdserverpb.KV", key, "Range", "RangeStream", "Put", "DeleteRange");
    String put = "{\"request_put\":" + key + "}";
    String deletion = "{\"request_delete_range\":" + key + "}";
    String range = "{\"request_range\":" + key + "}";
    add("etcdserverpb.KV/Txn", " with a range", () -> nested(range));
    add("etcdserverpb.KV/Txn", " with a put or delete", () -> nested(put, deletion));
    String previous = "{\"key\":\"" + KEY + "\",\"prev_kv\":true}";
    add(
        "etcdserverpb.KV/Txn",
        " that returns previous values",
        () ->
            nested(
                "{\"request_put\":" + previous + "}",
                "{\"request_delete_range\":" + previous + "}"));
    add(
        "etcdserverpb.KV/Txn",
        " with a comparison",
        () ->
            List.of(
                "{\"compare\":[" + key + "]}",
                "{\"success\":[{\"request_txn\":{\"compare\":[" + key + "]}}]}"));
    add("etcdserverpb.KV", "{}", "Compact");
    add("etcdserverpb.Watch", "{\"create_request\":" + key + "}", "Watch");
  }

  /** Operations up to three transactions deep, in the branch that is taken and in the other. */
  private static List<String> nested(String... operations) {
    List<String> requests = new ArrayList<>();
    for (String operation : operations) {
      for (String branch : List.of("success", "failure")) {
        String txn = "{\"" + branch + "\":[" + operation + "]}";
        for (int depth = 0; depth <= 3; depth++) {
          requests.add(txn);
          txn = "{\"" + branch + "\":[{\"request_txn\":" + txn + "}]}";
        }
      }
    }
    return requests;
  }

  private void ofLeases() {
    add("etcdserverpb.Lease", "{\"TTL\":60}", "LeaseGrant");
    add("etcdserverpb.Lease/LeaseRevoke", " with a key attached", () -> List.of(lease("")));
    add("etcdserverpb.Lease/LeaseKeepAlive", " with a key attached", () -> List.of(lease("")));
    add("etcdserverpb.Lease/LeaseTimeToLive", "", () -> List.of(lease("")));
    add(
        "etcdserverpb.Lease/LeaseTimeToLive",
        " with key names",
        () -> List.of(lease(",\"keys\":true")));
    add("etcdserverpb.Lease", "{}", "LeaseLeases");
  }

  /** A request for a new lease that has a key. */
  private String lease(String more) throws Exception {
    String root = tokenOf("root");
    String id = doors.ask("/v3/lease/grant", "{\"TTL\":600}", root).getString("ID");
    String key = base64("own/leased" + ++number);
    doors.ask("/v3/kv/put", "{\"key\":\"" + key + "\",\"lease\":\"" + id + "\"}", root);
    return "{\"ID\":\"" + id + "\"" + more + "}";
  }

  private void ofRecipes() {
    add("v3lockpb.Lock/Lock", "", () -> List.of(named("own/lock" + ++number)));
    add("v3lockpb.Lock", "{\"key\":\"" + base64("own/lock/none") + "\"}", "Unlock");
    add("v3electionpb.Election/Campaign", "", () -> List.of(named("own/office" + ++number)));
    add("v3electionpb.Election", named("own/office"), "Leader", "Observe");
    JsonObject leader =
        new JsonObject()
            .put("name", base64("own/office"))
            .put("key", base64("own/office/none"))
            .put("rev", "1")
            .put("lease", "1");
    String held = new JsonObject().put("leader", leader).encode();
    add("v3electionpb.Election", held, "Proclaim", "Resign");
  }

  private static String named(String name) {
    return "{\"name\":\"" + base64(name) + "\"}";
  }

  private void ofOperators() {
    add(
        "etcdserverpb.Cluster",
        "{}",
        "MemberAdd",
        "MemberRemove",
        "MemberUpdate",
        "MemberPromote",
        "MemberList");
    add("etcdserverpb.Maintenance/Alarm", " (list)", () -> List.of("{}"));
    String disarm = "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}";
    add("etcdserverpb.Maintenance/Alarm", " (disarm)", () -> List.of(disarm));
    add(
        "etcdserverpb.Maintenance",
        "{}",
        "Status",
        "Defragment",
        "Hash",
        "HashKV",
        "Snapshot",
        "MoveLeader");
    add("etcdserverpb.Maintenance", "{\"action\":\"CANCEL\"}", "Downgrade");
    add("holdfastpb.Audit", "{}", "Read");
    add("holdfastpb.Audit", "{\"key\":\"" + KEY + "\"}", "Authors");
  }

  private void ofUsers() {
    add("etcdserverpb.Auth", "{}", "AuthEnable", "AuthDisable", "AuthStatus");
    add("etcdserverpb.Auth", "{\"name\":\"reader\",\"password\":\"reader\"}", "Authenticate");
    add("etcdserverpb.Auth", "{}", "UserList", "RoleList");
    add("etcdserverpb.Auth/UserAdd", "", () -> List.of(someone()));
    add("etcdserverpb.Auth/RoleAdd", "", () -> List.of(someone()));
    add("etcdserverpb.Auth/UserGet", " of `owner`", () -> List.of("{\"name\":\"owner\"}"));
    add("etcdserverpb.Auth/RoleGet", " of `owner`", () -> List.of("{\"role\":\"owner\"}"));
    add("holdfastpb.Roles/Get", " of `owner`", () -> List.of("{\"role\":\"owner\"}"));
    String user = "{\"name\":\"none\",\"password\":\"none\"}";
    add("etcdserverpb.Auth", user, "UserDelete", "UserChangePassword");
    add("etcdserverpb.Auth", "{\"user\":\"none\",\"role\":\"none\"}", "UserGrantRole");
    add("etcdserverpb.Auth", "{\"name\":\"none\",\"role\":\"none\"}", "UserRevokeRole");
    add("etcdserverpb.Auth", "{\"role\":\"none\"}", "RoleDelete");
    String permission = "{\"name\":\"none\",\"perm\":{\"key\":\"" + KEY + "\"}}";
    add("etcdserverpb.Auth", permission, "RoleGrantPermission");
    add("etcdserverpb.Auth", "{\"role\":\"none\",\"key\":\"" + KEY + "\"}", "RoleRevokePermission");
    String roles = "{\"role\":\"none\",\"included\":\"none\"}";
    add("holdfastpb.Roles", roles, "Include", "Exclude");
    add("holdfastpb.Roles", "{\"role\":\"none\"}", "GrantPrivileges", "RevokePrivileges");
    add("holdfastpb.Roles", "{}", "List");
    add("holdfastpb.Roles", "{\"role\":\"none\"}", "Update");
    add("holdfastpb.Roles", "{\"user\":\"none\"}", "UpdateUser");
    String tenant = "{\"tenant\":{\"name\":\"t\",\"prefix\":\"" + base64("t/") + "\"}}";
    add("holdfastpb.Tenants", tenant, "Set");
    add("holdfastpb.Tenants", "{\"name\":\"none\"}", "Delete");
    add("holdfastpb.Erasure", "{}", "Erase");
    add("holdfastpb.Tenants", "{}", "List");
    add("holdfastpb.Encryption", "{}", "Status", "Ranges", "Change", "RewriteSchemas");
    add("holdfastpb.Schemas", "{\"target\":\"none/\",\"mode\":\"off\"}", "Set");
    add("holdfastpb.Schemas", "{\"target\":\"none/\"}", "Delete", "List");
    add("holdfastpb.Schemas", "{}", "Check", "Plan", "Layers", "Instances");
    String version = "{\"target\":\"own/none/\",\"document\":\"" + base64(VERSION) + "\"}";
    add("holdfastpb.Schemas", version, "SetNext", "CheckVersion");
    add("holdfastpb.Schemas", "{\"application\":\"none\"}", "Properties");
    String own = "{\"prefix\":\"own/config/\",\"application\":\"none\"}";
    add("holdfastpb.History", "{\"scope\":" + own + "}", "List");
    add("holdfastpb.History", "{\"scope\":" + own + ",\"revision\":1}", "PlanRollback");
    add("holdfastpb.Activity", "{}", "List");
    add("holdfastpb.History", own, "Purge");
    add("holdfastpb.History", "{\"prefix\":\"none/\"}", "Record");
  }

  private void ofApplications() {
    String service = "holdfastpb.Applications";
    add(service + "/Create", "", () -> List.of(newApplication()));
    add(service, "{\"prefix\":\"own/\",\"name\":\"none\"}", "Describe", "Coordination");
    add(service, "{}", "List");
    add(service + "/Promote", "", () -> List.of(promotion()));
    add(service + "/Delete", "", () -> List.of(applicationOfRoot()));
    add(service + "/Use", "", () -> List.of(newList()));
    add(service + "/Share", "", () -> List.of(newShare()));
  }

  private String newApplication() {
    return "{\"prefix\":\"own/\",\"name\":\"new" + ++number + "\",\"skipEncryption\":true}";
  }

  /** Returns a request that deletes it. */
  private String applicationOfRoot() throws Exception {
    doors.byAddress("PUT", "/api/v1/keys/own/deleted/a", "", tokenOf("root"));
    return "{\"prefix\":\"own/\",\"name\":\"deleted\"}";
  }

  private String newList() throws Exception {
    return "{\"prefix\":\"own/\",\"name\":\""
        + withoutLayers()
        + "\",\"sharedLayers\":[\"common\"]}";
  }

  private String newShare() throws Exception {
    return "{\"prefix\":\"own/\",\"name\":\"" + withoutLayers() + "\",\"layer\":\"common\"}";
  }

  /** Returns the name of a new application, which could use the shared layer common. */
  private String withoutLayers() throws Exception {
    doors.byAddress("PUT", "/api/v1/keys/own/common/a", "", tokenOf("root"));
    doors.byAddress("POST", "/api/v1/applications", newApplication(), tokenOf("root"));
    return "new" + number;
  }

  private String promotion() throws Exception {
    doors.byAddress("PUT", "/api/v1/keys/own/promoted/a", "", tokenOf("root"));
    return "{\"prefix\":\"own/\",\"source\":\"own/promoted/\",\"target\":\"own/promoted,prod/\","
        + ("\"draft\":\"promoted" + ++number + "\"}");
  }

  private void ofApplicationResources(Map<String, Doors.Question> questions) {
    questions.put(
        "`POST /api/v1/applications`",
        token -> doors.byAddress("POST", "/api/v1/applications", newApplication(), token));
    questions.put(
        "`POST /api/v1/promotions`",
        token -> doors.byAddress("POST", "/api/v1/promotions", promotion(), token));
    questions.put(
        "`POST /api/v1/shared-layers/use`",
        token -> doors.byAddress("POST", "/api/v1/shared-layers/use", newList(), token));
    questions.put(
        "`POST /api/v1/shared-layers/share`",
        token -> doors.byAddress("POST", "/api/v1/shared-layers/share", newShare(), token));
    String deletion = "/api/v1/application?prefix=own/&name=deleted";
    questions.put(
        "`DELETE " + deletion + "`",
        token -> {
          applicationOfRoot();
          return doors.byAddress("DELETE", deletion, "", token);
        });
  }

  private void ofRollouts() {
    String service = "holdfastpb.Rollouts";
    String changes = "[{\"key\":\"" + base64("own/absent") + "\"}]";
    add(service, "{\"changes\":" + changes + "}", "Upload");
    add(service, "{\"changes\":{\"changes\":" + changes + "}}", "Apply");
    add("holdfastpb.Previews", "{\"revisions\":[{\"changes\":" + changes + "}]}", "Preview");
    add("holdfastpb.Previews", "{}", "PreviewInParts");
    add("holdfastpb.Previews", "{\"prefix\":\"own/\"}", "MaskedKeys");
    add(service + "/CreateDraft", "", () -> List.of(newDraft()));
    add(
        service + "/CreateTemporaryDraft",
        "",
        () -> List.of(temporaryDraft("temporary" + ++number)));
    add(service + "/CancelDeadline", "", () -> List.of(temporaryOfRoot()));
    add(
        service + "/Approve",
        " of root's draft",
        () -> List.of(new JsonObject(reviewedDraftOfRoot()).put("name", "draft").encode()));
    add(
        service + "/Reject",
        " of root's draft",
        () -> List.of(new JsonObject(draftOfRoot()).put("message", "no").encode()));
    for (String method :
        List.of("Delete", "Start", "Pause", "Resume", "Promote", "Abort", "Get", "Diff", "Plan")) {
      add(service + "/" + method, "", () -> List.of(draftOfRoot()));
    }
    add(service + "/StartWithOptions", "", () -> List.of("{\"start\":" + draftOfRoot() + "}"));
    add(service, "{\"application\":\"own\",\"id\":\"1\",\"lease\":1}", "Join");
    add(service + "/Revert", "", () -> List.of(startedByRoot("")));
    add(service, "{\"layer\":\"own/\"}", "Restart");
    add(service, "{\"target\":\"own/\"}", "List");
    add(service, "{\"draft_id\":\"1\"}", "Overlay");
    add(service, "{\"prefixes\":[\"own/\"]}", "LastingValues");
    add(service, "{\"prefix\":\"none/\"}", "SetApprovalRule", "DeleteApprovalRule");
    add(service, "{}", "ListApprovalRules");
    add("holdfastpb.Starts", "{\"application\":\"own\"}", "Report");
    add("holdfastpb.Alerts", ALERT, "Report");
    add("holdfastpb.Alerts", "{}", "List");
    add("holdfastpb.Alerts/Clear", "", () -> List.of(alertOfRoot()));
  }

  /** Returns a request that selects it. */
  private String alertOfRoot() throws Exception {
    doors.ask("/v3/holdfast/alert/clear", "{\"layer\":\"own/alerted/\"}", tokenOf("root"));
    doors.ask("/v3/holdfast/alert/report", ALERT, tokenOf("root"));
    return "{\"layer\":\"own/alerted/\"}";
  }

  /** A request that replaces the draft named draft. */
  private String newDraft() {
    return "{\"name\":\"draft\",\"target\":\"own/\",\"replace\":true,\"changes\":{\"changes\":[{\"key\":\""
        + base64("own/drafted" + ++number)
        + "\",\"put\":{}}]}}";
  }

  private String temporaryDraft(String name) {
    return new JsonObject(newDraft()).put("name", name).put("duration_millis", 3_600_000).encode();
  }

  /** Publishes the draft named temporary anew, and returns a request that names it. */
  private String temporaryOfRoot() throws Exception {
    String named = "{\"name\":\"temporary\"}";
    // An earlier one must lose its deadline before it can be replaced.
    doors.byAddress("POST", "/api/v1/rollouts/temporary/cancel-deadline", "", tokenOf("root"));
    doors.ask("/v3/holdfast/rollout/createtemporary", temporaryDraft("temporary"), tokenOf("root"));
    doors.ask("/v3/holdfast/rollout/start", named, tokenOf("root"));
    return named;
  }

  /** Creates the draft anew, and returns a request that names it. */
  private String draftOfRoot() throws Exception {
    doors.ask("/v3/holdfast/rollout/abort", "{\"target\":\"own/\"}", tokenOf("root"));
    doors.ask("/v3/holdfast/rollout/create", newDraft(), tokenOf("root"));
    return "{\"name\":\"draft\"}";
  }

  private String reviewedDraftOfRoot() throws Exception {
    JsonObject found = doors.ask("/v3/holdfast/rollout/get", draftOfRoot(), tokenOf("root"));
    return new JsonObject()
        .put("draftId", found.getJsonObject("rollout").getString("draft_id"))
        .encode();
  }

  /** The same for a rollout, which has completed if it has no stages. */
  String startedByRoot(String stages) throws Exception {
    String report = "{\"format\":1,\"id\":\"1\",\"prefixes\":[\"own/\"]}";
    doors.byAddress("PUT", "/api/v1/keys/holdfast/instances/own/1", report, tokenOf("root"));
    String named = draftOfRoot();
    String start = new JsonObject(named).put("stages", stages).encode();
    doors.ask("/v3/holdfast/rollout/start", start, tokenOf("root"));
    return named;
  }

  /** Starts a rollout for starting instances, and returns a request that takes its place. */
  String joining() throws Exception {
    String start = new JsonObject(draftOfRoot()).put("stages", "1").encode();
    String root = tokenOf("root");
    doors.ask(
        "/v3/holdfast/rollout/startwithoptions",
        "{\"restart\":true,\"start\":" + start + "}",
        root);
    return new JsonObject("{\"application\":\"own\",\"id\":\"2\",\"prefixes\":[\"own/\"]}")
        .put("lease", doors.ask("/v3/lease/grant", "{\"TTL\":600}", root).getString("ID"))
        .encode();
  }

  private void ofRolloutResources(Map<String, Doors.Question> questions) {
    String changes = "\"changes\":[{\"key\":\"own/drafted\",\"value\":\"\"}]";
    Map<String, String> bodies = new LinkedHashMap<>();
    bodies.put("POST uploads", "{" + changes + "}");
    bodies.put("POST apply", "{\"changes\":[{\"key\":\"own/absent\",\"deleted\":true}]}");
    bodies.put("GET rollouts", "");
    bodies.put(
        "POST rollouts",
        "{\"name\":\"draft\",\"target\":\"own/\",\"replace\":true," + changes + "}");
    List.of("GET rollouts/draft", "DELETE rollouts/draft", "GET rollouts/draft/changes")
        .forEach(address -> bodies.put(address, ""));
    List.of("approve", "start", "pause", "resume", "promote", "abort", "revert")
        .forEach(action -> bodies.put("POST rollouts/draft/" + action, ""));
    bodies.put("POST restarts", "{\"layer\":\"own/\"}");
    bodies.put("GET rollouts/draft/plan", "");
    bodies.put("POST rollouts/temporary/cancel-deadline", "");
    bodies.put("POST rollouts/draft/reject", "{\"message\":\"no\"}");
    bodies.put("POST alerts?application=own&prefix=", "{\"alerts\":[{\"status\":\"firing\"}]}");
    List.of(
            "GET alerts",
            "DELETE alerts?layer=own/alerted/",
            "GET approval-rules",
            "PUT approval-rules?prefix=none/",
            "DELETE approval-rules?prefix=none/")
        .forEach(address -> bodies.put(address, ""));
    bodies.forEach(
        (address, body) -> {
          String[] parts = address.split(" ", 2);
          String path = "/api/v1/" + parts[1];
          questions.put(
              "`" + parts[0] + " " + path + "`",
              token -> {
                if (path.contains("/alerts?layer")) {
                  alertOfRoot();
                } else if (path.contains("/alerts")) {
                  startedByRoot("1");
                } else if (path.endsWith("/cancel-deadline")) {
                  temporaryOfRoot();
                } else if (path.endsWith("/approve")) {
                  return doors.byAddress(parts[0], path, reviewedDraftOfRoot(), token);
                } else if (path.endsWith("/revert")) {
                  startedByRoot("");
                } else {
                  draftOfRoot();
                }
                return doors.byAddress(parts[0], path, body, token);
              });
        });
  }

  private String someone() {
    return "{\"name\":\"someone" + ++number + "\",\"password\":\"x\"}";
  }

  /** The addresses of the API for people. */
  Map<String, Doors.Question> ofApiForPeople() {
    Map<String, Doors.Question> questions = new LinkedHashMap<>();
    for (String address :
        List.of(
            "GET /api/v1/keys/own/key",
            "PUT /api/v1/keys/own/key",
            "DELETE /api/v1/keys/own/key",
            "GET /api/v1/keys?prefix=own/",
            "GET /api/v1/folders?prefix=own/",
            "GET /api/v1/search?text=x&prefix=own/",
            "GET /api/v1/count?prefix=own/",
            "GET /api/v1/history/own/key",
            "GET /api/v1/changes?prefix=own/",
            "GET /api/v1/export?prefix=own/",
            "POST /api/v1/parse",
            "GET /api/v1/audit?prefix=own/",
            "GET /api/v1/schemas",
            "PUT /api/v1/schemas?target=own/&mode=off",
            "DELETE /api/v1/schemas?target=own/",
            "GET /api/v1/schemas/violations",
            "GET /api/v1/properties?application=own&prefix=",
            "GET /api/v1/config-server/shop/prod",
            "GET /api/v1/activity",
            "GET /api/v1/application-history?application=none&prefix=own/config/",
            "GET /api/v1/application-history/rollback?application=none&prefix=own/config/&revision=1",
            "GET /api/v1/rights",
            "GET /api/v1/renames?revision=1",
            "GET /api/v1/layers",
            "GET /api/v1/instances",
            "GET /api/v1/applications",
            "GET /api/v1/application?name=none&prefix=own/",
            "GET /api/v1/application-coordination?name=none&prefix=own/",
            "POST /api/v1/application-grants?role=app&application=app&as=viewer",
            "GET /api/v1/members",
            "GET /api/v1/backups",
            "GET /api/v1/leases",
            "GET /api/v1/watch?key=own/key")) {
      String method = address.substring(0, address.indexOf(' '));
      String path = address.substring(address.indexOf(' ') + 1);
      questions.put("`" + address + "`", token -> doors.byAddress(method, path, "", token));
    }
    for (String address : List.of("PUT /api/v1/schemas/next", "POST /api/v1/schemas/check")) {
      String[] parts = (address + "?target=own/none/").split(" ", 2);
      questions.put(
          "`" + String.join(" ", parts) + "`",
          token -> doors.byAddress(parts[0], parts[1], VERSION, token));
    }
    String batch = "[{\"key\":\"own/absent\",\"modRevision\":0,\"deleted\":true}]";
    questions.put(
        "`POST /api/v1/batch`", token -> doors.byAddress("POST", "/api/v1/batch", batch, token));
    questions.put(
        "`POST /api/v1/check`", token -> doors.byAddress("POST", "/api/v1/check", batch, token));
    questions.put(
        "`POST /api/v1/plan`", token -> doors.byAddress("POST", "/api/v1/plan", batch, token));
    String previewed = "{\"changes\":" + batch + "}";
    questions.put(
        "`POST /api/v1/preview`",
        token -> doors.byAddress("POST", "/api/v1/preview", previewed, token));
    questions.put(
        "`PATCH /api/v1/tree/own`",
        token -> doors.byAddress("PATCH", "/api/v1/tree/own", "{\"merged\":1}", token));
    String created = "{\"target\":\"own/\",\"keys\":[\"new\"],\"prefix\":\"\"}";
    questions.put(
        "`POST /api/v1/layer-update`",
        token -> doors.byAddress("POST", "/api/v1/layer-update", created, token));
    String edited = "{\"application\":\"own\",\"set\":[\"new\"],\"prefix\":\"\"}";
    questions.put(
        "`POST /api/v1/property-update`",
        token -> doors.byAddress("POST", "/api/v1/property-update", edited, token));
    String masked = "{\"values\":[{\"key\":\"own/key\",\"value\":\"\"}]}";
    questions.put(
        "`POST /api/v1/masks`", token -> doors.byAddress("POST", "/api/v1/masks", masked, token));
    ofRolloutResources(questions);
    ofApplicationResources(questions);
    return questions;
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
