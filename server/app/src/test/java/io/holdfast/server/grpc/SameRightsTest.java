package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.etcdserverpb.Compare;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.api.v3lockpb.LockRequest;
import io.holdfast.server.mvcc.KeyRange;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.PUT;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a right allows is the same by gRPC, by JSON and by the API for people. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class SameRightsTest {
  private static final String DENIED = "permission denied";

  private enum Action {
    READ,
    PUT,
    /** A put behind a comparison, which reads the key. */
    PUT_IF_NEW,
    DELETE,
    LIST,
    WATCH,
    /** Puts a key in the place of all that lies below it. */
    MERGE,
    LOCK
  }

  /** What each call of the API for people does; a key takes the place of the braces. */
  private static final Map<String, Action> ADDRESSES =
      Map.ofEntries(
          Map.entry("GET /api/v1/keys", Action.LIST),
          Map.entry("HEAD /api/v1/keys", Action.LIST),
          Map.entry("GET /api/v1/folders", Action.LIST),
          Map.entry("HEAD /api/v1/folders", Action.LIST),
          Map.entry("GET /api/v1/count", Action.LIST),
          Map.entry("HEAD /api/v1/count", Action.LIST),
          Map.entry("GET /api/v1/search", Action.LIST),
          Map.entry("HEAD /api/v1/search", Action.LIST),
          Map.entry("GET /api/v1/keys/{key}", Action.READ),
          Map.entry("HEAD /api/v1/keys/{key}", Action.READ),
          Map.entry("PUT /api/v1/keys/{key}", Action.PUT),
          Map.entry("DELETE /api/v1/keys/{key}", Action.DELETE),
          Map.entry("GET /api/v1/history/{key}", Action.READ),
          Map.entry("HEAD /api/v1/history/{key}", Action.READ),
          Map.entry("GET /api/v1/changes", Action.READ),
          Map.entry("HEAD /api/v1/changes", Action.READ),
          Map.entry("GET /api/v1/export", Action.LIST),
          Map.entry("HEAD /api/v1/export", Action.LIST),
          Map.entry("POST /api/v1/batch", Action.PUT_IF_NEW),
          Map.entry("GET /api/v1/watch", Action.WATCH),
          Map.entry("PATCH /api/v1/tree/{prefix}", Action.MERGE));

  private static final Set<String> PATHS_WITHOUT_KEYS =
      Set.of(
          "/api/v1/openapi.json",
          "/api/v1/audit",
          "/api/v1/backups",
          "/api/v1/parse",
          "/api/v1/rights",
          // ReviewTest covers plans.
          "/api/v1/plan",
          // PreviewTest covers previews.
          "/api/v1/preview",
          // ApproversTest covers the list of layers.
          "/api/v1/layers",
          // UndoRestartsTest covers who may restart instances.
          "/api/v1/restarts",
          // InstanceStatesTest covers the list of instances.
          "/api/v1/instances",
          // ConsoleRoutesTest covers renames, and edits of properties.
          "/api/v1/renames",
          "/api/v1/property-update",
          // SameSecretsTest covers what it says of values.
          "/api/v1/masks",
          // ApplicationOperationsTest covers these three.
          "/api/v1/application",
          "/api/v1/applications",
          "/api/v1/promotions",
          // SharedLayersTest covers these two.
          "/api/v1/shared-layers/use",
          "/api/v1/shared-layers/share",
          // CoordinationStateTest covers who sees locks and services.
          "/api/v1/application-coordination",
          // ConfigServerProtocolTest covers the permissions on each layer.
          "/api/v1/config-server/{path}",
          // ActivityTest covers the list of all applications.
          "/api/v1/activity",
          // HistoryCommandsTest covers these two.
          "/api/v1/application-history",
          "/api/v1/application-history/rollback",
          // SchemaPermissionsTest covers these four.
          "/api/v1/check",
          "/api/v1/properties",
          "/api/v1/schemas",
          "/api/v1/schemas/violations",
          "/api/v1/schemas/check",
          "/api/v1/schemas/next",
          // ApprovalTest, ApprovalOverHttpTest and EveryCallTest cover drafts and rollouts.
          "/api/v1/alerts",
          "/api/v1/apply",
          "/api/v1/application-grants",
          "/api/v1/approval-rules",
          "/api/v1/uploads",
          "/api/v1/layer-update",
          "/api/v1/password",
          "/api/v1/sign-out",
          "/api/v1/leases",
          "/api/v1/members");

  /**
   * @param end empty when the right is for one key alone
   * @param allowed every other action is refused
   */
  private record Right(
      Permission.Type type, String start, String end, String key, List<Action> allowed) {}

  private static final List<Right> RIGHTS =
      List.of(
          new Right(
              Permission.Type.READWRITE,
              "one",
              "",
              "one",
              List.of(Action.READ, Action.PUT, Action.PUT_IF_NEW, Action.DELETE, Action.WATCH)),
          new Right(Permission.Type.READ, "two", "", "two", List.of(Action.READ, Action.WATCH)),
          new Right(
              Permission.Type.WRITE, "three", "", "three", List.of(Action.PUT, Action.DELETE)),
          new Right(Permission.Type.READWRITE, "a/", "a0", "a/key", List.of(Action.values())),
          new Right(
              Permission.Type.READ,
              "b/",
              "b0",
              "b/key",
              List.of(Action.READ, Action.LIST, Action.WATCH)),
          new Right(
              Permission.Type.WRITE,
              "c/",
              "c0",
              "c/key",
              List.of(Action.PUT, Action.DELETE, Action.MERGE)));

  @TempDir static Path directory;
  private static LiveMember member;
  private static Users users;
  private static String rootToken;
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    users = new Users(member.channel());
    users.add("root");
    for (Right right : RIGHTS) {
      users.add(right.key(), Users.permission(right.type(), right.start(), right.end()));
    }
    users.turnOn();
    rootToken = users.token("root");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @Test
  void aRightIsTheSameWhicheverWayItIsUsed() throws Exception {
    for (Right right : RIGHTS) {
      Channel channel = users.signedIn(right.key());
      String token = users.token(right.key());
      for (Action action : Action.values()) {
        boolean allowed = right.allowed().contains(action);
        String what = action + " by " + right;
        store(right.key());
        assertEquals(allowed, byGrpc(channel, action, right.key()), what + ", gRPC");
        store(right.key());
        assertEquals(allowed, byJson(token, action, right.key()), what + ", JSON");
        for (Map.Entry<String, Action> address : ADDRESSES.entrySet()) {
          if (address.getValue() == action) {
            store(right.key());
            assertEquals(
                allowed,
                byAddress(token, address.getKey(), right.key()),
                what + ", " + address.getKey());
          }
        }
      }
    }
  }

  @Test
  void noAddressIsLeftOut() throws Exception {
    JsonObject paths =
        new JsonObject(get(rootToken, "/api/v1/openapi.json").body()).getJsonObject("paths");
    PATHS_WITHOUT_KEYS.forEach(paths::remove);
    paths.fieldNames().removeIf(path -> path.startsWith("/api/v1/rollouts"));
    Set<String> described = new TreeSet<>();
    for (String path : paths.fieldNames()) {
      for (String method : paths.getJsonObject(path).fieldNames()) {
        described.add(method.toUpperCase(Locale.ROOT) + " " + path);
      }
    }
    described.removeIf(call -> call.startsWith("PARAMETERS "));
    assertEquals(new TreeSet<>(ADDRESSES.keySet()), described);
  }

  @Test
  void theContentTypeGoesWithItsKey() throws Exception {
    String token = users.token("one");
    store("one");
    assertEquals(
        "application/json",
        get(token, "/api/v1/keys/one").headers().firstValue("Content-Type").orElse(""));
    String history = get(token, "/api/v1/history/one").body();
    assertTrue(
        history.endsWith("\"value\":\"{}\",\"contentType\":\"application/json\"}]}"), history);
    RangeRequest beside =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("one"))
            .setRangeEnd(ByteString.copyFromUtf8("one!"))
            .build();
    KVGrpc.KVBlockingStub root = KVGrpc.newBlockingStub(users.root());
    assertEquals(2, root.range(beside).getCount());
    assertTrue(call(token, "DELETE", "/api/v1/keys/one", ""));
    assertEquals(0, root.range(beside).getCount());
  }

  @Test
  void aMergeNeedsToWriteOnly() throws Exception {
    String[] type = {"Content-Type", "application/merge-patch+json"};
    String token = users.token("c/key");
    assertTrue(call(token, "PATCH", "/api/v1/tree/c", "{\"key\":{\"below\":1}}", type));
    assertTrue(call(token, "PATCH", "/api/v1/tree/c", "{\"key\":2}", type));
    assertEquals("2", get(rootToken, "/api/v1/keys/c/key").body());
    assertEquals(404, get(rootToken, "/api/v1/keys/c/key/below").statusCode());
  }

  private static HttpResponse<String> get(String token, String path) throws Exception {
    return HTTP.send(request(token, path).build(), BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(String token, String path) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + member.address().getPort() + path))
        .header("Authorization", token);
  }

  /** With a content type, so that there is something beside the key. */
  private static void store(String key) throws Exception {
    call(rootToken, "PUT", "/api/v1/keys/" + key, "{}", "Content-Type", "application/json");
  }

  private static boolean byGrpc(Channel channel, Action action, String key) throws Exception {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
    ByteString name = ByteString.copyFromUtf8(key);
    ByteString end = ByteString.copyFrom(KeyRange.prefix(key).end());
    try {
      switch (action) {
        case READ -> keys.range(RangeRequest.newBuilder().setKey(name).build());
        case PUT -> keys.put(PutRequest.newBuilder().setKey(name).build());
        case PUT_IF_NEW ->
            keys.txn(
                TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(name).setVersion(0))
                    .addSuccess(
                        RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(name)))
                    .build());
        case DELETE -> keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(name).build());
        case LIST -> keys.range(RangeRequest.newBuilder().setKey(name).setRangeEnd(end).build());
        case WATCH -> {
          return mayWatch(channel, name);
        }
        case MERGE ->
            keys.txn(
                TxnRequest.newBuilder()
                    .addSuccess(
                        RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(name)))
                    .addSuccess(
                        RequestOp.newBuilder()
                            .setRequestDeleteRange(
                                DeleteRangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(key + "/"))
                                    .setRangeEnd(ByteString.copyFromUtf8(key + "0"))))
                    .build());
        case LOCK ->
            LockGrpc.newBlockingStub(channel).lock(LockRequest.newBuilder().setName(name).build());
        default -> throw new IllegalArgumentException(action.name());
      }
      return true;
    } catch (StatusRuntimeException refusal) {
      assertEquals("etcdserver: " + DENIED, refusal.getStatus().getDescription());
      return false;
    }
  }

  private static boolean mayWatch(Channel channel, ByteString key) throws Exception {
    StreamProbe<WatchRequest, WatchResponse> stream = new StreamProbe<>();
    WatchGrpc.newStub(channel).watch(stream);
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
            .build());
    boolean refused = stream.next().getCancelReason().contains(DENIED);
    stream.cancel();
    return !refused;
  }

  private static boolean byJson(String token, Action action, String key) throws Exception {
    String name = "\"" + base64(key.getBytes(StandardCharsets.UTF_8)) + "\"";
    String end = "\"" + base64(KeyRange.prefix(key).end()) + "\"";
    return switch (action) {
      case READ -> call(token, "POST", "/v3/kv/range", "{\"key\":" + name + "}");
      case PUT -> call(token, "POST", "/v3/kv/put", "{\"key\":" + name + "}");
      case PUT_IF_NEW ->
          call(
              token,
              "POST",
              "/v3/kv/txn",
              "{\"compare\":[{\"key\":%s}],\"success\":[{\"request_put\":{\"key\":%s}}]}"
                  .formatted(name, name));
      case DELETE -> call(token, "POST", "/v3/kv/deleterange", "{\"key\":" + name + "}");
      case LIST ->
          call(token, "POST", "/v3/kv/range", "{\"key\":" + name + ",\"range_end\":" + end + "}");
      case WATCH -> call(token, "POST", "/v3/watch", "{\"create_request\":{\"key\":" + name + "}}");
      case MERGE -> {
        String below = base64((key + "/").getBytes(StandardCharsets.UTF_8));
        String behind = base64((key + "0").getBytes(StandardCharsets.UTF_8));
        String put = "{\"request_put\":{\"key\":" + name + "}}";
        String delete =
            String.format(
                "{\"request_delete_range\":{\"key\":\"%s\",\"range_end\":\"%s\"}}", below, behind);
        yield call(token, "POST", "/v3/kv/txn", "{\"success\":[" + put + "," + delete + "]}");
      }
      case LOCK -> {
        // Another one than before, which is still held.
        String other = base64((key + "/").getBytes(StandardCharsets.UTF_8));
        yield call(token, "POST", "/v3/lock/lock", "{\"name\":\"" + other + "\"}");
      }
    };
  }

  private static boolean byAddress(String token, String call, String key) throws Exception {
    String method = call.substring(0, call.indexOf(' '));
    String path = call.substring(method.length() + 1).replace("{key}", key);
    return switch (method) {
      case "PUT" -> {
        boolean allowed = call(token, method, path, "plain");
        assertEquals(allowed, call(token, method, path, "{}", "Content-Type", "application/json"));
        yield allowed;
      }
      case "POST" -> {
        call(rootToken, "DELETE", "/api/v1/keys/" + key, "");
        yield call(
            token, method, path, "[{\"key\":\"" + key + "\",\"modRevision\":0,\"value\":\"x\"}]");
      }
      case "PATCH" -> {
        int slash = key.lastIndexOf('/');
        yield call(
            token,
            method,
            path.replace("{prefix}", key.substring(0, Math.max(slash, 0))),
            "{\"" + key.substring(slash + 1) + "\":\"merged\"}",
            "Content-Type",
            "application/merge-patch+json");
      }
      default ->
          call(
              token,
              method,
              switch (path) {
                case "/api/v1/keys", "/api/v1/folders", "/api/v1/count" -> path + "?prefix=" + key;
                case "/api/v1/export" -> path + "?reveal=true&prefix=" + key;
                case "/api/v1/search" -> path + "?text=x&prefix=" + key;
                case "/api/v1/watch", "/api/v1/changes" -> path + "?key=" + key;
                default -> path;
              },
              "");
    };
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Whether a call is allowed, by its status and the first line of what may never end. */
  private static boolean call(
      String token, String method, String path, String body, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.address().getPort() + path))
            .header("Authorization", token)
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
    try (BufferedReader text =
        new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      String line = text.readLine();
      boolean denied =
          method.equals("HEAD")
              ? response.statusCode() == 403
              : line != null && line.contains(DENIED);
      assertTrue(denied || response.statusCode() < 300, path + " -> " + line);
      return !denied;
    }
  }
}
