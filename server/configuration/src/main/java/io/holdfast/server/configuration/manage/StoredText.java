package io.holdfast.server.configuration.manage;

import com.google.common.base.Splitter;
import io.holdfast.driver.shared.internal.InstanceName;
import io.holdfast.server.mvcc.KeyValue;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decodes the keys and values of locks, elections and scheduled jobs for display. Instances write
 * them, so they may hold any bytes.
 */
final class StoredText {
  private static final int SHOWN_CHARS_MAX = 200;
  private static final int VALUE_BYTES_MAX = 4096;
  private static final Pattern LITERAL_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

  private StoredText() {}

  static String nameIn(String folder, KeyValue pair) {
    return new String(pair.key(), StandardCharsets.UTF_8).substring(folder.length());
  }

  /** Decodes the first {@link #VALUE_BYTES_MAX} bytes of a value as UTF-8. */
  static String valueOf(KeyValue pair) {
    return new String(
        pair.value(), 0, Math.min(pair.value().length, VALUE_BYTES_MAX), StandardCharsets.UTF_8);
  }

  static List<String> fieldsOf(KeyValue pair) {
    return Splitter.on(' ').splitToList(valueOf(pair));
  }

  /**
   * Returns the name of the application instance that wrote a key, from the {@code instance=NAME}
   * field in the key's value; an empty string if there is no such field.
   */
  static String instanceIn(KeyValue pair) {
    return fieldsOf(pair).stream()
        .filter(field -> field.startsWith(InstanceName.FIELD))
        .findFirst()
        .map(field -> unescaped(field.substring(InstanceName.FIELD.length())))
        .orElse("");
  }

  static String unescaped(String text) {
    String valid = LITERAL_PERCENT.matcher(text).replaceAll("%25").replace("+", "%2B");
    return shortened(URLDecoder.decode(valid, StandardCharsets.UTF_8));
  }

  static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= SHOWN_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARS_MAX)) + "...";
  }
}
