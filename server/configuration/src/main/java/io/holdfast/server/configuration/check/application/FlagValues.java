package io.holdfast.server.configuration.check.application;

import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.flags.FlagProperties;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Guesses the type of a property below {@code features}, which only the code that reads it knows.
 */
public final class FlagValues {
  private static final Pattern NUMBER = Pattern.compile("-?\\d++(?:\\.\\d++)?(?:[eE][+-]?\\d++)?");
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(true|false)\\1$");
  private static final String EFFECT = "; code that reads it as one gets its default";

  private FlagValues() {}

  /**
   * Returns a warning if a flag's value probably has the wrong type. The text continues a sentence
   * that starts with the property's name, such as " is no longer a boolean".
   *
   * @param others gives the values that it replaces or overrides, the most relevant first
   */
  public static Optional<String> doubt(String value, Supplier<Stream<String>> others) {
    if (value.isEmpty() || FlagProperties.truth(value).isPresent()) {
      return Optional.empty();
    }
    String word = value.strip().toLowerCase(Locale.ROOT);
    Optional<String> meant =
        Spelling.nearest(QUOTED.matcher(word).replaceFirst("$2"), List.of("true", "false"), 1);
    if (meant.isPresent()) {
      return Optional.of(" is not a boolean" + EFFECT + ". Did you mean " + meant.get() + "?");
    }
    String earlier = others.get().findFirst().orElse("").strip();
    if (FlagProperties.word(earlier).isPresent()) {
      return Optional.of(" is no longer a boolean" + EFFECT);
    }
    return NUMBER.matcher(earlier).matches() && !NUMBER.matcher(word).matches()
        ? Optional.of(" is no longer a number" + EFFECT)
        : Optional.empty();
  }
}
