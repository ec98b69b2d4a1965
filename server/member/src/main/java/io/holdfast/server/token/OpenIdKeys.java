package io.holdfast.server.token;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.SecureUrl;
import io.holdfast.server.pem.PemFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;

/**
 * The public keys of an issuer, fetched from where its configuration says, and again when it signs
 * with one that is not known, or after an hour. Nobody waits here: who needs a key that is being
 * fetched may ask when that has ended. Thread-safe.
 */
final class OpenIdKeys {
  private static final System.Logger LOGGER = System.getLogger(OpenIdKeys.class.getName());
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long AGE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int BYTES_MAX = 1 << 20;
  private static final String CONFIGURATION = "/.well-known/openid-configuration";

  private final OpenIdOptions options;
  private final URI issuer;
  private final Optional<Path> tokenFile;
  private final HttpClient client;
  private final LongSupplier nanoTime;
  private volatile List<JsonWebKey> keys = List.of();
  private volatile Map<String, Object> discovered = Map.of();
  private CompletableFuture<Void> fetching = CompletableFuture.completedFuture(null);
  private volatile long askedAtNanos;
  private volatile boolean failed;

  private OpenIdKeys(OpenIdOptions options, HttpClient client, LongSupplier nanoTime) {
    this.options = options;
    this.issuer = options.issuer();
    this.tokenFile = options.tokenFile();
    this.client = client;
    this.nanoTime = nanoTime;
    this.askedAtNanos = nanoTime.getAsLong() - AGE_NANOS_MAX;
  }

  /**
   * Begins to fetch them; an issuer that does not answer keeps no member from starting.
   *
   * @throws StartupException when the issuer is not asked over TLS, or the CA file or the token
   *     file is unusable
   */
  static OpenIdKeys open(OpenIdOptions options, LongSupplier nanoTime) {
    URI issuer = options.issuer();
    requireSecure(issuer)
        .ifPresent(
            why -> {
              throw new StartupException(options.setting("issuer-url") + "=" + issuer + ": " + why);
            });
    HttpClient.Builder client =
        HttpClient.newBuilder().connectTimeout(PATIENCE).followRedirects(Redirect.NEVER);
    options.authority().ifPresent(file -> client.sslContext(trusting(options, file)));
    options.tokenFile().ifPresent(file -> requireToken(options, file));
    OpenIdKeys keys = new OpenIdKeys(options, client.build(), nanoTime);
    keys.refresh();
    return keys;
  }

  private static void requireToken(OpenIdOptions options, Path file) {
    try {
      BearerTokenFile.read(options, file);
    } catch (IOException unusable) {
      throw new StartupException(unusable.getMessage(), unusable);
    }
  }

  /** Whoever listens on the way could bring keys of their own. */
  static Optional<String> requireSecure(URI address) {
    return SecureUrl.isSecure(address)
        ? Optional.empty()
        : Optional.of("it must begin with https://");
  }

  private static SSLContext trusting(OpenIdOptions options, Path file) {
    try {
      return new PemFile("issuer's CA", file).trustingContext();
    } catch (GeneralSecurityException | IOException unusable) {
      throw new StartupException(
          options.setting("ca-file") + "=" + file + ": " + unusable, unusable);
    }
  }

  /** What is known now. */
  List<JsonWebKey> known() {
    return keys;
  }

  /** Starts a fetch an hour after one that succeeded, and a minute after one that failed. */
  void refreshIfDue() {
    if (nanoTime.getAsLong() - askedAtNanos >= (failed ? RETRY_NANOS : AGE_NANOS_MAX)) {
      refresh();
    }
  }

  /** An endpoint from the discovery document; empty if it is unknown or not secure. */
  Optional<URI> endpoint(String name) {
    if (!(discovered.get(name) instanceof String text)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new URI(text)).filter(address -> requireSecure(address).isEmpty());
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
  }

  /** Fetches the discovery document, with the keys, if it is still unknown; never fails. */
  CompletableFuture<Void> discover() {
    return discovered.isEmpty() && refresh()
        ? settled().copy()
        : CompletableFuture.completedFuture(null);
  }

  /** Completes when no keys are being fetched; never fails. */
  synchronized CompletableFuture<Void> settled() {
    return fetching;
  }

  /** Whether a fetch has started or is running: not again and again for a key that nobody has. */
  synchronized boolean refresh() {
    long now = nanoTime.getAsLong();
    if (fetching.isDone() && now - askedAtNanos >= PAUSE_NANOS) {
      askedAtNanos = now;
      fetching =
          CompletableFuture.supplyAsync(this::bearerToken)
              .thenComposeAsync(this::getKeySet)
              .thenAccept(this::learn)
              .exceptionally(this::complain);
      return true;
    }
    return !fetching.isDone();
  }

