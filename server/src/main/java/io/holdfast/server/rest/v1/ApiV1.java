package io.holdfast.server.rest.v1;

import io.grpc.Channel;
import io.grpc.Status;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.rest.AccessControl;
import io.holdfast.server.rest.stream.RequestMemory;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The API for people: finds the resource that an address means and lets it answer. Addresses are
 * read from the request as it came, not as a router tidies it, since a key may well contain {@code
 * //} or {@code ..}.
 */
public final class ApiV1 {
  static final String ROOT = "/api/v1";
  private static final int STREAMS_MAX = 1000;

  /** An address may be given with its host, as it is to proxies. */
  private static final Pattern HOST = Pattern.compile("^[a-zA-Z]+://[^/]*");

  private static final String DESCRIPTION = "openapi.json";

  private final Supplier<Optional<Channel>> channel;
  private final Supplier<Optional<ClientApi.UseCases>> useCases;
  private final Supplier<MemoryBudget> budget;
  private final AtomicLong pageBytes = new AtomicLong();
  private final int requestBytesMax;
  private final StreamLimit streams = new StreamLimit(STREAMS_MAX);

  /**
   * Routes that answer once the member runs.
   *
   * @param channel the services, once they are there
   * @param useCases for what no service tells; there when the services are
   * @param requestBytesMax the largest request in its binary form, and the largest body here
   */
  public ApiV1(
      Supplier<Optional<Channel>> channel,
      Supplier<Optional<ClientApi.UseCases>> useCases,
      Supplier<MemoryBudget> budget,
      int requestBytesMax) {
    this.budget = budget;
    this.channel = channel;
    this.useCases = useCases;
    this.requestBytesMax = requestBytesMax;
  }

  public void addTo(Router router) {
    router.route(ROOT + "/*").handler(context -> handle(context.request()));
  }

  /**
   * Answers a request that the router refused: its address has malformed escapes, or its host is
   * none.
   *
   * @return false if it was not for this API
   */
  public boolean answerMalformed(HttpServerRequest request) {
    boolean ours = request.uri().startsWith(ROOT + "/");
    if (ours) {
      handle(request);
    }
    return ours;
  }

  /** Event streams and readings of history that are open now. */
  int openStreams() {
    return streams.open();
  }

  private void handle(HttpServerRequest request) {
    Optional<Channel> services = channel.get();
    Context context = Vertx.currentContext();
    RequestMemory memory = new RequestMemory(budget.get(), request, context);
    Exchange exchange =
        new Exchange(
            request,
            context,
            services.orElse(null),
            memory,
            new PageMemory(memory, pageBytes),
            requestBytesMax);
    exchange.attempt(
        () -> {
          checkHost(request);
          checkOrigin(request);
          String path = rawPath(request);
          if (path.equals("/" + DESCRIPTION)) {
            describe(exchange);
          } else if (services.isEmpty()) {
            throw Problem.of(Status.UNAVAILABLE.withDescription("the member is starting"), false);
          } else {
            dispatch(exchange, path);
          }
        });
    if (!exchange.isWrite()) {
      // A body of a GET means nothing; what there is of it is passed over.
      request.resume();
    }
  }

  private static String rawPath(HttpServerRequest request) {
    String uri = request.uri();
    int query = uri.indexOf('?');
    String path = HOST.matcher(query < 0 ? uri : uri.substring(0, query)).replaceFirst("");
    if (!path.startsWith(ROOT + "/")) {
      throw notFound();
    }
    return path.substring(ROOT.length());
  }

  private void dispatch(Exchange exchange, String path) {
    switch (path) {
      case "/keys" ->
          serve(exchange, ListResource.ALLOW, () -> new ListResource(exchange).handle());
      case "/folders" ->
          serve(exchange, FolderResource.ALLOW, () -> new FolderResource(exchange).handle());
      case "/search" ->
          serve(exchange, SearchResource.ALLOW, () -> new SearchResource(exchange).handle());
      case "/watch" ->
          serve(exchange, WatchResource.ALLOW, () -> new WatchResource(exchange, streams).handle());
      case "/changes" ->
          serve(
              exchange,
              ChangesResource.ALLOW,
              () -> new ChangesResource(exchange, streams).handle());
      case "/batch" ->
          serve(exchange, BatchResource.ALLOW, () -> new BatchResource(exchange).handle());
      case "/export" ->
          serve(exchange, ExportResource.ALLOW, () -> new ExportResource(exchange).handle());
      case "/parse" ->
          serve(exchange, ParseResource.ALLOW, () -> new ParseResource(exchange).handle());
      case "/audit" ->
          serve(exchange, AuditResource.ALLOW, () -> new AuditResource(exchange).handle());
      case "/rights" ->
          serve(
              exchange,
              RightsResource.ALLOW,
              () -> new RightsResource(exchange, useCases.get().orElseThrow()).handle());
      case "/members" ->
          serve(
              exchange,
              MembersResource.ALLOW,
              () -> new MembersResource(exchange, useCases.get().orElseThrow()).handle());
      default -> dispatchByKey(exchange, path);
    }
  }

  private static void serve(Exchange exchange, String methods, Runnable resource) {
    if (allowed(exchange, methods)) {
      resource.run();
    }
  }

  private void dispatchByKey(Exchange exchange, String path) {
    if (path.startsWith("/keys/")) {
      KeyName key = KeyName.fromPath(path.substring("/keys/".length()));
      if (allowed(exchange, KeyResource.ALLOW)) {
        new KeyResource(exchange, key).handle();
      }
    } else if (path.startsWith("/history/")) {
      KeyName key = KeyName.fromPath(path.substring("/history/".length()));
      if (allowed(exchange, HistoryResource.ALLOW)) {
        new HistoryResource(exchange, streams, key).handle();
      }
    } else if (path.equals("/tree") || path.startsWith("/tree/")) {
      String root = PercentText.decode(path.substring(Math.min(path.length(), 6)), false);
      KeyName.checkPrefix(root);
      if (allowed(exchange, TreeResource.ALLOW)) {
        new TreeResource(exchange, withoutSlash(root)).handle();
      }
    } else {
      throw notFound();
    }
  }

  private static String withoutSlash(String root) {
    return root.endsWith("/") ? root.substring(0, root.length() - 1) : root;
  }

  /** Whether the resource is to answer; OPTIONS is answered here. */
  private static boolean allowed(Exchange exchange, String methods) {
    if (HttpMethod.OPTIONS.equals(exchange.method())) {
      exchange.response().putHeader(HttpHeaders.ALLOW, methods);
      exchange.empty(204);
      return false;
    }
    if (!List.of(methods.split(", ", -1)).contains(exchange.method().name())) {
      throw methodNotAllowed(methods);
    }
    return true;
  }

  static Problem methodNotAllowed(String methods) {
    return new Problem(405, "method-not-allowed", "Method not allowed", "Use " + methods + ".")
        .header(HttpHeaders.ALLOW.toString(), methods);
  }

  private static Problem notFound() {
    return new Problem(
        404,
        "no-such-address",
        "Unknown endpoint",
        "Keys are under /api/v1/keys/. See /api/v1/openapi.json for all endpoints.");
  }

  private static void checkHost(HttpServerRequest request) {
    if (request.authority() == null && request.version() != HttpVersion.HTTP_1_0) {
      throw Problem.badRequest("invalid-host", "The Host header is missing or malformed.");
    }
  }

  /** A page of another origin must not act with the rights of its visitor. */
  private static void checkOrigin(HttpServerRequest request) {
    if (AccessControl.isOfAnotherOrigin(request)) {
      throw new Problem(
          403,
          "foreign-origin",
          "Cross-origin request rejected",
          "If you trust the origin "
              + request.getHeader(HttpHeaders.ORIGIN)
              + ", add it to --cors. If it is a reverse proxy for this member, add it to --public-urls.");
    }
  }

  private static void describe(Exchange exchange) {
    if (allowed(exchange, "GET, HEAD, OPTIONS")) {
      exchange.send(ContentTypes.JSON, 200, description());
    }
  }

  /** The OpenAPI description. */
  static String description() {
    try (InputStream file = ApiV1.class.getResourceAsStream(DESCRIPTION)) {
      if (file == null) {
        throw new IllegalStateException(DESCRIPTION + " is missing from the class path");
      }
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(DESCRIPTION + " cannot be read", e);
    }
  }
}
