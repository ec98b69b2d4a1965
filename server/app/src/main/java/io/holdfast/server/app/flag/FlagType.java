package io.holdfast.server.app.flag;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.input.MemberUrl;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What values a flag takes, and the sentence that says why one is unusable. */
public sealed interface FlagType {
  /** Words as they stand after the equals sign in the help. */
  String label();

  /** Why the value is unusable and what to write instead; empty when it is fine. */
  Optional<String> problemWith(String value);

  /** The usual spelling of what was written; whatever has none stays, without blanks around it. */
  default String normal(String written) {
    return written.strip();
  }

  /** Any text. */
  record Text(String label) implements FlagType {
    @Override
    public Optional<String> problemWith(String value) {
      return Optional.empty();
    }
  }

  /** Go's and YAML's spellings of true and false; a bare flag means true. */
  record Bool() implements FlagType {
    private static final Set<String> TRUE = Set.of("1", "t", "true", "y", "yes", "on");
    private static final Set<String> FALSE = Set.of("0", "f", "false", "n", "no", "off");

    @Override
    public String label() {
      return "true|false";
    }

    @Override
    public String normal(String written) {
      String word = written.strip().toLowerCase(Locale.ROOT);
      return TRUE.contains(word) ? "true" : FALSE.contains(word) ? "false" : written;
    }

    @Override
    public Optional<String> problemWith(String value) {
      return value.equals("true") || value.equals("false")
          ? Optional.empty()
          : Optional.of("must be true or false");
    }
  }

  /** A whole number between two bounds, both included. */
  record Whole(long min, long max, String label) implements FlagType {
    private static final Pattern GROUPED = Pattern.compile("\\d{1,3}(_\\d{3})+");
    private static final int LENGTH_MAX = 64;

    /** Also {@code 8.589934592e+09}, as Helm writes what is too large for it, and 1_000_000. */
    @Override
    public String normal(String written) {
      String text = written.strip();
      try {
        boolean grouped = GROUPED.matcher(text).matches();
        return text.length() > LENGTH_MAX
            ? text
            : String.valueOf(
                new BigDecimal(grouped ? text.replace("_", "") : text).longValueExact());
      } catch (ArithmeticException | NumberFormatException notWhole) {
        return text;
      }
    }

    @Override
    public Optional<String> problemWith(String value) {
      try {
        long number = Long.parseLong(value);
        if (number >= min && number <= max) {
          return Optional.empty();
        }
      } catch (NumberFormatException notANumber) {
        return Optional.of("must be an integer from " + min + " to " + max);
      }
      return Optional.of("out of range; must be an integer from " + min + " to " + max);
    }
  }

  /** A length of time as Go writes it: {@code 1h30m}, {@code 250ms}. */
  record Time() implements FlagType {
    @Override
    public String label() {
      return "duration";
    }

    @Override
    public Optional<String> problemWith(String value) {
      return DurationText.parse(value).isPresent()
          ? Optional.empty()
          : Optional.of("invalid duration; use a value such as 5s, 250ms or 1h30m");
    }
  }

  /**
   * One of a few words, in whatever case.
   *
   * @param others further spellings, in small letters, with the word that they stand for
   */
  record Choice(List<String> words, Map<String, String> others) implements FlagType {
    Choice(List<String> words) {
      this(words, Map.of());
    }

    @Override
    public String label() {
      return String.join("|", words);
    }

    @Override
    public String normal(String written) {
      String word = written.strip();
      String usual = others.getOrDefault(word.toLowerCase(Locale.ROOT), word);
      return words.stream().filter(usual::equalsIgnoreCase).findFirst().orElse(word);
    }

    @Override
    public Optional<String> problemWith(String value) {
      return words.contains(value)
          ? Optional.empty()
          : Optional.of("must be one of " + String.join(", ", words));
    }
  }

  /** URLs separated by commas, each with scheme, host and port, or {@code unix://path}. */
  record Urls() implements FlagType {
    @Override
    public String label() {
      return "url,...";
    }

    @Override
    public Optional<String> problemWith(String value) {
      for (String text : CommaList.of(value)) {
        try {
          MemberUrl.parse(text);
        } catch (IllegalArgumentException unusable) {
          return Optional.of(unusable.getMessage());
        }
      }
      return Optional.empty();
    }
  }
}
