package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.audit.AuditRecord;
import io.holdfast.server.audit.AuditRecord.Deed;
import io.holdfast.server.audit.AuditRecord.Touched;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.mvcc.KeyRange;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit as the API for people tells it, out of a real file. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class AuditResourceTest {
  private static final String LONG_AGO = "2020-02-02T10:00:00Z";

  @TempDir static Path directory;
  private static AuditLog audit;
  private static LiveMember member;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    LogRotation rotation = new LogRotation(1 << 20, 0, Duration.ZERO, false, false);
    audit = AuditLog.open(directory.resolve("audit.log"), rotation);
    audit.note(
        new AuditRecord(
            new Origin("10.0.0.5:51234", "KV/Txn", Instant.parse(LONG_AGO).toEpochMilli()),
            "ann",
            false,
            List.of(
                new Touched(KeyRange.single(new byte[] {(byte) 0xff}), Deed.NOTHING, 1),
                new Touched(KeyRange.prefix("old/"), Deed.NOTHING, 0)),
            List.of(),
            0,
            0,
            "etcdserver: permission denied"));
    member = LiveMember.start(directory.resolve("member"), audit);
    http = new Probe(member);
    for (String key : List.of("a%26b/1", "other", "a%26b/2", "a%26b/3")) {
      http.put("/api/v1/keys/" + key, "a secret value");
    }
    http.send("DELETE", "/api/v1/keys/other", "");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
    audit.close();
  }

  @Test
  void aKeyHasItsWritesInOrderWithoutValues() throws Exception {
    JsonArray records = http.json("/api/v1/audit?key=other").getJsonArray("records");
    assertEquals(List.of(3L, 6L), revisions(records));
    assertEquals(new JsonObject().put("deed", "put").put("key", "other"), firstKey(records, 0));
    assertEquals("deleted", firstKey(records, 1).getString("deed"));
    assertTrue(records.getJsonObject(0).getString("address").startsWith("127.0.0.1:"));
    assertTrue(!records.encode().contains("secret"), records::encode);
  }

  @Test
  void pagesKeepTheFilterAndEnd() throws Exception {
    List<Long> revisions = new ArrayList<>();
    String address = "/api/v1/audit?prefix=a%26b/&since=1h&limit=1";
    for (int pages = 1; address != null; pages++) {
      assertTrue(pages <= 5, "the pages do not end");
      JsonObject page = http.json(address);
      revisions.addAll(revisions(page.getJsonArray("records")));
      address = page.getString("next");
      assertTrue(address == null || address.matches(".*since=20[^&]*Z&.*"), address);
    }
    assertEquals(List.of(2L, 4L, 5L), revisions);
  }

  @Test
  void aRefusalTellsWhoAskedForWhat() throws Exception {
    JsonArray expected =
        new JsonArray(
            """
            [{"at":"2020-02-02T10:00:00Z","call":"KV/Txn","by":"ann","address":"10.0.0.5:51234",
              "keys":[{"deed":"asked","keyBase64":"/w=="},
                      {"deed":"asked","from":"old/","to":"old0","count":0}],
              "names":[],"refused":"etcdserver: permission denied"}]
            """);
    for (String query :
        List.of("refused&since=" + LONG_AGO, "by=ann&since=2020-02-02T11:00:00+01:00")) {
      assertEquals(expected, http.json("/api/v1/audit?" + query).getJsonArray("records"), query);
    }
    assertEquals(new JsonArray(), http.json("/api/v1/audit?refused").getJsonArray("records"));
  }

  @Test
  void aTimeThatIsNoneIsRefusedByName() throws Exception {
    HttpResponse<byte[]> answer = http.get("/api/v1/audit?since=yesterday");
    assertEquals(400, answer.statusCode());
    assertTrue(
        Probe.text(answer).contains("The parameter since must be a duration"), Probe.text(answer));
  }

  @Test
  void aMemberWithoutAnAuditNamesTheFlag() throws Exception {
    try (LiveMember plain = LiveMember.start(directory.resolve("plain"))) {
      HttpResponse<byte[]> answer = new Probe(plain).get("/api/v1/audit");
      assertEquals(409, answer.statusCode());
      assertTrue(Probe.text(answer).contains("--audit-log"), Probe.text(answer));
    }
  }

  private static JsonObject firstKey(JsonArray records, int position) {
    return records.getJsonObject(position).getJsonArray("keys").getJsonObject(0);
  }

  private static List<Long> revisions(JsonArray records) {
    return records.stream()
        .map(record -> ((JsonObject) record).getLong("revision"))
        .filter(Objects::nonNull)
        .toList();
  }
}
