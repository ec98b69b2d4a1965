package io.holdfast.server.rest.http;

import io.grpc.Status;
import io.holdfast.server.memory.MemoryBudget;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The route in front of Quarkus REST. It gives each request its {@link Exchange}, and rejects those
 * that no resource may see: with a malformed URL or host, or from a foreign origin.
 */
public final class ApiGate {
  public static final String ROOT = "/api/v1";
  private static final int STREAMS_MAX = 1000;

  private final Supplier<Optional<ServedMember>> member;
  private final int requestBytesMax;
  private final AtomicLong pageBytes = new AtomicLong();
  private final TurnQueue turns = new TurnQueue();
  private final Shortcuts shortcuts = new Shortcuts();
  private final StreamLimit streams = new StreamLimit(STREAMS_MAX);

  /**
   * Creates the route handler, which responds with 503 until the member runs.
   *
   * @param requestBytesMax the largest request body
   */
  public ApiGate(Supplier<Optional<ServedMember>> member, int requestBytesMax) {
    this.member = member;
    this.requestBytesMax = requestBytesMax;
  }

  /** Call it before another member is served, because a shortcut belongs to one member. */
  public void forgetShortcuts() {
    shortcuts.clear();
  }

  public void addTo(Router router) {
    router.route(ROOT + "/*").handler(routing -> admit(routing, () -> shortcuts.route(routing)));
  }

  /**
   * Responds to a request that the router rejected as malformed.
   *
   * @return false if it was not for this API
   */
  public boolean answerMalformed(RoutingContext routing) {
    boolean ours = routing.request().uri().startsWith(ROOT + "/");
    if (ours) {
      admit(
          routing,
          () -> {
            throw Problem.badRequest("invalid-host", "The request has more than one Host header.");
          });
    }
    return ours;
  }

  private void admit(RoutingContext routing, Runnable next) {
    HttpServerRequest request = routing.request();
    Optional<ServedMember> running = member.get();
    Exchange exchange =
        new Exchange(
            routing,
            running.orElseGet(() -> new ServedMember(null, null, MemoryBudget.unlimited(), false)),
            pageBytes,
            streams,
            turns,
            shortcuts,
            requestBytesMax);
    try {
      checkHost(request);
      checkOrigin(request);
      exchange.setAddress(Address.of(request.uri()));
      if (running.isEmpty()) {
        throw Problem.of(Status.UNAVAILABLE.withDescription("the member is starting"), false);
      }
      next.run();
    } catch (Problem rejection) {
      exchange.reject(rejection);
    }
  }

  private static void checkHost(HttpServerRequest request) {
    if (request.authority() == null && request.version() != HttpVersion.HTTP_1_0) {
      throw Problem.badRequest("invalid-host", "The Host header is missing or malformed.");
    }
  }

  /**
   * Rejects a cross-origin request: a page of another origin must not act with its visitor's
   * permissions.
   */
  private static void checkOrigin(HttpServerRequest request) {
    if (AccessControl.isOfAnotherOrigin(request)) {
      throw new Problem(
          403,
          "foreign-origin",
          "Cross-origin request rejected",
          "If you trust the origin "
              + request.getHeader(HttpHeaders.ORIGIN)
              + ", add it to --cors. If it is a reverse proxy for this member, add it to"
              + " --public-urls.");
    }
  }
}
