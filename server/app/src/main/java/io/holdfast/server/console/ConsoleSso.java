package io.holdfast.server.console;

import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.OpenIdTokens;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What the console needs for single sign-on: its settings, and a Content Security Policy that lets
 * it reach the issuer. The browser runs the authorization code flow; members keep no state of it.
 */
@Singleton
public class ConsoleSso {
  private static final String AUTHORIZATION = "authorization_endpoint";
  private static final String TOKEN = "token_endpoint";
  private static final String REVOCATION = "revocation_endpoint";
  private static final String END_SESSION = "end_session_endpoint";

  /** The route order: after {@code AccessControl}, before {@link ConsolePages}. */
  private static final int ORDER = -1;

  /**
   * How long a request for the console's page or SSO settings waits for OIDC discovery. The limit
   * lets users still sign in with a password while the issuer does not respond.
   */
  private static final long WAIT_SECONDS_MAX = 3;

  /** The ID and scopes with which the console signs in at the OIDC issuer, as a public client. */
  public record Client(String id, List<String> scopes) {}

  private record Enabled(Client client, OpenIdTokens issuer) {}

  private volatile Optional<Enabled> enabled = Optional.empty();

  /** Enables single sign-on. Call it before the client port opens. */
  public void enable(Client client, OpenIdTokens issuer) {
    enabled = Optional.of(new Enabled(client, issuer));
  }

  void addTo(@Observes Router router) {
    router
        .route("/console/sso.json")
        .method(HttpMethod.GET)
        .method(HttpMethod.HEAD)
        .order(ORDER)
        .handler(call -> afterDiscovery(call, () -> sendSettings(call)));
    router
        .routeWithRegex("/console/(?:index\\.html)?")
        .order(ORDER)
        .handler(call -> afterDiscovery(call, () -> allowIssuer(call)));
  }

  private void afterDiscovery(RoutingContext call, Runnable then) {
    if (enabled.isEmpty()) {
      then.run();
      return;
    }
    Future.fromCompletionStage(
            enabled
                .get()
                .issuer()
                .discover()
                .completeOnTimeout(null, WAIT_SECONDS_MAX, TimeUnit.SECONDS),
            call.vertx().getOrCreateContext())
        .onComplete(discovered -> then.run());
  }

  private void sendSettings(RoutingContext call) {
    call.response()
        .putHeader("Content-Type", "application/json")
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Cache-Control", "no-store")
        .end(enabled.map(ConsoleSso::settings).orElseGet(JsonObject::new).encode());
  }

  /** Returns the console's OIDC settings. Endpoints that the member does not know are left out. */
  private static JsonObject settings(Enabled sso) {
    OpenIdOptions options = sso.issuer().options();
    JsonObject settings =
        new JsonObject()
            .put("issuer", options.issuer().toString())
            .put("audience", options.clientId())
            .put("client_id", sso.client().id())
            .put("scope", String.join(" ", sso.client().scopes()));
    for (String name : List.of(AUTHORIZATION, TOKEN, REVOCATION, END_SESSION)) {
      sso.issuer().endpoint(name).ifPresent(address -> settings.put(name, address.toString()));
    }
    return settings;
  }

  private void allowIssuer(RoutingContext call) {
    enabled.ifPresent(
        sso ->
            ConsolePages.allowConnections(
                call,
                Stream.of(TOKEN, REVOCATION)
                    .flatMap(name -> sso.issuer().endpoint(name).stream())
                    .map(ConsoleSso::source)
                    .toList()));
    call.next();
  }

  /**
   * Converts an endpoint URL to a Content Security Policy source. That has no query, and its
   * semicolons and commas must be escaped.
   */
  private static String source(URI endpoint) {
    URI ascii = URI.create(endpoint.toASCIIString());
    return ascii.getScheme()
        + "://"
        + ascii.getHost()
        + (ascii.getPort() < 0 ? "" : ":" + ascii.getPort())
        + ascii.getRawPath().replace(";", "%3B").replace(",", "%2C");
  }
}
