package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests that got past other stores, over gRPC, JSON and the API for people. Those that need a
 * whole process are in {@code KnownAttacksIT}; {@code docs/internals/security.md} lists all.
 */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class KnownAttacksTest {
  private static final String DENIED = "permission denied";
  private static final Pattern BYTES = Pattern.compile("<([^>]*)>");

  @TempDir static Path directory;
  private static LiveMember member;
  private static Doors doors;
  private static HttpProbe http;
  private static SampleRequests users;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    doors = new Doors(member);
    http = new HttpProbe(member.address());
    users = new SampleRequests(doors);
    users.addUsers(
        List.of("nobody", "revoked", "reader", "writer", "owner", "other", "operator", "root"));
    doors.ask("/v3/lease/grant", json("{'ID':7,'TTL':3600}"), users.tokenOf("other"));
    doors.ask("/v3/kv/put", json("{'key':<other/leased>,'lease':7}"), users.tokenOf("other"));
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  /** Single quotes become double ones, and what stands in angle brackets base64. */
  private static String json(String brief) {
    return BYTES
        .matcher(brief)
        .replaceAll(
            text ->
                "'"
                    + Base64.getEncoder()
                        .encodeToString(text.group(1).getBytes(StandardCharsets.UTF_8))
                    + "'")
        .replace('\'', '"');
  }

  private static void told(String expected, String user, String call, String request)
      throws Exception {
    for (String answer : doors.answers("/v3/" + call, json(request), users.tokenOf(user))) {
      assertTrue(answer.contains(expected), call + " " + request + ": " + answer);
    }
  }

  private static int status(String user, String method, String address) throws Exception {
    return http.status(method, "/api/v1/" + address, "", "Authorization", users.tokenOf(user));
  }

  private static String nested(String branch, int depth, String operations) {
    String txn = "{'" + branch + "':[" + operations + "]}";
    return depth == 0 ? txn : nested(branch, depth - 1, "{'request_txn':" + txn + "}");
  }

  /** CVE-2026-33413. */
  @Test
  void missingAuthorisation() throws Exception {
    for (String call :
        List.of(
            "cluster/member/list",
            "maintenance/alarm",
            "maintenance/status",
            "kv/compaction",
            "lease/grant",
            "lease/revoke",
            "lease/keepalive",
            "lease/timetolive",
            "lease/leases")) {
      told("user name is empty", "nobody", call, "{}");
    }
    assertEquals(401, http.get("/api/v1/keys").statusCode());
  }

  /** CVE-2026-33343. */
  @Test
  void nestedTxnBypass() throws Exception {
    for (String operation : List.of("request_put", "request_range", "request_delete_range")) {
      for (String branch : List.of("success", "failure")) {
        for (int depth = 1; depth <= 5; depth++) {
          String txn = nested(branch, depth, "{'" + operation + "':{'key':<own/nested>}}");
          told(DENIED, "other", "kv/txn", txn);
          told("succeeded", "owner", "kv/txn", txn);
        }
      }
    }
  }

  /** CVE-2026-44283. */
  @Test
  void extrasInATxnPut() throws Exception {
    for (int depth = 0; depth <= 2; depth++) {
      for (String extra : List.of("'prev_kv':true", "'lease':7")) {
        told(
            DENIED,
            "writer",
            "kv/txn",
            nested("success", depth, "{'request_put':{'key':<own/key>," + extra + "}}"));
      }
    }
    assertEquals(403, status("writer", "PUT", "keys/own/key?lease=7"));
  }

  /** CVE-2026-73499. */
  @Test
  void watchFromKeyBypass() throws Exception {
    doors.ask(
        "/v3/auth/role/grant",
        json("{'name':'operator','perm':{'key':<o>}}"),
        users.tokenOf("root"));
    assertEquals(200, status("operator", "GET", "watch?key=o"));

    told(
        DENIED,
        "operator",
        "watch",
        "{'create_request':{'key':<o>,'range_end':<\0>,'start_revision':1}}");
    assertEquals(403, status("operator", "GET", "watch?prefix=o&revision=1"));
  }

  /** CVE-2023-32082. */
  @Test
  void leaseKeyNames() throws Exception {
    told(DENIED, "owner", "lease/timetolive", "{'ID':7,'keys':true}");
    told(json("<other/leased>"), "other", "lease/timetolive", "{'ID':7,'keys':true}");
  }

  @Test
  void txnCostCountedAtTheTopOnly() throws Exception {
    told("succeeded", "owner", "kv/txn", tree(64, 1));
    told("too many operations", "owner", "kv/txn", tree(65, 1));
    told("too many operations", "owner", "kv/txn", tree(26, 2));
  }

  /** A transaction with so many operations in each list, whose leaves are reads. */
  private static String tree(int width, int depth) {
    String operation =
        depth == 0
            ? "{'request_range':{'key':<own/key>}}"
            : "{'request_txn':" + tree(width, depth - 1) + "}";
    return nested("success", 0, String.join(",", Collections.nCopies(width, operation)));
  }

  @Test
  void userEnumeration() throws Exception {
    String wrongPassword = "{'name':'owner','password':'guess'}";
    told("authentication failed", "nobody", "auth/authenticate", wrongPassword);
    assertEquals(
        doors.answers("/v3/auth/authenticate", json(wrongPassword), ""),
        doors.answers("/v3/auth/authenticate", json("{'name':'unknown','password':'guess'}"), ""));
  }

  @Test
  void nobodyGetsTheRoleOfMembers() throws Exception {
    told("get it through their certificates", "root", "auth/role/add", "{'name':'etcd-cluster'}");
    told(
        "role name not found", "root", "auth/user/grant", "{'user':'owner','role':'etcd-cluster'}");
    told(
        "role name not found",
        "root",
        "holdfast/role/include",
        "{'role':'owner','included':'etcd-cluster'}");
  }

  @Test
  void badNumbers() throws Exception {
    String most = "'" + Long.MAX_VALUE + "'";
    String least = "'" + Long.MIN_VALUE + "'";
    told("future revision", "root", "kv/range", "{'key':<own/key>,'revision':" + most + "}");
    told("future revision", "root", "kv/compaction", "{'revision':" + most + "}");
    told("compacted", "root", "kv/compaction", "{'revision':" + least + "}");
    told("too large lease TTL", "root", "lease/grant", "{'TTL':" + most + "}");
    told("\"ID\"", "root", "lease/grant", "{'TTL':" + least + "}");
    for (String extreme : List.of(most, least)) {
      told("kvs", "root", "kv/range", "{'key':<own/>,'range_end':<own0>,'limit':" + extreme + "}");
      told("lease not found", "root", "kv/put", "{'key':<own/key>,'lease':" + extreme + "}");
    }
    for (String query :
        List.of("limit=-1", "limit=99999999999999999999", "revision=-1", "revision=x")) {
      assertEquals(400, status("root", "GET", "keys?" + query), query);
    }
  }

  @Test
  void emptyRequests() throws Exception {
    for (String call : List.of("kv/put", "kv/range", "kv/deleterange")) {
      told("key is not provided", "root", call, "{}");
    }
    told("key not found", "root", "kv/txn", "{'success':[{}]}");
    told("header", "root", "kv/deleterange", "{'key':<z>,'range_end':<a>}");
    assertEquals(200, status("root", "GET", "keys/own/key"), "a reversed range deletes nothing");
    told("header", "owner", "kv/put", "{'key':<own/a\0b>}");
    assertEquals(400, status("owner", "GET", "keys/own/a%00b"));
    assertEquals(404, status("owner", "GET", "keys/own/a"));
  }

  /** CVE-2026-50559, CVE-2026-87743: no permission depends on how a path is spelled. */
  @Test
  void pathSpellings() throws Exception {
    String path = "/api/v1/keys/own/spelled";
    String value = "only for its owner";
    http.status("PUT", path, value, "Authorization", users.tokenOf("owner"));
    assertEquals(value, http.get(path, "Authorization", users.tokenOf("owner")).body());
    for (int at = path.indexOf('/', 1); at >= 0; at = path.indexOf('/', at + 1)) {
      for (String slash :
          List.of("/", ";a/", "%3Ba/", "%2F", "%252F", "%5C", "//", "/./", "/a/../", "/%2E/")) {
        String spelled = path.substring(0, at) + slash + path.substring(at + 1);
        for (HttpResponse<String> response :
            List.of(
                http.get(spelled), http.get(spelled, "Authorization", users.tokenOf("other")))) {
          assertEquals(4, response.statusCode() / 100, spelled + ": " + response.body());
        }
      }
    }
  }

  /** CVE-2026-16308, CVE-2026-111497: a decoder or parser would fail on this body instead. */
  @Test
  void bodiesAreNeitherDecompressedNorParsedAsMultipart() throws Exception {
    String path = "/api/v1/keys/own/encoded";
    String token = users.tokenOf("owner");
    String multipart = "multipart/form-data; boundary=b";
    assertEquals(
        415, http.status("PUT", path, "text", "Authorization", token, "Content-Encoding", "br"));
    assertEquals(
        415, http.status("PUT", path, "text", "Authorization", token, "Content-Type", multipart));
    String range = json("{'key':<own/encoded>}");
    assertEquals(
        200,
        http.status(
            "POST", "/v3/kv/range", range, "Authorization", token, "Content-Encoding", "br"));
  }

  @Test
  void browser() throws Exception {
    String token = users.tokenOf("owner");
    String put = json("{'key':<own/forged>}");
    String foreign = "https://other.example";
    assertEquals(
        415,
        http.status(
            "POST", "/v3/kv/put", put, "Authorization", token, "Content-Type", "text/plain"));
    assertEquals(
        403, http.status("POST", "/v3/kv/put", put, "Authorization", token, "Origin", foreign));
    assertEquals(
        403,
        http.status(
            "PUT", "/api/v1/keys/own/forged", "", "Authorization", token, "Origin", foreign));
    assertEquals(404, status("owner", "GET", "keys/own/forged"));

    http.status(
        "PUT",
        "/api/v1/keys/own/page",
        "<script>1</script>",
        "Authorization",
        token,
        "Content-Type",
        "text/html");
    HttpResponse<String> page = http.get("/api/v1/keys/own/page", "Authorization", token);
    assertEquals("<script>1</script>", page.body());
    assertTrue(
        page.headers().firstValue("Content-Security-Policy").orElseThrow().contains("sandbox"));
  }
}
