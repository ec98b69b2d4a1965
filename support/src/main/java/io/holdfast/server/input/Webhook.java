package io.holdfast.server.input;

import io.holdfast.formats.exporting.Writers;
import io.holdfast.server.reserved.RecordKeys;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A webhook as it is stored (docs/adr/0093). Its URL and its signing secret appear in no message.
 *
 * @param target the prefix of the only application that it hears of; empty for all
 * @param console the console's address, with its last slash
 */
public record Webhook(URI url, String secret, String target, List<String> events, URI console) {
  public static final String PREFIX = RecordKeys.FOLDER + "webhooks/";

  /** Followed by the name. The word "secret" makes every release mask these values. */
  public static final String DEFINITIONS = PREFIX + "secret/";

  public static final String PROGRESS = PREFIX + "progress/";
  public static final String CHANGED = "changed";
  public static final String APPROVAL = "approval";
  public static final String COMPLETED = "completed";
  public static final String ROLLED_BACK = "rolled-back";
  public static final List<String> EVENTS = List.of(CHANGED, APPROVAL, COMPLETED, ROLLED_BACK);

  private static final String SECRET_PREFIX = "whsec_";
  private static final int SECRET_BYTES = 32;
  private static final int PORT_MAX = 65_535;
  private static final String FORMAT = "1";

  /**
   * How far the leader has come. Messages are ordered by their revision, and then by their subject.
   *
   * @param error why the next message was not accepted; empty if all is well
   * @param since when that state began
   */
  public record Progress(long revision, String subject, String error, Instant since) {
    public String encode() {
      return Writers.properties(
          Map.of(
              "format",
              FORMAT,
              "revision",
              Long.toString(revision),
              "subject",
              subject,
              "error",
              error,
              "since",
              Long.toString(since.toEpochMilli())));
    }

    /** Empty for a value in another format. */
    public static Optional<Progress> decode(String text) {
      return read(
          text,
          field ->
              new Progress(
                  Long.parseLong(field.apply("revision")),
                  field.apply("subject"),
                  field.apply("error"),
                  Instant.ofEpochMilli(Long.parseLong(field.apply("since")))));
    }
  }

  /** Throws IllegalArgumentException for an unknown event or a malformed secret. */
  public Webhook {
    if (events.isEmpty() || !EVENTS.containsAll(events)) {
      throw new IllegalArgumentException("the events are " + String.join(", ", EVENTS));
    }
    if (!secret.matches(SECRET_PREFIX + "[A-Za-z0-9+/]{43}=")) {
      throw new IllegalArgumentException("invalid signing secret");
    }
  }

  public static String newSecret() {
    byte[] key = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(key);
    return SECRET_PREFIX + Base64.getEncoder().encodeToString(key);
  }

  public byte[] signingKey() {
    return Base64.getDecoder().decode(secret.substring(SECRET_PREFIX.length()));
  }

  /** Throws an IllegalArgumentException that does not quote the text. */
  public static URI parseUrl(String text) {
    String problem = "expected an http:// or https:// URL with a host name, and without a user";
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException quotesTheText) {
      throw new IllegalArgumentException(problem);
    }
    if (!text.matches("https?://.*")
        || url.getHost() == null
        || url.getUserInfo() != null
        || url.getPort() > PORT_MAX) {
      throw new IllegalArgumentException(problem);
    }
    return url;
  }

  public String encode() {
    return Writers.properties(
        Map.of(
            "format",
            FORMAT,
            "url",
            url.toString(),
            "secret",
            secret,
            "target",
            target,
            "events",
            String.join(",", events),
            "console",
            console.toString()));
  }

  /** Empty for a value in another format. */
  public static Optional<Webhook> decode(String text) {
    return read(
        text,
        field ->
            new Webhook(
                parseUrl(field.apply("url")),
                field.apply("secret"),
                field.apply("target"),
                CommaList.of(field.apply("events")),
                parseUrl(field.apply("console"))));
  }

  private static <T> Optional<T> read(String text, Function<UnaryOperator<String>, T> reader) {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(text));
      return FORMAT.equals(fields.getProperty("format"))
          ? Optional.of(reader.apply(name -> fields.getProperty(name, "")))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return "Webhook[target=" + target + ", events=" + events + "]";
  }
}
