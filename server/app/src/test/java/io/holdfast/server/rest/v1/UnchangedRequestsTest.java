package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys, parameters and content types that Quarkus REST would change on their way to a resource. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class UnchangedRequestsTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    http = new Probe(member);
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @ParameterizedTest
  @CsvSource({
    "1//b,1//b",
    "2/../b,2/../b",
    "3/./,3/./",
    "4;b=c,4;b=c",
    "5%2Fb,5/b",
    "6%252F,6%2F",
    "7+b,7+b",
    "=8,=8",
    "/9,/9",
    ".,."
  })
  void aKeyMeansTheSameInThePathAndInTheQuery(String written, String key) throws Exception {
    assertEquals(201, http.put("/api/v1/keys/" + written, "v").statusCode());
    assertEquals(key, http.json("/api/v1/history/" + written).getString("key"));
    JsonObject page = http.json("/api/v1/keys?prefix=" + written.replace("+", "%2B"));
    assertEquals(key, page.getString("prefix"));
    assertEquals(key, page.getJsonArray("keys").getJsonObject(0).getString("key"));
  }

  @Test
  void whatGeneratedClientsSendForAnAbsentValueCountsAsAbsent() throws Exception {
    http.put("/api/v1/keys/wildcard", "v", "Content-Type", "*/*");
    assertEquals(
        "text/plain; charset=utf-8",
        Probe.header(http.get("/api/v1/keys/wildcard"), "Content-Type"));
    assertEquals(200, http.get("/api/v1/folders?after=").statusCode());
    assertEquals(200, http.get("/api/v1/search?text=v&after=").statusCode());
  }

  @Test
  void aBodyThatIsRejectedBeforeItIsSentEndsTheConnection() throws Exception {
    try (Socket socket = new Socket(member.address().getAddress(), member.address().getPort())) {
      socket.setSoTimeout(20_000);
      String head =
          "PUT /api/v1/keys/large HTTP/1.1\r\nHost: localhost\r\nContent-Length: 12000000\r\nExpect: 100-continue\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 413") && response.endsWith("}"), response);
    }
  }

  @Test
  void anEmptyValueIsNotAnAbsentOne() throws Exception {
    http.put("/api/v1/keys/empty", "v");
    assertEquals(200, http.get("/api/v1/changes?prefix=").statusCode());
    assertEquals(400, http.get("/api/v1/keys/empty?revision=").statusCode());
    assertEquals(400, http.put("/api/v1/keys/empty?lease=", "w").statusCode());
    assertEquals(400, http.put("/api/v1/keys/empty", "w", "If-Match", "").statusCode());
    JsonObject page = http.json("/api/v1/keys?prefix=empty&values");
    assertEquals("v", page.getJsonArray("keys").getJsonObject(0).getString("value"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"text/*", "TEXT/Html; Charset=UTF-8", "application/json", "a/b;charset=none"})
  void aContentTypeIsReturnedAsItWasStored(String type) throws Exception {
    http.put("/api/v1/keys/typed", "12", "Content-Type", type);
    assertEquals(type, Probe.header(http.get("/api/v1/keys/typed"), "Content-Type"));
    HttpResponse<byte[]> head = http.send("HEAD", "/api/v1/keys/typed", "");
    assertEquals(type, Probe.header(head, "Content-Type"));
    assertEquals("2", Probe.header(head, "Content-Length"));
  }

  @Test
  void aVeryLargeBodyIsRejectedWithAReason() throws Exception {
    try (Socket socket = new Socket(member.address().getAddress(), member.address().getPort())) {
      String head =
          "PUT /api/v1/keys/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 30000000\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      socket.shutdownOutput();
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(
          response.startsWith("HTTP/1.1 413") && response.contains("--max-request-bytes"),
          response);
    }
  }
}
