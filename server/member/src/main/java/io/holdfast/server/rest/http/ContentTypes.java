package io.holdfast.server.rest.http;

import com.google.protobuf.ByteString;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What values are. A value that was stored through this API with a type of its own has a companion
 * key, written in the same transaction: only one with the value's own mod revision counts, so that
 * a value that another client writes later never carries a type that was not meant for it. Without
 * one, UTF-8 is plain text and everything else is a stream of octets.
 */
public final class ContentTypes {
  public static final String TEXT = "text/plain; charset=utf-8";
  public static final String OCTETS = "application/octet-stream";
  public static final String JSON = "application/json";
  public static final String MERGE_PATCH = "application/merge-patch+json";
  public static final String EVENT_STREAM = "text/event-stream";

  /** What curl says of any body when it is not told otherwise. */
  private static final String UNSAID = "application/x-www-form-urlencoded";

  private static final int LENGTH_MAX = 200;
  private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
  private static final Pattern MEDIA_TYPE =
      Pattern.compile(
          TOKEN + "/" + TOKEN + "(\\s*;\\s*" + TOKEN + "=(" + TOKEN + "|\"[ -!#-\\[\\]-~]*\"))*");

  /** Matching the pattern for each key would take an eighth of a listing's time. */
  private static final Set<String> USUAL = Set.of(TEXT, "text/plain", JSON, OCTETS);

  private ContentTypes() {}

  /** The type of a value that nobody gave one. */
  public static String byContent(ByteString value) {
    return value.isValidUtf8() ? TEXT : OCTETS;
  }

  /** The type in the form in which types are compared: without parameters. */
  public static String essence(String type) {
    int semicolon = type.indexOf(';');
    return (semicolon < 0 ? type : type.substring(0, semicolon)).strip().toLowerCase(Locale.ROOT);
  }

  /**
   * The type to keep with a value.
   *
   * @param header the request's Content-Type, or null
   * @throws Problem 415 for what no single value is; 400 when text is announced and is none
   */
  public static String ofBody(String header, ByteString value) {
    if (header == null || essence(header).equals(UNSAID) || essence(header).equals("*/*")) {
      return byContent(value);
    }
    String type = checked(header.strip());
    if (announcesUtf8(type) && !value.isValidUtf8()) {
      throw Problem.badRequest(
          "invalid-text", "The body is not valid UTF-8, but its content type is " + type + ".");
    }
    return type;
  }

  private static String checked(String type) {
    if (!isWellFormed(type)) {
      throw unsupported("Malformed Content-Type header. Example: text/plain; charset=utf-8.");
    }
    if (essence(type).startsWith("multipart/")) {
      throw unsupported("Multipart bodies are not supported. Send the value itself as the body.");
    }
    return type;
  }

  private static boolean announcesUtf8(String type) {
    String lower = type.toLowerCase(Locale.ROOT).replace(" ", "").replace("\"", "");
    return lower.contains(";charset=utf-8") || essence(type).equals(JSON);
  }

  public static Problem unsupported(String detail) {
    return new Problem(
        415, "unsupported-content-type", "The content type is not supported", detail);
  }

  /**
   * @param companion the companion's value, if it is of the same revision
   */
  public static String ofValue(ByteString value, Optional<ByteString> companion) {
    return companion
        .filter(ByteString::isValidUtf8)
        .map(ByteString::toStringUtf8)
        .filter(ContentTypes::isWellFormed)
        .orElseGet(() -> byContent(value));
  }

  private static boolean isWellFormed(String type) {
    return USUAL.contains(type)
        || (type.length() <= LENGTH_MAX && MEDIA_TYPE.matcher(type).matches());
  }

  /**
   * Checks that the client takes what it would get.
   *
   * @param accept the request's Accept, or null for anything
   * @throws Problem 406
   */
  public static void checkAcceptable(String accept, String type) {
    if (accept == null || accept.isBlank()) {
      return;
    }
    String essence = essence(type);
    int best = -1;
    boolean taken = false;
    for (String part : accept.split(",", 100)) {
      String range = essence(part);
      int precision =
          range.equals(essence)
              ? 2
              : range.equals(essence.substring(0, essence.indexOf('/')) + "/*")
                  ? 1
                  : range.equals("*/*") ? 0 : -1;
      if (precision > best) {
        best = precision;
        taken = !isRefused(part);
      }
    }
    if (!taken) {
      throw new Problem(
              406,
              "not-acceptable",
              "Not acceptable",
              "The response has the content type " + type + ", which the Accept header excludes.")
          .with("contentType", type);
    }
  }

  private static boolean isRefused(String part) {
    return part.replace(" ", "").toLowerCase(Locale.ROOT).matches(".*;q=0(\\.0{1,3})?(;.*)?");
  }
}
