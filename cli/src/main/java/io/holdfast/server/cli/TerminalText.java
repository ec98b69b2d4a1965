package io.holdfast.server.cli;

import java.util.stream.Collectors;

/** Text of users on a person's terminal. */
public final class TerminalText {
  private TerminalText() {}

  /** A line stays one, and a terminal is not told to do anything, whatever a key holds. */
  public static String line(String text) {
    boolean plain = true;
    for (int at = 0; at < text.length(); at++) {
      plain &= !Character.isISOControl(text.charAt(at));
    }
    if (plain) {
      return text;
    }
    return text.codePoints()
        .mapToObj(
            one ->
                Character.isISOControl(one)
                    ? String.format("\\u%04x", one)
                    : Character.toString(one))
        .collect(Collectors.joining());
  }
}
