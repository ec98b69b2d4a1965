package io.holdfast.server.backupfile.archive;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.PemFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends signed S3 requests. It replaces the library's HTTP client, which follows redirects to other
 * hosts and waits forever for a server that stops reading.
 */
final class S3Connection implements com.github.davidmoten.aws.lw.client.HttpClient {
  private static final long REQUEST_SECONDS_MAX = 60;
  private static final Set<String> SET_BY_JAVA = Set.of("host", "content-length");
  private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w{1,64})</Code>");

  private static final int INSUFFICIENT_STORAGE = 507;

  private final Optional<Path> caFile;

  /** Created on first use; null until then. */
  private HttpClient http;

  private List<X509Certificate> trusted = List.of();

  S3Connection(Optional<Path> caFile) {
    this.caFile = caFile;
  }

  /** Verifies the CA file; sends nothing. */
  void check() throws IOException {
    client();
  }

  /**
   * Returns the HTTP client. The CA file is read for each request, so that it can be replaced
   * without a restart.
   */
  private synchronized HttpClient client() throws IOException {
    try {
      Optional<PemFile> file = caFile.map(path -> new PemFile("--archive-s3-ca-file", path));
      List<X509Certificate> current = file.map(PemFile::certificates).orElse(List.of());
      if (http == null || !current.equals(trusted)) {
        HttpClient.Builder builder =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(Duration.ofSeconds(10));
        if (file.isPresent()) {
          builder.sslContext(file.get().trustingContext());
        }
        http = builder.build();
        trusted = current;
      }
      return http;
    } catch (GeneralSecurityException | StartupException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Whether a response means that the storage is full. S3 itself has no size limit, so servers that
   * have one use their own error codes.
   */
  static boolean isFull(int status, byte[] body) {
    Matcher code = ERROR_CODE.matcher(new String(body, StandardCharsets.UTF_8));
    return status == INSUFFICIENT_STORAGE
        || (code.find() && code.group(1).matches("(\\w*Bucket)?QuotaExceeded|\\w*StorageFull"));
  }

  /**
   * Parses the value of an endpoint flag.
   *
   * @throws IllegalArgumentException without quoting the value, which may contain a password
   */
  static URI endpoint(String flag, String value) {
    Matcher url =
        Pattern.compile("(https?)://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:\\d{1,5})?/*")
            .matcher(value.toLowerCase(Locale.ROOT));
    if (!url.matches()) {
      throw new IllegalArgumentException(
          flag + ": expected https://HOST[:PORT], without bucket or user");
    }
    // The Host header omits the default port, so the signature must omit it too.
    String usual = url.group(1).equals("https") ? ":443" : ":80";
    String port = url.group(3) == null || url.group(3).equals(usual) ? "" : url.group(3);
    return URI.create(url.group(1) + "://" + url.group(2) + port);
  }

  /** Describes an error response by its code only: the rest may repeat the request's token. */
  static String failure(URI endpoint, int status, byte[] body) {
    Matcher code = ERROR_CODE.matcher(new String(body, StandardCharsets.UTF_8));
    return endpoint + " returned " + status + (code.find() ? " " + code.group(1) : "");
  }

  @Override
  public ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte[] body,
      int connectMillis,
      int readMillis)
      throws IOException {
    return request(url, method, headers, body);
  }

  ResponseInputStream request(URL url, String method, Map<String, String> headers, byte[] body)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url.toString()))
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach(
        (name, value) -> {
          if (!SET_BY_JAVA.contains(name.toLowerCase(Locale.ROOT))) {
            request.header(name, value);
          }
        });
    Future<HttpResponse<byte[]>> answer =
        client().sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    try {
      HttpResponse<byte[]> response = answer.get(REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
      InputStream content = new ByteArrayInputStream(response.body());
      return new ResponseInputStream(
          content, response.statusCode(), response.headers().map(), content);
    } catch (ExecutionException e) {
      String remedy =
          e.getCause() instanceof SSLHandshakeException
              ? "; if the server has a private CA, set --archive-s3-ca-file"
              : "";
      throw new IOException(e.getCause() + remedy, e);
    } catch (TimeoutException e) {
      throw new IOException("timed out after " + REQUEST_SECONDS_MAX + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      answer.cancel(true);
    }
  }
}
