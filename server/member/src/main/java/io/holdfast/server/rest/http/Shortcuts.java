package io.holdfast.server.rest.http;

import com.google.common.cache.CacheBuilder;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.core.Response;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Responds to repeated GET requests without Quarkus REST, whose routing and filters take longer
 * than sending a cached response. A resource offers a shortcut once it has accepted a request's URL
 * and {@code Accept} header. The caller is identified as for any other request. Thread-safe.
 */
public final class Shortcuts {
  private static final int ENTRIES_MAX = 2_000;
  private static final int REQUEST_CHARS_MAX = 400;

  /** Outlives the request that offered it, so it must not refer to that request. */
  public interface Shortcut {
    /**
     * Returns a response whose entity, if it has one, is a small {@link Payload}. Returns empty if
     * the resource has to handle the request.
     */
    CompletionStage<Optional<Response>> respond(Exchange exchange);
  }

  private final Map<String, Shortcut> byRequest =
      CacheBuilder.newBuilder().maximumSize(ENTRIES_MAX).<String, Shortcut>build().asMap();

  Shortcuts() {}

  void clear() {
    byRequest.clear();
  }

  void offer(HttpServerRequest request, String accept, Shortcut shortcut) {
    String key = keyOf(request, accept);
    if (key.length() <= REQUEST_CHARS_MAX) {
      byRequest.put(key, shortcut);
    }
  }

  private static String keyOf(HttpServerRequest request, String accept) {
    return accept == null ? request.uri() : request.uri() + "\n" + accept;
  }

  /** Responds by a shortcut, or else passes the request on to Quarkus REST. */
  void route(RoutingContext routing) {
    Exchange exchange = Exchange.of(routing);
    HttpServerRequest request = routing.request();
    Shortcut shortcut =
        request.method().equals(HttpMethod.GET)
            ? byRequest.get(keyOf(request, exchange.accept()))
            : null;
    if (shortcut == null) {
      routing.next();
      return;
    }
    exchange
        .identify()
        .whenComplete(
            (identified, unknown) -> {
              if (unknown == null) {
                take(shortcut, routing);
              } else {
                // The resource's filter gets the same failure, and responds with it.
                routing.next();
              }
            });
  }

  private static void take(Shortcut shortcut, RoutingContext routing) {
    Exchange exchange = Exchange.of(routing);
    exchange
        .identify()
        .thenCompose(identified -> shortcut.respond(exchange))
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                exchange.reject(exchange.problem(failure));
              } else if (response.isEmpty()) {
                routing.next();
              } else if (!exchange.isEnded()) {
                send(response.get(), exchange);
              }
            });
  }

  private static void send(Response response, Exchange exchange) {
    response.getStringHeaders().forEach(exchange.response().headers()::add);
    exchange.send(response.getStatus(), Optional.ofNullable((Payload) response.getEntity()));
  }
}
