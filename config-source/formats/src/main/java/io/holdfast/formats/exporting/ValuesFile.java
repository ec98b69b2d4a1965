package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.parse.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An application's resolved values as a file for other programs.
 *
 * @param notes notes on what is omitted or unresolved, which never quote a value
 * @param secrets the properties that are omitted because they are masked
 * @param unfit those of the notes that are about a value which the format cannot hold
 */
public record ValuesFile(
    String text, List<String> notes, List<String> secrets, List<String> unfit) {
  /** The output formats. The constants are in lower case, as users type them. */
  public enum Format {
    env,
    properties,
    json
  }

  /**
   * Matches the environment variables that shells and program loaders interpret, such as {@code
   * PATH} or {@code LD_PRELOAD}. They are left out of the file.
   */
  private static final Pattern SPECIAL =
      Pattern.compile(
          "_|(?:BASH|ZSH|ZLE|KSH|LD|DYLD|LC)_.*|BASH(?:OPTS|PID)?|R?PS\\d|[RS]?PROMPT(?:\\d|_COMMAND)?"
              + "|(?:CD|F|MAIL|MODULE_|NLS|GCONV_|LOC)?PATH|ENV|IFS|HOME|SHELL(?:OPTS)?|ZDOTDIR|(?:READ)?NULLCMD"
              + "|S?RANDOM|SECONDS|OPTIND|LINENO|MAILCHECK|HIST(?:CMD|SIZE|FILE|FILESIZE)|SAVEHIST|TMOUT|SHLVL"
              + "|COLUMNS|LINES|E?[UG]ID|PPID|USERNAME|FUNCNEST|KEYTIMEOUT|LISTMAX|LOGCHECK|ERRNO|JOBMAX"
              + "|TRY_BLOCK_.*|EDITOR|VISUAL|FCEDIT|PAGER");

  /**
   * Renders an application's property values in the given format.
   *
   * @param values the values by property name; an empty value stands for a masked secret, which is
   *     left out
   * @param envPrefix for the {@code env} format, the text to put before each variable's name
   */
  public static ValuesFile of(
      Map<String, Optional<String>> values, Format format, String envPrefix) {
    List<String> notes = new ArrayList<>();
    Map<String, String> shown = new TreeMap<>();
    Map<String, Optional<String>> active = new TreeMap<>(values);
    active.keySet().removeIf(ProfileNames::isMarked);
    active.forEach(
        (name, value) -> {
          value.ifPresentOrElse(
              text -> shown.put(name, text),
              () -> notes.add(name + " is left out: it is a secret"));
          if (value.filter(text -> text.contains("${")).isPresent()) {
            notes.add(
                name + " still contains ${...}: it is literal, circular or not set in the store");
          }
        });
    List<String> unfit = new ArrayList<>();
    String text =
        switch (format) {
          case env -> env(shown, envPrefix, unfit);
          case properties -> Writers.properties(shown);
          case json -> Writers.tree(shown, Syntax.JSON);
        };
    notes.addAll(unfit);
    List<String> secrets =
        active.keySet().stream().filter(name -> !shown.containsKey(name)).toList();
    return new ValuesFile(text, notes, secrets, unfit);
  }

  private static String env(Map<String, String> values, String prefix, List<String> notes) {
    Map<String, List<String>> names = new TreeMap<>();
    values
        .keySet()
        .forEach(
            name ->
                names
                    .computeIfAbsent(variable(prefix + name), first -> new ArrayList<>())
                    .add(name));
    StringBuilder text = new StringBuilder();
    names.forEach(
        (variable, same) -> {
          String value = values.get(same.get(0));
          if (SPECIAL.matcher(variable).matches()) {
            notes.add(variable + " is left out: shells interpret it; give the variables a prefix");
          } else if (!same.stream().map(values::get).allMatch(value::equals)) {
            notes.add(variable + " is left out: it stands for " + String.join(" and ", same));
          } else if (value.indexOf('\0') >= 0) {
            notes.add(variable + " is left out: a variable cannot hold a zero byte");
          } else {
            text.append(variable).append("='").append(value.replace("'", "'\\''")).append("'\n");
          }
        });
    return text.toString();
  }

  private static String variable(String name) {
    return name.replaceAll("\\W", "_").replaceFirst("^(?=\\d|$)", "_").toUpperCase(Locale.ROOT);
  }
}
