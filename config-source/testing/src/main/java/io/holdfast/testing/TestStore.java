package io.holdfast.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts and deletes keys in a test store. For other operations, connect a driver to its {@link
 * #url}. Thread-safe.
 *
 * @param endpoint the store's address, as {@code host:port}
 */
public record TestStore(String endpoint) {
  /**
   * The system property that holds the endpoint of this JVM's test store. Tests write only to that
   * store, never to one that the application is configured for.
   */
  static final String PROPERTY = "holdfast.testing.store";

  private static final Pattern REVISION = Pattern.compile("\"revision\":\"(\\d+)\"");
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** Returns the test store that is running for this JVM, if any. */
  public static Optional<TestStore> running() {
    return Optional.ofNullable(System.getProperty(PROPERTY)).map(TestStore::new);
  }

  /** Returns the connection URL, which is also valid for {@code holdfast.config.url}. */
  public String url() {
    return "etcd://" + endpoint;
  }

  /** Puts a value and returns the revision of the write. */
  public long put(String key, String value) {
    return call("put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
  }

  /** Deletes a key if it exists, and returns a revision from which it is absent. */
  public long delete(String key) {
    return call("deleterange", "{\"key\":\"" + base64(key) + "\"}");
  }

  private long call(String method, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/kv/" + method))
            .timeout(Duration.ofSeconds(60))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      HttpResponse<String> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
      Matcher revision = REVISION.matcher(answer.body());
      if (answer.statusCode() != 200 || !revision.find()) {
        throw new IllegalStateException("the test store rejected " + method + ": " + answer.body());
      }
      return Long.parseLong(revision.group(1));
    } catch (IOException unreachable) {
      throw new UncheckedIOException("the test store is unreachable at " + endpoint, unreachable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the test store", interrupted);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
