package io.holdfast.driver.internal.settings;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.GoDuration;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the values of properties, and refuses what cannot be used in words that help. */
public final class PropertyValues {
  private static final int MESSAGE_CHARS_MAX = 1_000;
  private static final int TYPOS_MAX = 3;
  private static final int CHARACTERS_PER_TYPO = 3;
  private static final int PREFIX_LENGTH_MIN = 4;

  private PropertyValues() {}

  /** The value as it is spelled here, if it differs in upper and lower case only. */
  static String spelled(DriverProperty property, String value) {
    List<String> choices =
        property.kind() == DriverProperty.Kind.BOOLEAN
            ? List.of("true", "false")
            : property.choices();
    return choices.stream().filter(value::equalsIgnoreCase).findFirst().orElse(value);
  }

  /** Refuses a value that is not of the property's kind. */
  static void check(DriverProperty property, String value) {
    if (property == DriverProperty.MESSAGE && value.length() > MESSAGE_CHARS_MAX) {
      throw unusable(property, "can have at most 1,000 characters, but has " + value.length());
    }
    switch (property.kind()) {
      case DURATION -> duration(property, value);
      case NUMBER -> number(property, value);
      case BOOLEAN -> {
        if (!value.equals("true") && !value.equals("false")) {
          throw unusable(property, "must be true or false, but is `" + value + "`");
        }
      }
      case CHOICE -> {
        if (!property.choices().contains(value)) {
          throw unusable(
              property,
              "must be one of "
                  + String.join(", ", property.choices())
                  + ", but is `"
                  + value
                  + "`");
        }
      }
      // Names of files are looked at where the files are.
      case TEXT, SECRET, PATH -> {}
    }
  }

  /** Reads a number with a unit; never zero. */
  static Duration duration(DriverProperty property, String value) {
    String expected = "must be a number above 0 with a unit, such as 500ms, 5s or 2m";
    return GoDuration.parseSetting(value)
        .orElseThrow(() -> unusable(property, expected + ", but is `" + value + "`"));
  }

  private static void number(DriverProperty property, String value) {
    boolean usable = false;
    try {
      usable = Integer.parseInt(value) > 0;
    } catch (NumberFormatException notANumber) {
      // Falls through to the same message as a number that is too small.
    }
    if (!usable) {
      throw unusable(
          property,
          "must be a whole number from 1 to " + Integer.MAX_VALUE + ", but is `" + value + "`");
    }
  }

  public static InvalidUrlException unusable(DriverProperty property, String reason) {
    return new InvalidUrlException(
        "the property `" + property.propertyName() + "` " + reason, property);
  }

  /** Finds the property of this name, or rejects it and suggests a similar one if there is any. */
  static DriverProperty named(String name) {
    return DriverProperty.named(name).orElseThrow(() -> unknown(name));
  }

  private static InvalidUrlException unknown(String name) {
    Optional<DriverProperty> nearest =
        Arrays.stream(DriverProperty.values())
            .filter(property -> isSimilar(name, property.propertyName()))
            .min(Comparator.comparingInt(property -> distance(name, property.propertyName())));
    String advice =
        nearest
            .map(property -> "did you mean `" + property.propertyName() + "`?")
            .orElse("see docs/java/driver-properties.md for the valid names");
    return new InvalidUrlException(
        "unknown property `" + name + "`; " + advice, nearest.orElse(null));
  }

  /** Whether the name is a typo of the known one, or one of them starts with the other. */
  private static boolean isSimilar(String name, String known) {
    int shorter = Math.min(name.length(), known.length());
    return distance(name, known) <= Math.min(TYPOS_MAX, shorter / CHARACTERS_PER_TYPO)
        || (shorter >= PREFIX_LENGTH_MIN && name.regionMatches(true, 0, known, 0, shorter));
  }

  /** How many characters have to be inserted, removed or replaced; upper case is lower case. */
  static int distance(String left, String right) {
    String from = left.toLowerCase(Locale.ROOT);
    String to = right.toLowerCase(Locale.ROOT);
    int[] previous = new int[to.length() + 1];
    for (int column = 0; column <= to.length(); column++) {
      previous[column] = column;
    }
    for (int row = 1; row <= from.length(); row++) {
      int[] current = new int[to.length() + 1];
      current[0] = row;
      for (int column = 1; column <= to.length(); column++) {
        int replaced =
            previous[column - 1] + (from.charAt(row - 1) == to.charAt(column - 1) ? 0 : 1);
        current[column] = Math.min(replaced, Math.min(previous[column], current[column - 1]) + 1);
      }
      previous = current;
    }
    return previous[to.length()];
  }
}
