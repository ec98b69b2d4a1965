package io.holdfast.driver.internal.settings;

import io.holdfast.api.internal.Spelling;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.DurationText;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    return DurationText.parseSetting(value)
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
    Optional<DriverProperty> nearest = nearest(name.toLowerCase(Locale.ROOT));
    String advice =
        nearest
            .map(property -> "did you mean `" + property.propertyName() + "`?")
            .orElse("see docs/reference/settings.md for the valid names");
    return new InvalidUrlException(
        "unknown property `" + name + "`; " + advice, nearest.orElse(null));
  }

  /** Finds the property of which the name is a typo, or else the start or a continuation. */
  private static Optional<DriverProperty> nearest(String name) {
    Map<String, DriverProperty> known = new LinkedHashMap<>();
    for (DriverProperty property : DriverProperty.values()) {
      known.put(property.propertyName().toLowerCase(Locale.ROOT), property);
    }
    int typos = Math.min(TYPOS_MAX, name.length() / CHARACTERS_PER_TYPO);
    return Spelling.nearest(name, known.keySet(), typos)
        .or(
            () ->
                known.keySet().stream()
                    .filter(one -> Math.min(one.length(), name.length()) >= PREFIX_LENGTH_MIN)
                    .filter(one -> one.startsWith(name) || name.startsWith(one))
                    .min(Comparator.comparingInt(one -> Math.abs(one.length() - name.length()))))
        .map(known::get);
  }
}
