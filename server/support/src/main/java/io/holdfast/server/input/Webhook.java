package io.holdfast.server.input;

import io.holdfast.formats.exporting.Writers;
import io.holdfast.server.reserved.RecordKeys;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The stored definition of a webhook (docs/adr/0093). Its URL and its signing secret are never
 * quoted in a message.
 *
 * @param target the key prefix of the only application whose events it receives, such as {@code
 *     config/shop/}; empty for all applications
 * @param console the URL of Holdfast's web console, with a trailing slash
 * @param profiles the profiles whose events it receives; empty for all. Events of layers without a
 *     profile are always received
 */
public record Webhook(
    URI url,
    String secret,
    String target,
    List<String> events,
    URI console,
    List<String> profiles,
    Optional<TextFormat> textFormat) {
  public static final String PREFIX = RecordKeys.FOLDER + "webhooks/";

  /**
   * The key prefix of webhook definitions; the webhook's name follows it. It contains the word
   * "secret" because every release masks the values of keys with such a name.
   */
  public static final String DEFINITIONS = PREFIX + "secret/";

  public static final String PROGRESS = PREFIX + "progress/";
  public static final String CHANGED = "changed";
  public static final String APPROVAL = "approval";
  public static final String COMPLETED = "completed";
  public static final String ROLLED_BACK = "rolled-back";
  public static final String APPROVED = "approved";
  public static final String APPROVAL_SKIPPED = "approval-skipped";
  public static final String RESTART_FAILED = "restart-failed";
  public static final String RESTORE_FAILED = "restore-failed";
  public static final List<String> EVENTS =
      List.of(
          CHANGED,
          APPROVAL,
          APPROVED,
          APPROVAL_SKIPPED,
          COMPLETED,
          ROLLED_BACK,
          RESTART_FAILED,
          RESTORE_FAILED);

  private static final String SECRET_PREFIX = "whsec_";
  private static final int SECRET_BYTES = 32;
  private static final int PORT_MAX = 65_535;
  private static final String SET_AT = "set-at-revision";
  private static final String FORMAT = "2";

  /** The formats that are read. Format 1 has no profiles and no text format. */
  private static final List<String> FORMATS = List.of("1", FORMAT);

  /** The markup of a message's text. */
  public enum TextFormat {
    MARKDOWN,
    SLACK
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

  /**
   * Parses an HTTP or HTTPS URL. If it is invalid, throws an IllegalArgumentException that does not
   * quote it.
   */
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

  /**
   * Returns the configured markup, or by default Slack's for its hosts and Markdown for all others.
   */
  public TextFormat effectiveTextFormat() {
    boolean slack = url.getHost().matches("(?i)hooks\\.slack(-gov)?\\.com\\.?");
    return textFormat.orElse(slack ? TextFormat.SLACK : TextFormat.MARKDOWN);
  }

  /**
   * Returns whether this webhook receives an event. A subscription to {@code rolled-back} also
   * includes the events {@code restart-failed} and {@code restore-failed}.
   */
  public boolean wants(String event) {
    return events.contains(event) || (isFailedUndo(event) && events.contains(ROLLED_BACK));
  }

  /** Returns whether an event reports failed restarts, or a failure to undo a temporary change. */
  public static boolean isFailedUndo(String event) {
    return event.equals(RESTART_FAILED) || event.equals(RESTORE_FAILED);
  }

  public String encode() {
    Map<String, String> fields = new TreeMap<>();
    fields.put("format", FORMAT);
    fields.put("url", url.toString());
    fields.put("secret", secret);
    fields.put("target", target);
    fields.put("events", String.join(",", events));
    fields.put("console", console.toString());
    fields.put("profiles", String.join(",", profiles));
    fields.put("text-format", textFormat.map(Enum::name).orElse(""));
    return Writers.properties(fields);
  }

  /**
   * Encodes a webhook that a user sets at a revision of the store. Unlike the key's own revision,
   * that one stays the same when the value is encrypted again.
   */
  public String encode(long revision) {
    return encode() + Writers.properties(Map.of(SET_AT, Long.toString(revision)));
  }

  /** Returns the revision at which a stored webhook was set; 0 if it does not say. */
  public static long setAt(String text) {
    return read(text, FORMATS, field -> Long.parseLong(field.apply(SET_AT))).orElse(0L);
  }

  /** Decodes a stored webhook; empty if it is in another format. */
  public static Optional<Webhook> decode(String text) {
    return read(
        text,
        FORMATS,
        field ->
            new Webhook(
                parseUrl(field.apply("url")),
                field.apply("secret"),
                field.apply("target"),
                CommaList.of(field.apply("events")),
                parseUrl(field.apply("console")),
                CommaList.of(field.apply("profiles")),
                Optional.of(field.apply("text-format"))
                    .filter(name -> !name.isEmpty())
                    .map(TextFormat::valueOf)));
  }

  /**
   * Decodes a stored value that is in the syntax of a properties file. Returns empty if it is
   * malformed, or if its field "format" is not one of {@code formats}.
   *
   * @param reader builds the result from a function that returns a field by name, or an empty
   *     string for a missing field. It throws an IllegalArgumentException for an invalid field
   */
  static <T> Optional<T> read(
      String text, List<String> formats, Function<UnaryOperator<String>, T> reader) {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(text));
      return formats.contains(fields.getProperty("format", ""))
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
