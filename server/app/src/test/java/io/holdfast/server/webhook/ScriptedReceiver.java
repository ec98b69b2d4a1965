package io.holdfast.server.webhook;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.sun.net.httpserver.HttpServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/** The receiver of a webhook on loopback, whose status depends on the message. */
public final class ScriptedReceiver implements AutoCloseable {
  /** One attempt. */
  public record Request(String path, String id, String body, int status) {}

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final BlockingQueue<String> accepted = new LinkedBlockingQueue<>();
  private volatile ToIntFunction<String> script = body -> 204;
  private HttpServer server;
  private int port;

  public ScriptedReceiver() throws IOException {
    listen();
  }

  /** After {@link #close}, this uses the same port again. */
  public void listen() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    port = server.getAddress().getPort();
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            int status = script.applyAsInt(body);
            String id = exchange.getRequestHeaders().getFirst("webhook-id");
            requests.add(new Request(exchange.getRequestURI().getPath(), id, body, status));
            if (status / 100 == 2) {
              accepted.add(body);
            }
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            if (status == 429) {
              exchange.getResponseHeaders().add("Retry-After", "7200");
            }
            exchange.sendResponseHeaders(status, -1);
          }
        });
    server.start();
  }

  /** Its path is a secret. */
  public String url() {
    return "http://127.0.0.1:" + port + "/hunter";
  }

  /** Sets the status for each body. A 429 asks for a pause of two hours. */
  public void respond(ToIntFunction<String> statusOfBody) {
    script = statusOfBody;
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  /** Waits for the next message that it accepts. */
  public JsonObject next() throws InterruptedException {
    String body = accepted.poll(90, TimeUnit.SECONDS);
    assertNotNull(body, () -> "no further message after " + requests.size() + " requests");
    return new JsonObject(body);
  }

  /** The same, and returns its first property. */
  public String nextProperty() throws InterruptedException {
    return next().getJsonObject("data").getJsonArray("properties").getString(0);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
