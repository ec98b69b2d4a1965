package io.holdfast.server.webhook;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import io.holdfast.server.error.Causes;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.webhook.Failure.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Signs and posts a message as Standard Webhooks specifies. */
final class Sender {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final Supplier<HttpClient> client =
      Suppliers.memoize(
          () ->
              HttpClient.newBuilder()
                  .version(HttpClient.Version.HTTP_1_1)
                  .followRedirects(HttpClient.Redirect.NEVER)
                  .connectTimeout(TIMEOUT)
                  .build());

  /** Sends a message. Completes with the failure, or with empty if the receiver has accepted it. */
  CompletionStage<Optional<Failure>> send(Webhook hook, String id, Instant now, String body) {
    String timestamp = Long.toString(now.getEpochSecond());
    byte[] signature =
        Hashing.hmacSha256(hook.signingKey())
            .hashString(id + "." + timestamp + "." + body, StandardCharsets.UTF_8)
            .asBytes();
    HttpRequest request =
        HttpRequest.newBuilder(hook.url())
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .header("User-Agent", "Holdfast")
            .header("webhook-id", id)
            .header("webhook-timestamp", timestamp)
            .header("webhook-signature", "v1," + Base64.getEncoder().encodeToString(signature))
            .POST(HttpRequest.BodyPublishers.ofString(body, StandardCharsets.UTF_8))
            .build();
    return client
        .get()
        .sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
        .thenApply(response -> outcome(response, now))
        .exceptionally(failure -> Optional.of(describe(Causes.unwrap(failure))));
  }

  /**
   * Interprets a response by its status and headers. The body is not read, because it could be
   * endless.
   */
  private static Optional<Failure> outcome(HttpResponse<InputStream> response, Instant sent) {
    try {
      response.body().close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return Failure.of(response.statusCode(), response.headers().firstValue("Retry-After"), sent);
  }

  private static Failure describe(Throwable cause) {
    if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
      return new Failure(Kind.UNREACHABLE, "cannot connect");
    }
    if (cause instanceof HttpTimeoutException) {
      return new Failure(Kind.OVERLOADED, "no response within " + TIMEOUT.toSeconds() + " s");
    }
    if (cause instanceof SSLException) {
      return new Failure(
          cause instanceof SSLHandshakeException ? Kind.UNREACHABLE : Kind.FAILED,
          "TLS failed (the member's JVM must trust the receiver's certificate)");
    }
    return new Failure(Kind.FAILED, "no valid HTTP response");
  }
}
