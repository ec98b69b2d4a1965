package io.holdfast.server.cli.text;

import java.util.Collection;
import java.util.stream.Collectors;

/** Escapes user-supplied text for display on a terminal. */
public final class TerminalText {
  private TerminalText() {}

  /**
   * Escapes control characters, so that the text stays on one line and cannot control the terminal.
   */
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

  /** Escapes each text as {@link #line} does, and ends it with a line break. */
  public static String lines(Collection<String> texts) {
    return texts.stream().map(text -> line(text) + "\n").collect(Collectors.joining());
  }
}
