package io.holdfast.formats.flags;

import java.util.Locale;
import java.util.Optional;

/**
 * Helpers for feature flags that are ordinary properties, such as {@code features.express=true}.
 */
public final class FlagProperties {
  /** The name prefix that marks a property as a feature flag, as in {@code features.express}. */
  public static final String PREFIX = "features.";

  private FlagProperties() {}

  /**
   * Parses the boolean words that both MicroProfile Config and Spring accept; empty for other text.
   */
  public static Optional<Boolean> truth(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "on", "yes", "1" -> Optional.of(true);
      case "false", "off", "no", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /**
   * Parses a boolean word such as {@code true} or {@code off}. Unlike {@link #truth}, returns empty
   * for 0 and 1, which may be the values of a numeric property.
   */
  public static Optional<Boolean> word(String text) {
    return truth(text).filter(any -> text.strip().length() > 1);
  }
}