  /** Read for each fetch, since Kubernetes replaces the file. Never called on an event loop. */
  private Optional<String> bearerToken() {
    try {
      return tokenFile.isEmpty()
          ? Optional.empty()
          : Optional.of(BearerTokenFile.read(options, tokenFile.get()));
    } catch (IOException unusable) {
      throw new CompletionException(unusable);
    }
  }

  private CompletableFuture<String> getKeySet(Optional<String> token) {
    if (options.keySource().isPresent()) {
      OpenIdOptions.DirectKeys source = options.keySource().get();
      try {
        return CompletableFuture.completedFuture(source.keys().fetch());
      } catch (IOException e) {
        if (!source.discoveryAllowed()) {
          return CompletableFuture.failedFuture(e);
        }
        LOGGER.log(System.Logger.Level.INFO, e.getMessage() + "; asking " + issuer + " instead");
      }
    }
    return get(URI.create(issuer.toString().replaceFirst("/$", "") + CONFIGURATION), token)
        .thenCompose(text -> get(addressOfKeys(text), token));
  }

  /** The timeout of a request ends with the headers; this one covers the body too. */
  private CompletableFuture<String> get(URI address, Optional<String> token) {
    HttpRequest.Builder request = HttpRequest.newBuilder(address);
    token.ifPresent(bearer -> request.header("Authorization", "Bearer " + bearer));
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    CompletableFuture<String> text = new CompletableFuture<>();
    CompletableFuture<HttpResponse<Void>> exchange =
        client.sendAsync(
            request.build(),
            BodyHandlers.ofByteArrayConsumer(
                part -> {
                  part.ifPresent(body::writeBytes);
                  if (body.size() > BYTES_MAX) {
                    text.completeExceptionally(
                        new IOException(address + " returned more than 1 MiB"));
                  }
                }));
    exchange.whenComplete(
        (answer, failure) -> {
          if (failure != null) {
            text.completeExceptionally(failure);
          } else if (answer.statusCode() != 200) {
            text.completeExceptionally(
                new IOException(address + " returned " + explain(answer.statusCode())));
          } else {
            text.complete(body.toString(StandardCharsets.UTF_8));
          }
        });
    return text.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((read, failure) -> exchange.cancel(true));
  }

  private String explain(int status) {
    if (status != 401 && status != 403) {
      return "HTTP status " + status;
    }
    return "HTTP status "
        + status
        + (tokenFile.isEmpty()
            ? "; if the issuer requires a bearer token, set " + options.setting("token-file")
            : "; check the token in " + options.setting("token-file") + " and its permissions");
  }

  private URI addressOfKeys(String configuration) {
    try {
      Map<String, Object> told = JsonUtil.parseJson(configuration);
      if (!issuer.toString().equals(told.get("issuer"))) {
        throw new IllegalStateException(
            "its discovery document names the issuer " + told.get("issuer"));
      }
      discovered = told;
      URI address = URI.create(String.valueOf(told.get("jwks_uri")));
      requireSecure(address)
          .ifPresent(
              why -> {
                throw new IllegalStateException("its jwks_uri is " + address + ": " + why);
              });
      return address;
    } catch (JoseException | IllegalArgumentException unreadable) {
      throw new IllegalStateException("its discovery document is invalid", unreadable);
    }
  }

  private void learn(String text) {
    try {
      keys = List.copyOf(new JsonWebKeySet(text).getJsonWebKeys());
      failed = false;
    } catch (JoseException unreadable) {
      throw new IllegalStateException("its key set (JWKS) is invalid", unreadable);
    }
  }

  private String describe(Throwable cause) {
    if (cause instanceof ConnectException) {
      return "cannot connect; check "
          + options.setting("issuer-url")
          + " and the issuer's jwks_uri";
    }
    if (cause instanceof TimeoutException) {
      return "no response within " + PATIENCE.toSeconds() + " s";
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private Void complain(Throwable failure) {
    failed = true;
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    LOGGER.log(
        System.Logger.Level.WARNING,
        "cannot fetch the keys of OIDC issuer "
            + issuer
            + " ("
            + describe(cause)
            + "); "
            + (keys.isEmpty() ? "its tokens are rejected" : "the cached keys stay in use"));
    return null;
  }
}
