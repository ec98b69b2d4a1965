package io.holdfast.server.configuration.check.rule;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A violation or warning from a schema check. It never contains a value.
 *
 * @param key where the value is, or is missing
 * @param property empty if it concerns the key as a whole
 * @param violation false for a warning, which refuses nothing
 */
public record Finding(String key, String property, String message, boolean violation, Topic topic) {
  /**
   * The kind of a finding, which decides whether the response to a write includes it as a warning.
   */
  public enum Topic {
    /** A value that has no effect. A write returns this warning. */
    WITHOUT_EFFECT,
    /** A value that a source with a higher priority overrides. A write returns this warning. */
    OVERRIDDEN,
    /**
     * An invalid value of a property that the application may never read. A write returns this
     * warning.
     */
    ADVISORY,
    /** A boolean that is neither true nor false. A write returns this warning. */
    UNKNOWN_BOOLEAN,
    /** A feature flag that may not work as intended. A write returns this warning. */
    FLAG,
    /** An unknown name, with the name that was probably meant. A refusal includes this warning. */
    SUGGESTION,
    OTHER
  }

  /** The maximum number of findings that one check reports. */
  public static final int COUNT_MAX = 1_000;

  /** The text after the name of a build-time property in a warning. */
  public static final String FIXED_AT_BUILD_TIME =
      " is fixed at build time, so a stored value has no effect; set it in the application's build";

  /** The text after the name of an overridden property in a warning. */
  public static final String SET_ABOVE_STORE =
      " is also set above the store, for example by an environment variable or a file that ranks higher; the stored value has no effect where that is so";

  /**
   * The end of the warning about an invalid value of a setting that the application may not use.
   */
  public static final String IF_READ = ", if the application reads it";

  /**
   * The warning for a boolean with an unknown word. Such a value is accepted only if the schema
   * does not name the application's MicroProfile Config implementation. That happens with an
   * unknown implementation, or with a schema from an earlier release of the client library.
   */
  public static final String READ_AS_FALSE = "is neither true nor false, and is read as false";

  private static final int MESSAGE_CHARS_MAX = 600;
  private static final long OVERHEAD_BYTES = 200;
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  public Finding {
    message = shortened(message, MESSAGE_CHARS_MAX);
  }

  public Finding(String key, String property, String message, boolean violation) {
    this(key, property, message, violation, Topic.OTHER);
  }

  public static Finding violation(String key, String property, String message) {
    return new Finding(key, property, message, true);
  }

  /** Returns an estimate of the finding's heap size. */
  public long heapBytes() {
    return OVERHEAD_BYTES + key.length() + property.length() + message.length();
  }

  /**
   * Returns the warning to include in the response to a write. Returns empty if this finding
   * appears only in an explicit schema check or in a refusal.
   */
  public Optional<String> noteForWriter() {
    return switch (topic) {
      case WITHOUT_EFFECT -> Optional.of(property + FIXED_AT_BUILD_TIME);
      case OVERRIDDEN -> Optional.of(property + SET_ABOVE_STORE);
      case ADVISORY -> Optional.of(property + " has an invalid value" + IF_READ);
      case UNKNOWN_BOOLEAN -> Optional.of(property + " " + READ_AS_FALSE);
      case FLAG -> Optional.of(message);
      case SUGGESTION, OTHER -> Optional.empty();
    };
  }

  public boolean suggestsName() {
    return topic == Topic.SUGGESTION;
  }

  public Finding asWarning() {
    return new Finding(key, property, message, false, topic);
  }

  /** Truncates a text that users control, and puts it on one line. */
  public static String shortened(String text, int charsMax) {
    String start =
        text.codePointCount(0, text.length()) <= charsMax
            ? text
            : text.substring(0, text.offsetByCodePoints(0, charsMax)) + "...";
    return CONTROL.matcher(start).replaceAll("?");
  }

  @Override
  public String toString() {
    return shortened(key, MESSAGE_CHARS_MAX) + ": " + message;
  }
}
