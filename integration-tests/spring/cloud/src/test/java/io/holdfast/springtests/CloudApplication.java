package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import reactor.core.scheduler.Schedulers;

/** Runs web applications, and a backend that echoes each path and also acts as a Eureka server. */
abstract class CloudApplication extends WithVerdicts {
  static final String GATEWAY = "spring.cloud.gateway.server.";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The last registration; empty after a cancellation. */
  volatile String registration = "";

  String backendUrl;
  private HttpServer backend;

  @BeforeEach
  void startBackend() throws IOException {
    backend =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free(1).get(0)), 0);
    backend.createContext(
        "/",
        exchange -> {
          byte[] path = exchange.getRequestURI().getPath().getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("X-Backend", "echo");
          exchange.sendResponseHeaders(200, path.length);
          exchange.getResponseBody().write(path);
          exchange.close();
        });
    backend.createContext("/eureka", this::register);
    backend.start();
    backendUrl = "http://127.0.0.1:" + backend.getAddress().getPort();
    settings.put("server.address", "127.0.0.1");

    settings.put("server.shutdown", "immediate");
    settings.put("spring.cloud.config.enabled", false);
    settings.put("spring.cloud.function.enabled", false);
    settings.put("spring.cloud.inetutils.ignored-interfaces", ".*");
    // Within this build, the class path has gRPC without the transport that this filter needs.
    settings.put(GATEWAY + "webflux.filter.json-to-grpc.enabled", false);
    settings.put("eureka.client.enabled", false);
    settings.put("eureka.client.service-url.defaultZone", backendUrl + "/eureka");
    settings.put("management.endpoints.web.exposure.include", "health,refresh");
    settings.put("management.endpoint.health.show-details", "always");
  }

  private void register(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    if (method.equals("POST") || method.equals("DELETE")) {
      registration = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    }
    exchange.sendResponseHeaders(method.equals("POST") ? 204 : 200, -1);
    exchange.close();
  }

  @AfterEach
  void stopBackend() {
    stopApplications();
    backend.stop(0);
  }

  void stopApplications() {
    stop();
    // Reactor's shared threads keep the class loader of the Tomcat that has started them.
    Schedulers.shutdownNow();
  }

  /** Selects {@code webflux}, {@code webmvc} or {@code none}. */
  void useGateway(String kind) {
    settings.put("server.port", Ports.free(1).get(0));
    settings.put(
        "spring.main.web-application-type", kind.equals("webflux") ? "reactive" : "servlet");
    settings.put(GATEWAY + "webflux.enabled", kind.equals("webflux"));
    settings.put(GATEWAY + "webmvc.enabled", kind.equals("webmvc"));
    // Some of the auto-configurations of Gateway on MVC ignore that property.
    settings.put(
        "spring.autoconfigure.exclude",
        ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(
                type ->
                    type.contains(".gateway.")
                        && (kind.equals("none") || type.contains(".mvc.") != kind.equals("webmvc")))
            .collect(Collectors.joining(",")));
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + property("local.server.port") + path))
        .timeout(TIMEOUT);
  }

  static HttpResponse<String> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  String get(String path) {
    return send(request(path)).body();
  }

  void refresh() {
    HttpResponse<String> response =
        send(request("/actuator/refresh").POST(HttpRequest.BodyPublishers.noBody()));
    assertEquals(200, response.statusCode(), response.body());
  }

  boolean isCurrent() {
    return get("/actuator/health/holdfast").contains("current, ");
  }

  void assertCurrent() {
    assertTrue(isCurrent(), () -> get("/actuator/health/holdfast"));
  }
}
