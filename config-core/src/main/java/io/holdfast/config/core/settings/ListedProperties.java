package io.holdfast.config.core.settings;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.rollout.Evidence;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The properties that the application lists as live, or as requiring a restart. If both lists match
 * a name, the entry with more characters other than {@code *} wins, and a tie requires a restart.
 *
 * @param relaxed whether names are compared as Spring Boot does
 */
public record ListedProperties(List<String> live, List<String> restart, boolean relaxed) {
  /** Stands for the reader of a property that is listed as requiring a restart. */
  public static final String READER =
      "the application, according to " + ConfigSetting.RESTART_PROPERTIES.key();

  static ListedProperties read(SettingReader settings, Dialect dialect) {
    return new ListedProperties(
        SettingReader.list(settings.given(ConfigSetting.LIVE_PROPERTIES.key()).orElse("")),
        SettingReader.list(settings.given(ConfigSetting.RESTART_PROPERTIES.key()).orElse("")),
        dialect == Dialect.SPRING);
  }

  public boolean isLive(String name) {
    return longestMatch(live, name) > longestMatch(restart, name);
  }

  public boolean needsRestart(String name) {
    return longestMatch(restart, name) >= 0 && !isLive(name);
  }

  /** Returns what the lists say about a property, or else what the analysis has found. */
  public boolean needsRestart(String name, boolean found) {
    return found ? !isLive(name) : needsRestart(name);
  }

  /** Returns the evidence for a property that is listed as live, and not rejected or overridden. */
  public static Evidence applied(String name) {
    return new Evidence(
        name, Evidence.State.APPLIED, "listed in " + ConfigSetting.LIVE_PROPERTIES.key());
  }

  /** Returns the evidence for a property that some code may or may not read only once. */
  public static Evidence unknown(String name, Collection<String> readers) {
    return new Evidence(
        name,
        Evidence.State.UNREAD,
        "it is not known whether %s keeps the previous value; list the property in %s or %s"
            .formatted(
                Collections.min(readers),
                ConfigSetting.LIVE_PROPERTIES.key(),
                ConfigSetting.RESTART_PROPERTIES.key()));
  }

  /** An entry also matches the elements of a list. Returns -1 if none matches. */
  private int longestMatch(List<String> entries, String name) {
    String elements = relaxed ? "(\\.(\\d+|\\*)(\\..*)?)?" : "(\\[.*)?";
    return entries.stream()
        .map(this::normalized)
        .filter(
            entry ->
                normalized(name).matches(Pattern.quote(entry).replace("*", "\\E.*\\Q") + elements))
        .mapToInt(entry -> entry.replace("*", "").length())
        .max()
        .orElse(-1);
  }

  private String normalized(String name) {
    return relaxed
        ? name.toLowerCase(Locale.ROOT).replaceAll("[-_\"\\]]", "").replaceAll("\\.?\\[", ".")
        : name;
  }
}
