package io.holdfast.config.core.settings;

import io.holdfast.driver.shared.internal.DurationText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The one way in which settings are read: blanks around a value do not count, nor does the case of
 * its letters where it is a word, and an empty value means the default.
 *
 * @param lookup answers the value of a key in the other sources, if they have one; empty text for a
 *     key that is there without a value
 * @param literals the same for a secret, without the expansion of expressions
 * @param setByTest whether the value of a key comes from a source that a test controls, such as a
 *     system property, and not from the application's files or the environment
 */
public record SettingReader(
    Function<String, Optional<String>> lookup,
    Function<String, Optional<String>> literals,
    Predicate<String> setByTest) {
  private static final Pattern LABEL = Pattern.compile("(?U)([^+=@\\s]+)=([^+=@\\s]+)");

  /** The words that MicroProfile Config takes for true, and their opposites. */
  private static final List<String> YES = List.of("true", "yes", "y", "on", "1");

  private static final List<String> NO = List.of("false", "no", "n", "off", "0");

  /** For values that the caller supplies itself, without expressions. */
  public SettingReader(Function<String, Optional<String>> lookup) {
    this(lookup, lookup, key -> true);
  }

  /** Reads secrets without the expansion of expressions. */
  SettingReader literally() {
    return new SettingReader(literals);
  }

  /** Whether a flag is explicitly false. */
  public boolean isOff(ConfigSetting setting) {
    return NO.contains(word(setting));
  }

  /** Whether a flag is explicitly true. */
  public boolean isOn(ConfigSetting setting) {
    return given(setting.key()).isPresent() && flag(setting);
  }

  /** What stands under a key; empty if there is nothing but blanks. */
  public Optional<String> given(String key) {
    return givenOrEmpty(key).filter(text -> !text.isEmpty());
  }

  /** What stands under a key, which may be empty text. */
  Optional<String> givenOrEmpty(String key) {
    // The runtime has decoded the file, and takes a byte order mark as part of its first key, in
    // UTF-8 or in ISO 8859-1.
    Optional<String> value =
        lookup
            .apply(key)
            .or(() -> lookup.apply("\uFEFF" + key))
            .or(() -> lookup.apply("ï»¿" + key));
    if (value.filter(text -> text.indexOf('\uFFFD') >= 0).isPresent()) {
      throw new IllegalArgumentException(
          "the setting " + key + " is not valid UTF-8; save its file as UTF-8");
    }
    return value.map(String::strip);
  }

  Optional<Path> path(ConfigSetting setting) {
    try {
      return given(setting.key()).map(Path::of);
    } catch (InvalidPathException invalid) {
      throw unusable(setting, "must be a path (in a properties file, use forward slashes)");
    }
  }

  private String text(ConfigSetting setting) {
    return given(setting.key()).orElse(setting.defaultValue());
  }

  private String word(ConfigSetting setting) {
    return text(setting).toLowerCase(Locale.ROOT);
  }

  public boolean flag(ConfigSetting setting) {
    String word = word(setting);
    if (!YES.contains(word) && !NO.contains(word)) {
      throw unusable(setting, "must be true or false");
    }
    return YES.contains(word);
  }

  String choice(ConfigSetting setting, String... choices) {
    String word = word(setting);
    if (!List.of(choices).contains(word)) {
      throw unusable(setting, "must be " + String.join(" or ", choices));
    }
    return word;
  }

  Duration duration(ConfigSetting setting) {
    String expected = "must be a number above 0 with a unit, such as 500ms, 10s or 1m";
    return DurationText.parseSetting(text(setting)).orElseThrow(() -> unusable(setting, expected));
  }

  int number(ConfigSetting setting, int min) {
    try {
      int number = Integer.parseInt(text(setting));
      if (number >= min) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      // The message below says what is expected.
    }
    throw unusable(setting, min == 1 ? "must be a whole number above 0" : "must be a whole number");
  }

  /** Pairs such as {@code zone=a,tier=web}, sorted by name. */
  Map<String, String> labels(ConfigSetting setting) {
    Map<String, String> labels = new TreeMap<>();
    for (String label : list(text(setting))) {
      Matcher matcher = LABEL.matcher(label);
      if (!matcher.matches()) {
        throw unusable(
            setting,
            "must be a list such as zone=a,tier=web, without +, =, @ or whitespace in a name or"
                + " value");
      }
      if (labels.put(matcher.group(1), matcher.group(2)) != null) {
        throw unusable(setting, "must have the label " + matcher.group(1) + " only once");
      }
    }
    return Collections.unmodifiableMap(labels);
  }

  /** The parts of a list; empty ones, as after a comma at the end, do not count. */
  public static List<String> list(String text) {
    return Stream.of(text.split(",")).map(String::strip).filter(part -> !part.isEmpty()).toList();
  }

  /** A list of profiles, in which later ones win, with the strongest first. */
  public static List<String> profiles(String text) {
    List<String> strongestFirst = new ArrayList<>(list(text));
    Collections.reverse(strongestFirst);
    return strongestFirst;
  }

  private IllegalArgumentException unusable(ConfigSetting setting, String expected) {
    return new IllegalArgumentException(
        "the setting " + setting.key() + " " + expected + ", but is `" + text(setting) + "`");
  }
}
