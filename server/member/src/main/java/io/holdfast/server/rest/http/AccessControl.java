package io.holdfast.server.rest.http;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which pages may call the HTTP side of the client port from browsers, and under which names it may
 * be called: {@code --cors} and {@code --host-whitelist}. Comes before every other route.
 *
 * @param origins such as {@code https://console.example}; one star for all
 * @param hosts the names in the member's URLs and in {@code --host-whitelist}; one star for all
 * @param publicOrigins the member's own origins behind a reverse proxy: {@code --public-urls}
 */
public record AccessControl(Set<String> origins, Set<String> hosts, Set<String> publicOrigins) {
  private static final String ALL = "*";
  private static final Pattern WITHOUT_PORT =
      Pattern.compile("(https?)://(?:\\[[^\\]]+]|[^\\[\\]:/?#@]+)");
  private static final int FIRST = Integer.MIN_VALUE;
  private static final int STATUS_MISDIRECTED = 421;
  private static final String ETCD_METHODS = "POST, GET, OPTIONS, PUT, DELETE";
  private static final String ETCD_HEADERS = "accept, content-type, authorization";
  private static final String REQUEST_HEADERS =
      ETCD_HEADERS
          + ", if-match, if-none-match, last-event-id, grpc-timeout,"
          + " holdfast-override-schema, holdfast-emergency, holdfast-message";
  private static final String RESPONSE_HEADERS =
      "accept-patch, allow, etag, link, retry-after, www-authenticate, holdfast-create-revision,"
          + " holdfast-ignored-fields, holdfast-lease, holdfast-mod-revision, holdfast-revision,"
          + " holdfast-version, holdfast-note";

  public AccessControl {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
    publicOrigins = Set.copyOf(publicOrigins);
  }

  /**
   * Adds the checks before all other routes.
   *
   * @param alsoAccepted whether the running member accepts a name that is not among {@link #hosts}
   */
  public void addTo(Router router, Predicate<String> alsoAccepted) {
    HostCheck hostCheck = new HostCheck(hosts, alsoAccepted);
    router.route().order(FIRST).handler(call -> check(call, hostCheck));
  }

  private void check(RoutingContext call, HostCheck hostCheck) {
    HttpServerRequest request = call.request();
    HttpServerResponse response = call.response();
    if (request.headers().getAll(HttpHeaders.HOST).size() > 1) {
      // A proxy may have looked at another one than this server would (RFC 9112, 3.2).
      call.fail(400);
      return;
    }
    Optional<String> refused = hostCheck.refusedHost(request);
    if (refused.isPresent()) {
      PlainText.send(
          request,
          STATUS_MISDIRECTED,
          "This member allows access without authentication, so it accepts only its own host"
              + " names, which protects against DNS rebinding.\n"
              + "To allow this name, start the member with --host-whitelist="
              + refused.get()
              + "\n");
      return;
    }
    String origin = request.getHeader("Origin");
    boolean named = origin != null && !origin.equals(ALL) && origins.contains(normal(origin));
    if (named) {
      allow(response, origin, ETCD_METHODS + ", PATCH", REQUEST_HEADERS);
      response.putHeader("Access-Control-Expose-Headers", RESPONSE_HEADERS);
    } else if (origins.contains(ALL)) {
      allow(response, ALL, ETCD_METHODS, ETCD_HEADERS);
    }
    if (!origins.stream().allMatch(ALL::equals)) {
      response.putHeader("Vary", "Origin");
    }
    if (named || (origin != null && publicOrigins.contains(normal(origin)))) {
      // What comes behind refuses pages of other origins. This one counts as the member's own.
      request.headers().remove("Origin");
    }
    if (HttpMethod.OPTIONS.equals(request.method())) {
      response.end();
    } else {
      call.next();
    }
  }

  /**
   * Whether a request comes from a page that must not act with the rights of its visitor: one that
   * is neither the member's own nor named by {@code --cors} or {@code --public-urls}.
   */
  public static boolean isOfAnotherOrigin(HttpServerRequest request) {
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    if (origin == null) {
      return false;
    }
    try {
      String authority = URI.create(origin).getAuthority();
      return authority == null || !authority.equalsIgnoreCase(calledName(request));
    } catch (IllegalArgumentException malformed) {
      return true;
    }
  }

  /** With the port, where the request has one. HTTP/2 has no header for it. */
  private static String calledName(HttpServerRequest request) {
    HostAndPort called = request.authority();
    if (called == null || request.headers().contains(HttpHeaders.HOST)) {
      return request.getHeader(HttpHeaders.HOST);
    }
    return called.port() < 0 ? called.host() : called.host() + ":" + called.port();
  }

  private static void allow(
      HttpServerResponse response, String origin, String methods, String headers) {
    response
        .putHeader("Access-Control-Allow-Methods", methods)
        .putHeader("Access-Control-Allow-Origin", origin)
        .putHeader("Access-Control-Allow-Headers", headers);
  }

  /** An origin with its port: browsers leave the usual one out, and etcd's flag asks for it. */
  public static String normal(String origin) {
    Matcher withoutPort = WITHOUT_PORT.matcher(origin);
    if (!withoutPort.matches()) {
      return origin;
    }
    return origin + (withoutPort.group(1).equals("https") ? ":443" : ":80");
  }
}
