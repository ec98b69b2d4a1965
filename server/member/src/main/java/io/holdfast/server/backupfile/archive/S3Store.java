package io.holdfast.server.backupfile.archive;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.MaxAttemptsExceededException;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.holdfast.server.disk.NoSpaceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** An archive in an S3 bucket, accessed with path-style requests. */
final class S3Store implements ArchiveStore {
  private static final int ATTEMPTS = 3;
  private static final int NOT_FOUND = 404;
  private static final Set<Integer> REJECTED = Set.of(400, 403);

  private final ArchivePlace.Bucket bucket;
  private final S3Connection connection;
  private final S3Credentials credentials;

  S3Store(ArchivePlace.Bucket bucket, InstantSource clock) {
    this.bucket = bucket;
    this.connection = new S3Connection(bucket.caFile());
    this.credentials =
        bucket.login() instanceof S3Login.WebIdentity identity
            ? new AssumedRole(identity, connection, clock)
            : new CredentialsFile(((S3Login.KeyFile) bucket.login()).file());
  }

  @Override
  public void checkFiles() throws IOException {
    credentials.check();
    connection.check();
  }

  @Override
  public void put(String folder, String name, byte[] content) throws IOException {
    Request request = object(folder, name).method(HttpMethod.PUT).requestBody(content);
    if (send(request.header("Content-MD5", md5(content))).isEmpty()) {
      throw noBucket();
    }
  }

  /**
   * Returns the content's MD5 in base64. Object Lock requires a checksum header, and this is the
   * one that every S3 server knows.
   */
  private static String md5(byte[] content) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime has no MD5, which S3 uploads need", e);
    }
  }

  @Override
  public Optional<byte[]> get(String folder, String name) throws IOException {
    return send(object(folder, name));
  }

  @Override
  public List<String> folders() throws IOException {
    return names(bucket.prefix(), "CommonPrefixes", "Prefix");
  }

  @Override
  public List<String> list(String folder) throws IOException {
    return names(bucket.prefix() + folder + "/", "Contents", "Key");
  }

  @Override
  public long sizeBytes(String folder) throws IOException {
    return listed(bucket.prefix() + folder + "/", "Contents").stream()
        .mapToLong(object -> Long.parseLong(object.content("Size")))
        .sum();
  }

  @Override
  public void delete(String folder, String name) throws IOException {
    send(object(folder, name).method(HttpMethod.DELETE));
  }

  @Override
  public void deleteFolder(String folder) {
    // Nothing to delete: folders in a bucket are only prefixes of object names.
  }

  private List<String> names(String prefix, String element, String field) throws IOException {
    SortedSet<String> names = new TreeSet<>();
    for (XmlElement found : listed(prefix, element)) {
      names.add(found.content(field).substring(prefix.length()).replace("/", ""));
    }
    return List.copyOf(names);
  }

  private List<XmlElement> listed(String prefix, String element) throws IOException {
    List<XmlElement> found = new ArrayList<>();
    String next = "";
    do {
      XmlElement page = page(prefix, next);
      found.addAll(page.childrenWithName(element));
      List<XmlElement> token = page.childrenWithName("NextContinuationToken");
      next = token.isEmpty() ? "" : token.get(0).content();
    } while (!next.isEmpty());
    return found;
  }

  private XmlElement page(String prefix, String token) throws IOException {
    Request request =
        client()
            .path(bucket.name())
            .query("list-type", "2")
            .query("delimiter", "/")
            .query("prefix", prefix);
    byte[] page =
        send(token.isEmpty() ? request : request.query("continuation-token", token))
            .orElseThrow(this::noBucket);
    try {
      return XmlElement.parse(new String(page, StandardCharsets.UTF_8));
    } catch (XmlParseException e) {
      throw new IOException(bucket.endpoint() + " did not return a valid S3 response", e);
    }
  }

  private Request object(String folder, String name) throws IOException {
    return client().path(bucket.name(), bucket.prefix() + folder, name);
  }

  /** Creates a client for each request, so that renewed credentials take effect at once. */
  private Client client() throws IOException {
    return Client.s3()
        .region(bucket.region())
        .credentials(credentials.current())
        .baseUrlFactory((service, region) -> bucket.endpoint().toString())
        .httpClient(connection)
        .retryMaxAttempts(ATTEMPTS)
        .retryStatusCodes(408, 429, 500, 502, 503, 504)
        .build();
  }

  /** Sends a request, and returns the response body, or empty for status 404. */
  private Optional<byte[]> send(Request request) throws IOException {
    try (ResponseInputStream response = request.responseInputStream()) {
      byte[] body = response.readAllBytes();
      if (response.statusCode() == NOT_FOUND) {
        return Optional.empty();
      }
      if (response.statusCode() / 100 == 2) {
        return Optional.of(body);
      }
      if (S3Connection.isFull(response.statusCode(), body)) {
        throw new NoSpaceException(
            S3Connection.failure(bucket.endpoint(), response.statusCode(), body), null);
      }
      if (REJECTED.contains(response.statusCode())) {
        credentials.rejected();
      }
      throw new IOException(S3Connection.failure(bucket.endpoint(), response.statusCode(), body));
    } catch (MaxAttemptsExceededException | UncheckedIOException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException("no response from " + bucket.endpoint() + ": " + cause.getMessage(), e);
    }
  }

  private IOException noBucket() {
    return new IOException(bucket.endpoint() + " has no bucket " + bucket.name());
  }

  @Override
  public String toString() {
    return "s3://" + bucket.name() + "/" + bucket.prefix();
  }
}
