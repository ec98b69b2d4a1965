package io.holdfast.server.platform;

import io.holdfast.api.internal.Platform;
import java.util.ArrayList;
import java.util.List;

/**
 * The arguments that {@code holdfast.cmd} passes in an environment variable. On its own command
 * line, {@code java.exe} replaces characters outside the system's code page and expands wildcards
 * to file names, which would silently change keys and values.
 */
public final class WindowsArguments {
  private static final String VARIABLE = "_HOLDFAST_ARGUMENTS";

  private WindowsArguments() {}

  /** Returns the variable's arguments if its name is the only one given, otherwise those given. */
  public static String[] resolve(String... given) {
    return Platform.isWindows() && given.length == 1 && given[0].equals(VARIABLE)
        ? split(System.getenv().getOrDefault(VARIABLE, "")).toArray(String[]::new)
        : given;
  }

  /** Splits a command line by the rules of Microsoft's C runtime. */
  static List<String> split(String line) {
    List<String> arguments = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      if (isBlank(line.charAt(at))) {
        at++;
      } else {
        StringBuilder argument = new StringBuilder();
        at = read(line, at, argument);
        arguments.add(argument.toString());
      }
    }
    return arguments;
  }

  /** Reads one argument and returns the position after it. */
  private static int read(String line, int start, StringBuilder argument) {
    boolean quoted = false;
    int backslashes = 0;
    int at = start;
    while (at < line.length() && (quoted || !isBlank(line.charAt(at)))) {
      char next = line.charAt(at++);
      if (next != '"') {
        argument.append(next);
      } else {
        // Before a quote, two backslashes stand for one, and a remaining one escapes the quote.
        argument.setLength(argument.length() - (backslashes + 1) / 2);
        if (backslashes % 2 == 1) {
          argument.append('"');
        } else if (quoted && line.startsWith("\"", at)) {
          argument.append(line.charAt(at++));
        } else {
          quoted = !quoted;
        }
      }
      backslashes = next == '\\' ? backslashes + 1 : 0;
    }
    return at;
  }

  private static boolean isBlank(char character) {
    return character == ' ' || character == '\t';
  }
}
