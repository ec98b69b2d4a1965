package io.holdfast.scenarios.longcalls;

import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Watches of one key the way browsers have them, and what becomes of them. */
final class WebStreams implements AutoCloseable {
  private static final Pattern ERROR = Pattern.compile("\"message\":\\s*\"etcdserver: ([^\"]*)\"");

  private final HttpClient client = HttpClient.newHttpClient();
  private final String endpoint;
  private volatile WebSocket socket;

  WebStreams(String endpoint) {
    this.endpoint = endpoint;
  }

  /**
   * Opens an event source.
   *
   * @return passed when the member serves it
   */
  CountDownLatch eventSource(String key, Fate fate) {
    CountDownLatch served = new CountDownLatch(1);
    String query = "?key=" + URLEncoder.encode(key, StandardCharsets.UTF_8);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + "/api/v1/watch" + query)).build();
    client
        .sendAsync(request, HttpResponse.BodyHandlers.ofLines())
        .thenAcceptAsync(
            response -> read(response.body(), served, fate),
            task -> new Thread(task, "event-source").start());
    return served;
  }

  private static void read(Stream<String> lines, CountDownLatch served, Fate fate) {
    try (lines) {
      lines.forEach(
          line -> {
            served.countDown();
            if (line.equals("event: delete")) {
              fate.goesOn();
            } else if (line.equals("event: error")) {
              fate.is("ends with an error");
            }
          });
      fate.is("ends");
    } catch (UncheckedIOException broken) {
      fate.is(Fate.CONNECTION_LOST);
    }
  }

  /**
   * Opens a WebSocket.
   *
   * @return passed when the member serves it
   */
  CountDownLatch webSocket(String key, Fate fate) {
    CountDownLatch served = new CountDownLatch(1);
    socket =
        client
            .newWebSocketBuilder()
            .buildAsync(URI.create("ws://" + endpoint + "/v3/watch"), new Reader(served, fate))
            .join();
    String encoded = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    socket.sendText("{\"create_request\":{\"key\":\"" + encoded + "\"}}", true).join();
    return served;
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.abort();
    }
  }

  /** Takes the messages of a WebSocket. */
  private static final class Reader implements WebSocket.Listener {
    private final CountDownLatch served;
    private final Fate fate;
    private final StringBuilder message = new StringBuilder();
    private String error = "";

    Reader(CountDownLatch served, Fate fate) {
      this.served = served;
      this.fate = fate;
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      message.append(part);
      if (last) {
        served.countDown();
        Matcher refusal = ERROR.matcher(message);
        if (refusal.find()) {
          error = refusal.group(1) + ", ";
        } else if (message.indexOf("\"events\"") > 0) {
          fate.goesOn();
        }
        message.setLength(0);
      }
      from.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      fate.is(error + "closed with " + code);
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable broken) {
      fate.is(Fate.CONNECTION_LOST);
    }
  }
}
