package io.holdfast.server.configuration.change;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Collections2;
import com.google.common.hash.Hashing;
import io.holdfast.formats.text.ShortList;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;

/** Truncates users' text in messages, which must fit in a gRPC status. */
public final class Texts {
  private static final int CHARS_MAX = 120;
  private static final int KEYS_MAX = 3;
  private static final CharMatcher CONTROL = CharMatcher.javaIsoControl();

  private Texts() {}

  public static String shortened(String text) {
    return shortened(text, CHARS_MAX);
  }

  /**
   * Truncates a text and replaces its control characters, since it goes into logs and terminals.
   */
  public static String shortened(String text, int charsMax) {
    if (text.length() <= charsMax && CONTROL.matchesNoneOf(text)) {
      return text;
    }
    StringBuilder kept = new StringBuilder();
    text.codePoints()
        .limit(charsMax)
        .forEach(one -> kept.appendCodePoint(Character.isISOControl(one) ? ' ' : one));
    return kept.length() < text.length() ? kept + "..." : kept.toString();
  }

  /** Lists the first few keys or names, and the number of the others. */
  public static String keys(Collection<?> keys) {
    return list(keys, KEYS_MAX);
  }

  /** Lists up to {@code max} shortened names, and the number of the others. */
  public static String list(Collection<?> names, int max) {
    return ShortList.of(Collections2.transform(names, one -> shortened(one.toString())), max);
  }

  /** Returns a digest of a text, as 24 hexadecimal digits. */
  public static String digest(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString().substring(0, 24);
  }

  /** Formats a duration, such as 1h30m. */
  public static String duration(long millis) {
    return Duration.ofMillis(millis).toString().substring(2).toLowerCase(Locale.ROOT);
  }
}
