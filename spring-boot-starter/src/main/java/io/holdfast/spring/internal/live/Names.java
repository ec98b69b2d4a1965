package io.holdfast.spring.internal.live;

import java.util.Locale;
import java.util.regex.Pattern;

/** Forms of property names. */
public final class Names {
  private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|_");
  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");

  private Names() {}

  /** The form with which Spring finds every spelling: {@code max-size} for {@code maxSize}. */
  public static String dashed(String name) {
    return WORD_BOUNDARY.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
  }

  /** Only the letters and digits, in lowercase. */
  public static String letters(String name) {
    return PUNCTUATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  /** Whether a name is the prefix itself or lies below it. Both are uniform. */
  static boolean isUnder(String name, String prefix) {
    return prefix.isEmpty()
        || (name.startsWith(prefix)
            && (name.length() == prefix.length()
                || ".[".indexOf(name.charAt(prefix.length())) >= 0));
  }
}
