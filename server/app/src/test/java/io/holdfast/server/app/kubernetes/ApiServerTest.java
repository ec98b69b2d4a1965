package io.holdfast.server.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TestServers;
import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.OpenIdTokens;
import io.holdfast.server.token.TestIssuer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class ApiServerTest {
  @TempDir Path directory;

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private volatile String body = "{\"spec\":{\"replicas\":5},\"status\":{\"replicas\":3}}";
  private TestAuthority authority;
  private HttpsServer api;
  private ScaleReader reader;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws Exception {
    authority = new TestAuthority(directory, "kubernetes");
    trust(authority);
    Files.writeString(directory.resolve("namespace"), "shop");
    Files.writeString(directory.resolve("token"), "first-token\n");
    api = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.setHttpsConfigurator(
        new HttpsConfigurator(TestServers.presenting(authority.issue("api", "api", "127.0.0.1"))));
    api.createContext(
        "/",
        call -> {
          requests.add(
              call.getRequestURI() + " " + call.getRequestHeaders().getFirst("Authorization"));
          call.sendResponseHeaders(status, 0);
          call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          call.close();
        });
    api.start();
    String port = Integer.toString(api.getAddress().getPort());
    environment = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", port);
    reader = new ScaleReader(directory, environment);
  }

  @AfterEach
  void stop() {
    api.stop(0);
  }

  @Test
  void itReadsTheDesiredReplicasWithTheCurrentToken() throws IOException {
    assertEquals(5, reader.replicas("db"));
    Files.writeString(directory.resolve("token"), "second-token");
    reader.replicas("db");
    String path = "/apis/apps/v1/namespaces/shop/statefulsets/db/scale";
    assertEquals(List.of(path + " Bearer first-token", path + " Bearer second-token"), requests);
  }

  @Test
  void anOmittedFieldAndADeletedStatefulSetAreZero() throws IOException {
    body = "{\"spec\":{}}";
    assertEquals(0, reader.replicas("db"));
    status = 404;
    assertEquals(0, reader.replicas("db"));
  }

  @Test
  void noFailureIsMistakenForZero() throws IOException {
    for (String invalid : List.of("{}", "<html>", "")) {
      body = invalid;
      assertFails("cannot read the replicas of StatefulSet db");
    }
    status = 403;
    assertFails("HTTP status 403");
    Files.writeString(directory.resolve("token"), "first-token\nand more");
    assertFails("token is missing, unreadable or invalid");
    reader = new ScaleReader(directory, Map.of());
    assertFails("KUBERNETES_SERVICE_HOST");
  }

  @Test
  void theTokenGoesOnlyToAServerThatTheCurrentCaVerifies() throws IOException {
    trust(new TestAuthority(directory, "other"));
    assertFails("cannot read the replicas");
    assertEquals(List.of(), requests);
    trust(authority);
    assertEquals(5, reader.replicas("db"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://kubernetes.default.svc.cluster.local", ""})
  void theIssuerComesFromTheOwnTokenAndItsKeysFromTheApiServer(String given) throws Exception {
    String name = "https://127.0.0.1:" + api.getAddress().getPort() + "/talos";
    String configured = given.isEmpty() ? name : given;
    try (TestIssuer signer = new TestIssuer()) {
      String own = signer.token("member", List.of(), claims -> claims.setIssuer(name));
      Files.writeString(directory.resolve("token"), own);
      try (InputStream keys = signer.address().resolve("/keys").toURL().openStream()) {
        body = new String(keys.readAllBytes(), StandardCharsets.UTF_8);
      }
      List<OpenIdOptions> issuers =
          new ClusterIssuer(directory, environment)
              .resolve(List.of(signer.options(), issuer(configured)));
      assertEquals(signer.options(), issuers.get(0));
      assertEquals(name, issuers.get(1).issuer().toString());
      assertEquals(
          configured.equals(name), issuers.get(1).keySource().orElseThrow().discoveryAllowed());
      OpenIdTokens tokens = OpenIdTokens.open(issuers.get(1), System::nanoTime);
      tokens.settled().get(2, TimeUnit.MINUTES);
      String shop = signer.token("shop", List.of(), claims -> claims.setIssuer(name));
      assertTrue(tokens.isTokenOf("k8s:shop", shop, System.currentTimeMillis()));
      assertFalse(tokens.isTokenOf("k8s:shop", signer.token("shop"), System.currentTimeMillis()));
      assertEquals(List.of("/openid/v1/jwks Bearer " + own), requests);
    }
  }

  @Test
  void anIssuerThatIsConfiguredByNameIsAskedIfTheApiServerFails() throws Exception {
    try (TestIssuer signer = new TestIssuer()) {
      OpenIdOptions options =
          signer
              .options()
              .servedBy(
                  signer.address(),
                  () -> {
                    throw new IOException("no egress");
                  });
      OpenIdTokens tokens = OpenIdTokens.open(options, System::nanoTime);
      tokens.settled().get(2, TimeUnit.MINUTES);
      assertTrue(tokens.isTokenOf("shop", signer.token("shop"), System.currentTimeMillis()));
    }
  }

  private static OpenIdOptions issuer(String url) {
    return new OpenIdOptions(
        URI.create(url),
        "holdfast",
        "sub",
        "k8s:",
        "groups",
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        true);
  }

  private void assertFails(String reason) {
    String message = assertThrows(IOException.class, () -> reader.replicas("db")).getMessage();
    assertTrue(message.contains(reason), message);
    assertFalse(message.contains("first-token"), message);
  }

  private void trust(TestAuthority trusted) throws IOException {
    Files.copy(
        trusted.authorityFile(), directory.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
  }
}
