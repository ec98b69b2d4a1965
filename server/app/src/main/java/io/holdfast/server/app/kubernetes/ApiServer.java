package io.holdfast.server.app.kubernetes;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Reads from the Kubernetes API with the pod's service account. A client library would add tens of
 * megabytes for two requests.
 */
final class ApiServer {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int BYTES_MAX = 64 << 10;
  private static final Pattern WORD = Pattern.compile("[!-~]+");

  private final Path credentials;
  private final Map<String, String> environment;

  /** Kept, because connections are reused per factory; null after a failure, for a rotated CA. */
  private SSLSocketFactory sockets;

  /**
   * Reads nothing yet: a member with data starts even if Kubernetes cannot be asked.
   *
   * @param credentials the directory with {@code token}, {@code ca.crt} and {@code namespace}
   * @param environment the variables with the API server's address
   */
  ApiServer(Path credentials, Map<String, String> environment) {
    this.credentials = credentials;
    this.environment = environment;
  }

  /** Returns the body of the response; empty if there is no such object. */
  synchronized Optional<String> get(String path) throws IOException {
    try {
      return request(path);
    } catch (IOException | GeneralSecurityException | URISyntaxException | StartupException e) {
      sockets = null;
      throw new IOException(e.getMessage(), e);
    }
  }

  private Optional<String> request(String path)
      throws IOException, GeneralSecurityException, URISyntaxException {
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    if (host == null || !port.matches("[0-9]{1,5}")) {
      throw new IOException("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set");
    }

    URI address = new URI("https", null, host, Integer.parseInt(port), path, null, null);
    if (sockets == null) {
      PemFile authority = new PemFile("Kubernetes CA", credentials.resolve("ca.crt"));
      sockets = authority.trustingContext().getSocketFactory();
    }
    HttpsURLConnection call = (HttpsURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    call.setSSLSocketFactory(sockets);
    call.setInstanceFollowRedirects(false);
    call.setConnectTimeout(TIMEOUT_MILLIS);
    call.setReadTimeout(TIMEOUT_MILLIS);
    call.setRequestProperty("Accept", "application/json, application/jwk-set+json");
    call.setRequestProperty("Authorization", "Bearer " + word("token"));
    int status = call.getResponseCode();
    if (status != HttpURLConnection.HTTP_OK) {
      call.disconnect();
      if (status == HttpURLConnection.HTTP_NOT_FOUND) {
        return Optional.empty();
      }
      throw new IOException("HTTP status " + status);
    }
    try (InputStream body = call.getInputStream()) {
      return Optional.of(new String(body.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
    }
  }

  /** Read for each request, since Kubernetes rotates the token. No message has the content. */
  String word(String name) throws IOException {
    Path file = credentials.resolve(name);
    String content = Files.isReadable(file) ? Files.readString(file).strip() : "";
    if (!WORD.matcher(content).matches()) {
      throw new IOException(file + " is missing, unreadable or invalid");
    }
    return content;
  }
}
