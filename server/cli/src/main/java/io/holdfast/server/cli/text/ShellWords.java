package io.holdfast.server.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a line into words as a shell does, and removes their quotes. */
public final class ShellWords {
  /** A pattern for one part of a word: double-quoted, single-quoted or unquoted. */
  public static final String PART = "\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^\\s\"']+";

  private static final Pattern PARTS = Pattern.compile(PART);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u[0-9a-fA-F]{4}|.)");
  private static final Map<String, String> ESCAPED =
      Map.of("n", "\n", "t", "\t", "r", "\r", "\\", "\\", "\"", "\"", "'", "'");
  private static final int HEXADECIMAL = 16;

  private ShellWords() {}

  /**
   * Returns the words of a line.
   *
   * @throws IllegalArgumentException when a quote is not closed, or an escape unknown
   */
  public static List<String> of(String line) {
    List<String> words = new ArrayList<>();
    Matcher part = PARTS.matcher(line);
    int end = 0;
    while (part.find()) {
      String between = line.substring(end, part.start());
      checkBlank(between);
      String text = unquoted(part.group());
      if (between.isEmpty() && !words.isEmpty()) {
        words.set(words.size() - 1, words.get(words.size() - 1) + text);
      } else {
        words.add(text);
      }
      end = part.end();
    }
    checkBlank(line.substring(end));
    return words;
  }

  private static void checkBlank(String between) {
    if (!between.isBlank()) {
      throw new IllegalArgumentException("unclosed quote: " + between.strip());
    }
  }

  /**
   * Removes the quotes from a word or a quoted part of one, and resolves backslash escapes within
   * double quotes.
   */
  public static String unquoted(String part) {
    if (part.startsWith("'")) {
      return part.substring(1, part.length() - 1);
    }
    if (!part.startsWith("\"")) {
      return part;
    }
    return ESCAPE
        .matcher(part.substring(1, part.length() - 1))
        .replaceAll(escape -> Matcher.quoteReplacement(meaning(escape.group(1))));
  }

  private static String meaning(String escaped) {
    if (escaped.length() > 1) {
      return Character.toString((char) Integer.parseInt(escaped.substring(1), HEXADECIMAL));
    }
    return Optional.ofNullable(ESCAPED.get(escaped))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "\\"
                        + escaped
                        + " is not a valid escape; use \\n \\t \\r \\\\ \\\" or \\u0041"));
  }
}
