package io.holdfast.config.core.settings;

import io.holdfast.formats.keys.Dialect;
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
  public static final ListedProperties NONE = new ListedProperties(List.of(), List.of(), false);

  /**
   * For a property that needs a restart, status reports name the code that reads it only once. They
   * show this text instead if the restart is required by the setting {@code
   * holdfast.config.restart-properties}.
   */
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

  /**
   * Returns whether a property needs a restart. The application's lists decide; if neither has the
   * property, the result is {@code found}, which comes from analyzing the code.
   */
  public boolean needsRestart(String name, boolean found) {
    return found ? !isLive(name) : needsRestart(name);
  }

  /**
   * Returns how specific the best match for a property name is: the number of characters other than
   * {@code *} in the longest matching entry, or -1 if none matches. An entry such as {@code hosts}
   * also matches list elements such as {@code hosts[0]}.
   *
   * @param entries property names, in which {@code *} stands for any text
   */
  private int longestMatch(List<String> entries, String name) {
    if (entries.isEmpty()) {
      return -1;
    }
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
