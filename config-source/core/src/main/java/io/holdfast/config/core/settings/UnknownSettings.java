package io.holdfast.config.core.settings;

import io.holdfast.driver.DriverProperty;
import io.holdfast.formats.keys.ProfileNames;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds names that were meant to be settings of this source, and are none: misspelled ones. */
public final class UnknownSettings {
  private static final String START = "holdfast.config.";
  public static final List<String> KNOWN =
      Stream.concat(
              Stream.of(ConfigSetting.values())
                  .filter(setting -> setting != ConfigSetting.DRIVER_PREFIX)
                  .map(ConfigSetting::key),
              Stream.of(DriverProperty.values()).map(ConfigSetting::driverKey))
          .toList();

  private UnknownSettings() {}

  /**
   * A sentence for each of them.
   *
   * @param names of properties, with or without a profile, and of environment variables
   * @param furtherSources the names of sources that have settings of their own
   */
  public static Collection<String> among(Iterable<String> names, List<String> furtherSources) {
    Set<String> meant = new HashSet<>(KNOWN);
    for (String source : furtherSources) {
      KNOWN.forEach(key -> meant.add(NamedSources.key(source, key)));
    }
    // SmallRye also lists each environment variable in lower case, with dots for its underscores.
    Set<String> all = new HashSet<>();
    names.forEach(all::add);
    Collection<String> sentences = new TreeSet<>();
    for (String name : all) {
      String plain = ProfileNames.plain(name);
      boolean known =
          plain.startsWith(START)
              ? meant.contains(plain) || all.contains(variable(name))
              : !plain.startsWith(variable(START))
                  || meant.stream().map(UnknownSettings::variable).anyMatch(plain::equals);
      if (!known) {
        sentences.add(
            "unknown setting "
                + name
                + " is ignored; the most similar valid one is "
                + mostSimilar(plain, meant));
      }
    }
    return sentences;
  }

  /** A typing error leaves the start and the end of a name as they are. */
  private static String mostSimilar(String name, Set<String> known) {
    return Collections.max(
        new TreeSet<>(known),
        Comparator.comparingInt(key -> sharedEnds(variable(name), variable(key))));
  }

  private static int sharedEnds(String one, String other) {
    int shorter = Math.min(one.length(), other.length());
    int start = 0;
    while (start < shorter && one.charAt(start) == other.charAt(start)) {
      start++;
    }
    int end = 0;
    while (start + end < shorter
        && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
      end++;
    }
    return start + end;
  }

  /** The environment variable in which MicroProfile Config looks for a property. */
  private static String variable(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
  }
}
