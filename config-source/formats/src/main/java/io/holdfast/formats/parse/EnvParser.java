package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a {@code .env} file as Docker Compose does: an optional {@code export}, comments, and
 * single or double quotes that may span lines. Escapes count only in double quotes. References such
 * as <code>${HOME}</code> are left for the application to resolve.
 */
public final class EnvParser {
  private static final Pattern ASSIGNMENT =
      Pattern.compile("[ \\t]*+(?:export[ \\t]++)?([^\\s=#\"']++)[ \\t]*+=");
  private static final Pattern COMMENT = Pattern.compile("[ \\t]#");
  private static final Map<Character, String> ESCAPES =
      Map.of('n', "\n", 'r', "\r", 't', "\t", '"', "\"", '\\', "\\");

  private final List<String> lines;
  private int index;

  private EnvParser(String text) {
    lines = text.lines().toList();
  }

  /**
   * The variables of a file, named as written.
   *
   * @throws InvalidFileException for a line that is not an assignment, or an unclosed quote
   */
  public static Section parse(String text, Warnings warnings) {
    EnvParser parser = new EnvParser(text);
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (; parser.index < parser.lines.size(); parser.index++) {
      if (!isBlankOrComment(parser.lines.get(parser.index))) {
        Entry entry = parser.assignment();
        if (entries.put(entry.name(), entry) != null) {
          Duplicates.report(entry.position(), false, warnings);
        }
      }
    }
    return new Section(entries);
  }

  /** The first line with content, if it is an assignment. */
  public static Optional<Position> firstAssignment(String text) {
    int skipped = (int) text.lines().takeWhile(EnvParser::isBlankOrComment).count();
    return text.lines()
        .skip(skipped)
        .findFirst()
        .filter(line -> ASSIGNMENT.matcher(line).lookingAt())
        .map(line -> new Position(skipped + 1, 1));
  }

  private static boolean isBlankOrComment(String text) {
    return text.isBlank() || text.stripLeading().startsWith("#");
  }

  private Entry assignment() {
    String line = lines.get(index);
    Position position = new Position(index + 1, 1);
    Matcher assignment = ASSIGNMENT.matcher(line);
    if (!assignment.lookingAt()) {
      throw new InvalidFileException(
          position,
          "expected NAME=value, as in a .env file",
          Option.FORMAT.to("choose another format"));
    }
    String rest = line.substring(assignment.end());
    String value = rest.stripLeading();
    if (value.startsWith("\"") || value.startsWith("'")) {
      value = quoted(line.length() - value.length());
    } else {
      value = COMMENT.split(rest, 2)[0].strip();
    }
    return new Entry(assignment.group(1), Octets.utf8(value), position);
  }

  private String quoted(int start) {
    Position opening = new Position(index + 1, start + 1);
    char quote = lines.get(index).charAt(start);
    StringBuilder value = new StringBuilder();
    int column = start + 1;
    for (; index < lines.size(); index++) {
      String line = lines.get(index);
      while (column < line.length()) {
        char current = line.charAt(column++);
        if (current == quote) {
          if (!isBlankOrComment(line.substring(column))) {
            throw new InvalidFileException(
                new Position(index + 1, column + 1), "unexpected text after the closing quote");
          }
          return value.toString();
        }
        boolean escape = quote == '"' && current == '\\' && column < line.length();
        if (escape && ESCAPES.containsKey(line.charAt(column))) {
          value.append(ESCAPES.get(line.charAt(column++)));
        } else {
          value.append(current);
        }
      }
      value.append('\n');
      column = 0;
    }
    throw new InvalidFileException(opening, "the quote is not closed");
  }
}
