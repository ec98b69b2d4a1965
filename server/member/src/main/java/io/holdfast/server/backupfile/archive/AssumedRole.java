package io.holdfast.server.backupfile.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.holdfast.api.internal.SecretFile;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Temporary credentials from STS's {@code AssumeRoleWithWebIdentity}, renewed after half of their
 * lifetime. Thread-safe. No message quotes the token or a response.
 */
final class AssumedRole implements S3Credentials {
  private static final System.Logger LOGGER = System.getLogger(AssumedRole.class.getName());
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  private final S3Login.WebIdentity identity;
  private final S3Connection connection;
  private final InstantSource clock;
  private Optional<Session> session = Optional.empty();
  private Instant renewAt = Instant.MIN;

  private record Session(Credentials credentials, Instant expiry) {}

  AssumedRole(S3Login.WebIdentity identity, S3Connection connection, InstantSource clock) {
    this.identity = identity;
    this.connection = connection;
    this.clock = clock;
  }

  @Override
  public void check() throws IOException {
    token();
  }

  @Override
  public synchronized Credentials current() throws IOException {
    Instant now = clock.instant();
    session = session.filter(known -> now.isBefore(known.expiry()));
    if (session.isEmpty()) {
      renew(now);
    } else if (!now.isBefore(renewAt)) {
      try {
        renew(now);
      } catch (IOException failed) {
        renewAt = now.plus(RETRY_INTERVAL);
        LOGGER.log(
            System.Logger.Level.WARNING,
            "cannot renew the S3 credentials, which expire at "
                + session.get().expiry()
                + ": "
                + failed.getMessage());
      }
    }
    return session.orElseThrow().credentials();
  }

  /**
   * Makes the next request renew the temporary credentials, because S3 has rejected them. If STS is
   * unreachable, they stay in use until they expire.
   */
  @Override
  public synchronized void rejected() {
    renewAt = Instant.MIN;
  }

  private void renew(Instant now) throws IOException {
    Session renewed = parse(assumeRole());
    session = Optional.of(renewed);
    renewAt = now.plus(Duration.between(now, renewed.expiry()).dividedBy(2));
  }

  private String assumeRole() throws IOException {
    String form =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=holdfast&RoleArn="
            + URLEncoder.encode(identity.roleArn(), UTF_8)
            + "&WebIdentityToken="
            + URLEncoder.encode(token(), UTF_8);
    int status;
    byte[] body;
    try (ResponseInputStream response =
        connection.request(
            identity.sts().resolve("/").toURL(),
            "POST",
            Map.of("Content-Type", "application/x-www-form-urlencoded"),
            form.getBytes(UTF_8))) {
      status = response.statusCode();
      body = response.readAllBytes();
    } catch (IOException e) {
      throw new IOException("no response from STS at " + identity.sts() + ": " + e.getMessage(), e);
    }
    if (status / 100 != 2) {
      throw new IOException(
          "STS at "
              + S3Connection.failure(identity.sts(), status, body)
              + (status / 100 == 4
                  ? ": check the token's audience and expiry, and the trust policy of "
                      + identity.roleArn()
                  : ""));
    }
    return new String(body, UTF_8);
  }

  // The parser's exception is not kept as the cause, because it quotes the response, which contains
  // the secret key.
  @SuppressWarnings("UnusedException")
  private Session parse(String response) throws IOException {
    try {
      XmlElement found =
          XmlElement.parse(response).child("AssumeRoleWithWebIdentityResult", "Credentials");
      return new Session(
          Credentials.of(
              field(found, "AccessKeyId"),
              field(found, "SecretAccessKey"),
              field(found, "SessionToken")),
          OffsetDateTime.parse(field(found, "Expiration")).toInstant());
    } catch (XmlParseException | NoSuchElementException | DateTimeParseException invalid) {
      throw new IOException(
          identity.sts() + " did not return a valid STS response: check --archive-s3-sts-endpoint");
    }
  }

  /**
   * Returns a field, which must be valid in an HTTP header: the HTTP client would quote an invalid
   * value in its error.
   */
  private static String field(XmlElement credentials, String name) {
    return Optional.of(credentials.content(name).strip())
        .filter(text -> text.matches("[!-~]+"))
        .orElseThrow();
  }

  /** Reads the token. It is read for each exchange, because the kubelet rotates the file. */
  private String token() throws IOException {
    String flag = "--archive-s3-web-identity-token-file=" + identity.tokenFile();
    try {
      return SecretFile.token(identity.tokenFile());
    } catch (IOException e) {
      throw new IOException(flag + " cannot be read (" + e + ")", e);
    }
  }
}
