package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.rest.http.AccessControl;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
@Timeout(60)
class AccessControlTest {
  private static final String NO_ORIGIN = "";
  private static Vertx vertx;
  private static int open;
  private static int guarded;

  @BeforeAll
  static void start() throws Exception {
    vertx = Vertx.vertx();
    open = listen(new AccessControl(Set.of("*"), Set.of("*"), Set.of()));
    guarded =
        listen(
            new AccessControl(
                Set.of("https://console.example:443", "http://good.example:8080"),
                Set.of("ok.example"),
                Set.of()));
  }

  private static int listen(AccessControl access) throws Exception {
    Router router = Router.router(vertx);
    router.route("/page").handler(call -> call.response().end("page"));
    new RestApi(1024).addTo(router);
    // Added last, and comes first all the same.
    access.addTo(router, host -> false);
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(router)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
    return server.actualPort();
  }

  @AfterAll
  static void stop() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void theStarLetsEveryPageCall() throws IOException {
    for (String origin : new String[] {NO_ORIGIN, "https://anywhere.example"}) {
      String answer = ask(open, "POST", "evil.example", origin);
      assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
      assertTrue(answer.contains("\r\nAccess-Control-Allow-Origin: *\r\n"), answer);
      assertTrue(
          answer.contains(
              "\r\nAccess-Control-Allow-Headers: accept, content-type, authorization\r\n"),
          answer);
      assertTrue(
          answer.contains("\r\nAccess-Control-Allow-Methods: POST, GET, OPTIONS, PUT, DELETE\r\n"),
          answer);
    }
  }

  @Test
  void browsersThatAskFirstAreAnsweredAtOnce() throws IOException {
    String answer = ask(open, "OPTIONS", "a", "https://anywhere.example");
    assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
    assertFalse(answer.endsWith("page"), answer);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://console.example",
        "https://console.example:443",
        "http://good.example:8080"
      })
  void pagesThatAreNamedMayCall(String origin) throws IOException {
    for (String method : new String[] {"GET", "OPTIONS"}) {
      String answer = ask(guarded, method, "ok.example", origin);
      assertTrue(answer.contains("Access-Control-Allow-Origin: " + origin + "\r\n"), answer);
      assertTrue(answer.contains("\r\nVary: Origin\r\n"), answer);
    }
  }

  @Test
  void namedOriginsMayUseTheWholeRestApi() throws Exception {
    HttpResponse<String> answer =
        browser(guarded).get("/page", "Origin", "https://console.example");
    assertLists(answer, "Access-Control-Allow-Methods", "GET", "PUT", "POST", "PATCH", "DELETE");
    assertLists(
        answer,
        "Access-Control-Allow-Headers",
        "if-match",
        "if-none-match",
        "last-event-id",
        "holdfast-override-schema",
        "holdfast-emergency");
    assertLists(
        answer,
        "Access-Control-Expose-Headers",
        "etag",
        "link",
        "holdfast-revision",
        "retry-after");
  }

  @Test
  void anOriginThatIsNamedBesideTheStarReachesTheStore() throws Exception {
    int port =
        listen(
            new AccessControl(Set.of("*", "https://console.example:443"), Set.of("*"), Set.of()));
    assertEquals(503, statusFor(port, "Origin", "https://console.example"));
    assertEquals(403, statusFor(port, "Origin", "https://evil.example"));
  }

  @Test
  void onlyAPublicUrlMakesAProxyTheMembersOwnOrigin() throws Exception {
    int port =
        listen(new AccessControl(Set.of("*"), Set.of("*"), Set.of("https://proxy.example:443")));
    assertEquals(503, statusFor(port, "Origin", "https://proxy.example"));
    assertEquals(403, statusFor(open, "Origin", "https://proxy.example"));
    assertEquals(403, statusFor(port, "Origin", "http://proxy.example"));
    assertEquals(403, statusFor(port, "Origin", "*"));
    assertEquals(
        403,
        statusFor(
            port,
            "Origin",
            "https://evil.example",
            "X-Forwarded-Host",
            "evil.example",
            "Forwarded",
            "host=evil.example;proto=https"));
  }

  private static HttpProbe browser(int port) throws IOException {
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    return new HttpProbe(new InetSocketAddress(loopback, port));
  }

  /** 503 for a request that is let through, since there is no store. */
  private static int statusFor(int port, String... headers) throws Exception {
    int status = browser(port).get("/api/v1/keys", headers).statusCode();
    assertEquals(status, browser(port).post("/v3/kv/range", "{}", headers).statusCode());
    return status;
  }

  private static void assertLists(HttpResponse<String> answer, String header, String... items) {
    List<String> listed = List.of(answer.headers().firstValue(header).orElse("").split(", ", -1));
    assertTrue(listed.containsAll(List.of(items)), header + ": " + listed);
  }

  @ParameterizedTest
  @CsvSource({"https://console.example, 503", "https://evil.example, 403"})
  void onlyNamedPagesReachTheStore(String origin, int status) throws Exception {
    HttpProbe browser = browser(guarded);
    // There is no store yet: who may ask is told so.
    assertEquals(
        status, browser.post("/v3/kv/range", "{}", "Origin", origin).statusCode(), "as JSON");
    assertEquals(status, browser.get("/api/v1/keys", "Origin", origin).statusCode(), "plain");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        NO_ORIGIN,
        "http://console.example",
        "https://console.example:444",
        "http://good.example",
        "null",
        "https://console.example.evil.example",
        "::"
      })
  void othersAreNotGivenTheRight(String origin) throws IOException {
    String answer = ask(guarded, "GET", "ok.example", origin);
    assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
    assertFalse(answer.contains("Access-Control-Allow"), answer);
  }

  @ParameterizedTest
  @CsvSource({
    "ok.example, 200",
    "ok.example:99, 200",
    "127.0.0.1:2379, 200",
    "OK.example, 200",
    "localhost, 200",
    "evil.example, 421",
    "ok.example.evil.example, 421"
  })
  void onlyKnownHostsAreServed(String host, int status) throws IOException {
    String answer = ask(guarded, "GET", host, NO_ORIGIN);
    assertEquals(status, Integer.parseInt(answer.substring(9, 12)), answer);
    assertEquals(status == 200, answer.endsWith("page"), answer);
    assertEquals(status == 421, answer.contains("--host-whitelist"), answer);
  }

  @Test
  void aSecondHostIsRefused() throws IOException {
    String answer = ask(guarded, "GET", "ok.example\r\nHost: evil.example", NO_ORIGIN);
    assertTrue(answer.startsWith("HTTP/1.1 400 "), answer);
    assertTrue(answer.endsWith("\r\n\r\n400 Bad Request\n"), answer);
  }

  private static String ask(int port, String method, String host, String origin)
      throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(20_000);
      String request =
          method
              + " /page HTTP/1.1\r\nHost: "
              + host
              + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin)
              + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
