package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.server.audit.AuditRecord;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.mvcc.Key;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who did what, and who was refused what, is noted alike through every door. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class AuditTest {
  private static final String PASSWORD = "a canary that nobody may ever see";

  @TempDir static Path directory;
  private static final RecordedAudit AUDIT = new RecordedAudit();
  private static LiveMember member;
  private static Doors doors;
  private static String root;
  private static String ann;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory, AUDIT);
    doors = new Doors(member);
    for (String user : List.of("root", "ann")) {
      doors.ask("/v3/auth/user/add", credentials(user), "");
    }
    doors.ask("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}", "");
    doors.ask("/v3/auth/enable", "{}", "");
    root = doors.ask("/v3/auth/authenticate", credentials("root"), "").getString("token");
    ann = doors.ask("/v3/auth/authenticate", credentials("ann"), "").getString("token");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static String credentials(String user) {
    return "{\"name\":\"" + user + "\",\"password\":\"" + PASSWORD + "\"}";
  }

  @Test
  void aWriteIsNotedWithItsUserAndRevision() throws Exception {
    // "k" and "v" in base64.
    String put = "{\"key\":\"aw==\",\"value\":\"" + "dg==" + "\"}";
    int before = AUDIT.records().size();
    doors.byGrpc(KVGrpc.getPutMethod(), put, root);
    doors.byJson("/v3/kv/put", put, root);
    doors.byAddress("PUT", "/api/v1/keys/k", "v", root);
    List<AuditRecord> noted = since(before);
    assertEquals(3, noted.size(), noted::toString);
    for (AuditRecord record : noted) {
      assertEquals("root", record.user());
      assertEquals("", record.refusal());
      assertTrue(record.revision() > 1 && record.index() > 0, record::toString);
      assertTrue(record.origin().address().startsWith("127.0.0.1:"), record::toString);
      assertTrue(record.origin().timeMillis() > 0, record::toString);
      assertEquals("k", Key.of(record.keys().get(0).range().start()).toString());
    }
    assertEquals(
        List.of("KV/Put", "KV/Put", "KV/Txn"),
        noted.stream().map(record -> record.origin().call()).toList());
  }

  @Test
  void aRefusalIsNotedWithWhatWasAskedFor() throws Exception {
    String key = "{\"key\":\"aw==\"}";
    int before = AUDIT.records().size();
    assertEquals("no", doors.byGrpc(KVGrpc.getRangeMethod(), key, ann));
    assertEquals("no", doors.byJson("/v3/kv/range", key, ann));
    assertEquals("no", doors.byAddress("GET", "/api/v1/keys/k", "", ann));
    assertEquals("sign in", doors.byGrpc(KVGrpc.getRangeMethod(), key, ""));
    assertEquals(401, doors.status("/v3/kv/range", key, "unknown.1"));
    List<AuditRecord> noted = since(before);
    assertEquals(
        List.of("ann", "ann", "ann", "", ""), noted.stream().map(AuditRecord::user).toList());
    // Whoever reads by address is told the value's type too, which is a key of its own.
    assertEquals(
        List.of("KV/Range", "KV/Range", "KV/Txn", "KV/Range", "KV/Range"),
        noted.stream().map(record -> record.origin().call()).toList());
    noted.forEach(record -> assertFalse(record.refusal().isEmpty()));
    assertEquals("k", Key.of(noted.get(0).keys().get(0).range().start()).toString());
  }

  @Test
  void aRefusedWatchIsNoted() throws Exception {
    int before = AUDIT.records().size();
    String request = "{\"create_request\":{\"key\":\"aw==\"}}";
    assertEquals("no", doors.byGrpc(WatchGrpc.getWatchMethod(), request, ann));
    List<AuditRecord> noted = since(before);
    assertEquals("ann", noted.get(0).user(), noted::toString);
    assertEquals("etcdserver: permission denied", noted.get(0).refusal());
  }

  @Test
  void whoeverExceedsAQuotaIsNoted() throws Exception {
    // "t/", "t/k" and "t/a" in base64.
    String tenant = "{\"tenant\":{\"name\":\"t\",\"prefix\":\"dC8=\",\"owner\":\"t\",";
    String put = "{\"key\":\"dC9r\",\"value\":\"dg==\"}";
    doors.ask("/v3/auth/role/add", "{\"name\":\"t\"}", root);
    doors.ask("/v3/kv/put", "{\"key\":\"dC9h\"}", root);
    doors.ask("/v3/holdfast/tenant/set", tenant + "\"keys\":1}}", root);
    int before = AUDIT.records().size();
    int puts = 0;
    while (refusals(before).isEmpty() && puts < 1_000) {
      doors.byGrpc(KVGrpc.getPutMethod(), put, root);
      doors.byGrpc(KVGrpc.getDeleteRangeMethod(), put, root);
      puts++;
    }
    AuditRecord noted = refusals(before).get(0);
    assertEquals(EtcdError.QUOTA_OF_KEYS.text(), noted.refusal());
    assertEquals("root", noted.user());
    assertEquals("t/k", Key.of(noted.keys().get(0).range().start()).toString());

    doors.ask("/v3/holdfast/tenant/set", tenant + "\"requests_per_second\":1}}", root);
    int hurried = AUDIT.records().size();
    long start = System.nanoTime();
    ExecutorService clients = Executors.newCachedThreadPool();
    Callable<String> asking = () -> doors.byGrpc(KVGrpc.getPutMethod(), put, root);
    for (Future<String> answer : clients.invokeAll(Collections.nCopies(50, asking))) {
      answer.get();
    }
    clients.shutdown();
    long seconds = (System.nanoTime() - start) / 1_000_000_000;
    assertTrue(!refusals(hurried).isEmpty(), "nothing was noted");
    assertTrue(refusals(hurried).size() <= seconds + 2, refusals(hurried)::toString);
    doors.ask("/v3/holdfast/tenant/delete", "{\"name\":\"t\"}", root);
  }

  @Test
  void whoeverWatchesTooOftenIsNotedOnceASecond() throws Exception {
    // "w/" in base64.
    doors.ask("/v3/auth/role/add", "{\"name\":\"w\"}", root);
    doors.ask(
        "/v3/holdfast/tenant/set",
        "{\"tenant\":{\"name\":\"w\",\"prefix\":\"dy8=\",\"owner\":\"w\",\"requests_per_second\":1}}",
        root);
    int before = AUDIT.records().size();
    long start = System.nanoTime();
    for (int number = 0; number < 30; number++) {
      doors.byGrpc(WatchGrpc.getWatchMethod(), "{\"create_request\":{\"key\":\"dy8=\"}}", root);
    }
    long seconds = (System.nanoTime() - start) / 1_000_000_000;
    assertFalse(refusals(before).isEmpty(), "nothing was noted");
    assertTrue(refusals(before).size() <= seconds + 2, refusals(before)::toString);
    doors.ask("/v3/holdfast/tenant/delete", "{\"name\":\"w\"}", root);
  }

  @Test
  void aWriteWithoutRoomIsNoted() throws Exception {
    String alarm = "{\"alarm\":\"NOSPACE\",\"memberID\":1,\"action\":";
    doors.ask("/v3/maintenance/alarm", alarm + "\"ACTIVATE\"}", root);
    int before = AUDIT.records().size();
    doors.byGrpc(KVGrpc.getPutMethod(), "{\"key\":\"aw==\"}", root);
    doors.ask("/v3/maintenance/alarm", alarm + "\"DEACTIVATE\"}", root);
    List<AuditRecord> noted = refusals(before);
    assertEquals(
        List.of(EtcdError.NO_SPACE.text()), noted.stream().map(AuditRecord::refusal).toList());
    assertEquals("root", noted.get(0).user());
    assertEquals("k", Key.of(noted.get(0).keys().get(0).range().start()).toString());
  }

  private static List<AuditRecord> refusals(int before) {
    return since(before).stream().filter(record -> !record.refusal().isEmpty()).toList();
  }

  @Test
  void eachVersionInAHistorySaysWhoMadeIt() throws Exception {
    doors.byAddress("PUT", "/api/v1/keys/signed", "v", root);
    JsonObject page = doors.get("/api/v1/history/signed", root);
    assertEquals("root", page.getJsonArray("versions").getJsonObject(0).getString("by"));
  }

  /** It reads everything, and is in no log. */
  @Test
  void anOperatorsWorkIsNoted() throws Exception {
    int before = AUDIT.records().size();
    doors.byGrpc(MaintenanceGrpc.getHashMethod(), "{}", root);
    List<AuditRecord> noted = since(before);
    assertEquals("Maintenance/Hash", noted.get(0).origin().call());
    assertEquals("root", noted.get(0).user());
  }

  @Test
  void whoSignsInIsNotedWithTheAddress() throws Exception {
    int before = AUDIT.records().size();
    doors.ask("/v3/auth/authenticate", credentials("ann"), "");
    doors.status("/v3/auth/authenticate", credentials("nobody"), "");
    List<AuditRecord> noted = since(before);
    assertEquals(2, noted.size(), noted::toString);
    for (AuditRecord record : noted) {
      assertEquals("Auth/Authenticate", record.origin().call());
      assertTrue(record.origin().address().startsWith("127.0.0.1:"), record::toString);
    }
    assertEquals(List.of("ann"), noted.get(0).names());
    assertEquals("", noted.get(0).refusal());
    assertEquals(List.of("nobody"), noted.get(1).names());
    assertFalse(noted.get(1).refusal().isEmpty());
  }

  @Test
  void noPasswordAndNoTokenIsNoted() {
    String all = AUDIT.records().stream().map(Object::toString).collect(Collectors.joining());
    assertTrue(all.contains("ann"), all);
    for (String secret : List.of(PASSWORD, root, ann)) {
      assertFalse(all.contains(secret), all);
    }
  }

  private static List<AuditRecord> since(int before) {
    return AUDIT.records().subList(before, AUDIT.records().size());
  }
}
