package io.holdfast.server.schema.application;

import io.holdfast.formats.flags.FlagProperties;
import java.util.Arrays;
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
    for (String meant : List.of("true", "false")) {
      if (isMisspelling(word, meant)) {
        return Optional.of(" is not a boolean" + EFFECT + ". Did you mean " + meant + "?");
      }
    }
    String earlier = others.get().findFirst().orElse("").strip();
    if (FlagProperties.word(earlier).isPresent()) {
      return Optional.of(" is no longer a boolean" + EFFECT);
    }
    return NUMBER.matcher(earlier).matches() && !NUMBER.matcher(word).matches()
        ? Optional.of(" is no longer a number" + EFFECT)
        : Optional.empty();
  }

  /**
   * Whether {@code word} is {@code meant} in quotes, with its letters reordered, or with one letter
   * wrong, added or missing.
   */
  private static boolean isMisspelling(String word, String meant) {
    if (Math.abs(word.length() - meant.length()) > 1) {
      return word.equals('"' + meant + '"') || word.equals("'" + meant + "'");
    }
    int longer = Math.max(word.length(), meant.length());
    int same = Arrays.mismatch(word.toCharArray(), meant.toCharArray());
    int rest = longer - same - 1;
    return word.regionMatches(word.length() - rest, meant, meant.length() - rest, rest)
        || Arrays.equals(word.chars().sorted().toArray(), meant.chars().sorted().toArray());
  }
}
