package io.holdfast.server.console;

import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.PlainText;
import io.holdfast.server.snapshot.Sha256;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Serves the web console: static files that call the REST API. Each file is read when it is first
 * requested.
 */
public final class ConsolePages {
  private static final String ROOT = "/console/";
  private static final Pattern NAME = Pattern.compile("[a-z]+\\.(html|css|svg|js)");

  /** The content types, by file extension. */
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml",
          "js", "text/javascript; charset=utf-8");

  /**
   * The Content Security Policy. It allows only this member's files and forbids framing, so stored
   * data cannot run as a script.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " form-action 'none'; base-uri 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'; connect-src 'self'";

  /** The resource folder into which the build unpacks the code editor. */
  private static final String CODEMIRROR = "codemirror/";

  /** The files of the code editor, by the names under which they are served. */
  private static final Map<String, String> LIBRARY =
      Map.of(
          "codemirror.js", CODEMIRROR + "codemirror.js",
          "codemirror.css", CODEMIRROR + "codemirror.css",
          "codemirror-yaml.js", CODEMIRROR + "yaml.js",
          "codemirror-json.js", CODEMIRROR + "javascript.js",
          "codemirror-properties.js", CODEMIRROR + "properties.js",
          "codemirror-spaces.js", CODEMIRROR + "trailingspace.js");

  /**
   * The name of a generated JavaScript module that exports this member's version, which is also
   * that of the matching client libraries.
   */
  private static final String VERSION = "version.js";

  private static final String CONNECTIONS = ConsolePages.class.getName() + ".connections";

  private final Map<String, Page> pages = new ConcurrentHashMap<>();

  private record Page(ByteString bytes, String digest) {}

  public void addTo(Router router) {
    router.routeWithRegex("/").handler(ConsolePages::lead);
    router.route("/console").handler(this::handle);
    router.route(ROOT + "*").handler(this::handle);
  }

  /**
   * Redirects browsers, and no other clients, to the console. The address is relative, to keep a
   * proxy's path prefix.
   */
  private static void lead(RoutingContext call) {
    String accepted = call.request().getHeader("Accept");
    if (List.of(HttpMethod.GET, HttpMethod.HEAD).contains(call.request().method())
        && accepted != null
        && accepted.contains("text/html")) {
      call.response().setStatusCode(302).putHeader("Location", "console/").end();
    } else {
      call.next();
    }
  }

  /** Adds sources to {@code connect-src} in the Content Security Policy of this request's page. */
  static void allowConnections(RoutingContext call, List<String> sources) {
    call.put(CONNECTIONS, sources);
  }

  private void handle(RoutingContext call) {
    HttpServerRequest request = call.request();
    String path = call.normalizedPath();
    if (!List.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method())) {
      PlainText.methodNotAllowed(request, "GET, HEAD");
    } else if (!path.startsWith(ROOT)) {
      // Redirect /console to /console/, because the page's relative URLs need the trailing slash.
      request.response().setStatusCode(308).putHeader("Location", "console/").end();
    } else {
      String name = path.equals(ROOT) ? "index.html" : path.substring(ROOT.length());
      if (pages.containsKey(name) || exists(name)) {
        send(
            request,
            name,
            pages.computeIfAbsent(name, ConsolePages::read),
            call.get(CONNECTIONS, List.of()));
      } else {
        PlainText.send(request, 404, "404 page not found\n");
      }
    }
  }

  private static boolean exists(String name) {
    return name.equals(VERSION)
        || LIBRARY.containsKey(name)
        || (NAME.matcher(name).matches() && ConsolePages.class.getResource(name) != null);
  }

  private static void send(
      HttpServerRequest request, String name, Page page, List<String> sources) {
    String policy = sources.isEmpty() ? POLICY : POLICY + " " + String.join(" ", sources);
    // The ETag includes the Content Security Policy, so that a browser does not keep a cached page
    // with an outdated policy.
    String tag = '"' + page.digest() + Integer.toHexString(policy.hashCode()) + '"';
    HttpServerResponse response =
        request
            .response()
            .putHeader("Content-Type", TYPES.get(name.substring(name.indexOf('.') + 1)))
            .putHeader("Content-Security-Policy", policy)
            .putHeader("X-Content-Type-Options", "nosniff")
            .putHeader("Referrer-Policy", "no-referrer")
            .putHeader("Cache-Control", "no-cache")
            .putHeader("ETag", tag);
    if (tag.equals(request.getHeader("If-None-Match"))) {
      response.setStatusCode(304).end();
    } else if (HttpMethod.HEAD.equals(request.method())) {
      response.putHeader("Content-Length", Integer.toString(page.bytes().size())).end();
    } else {
      response.end(Buffer.buffer(page.bytes().toByteArray()));
    }
  }

  private static Page read(String name) {
    try {
      byte[] bytes = name.equals(VERSION) ? version() : resource(name);
      byte[] digest = Sha256.newDigest().digest(bytes);
      return new Page(ByteString.copyFrom(bytes), HexFormat.of().formatHex(digest, 0, 8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] resource(String name) throws IOException {
    String path = LIBRARY.getOrDefault(name, name);
    try (InputStream file = ConsolePages.class.getResourceAsStream(path)) {
      return file.readAllBytes();
    }
  }

  private static byte[] version() throws IOException {
    Properties build = new Properties();
    try (InputStream file =
        ConsolePages.class.getResourceAsStream("/io/holdfast/server/version.properties")) {
      build.load(file);
    }
    return ("export default '" + build.getProperty("version") + "';\n")
        .getBytes(StandardCharsets.UTF_8);
  }
}
