package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the headers and the first line of requests ask for, or get wrong. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class RawRequestsTest {
  private static final String RANGE = "{\"key\":\"YQ==\"}";

  @TempDir static Path directory;
  private static LiveMember member;
  private static HttpProbe http;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    http = new HttpProbe(member.address());
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  /** A connection on which bytes are sent as they are. */
  private static final class Raw implements AutoCloseable {
    private final Socket socket = new Socket();

    Raw(String request) throws IOException {
      socket.connect(member.address());
      socket.setSoTimeout(60_000);
      send(request);
    }

    void send(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** What comes up to {@code end}. */
    String upTo(String end) throws IOException {
      StringBuilder read = new StringBuilder();
      while (read.indexOf(end) < 0) {
        int b = socket.getInputStream().read();
        assertTrue(b >= 0, "the connection ended after: " + read);
        read.append((char) b);
      }
      return read.toString();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static String answer(String request, String end) throws IOException {
    try (Raw raw = new Raw(request)) {
      return raw.upTo(end);
    }
  }

  @Test
  void aTimeoutEndsACallThatWaits() throws Exception {
    http.post("/v3/lock/lock", "{\"name\":\"dGltZQ==\"}");
    HttpResponse<String> late =
        http.post("/v3/lock/lock", "{\"name\":\"dGltZQ==\"}", "Grpc-Timeout", "200m");
    assertEquals(504, late.statusCode());
    assertEquals(
        new JsonObject()
            .put("error", "context deadline exceeded")
            .put("code", 4)
            .put("message", "context deadline exceeded"),
        new JsonObject(late.body()));
    for (String enough : new String[] {"1H", "1M", "60S", "60000000u", "60000000000n", "0S"}) {
      assertEquals(200, http.post("/v3/kv/range", RANGE, "Grpc-Timeout", enough).statusCode());
    }
    for (String unreadable : new String[] {"5", "S", "-1S", "5s", "1.5S"}) {
      HttpResponse<String> refused = http.post("/v3/kv/range", RANGE, "Grpc-Timeout", unreadable);
      assertEquals(400, refused.statusCode(), unreadable);
      assertEquals(3, new JsonObject(refused.body()).getInteger("code"));
    }
  }

  @Test
  void metadataCannotSayWhatGrpcSaysItself() throws Exception {
    assertEquals(
        200, http.post("/v3/kv/range", RANGE, "Grpc-Metadata-Grpc-Timeout", "1n").statusCode());
  }

  @Test
  void aClientThatAsksBeforeItSendsIsToldToGoOn() throws Exception {
    for (String line : new String[] {"POST /v3/kv/range", "PUT /api/v1/keys/asked"}) {
      String header = "\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: ";
      try (Raw raw = new Raw(line + " HTTP/1.1" + header + RANGE.length() + "\r\n\r\n")) {
        assertEquals("HTTP/1.1 100 Continue\r\n\r\n", raw.upTo("\r\n\r\n"));
        raw.send(RANGE);
        assertTrue(raw.upTo("\r\n").startsWith("HTTP/1.1 20"));
      }
    }
    String refused =
        "PUT /api/v1/keys/asked HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n";
    assertTrue(
        answer(refused + "Content-Length: 999999999\r\n\r\n", "\r\n").startsWith("HTTP/1.1 413"));
  }

  @Test
  void whatIsNowhereIsToldInTheWordsOfThePlace() throws Exception {
    for (String path : new String[] {"/v3/kv/unknown", "/v3beta/unknown"}) {
      HttpResponse<String> unknown = http.post(path, "{}");
      assertEquals(404, unknown.statusCode());
      assertEquals(
          new JsonObject().put("error", "Not Found").put("code", 5).put("message", "Not Found"),
          new JsonObject(unknown.body()));
    }
    HttpResponse<String> page = http.get("/unknown");
    assertEquals(404, page.statusCode());
    assertEquals("404 page not found\n", page.body());
  }

  @Test
  void aHostThatIsNoneIsRefusedEverywhere() throws Exception {
    for (String host : new String[] {"", "Host: a b\r\n", "Host: [::1\r\n"}) {
      String page = answer("GET /version HTTP/1.1\r\n" + host + "\r\n", "400 Bad Request\n");
      assertTrue(page.startsWith("HTTP/1.1 400"), page);
      String problem = answer("GET /api/v1/keys HTTP/1.1\r\n" + host + "\r\n", "}");
      assertTrue(problem.contains("urn:holdfast:problem:invalid-host"), problem);
    }
    assertTrue(answer("GET /version HTTP/1.0\r\n\r\n", "}").startsWith("HTTP/1.0 200"));
  }

  @Test
  void anAddressMayNameItsHost() throws Exception {
    String request =
        "GET http://localhost/api/v1/keys?prefix=none HTTP/1.1\r\nHost: localhost\r\n\r\n";
    assertTrue(answer(request, "}").startsWith("HTTP/1.1 200"));
  }

  @Test
  void longKeysAndHeadersFit() throws Exception {
    String key = "/api/v1/keys/" + "%C3%BC".repeat(3_000);
    assertEquals(404, http.get(key).statusCode());
    assertEquals(200, http.get("/version", "X", "x".repeat(30_000)).statusCode());
  }

  @Test
  void anUpgradeToHttp2IsPassedOver() throws Exception {
    String answer =
        answer(
            "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade, HTTP2-Settings\r\n"
                + "Upgrade: h2c\r\nHTTP2-Settings: AAMAAABkAARAAAAAAAIAAAAA\r\n\r\n",
            "\r\n");
    assertFalse(answer.contains("101"), answer);
    assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
  }
}
