package io.holdfast.server.rest;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.ops.HealthTotals;
import io.holdfast.server.rest.http.ApiGate;
import io.holdfast.server.rest.http.PlainText;
import io.holdfast.server.rest.http.ServedMember;
import io.quarkus.vertx.http.runtime.security.QuarkusHttpUser;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * The HTTP side of the client port. Its routes can be set up before the member runs; until {@link
 * #open} they answer that it is starting.
 */
public final class RestApi {
  private static final int HEADER_BYTES_MAX = 32 * 1024;
  private static final MemoryBudget UNLIMITED = MemoryBudget.unlimited();

  /** The route order right after Quarkus Security. Quarkus REST adds its own route there later. */
  private static final int AFTER_AUTHENTICATION = -199;

  private final JsonGateway gateway;
  private final HealthEndpoints health;
  private final DebugVariables variables;
  private final ApiGate restApi;
  private volatile Open open;

  private record Open(ServedMember member, HealthEndpoints.Sources sources) {}

  /**
   * @param requestBytesMax the largest request in its binary form
   */
  public RestApi(int requestBytesMax) {
    this(requestBytesMax, new HealthTotals());
  }

  /**
   * @param answers where those of {@code /health} are counted
   */
  public RestApi(int requestBytesMax, HealthTotals answers) {
    gateway =
        new JsonGateway(() -> member().map(ServedMember::channel), this::memory, requestBytesMax);
    restApi = new ApiGate(this::member, requestBytesMax);
    health = new HealthEndpoints(() -> Optional.ofNullable(open).map(Open::sources), answers);
    variables =
        new DebugVariables(
            () -> Optional.ofNullable(open).map(known -> known.sources().maintenance()));
  }

  /**
   * Settings of the HTTP server. WebSockets: a frame may hold the largest request, and pages may
   * offer a token as a protocol. Headers and addresses may be as long as the client port lets them
   * be. HTTP/2 is the client port's business; here it could only come in by an upgrade.
   */
  public static void configure(HttpServerOptions options, int requestBytesMax) {
    int bytes = JsonGateway.bodyBytesMax(requestBytesMax);
    options
        .setHttp2ClearTextEnabled(false)
        .setMaxHeaderSize(HEADER_BYTES_MAX)
        .setMaxInitialLineLength(HEADER_BYTES_MAX)
        .setMaxWebSocketFrameSize(bytes)
        .setMaxWebSocketMessageSize(bytes)
        .addWebSocketSubProtocol(JsonGateway.BEARER);
  }

  public void addTo(Router router) {
    addWithoutGatewayTo(router);
    gateway.addTo(router);
  }

  /** What etcd serves to probes beside its metrics. */
  public void addChecksTo(Router router) {
    health.addChecksTo(router);
  }

  /** The health endpoints and the REST API, but not the JSON gateway. */
  public void addWithoutGatewayTo(Router router) {
    health.addTo(router);
    variables.addTo(router);
    restApi.addTo(router);
    // The router rejects a malformed host before any route.
    router.route().order(Integer.MIN_VALUE + 1).handler(this::checkEscapes);
    router.route().order(AFTER_AUTHENTICATION).handler(RestApi::dropFailureHandler);
    router.route().order(Integer.MIN_VALUE).failureHandler(this::failed);
    router.errorHandler(400, call -> malformed(call));
    router.errorHandler(404, call -> PlainText.send(call.request(), 404, "404 page not found\n"));
  }

  /** Comes before Quarkus Security, which answers a malformed escape with a 500. */
  private void checkEscapes(RoutingContext call) {
    try {
      call.normalizedPath();
    } catch (IllegalArgumentException invalid) {
      malformed(call);
      return;
    }
    call.next();
  }

  /**
   * Removes Quarkus' handler of failed authentication, which no route uses. If Quarkus REST finds
   * it, it builds a matcher of all resources for the request, only to name its path in metrics.
   */
  private static void dropFailureHandler(RoutingContext call) {
    call.remove(QuarkusHttpUser.AUTH_FAILURE_HANDLER);
    call.next();
  }

  private void failed(RoutingContext call) {
    if (call.statusCode() == 400) {
      malformed(call);
    } else {
      call.next();
    }
  }

  private void malformed(RoutingContext call) {
    if (!restApi.answerMalformed(call)) {
      PlainText.send(call.request(), 400, "400 Bad Request\n");
    }
  }

  /** The budget of the member, once it runs. */
  public MemoryBudget memory() {
    Open running = open;
    return running == null ? UNLIMITED : running.member().memory();
  }

  private Optional<ServedMember> member() {
    return Optional.ofNullable(open).map(Open::member);
  }

  /** The member serves from now on. */
  public void open(ServedMember member) {
    ClientApi.UseCases useCases = member.useCases();
    restApi.forgetShortcuts();
    open =
        new Open(
            member,
            new HealthEndpoints.Sources(
                useCases.keyValues().as(Caller.CLUSTER),
                useCases.maintenance(),
                useCases.health()));
  }
}
