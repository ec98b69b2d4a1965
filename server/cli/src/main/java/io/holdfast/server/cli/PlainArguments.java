package io.holdfast.server.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A command line that consists only of known options and non-empty words. It is parsed without
 * picocli, whose setup takes longer than most commands. Picocli parses all other command lines, and
 * reports all errors.
 *
 * @param words the arguments that are neither an option nor its value
 * @param options names and values in the given order; a switch without a value has {@code true}
 */
public record PlainArguments(List<String> words, List<Map.Entry<String, String>> options) {
  /**
   * A known option.
   *
   * @param name the canonical name, shared by all its spellings
   * @param isSwitch whether it is a boolean option, which takes a value only as in {@code
   *     --prefix=true}
   */
  public record Option(String name, boolean isSwitch) {}

  /**
   * Parses a command line without picocli, if it is simple enough.
   *
   * @param known looks an option up by its spelling, including the dashes
   * @return empty if picocli has to parse the arguments
   */
  public static Optional<PlainArguments> of(
      Function<String, Optional<Option>> known, String... arguments) {
    List<String> words = new ArrayList<>();
    List<Map.Entry<String, String>> options = new ArrayList<>();
    int at = 0;
    while (at < arguments.length) {
      String argument = arguments[at++];
      if (isWord(argument)) {
        words.add(argument);
        continue;
      }
      int equals = argument.indexOf('=');
      Optional<Option> option = known.apply(equals < 0 ? argument : argument.substring(0, equals));
      if (option.isEmpty()) {
        return Optional.empty();
      }
      String value;
      if (equals >= 0) {
        value = argument.substring(equals + 1);
      } else if (option.get().isSwitch()) {
        value = "true";
      } else {
        value = at < arguments.length && isWord(arguments[at]) ? arguments[at++] : "";
      }
      if (value.isEmpty()) {
        return Optional.empty();
      }
      options.add(Map.entry(option.get().name(), value));
    }
    return Optional.of(new PlainArguments(words, options));
  }

  private static boolean isWord(String argument) {
    return !argument.isEmpty() && !argument.startsWith("-");
  }

  /** The last value of each option, by name. */
  public Map<String, String> values() {
    Map<String, String> values = new LinkedHashMap<>();
    for (Map.Entry<String, String> option : options) {
      values.put(option.getKey(), option.getValue());
    }
    return values;
  }
}
