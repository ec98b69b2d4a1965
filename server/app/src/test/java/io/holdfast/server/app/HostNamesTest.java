package io.holdfast.server.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.log.LogLevelPage;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.ops.HealthTotals;
import io.holdfast.server.reserved.CommandHeader;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.smallrye.common.net.HostName;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The host names under which a member serves HTTP. */
@Tag("unit")
@Timeout(120)
class HostNamesTest {
  private static final String PAGE = "page.example";
  private static final String ORIGIN = "Origin: http://" + PAGE;
  private static final String CONSOLE = "GET /console/";
  private static final String GATEWAY = "POST /v3/maintenance/status";
  private static final String WEB_SOCKET =
      "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
          + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";

  @TempDir static Path directory;
  private static Vertx vertx;
  private static LiveMember member;
  private static int defaults;

  @BeforeAll
  static void start() throws Exception {
    vertx = Vertx.vertx();
    member = LiveMember.start(directory.resolve("open"));
    defaults = serve(routes(Map.of()), member);
  }

  @AfterAll
  static void stop() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().join();
    member.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CONSOLE,
        "GET /api/v1/keys",
        "PUT /api/v1/keys/a",
        "GET /api/v1/config-server/shop/prod",
        "GET /health/../api/v1/keys",
        "GET /v3/%2e%2e/api/v1/keys"
      })
  void aForeignNameIsRefusedByDefault(String request) throws IOException {
    assertEquals(421, status(defaults, request, PAGE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost.page.example", "127.0.0.1.page.example", "notlocalhost"})
  void theRefusalNamesTheFlag(String host) throws IOException {
    try (Socket socket = send(defaults, CONSOLE, host + ":2379", "", "Connection: close")) {
      String response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(response.endsWith(" --host-whitelist=" + host + "\n"), response);
    }
  }

  @Test
  void theGatewayRefusesOnlyBrowsers() throws IOException {
    assertEquals(200, status(defaults, GATEWAY, PAGE));
    assertEquals(101, status(defaults, "GET /v3/watch", PAGE, WEB_SOCKET));
    assertEquals(421, status(defaults, GATEWAY, PAGE, ORIGIN));
    assertEquals(421, status(defaults, "GET /v3/watch", PAGE, WEB_SOCKET, ORIGIN));
    assertEquals(403, status(defaults, GATEWAY, "localhost", ORIGIN));
    assertEquals(403, status(defaults, "GET /v3/watch", "localhost", WEB_SOCKET, ORIGIN));
  }

  @Test
  void probesAndCommandsWorkUnderAnyName() throws IOException {
    for (String path : List.of("/health", "/livez", "/readyz/non_learner", "/version")) {
      assertEquals(200, status(defaults, "GET " + path, PAGE), path);
    }
    assertEquals(200, status(defaults, CONSOLE, PAGE, CommandHeader.NAME + ": true"));
  }

  @Test
  void ownNamesAndAddressesAreAccepted() throws IOException {
    RestRoutes routes =
        routes(
            Map.of(
                "advertise-client-urls", "http://client.example:2379",
                "initial-advertise-peer-urls", "http://peer.example:2380",
                "public-urls", "https://proxy.example/holdfast",
                "host-whitelist", "Service"));
    TlsOptions tls =
        TlsOptions.ofServer(
            new TestAuthority(directory, "ca").issue("server", "server", "*.certified.example"));
    routes.acceptNamesOf(TlsMaterial.load(tls, List.of("h2"), null));
    int port = serve(routes, member);
    for (String host :
        List.of(
            "LOCALHOST:2379",
            "store.localhost",
            "192.0.2.1",
            "[2001:db8::1]:2379",
            HostName.getQualifiedHostName(),
            "client.example.",
            "peer.example",
            "proxy.example",
            "service:80",
            "n1.certified.example")) {
      assertEquals(200, status(port, CONSOLE, host), host);
    }
    assertEquals(421, status(port, CONSOLE, PAGE));
  }

  @Test
  void authenticationLiftsTheCheckUntilGuestsHavePermissions() throws Exception {
    try (LiveMember secured = LiveMember.start(directory.resolve("secured"))) {
      int port = serve(routes(Map.of()), secured);
      post(port, "user/add", "{'name':'root','password':'secret'}");
      post(port, "user/grant", "{'user':'root','role':'root'}");
      post(port, "role/add", "{'name':'guest'}");
      post(port, "enable", "{}");
      assertEquals(200, status(port, CONSOLE, PAGE));

      secured.served().useCases().auth().disable(Caller.CLUSTER).toCompletableFuture().get();
      assertEquals(421, status(port, CONSOLE, PAGE));
      post(port, "role/grant", "{'name':'guest','perm':{'key':'YQ=='}}");
      post(port, "enable", "{}");
      assertEquals(421, status(port, CONSOLE, PAGE));
    }
  }

  private static RestRoutes routes(Map<String, String> flags) {
    return new RestRoutes(
        ServerOptionsReader.read(FlagValues.of(flags, Map.of())),
        new LogLevelPage(),
        new HealthTotals());
  }

  private static int serve(RestRoutes routes, LiveMember served) {
    Router router = Router.router(vertx);
    routes.addTo(router);
    routes.open(served.served());
    return vertx
        .createHttpServer()
        .requestHandler(router)
        .listen(0, InetAddress.getLoopbackAddress().getHostAddress())
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .actualPort();
  }

  private static void post(int port, String call, String json) throws IOException {
    String body = json.replace('\'', '"');
    assertEquals(200, statusOf(send(port, "POST /v3/auth/" + call, "localhost", body)), call);
  }

  /** Sends a request to the loopback address under a host name, and returns the status code. */
  static int status(int port, String request, String host, String... headers) throws IOException {
    return statusOf(send(port, request, host, request.startsWith("GET") ? "" : "{}", headers));
  }

  private static int statusOf(Socket socket) throws IOException {
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII))) {
      return Integer.parseInt(in.readLine().substring(9, 12));
    }
  }

  private static Socket send(int port, String request, String host, String body, String... headers)
      throws IOException {
    StringBuilder text = new StringBuilder(request + " HTTP/1.1\r\nHost: " + host + "\r\n");
    for (String header : headers) {
      text.append(header).append("\r\n");
    }
    text.append("Content-Length: ").append(body.length()).append("\r\n\r\n").append(body);
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.getOutputStream().write(text.toString().getBytes(US_ASCII));
    return socket;
  }
}
