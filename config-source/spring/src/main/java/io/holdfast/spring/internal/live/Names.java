package io.holdfast.spring.internal.live;

import java.util.Locale;
import java.util.regex.Pattern;

/** Converts between the spellings of property names. */
public final class Names {
  private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|_");

  private Names() {}

  /**
   * Returns the dashed form, with which Spring finds every spelling: {@code max-size} for {@code
   * maxSize}.
   */
  public static String dashed(String name) {
    return WORD_BOUNDARY.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
  }
}
