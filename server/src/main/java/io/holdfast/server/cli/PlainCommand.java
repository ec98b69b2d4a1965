package io.holdfast.server.cli;

import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Reads {@code get}, {@code put} and {@code del} as scripts call them: with keys, a value, and
 * where the store is. The library that can also explain, help and correct takes half of such a
 * command's time, so it is called only where the command line has something for it.
 */
public final class PlainCommand {
  private static final String PREFIX = "--prefix";
  private static final String VALUES_ONLY = "--print-value-only";

  private PlainCommand() {}

  /**
   * What the arguments ask for; empty when they hold anything that may need a word of explanation.
   */
  public static Optional<Callable<Integer>> of(String... arguments) {
    return of((words, connection) -> Optional.empty(), arguments);
  }

  /** Commands of other packages that need nothing but their words, and where the store is. */
  public interface Others {
    Optional<Callable<Integer>> named(List<String> words, ConnectionOptions connection);
  }

  /** The same, with more commands. */
  public static Optional<Callable<Integer>> of(Others others, String... arguments) {
    if (FormVariable.value().isPresent()) {
      return Optional.empty();
    }
    Map<String, String> reaching = new HashMap<>();
    List<String> switches = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (int at = 0; at < arguments.length; at++) {
      String argument = arguments[at];
      int equals = argument.indexOf('=');
      String name = equals < 0 ? argument : argument.substring(0, equals);
      if (argument.isEmpty()) {
        return Optional.empty();
      } else if (!argument.startsWith("-")) {
        words.add(argument);
      } else if (argument.equals(PREFIX) || argument.equals(VALUES_ONLY)) {
        switches.add(argument);
      } else if (ConnectionOptions.NAMES.contains(name)) {
        String value = equals >= 0 ? argument.substring(equals + 1) : next(arguments, ++at);
        if (value.isEmpty() || value.startsWith("-")) {
          return Optional.empty();
        }
        reaching.put(name, value);
      } else {
        return Optional.empty();
      }
    }
    ConnectionOptions connection = ConnectionOptions.of(reaching);
    return command(words, switches, connection)
        .or(() -> switches.isEmpty() ? others.named(words, connection) : Optional.empty());
  }

  private static String next(String[] arguments, int at) {
    return at < arguments.length ? arguments[at] : "";
  }

  private static Optional<Callable<Integer>> command(
      List<String> words, List<String> switches, ConnectionOptions connection) {
    boolean valuesOnly = switches.contains(VALUES_ONLY);
    boolean prefix = switches.contains(PREFIX);
    if (words.size() == 2 && words.get(0).equals("get")) {
      RangeOptions keys = RangeOptions.of(words.get(1), prefix);
      return Optional.of(new GetCommand(connection, keys, valuesOnly));
    }
    if (words.size() == 2 && words.get(0).equals("del") && !valuesOnly) {
      return Optional.of(new DelCommand(connection, RangeOptions.of(words.get(1), prefix)));
    }
    if (words.size() == 3 && words.get(0).equals("put") && switches.isEmpty()) {
      return Optional.of(new PutCommand(connection, words.get(1), words.get(2)));
    }
    return Optional.empty();
  }
}
