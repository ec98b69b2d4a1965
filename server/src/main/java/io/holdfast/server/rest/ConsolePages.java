package io.holdfast.server.rest;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The console: a page for people, made of static files that talk to the API for people. Each file
 * is read when it is first asked for.
 */
final class ConsolePages {
  private static final String ROOT = "/console/";
  private static final String SCRIPT = "text/javascript; charset=utf-8";

  /** All there are, by their names in addresses. */
  private static final Map<String, String> TYPES =
      Map.of(
          "index.html", "text/html; charset=utf-8",
          "console.css", "text/css; charset=utf-8",
          "icon.svg", "image/svg+xml",
          "api.js", SCRIPT,
          "console.js", SCRIPT,
          "diff.js", SCRIPT,
          "dom.js", SCRIPT,
          "entry.js", SCRIPT,
          "members.js", SCRIPT,
          "tree.js", SCRIPT);

  /**
   * Only files of this member, and nobody may frame them: what is stored cannot run as a script.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " form-action 'none'; base-uri 'none'; frame-ancestors 'none'";

  private final Map<String, Page> pages = new ConcurrentHashMap<>();

  private record Page(byte[] bytes, String tag) {}

  void addTo(Router router) {
    router.route("/console").handler(call -> handle(call.request(), call.normalizedPath()));
    router.route(ROOT + "*").handler(call -> handle(call.request(), call.normalizedPath()));
  }

  private void handle(HttpServerRequest request, String path) {
    if (!List.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method())) {
      PlainText.methodNotAllowed(request, "GET, HEAD");
    } else if (!path.startsWith(ROOT)) {
      // The page's own addresses begin where its folder does.
      request.response().setStatusCode(308).putHeader("Location", "console/").end();
    } else {
      String name = path.equals(ROOT) ? "index.html" : path.substring(ROOT.length());
      if (TYPES.containsKey(name)) {
        send(request, name, pages.computeIfAbsent(name, ConsolePages::read));
      } else {
        PlainText.send(request, 404, "404 page not found\n");
      }
    }
  }

  private static void send(HttpServerRequest request, String name, Page page) {
    HttpServerResponse response =
        request
            .response()
            .putHeader("Content-Type", TYPES.get(name))
            .putHeader("Content-Security-Policy", POLICY)
            .putHeader("X-Content-Type-Options", "nosniff")
            .putHeader("Referrer-Policy", "no-referrer")
            .putHeader("Cache-Control", "no-cache")
            .putHeader("ETag", page.tag());
    if (page.tag().equals(request.getHeader("If-None-Match"))) {
      response.setStatusCode(304).end();
    } else if (HttpMethod.HEAD.equals(request.method())) {
      response.putHeader("Content-Length", Integer.toString(page.bytes().length)).end();
    } else {
      response.end(Buffer.buffer(page.bytes()));
    }
  }

  private static Page read(String name) {
    try (InputStream file = ConsolePages.class.getResourceAsStream("console/" + name)) {
      byte[] bytes = file.readAllBytes();
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
      return new Page(bytes, '"' + HexFormat.of().formatHex(digest, 0, 8) + '"');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
