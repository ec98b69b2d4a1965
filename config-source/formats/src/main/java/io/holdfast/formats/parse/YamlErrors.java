package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Rewords SnakeYAML's errors, which quote the line or a part of a value. */
public final class YamlErrors {
  private static final Pattern UNUSUAL_SPACE = Pattern.compile("[\\h&&[^ \t]]");
  private static final String INDENTATION = "; check the indentation, and quote values with ': '";

  /** By how SnakeYAML's message starts. */
  private static final Map<String, String> PROBLEMS =
      Map.of(
          "found character '\\t", "tab character; YAML is indented with spaces",
          "found character '@", "a value that starts with @ must be quoted",
          "found character '%", "a name or value that starts with % must be quoted",
          "found undefined alias", "undefined alias; quote a value that starts with *",
          "found unknown escape", "unknown escape sequence; use single quotes or \\\\",
          "found unexpected", "a quote is not closed",
          "could not find expected ':'", "expected ':'" + INDENTATION,
          "mapping values are not allowed", "unexpected ':'" + INDENTATION,
          "sequence entries are not allowed", "unexpected '-'; check the indentation",
          "expected <block end>",
              "unexpected content; check the indentation, and quote a value that starts with { or [");

  private YamlErrors() {}

  static InvalidFileException describe(MarkedYAMLException error, String text) {
    String original = String.valueOf(error.getProblem());
    boolean unclosed = original.startsWith("found unexpected") && error.getContextMark() != null;
    Position position =
        YamlParser.position(unclosed ? error.getContextMark() : error.getProblemMark());
    String problem =
        PROBLEMS.entrySet().stream()
            .filter(known -> original.startsWith(known.getKey()))
            .map(Map.Entry::getValue)
            .findAny()
            .orElse(original.startsWith("expected ") ? original.split(",? but ", 2)[0] : "");
    return unusualSpace(text, position.line())
        .orElse(
            new InvalidFileException(
                position, "invalid YAML" + (problem.isEmpty() ? "" : ": " + problem)));
  }

  /** Text copied from a web page has spaces that YAML takes for letters, on or before a line. */
  public static Optional<InvalidFileException> unusualSpace(String text, int line) {
    int first = Math.max(1, line - 1);
    List<String> lines = text.lines().skip(first - 1L).limit(line - first + 1L).toList();
    for (int index = 0; index < lines.size(); index++) {
      Matcher space = UNUSUAL_SPACE.matcher(lines.get(index));
      if (space.find()) {
        return Optional.of(
            new InvalidFileException(
                new Position(first + index, space.start() + 1),
                String.format(
                    "non-breaking or special space (U+%04X); replace it with an ordinary space",
                    space.group().codePointAt(0))));
      }
    }
    return Optional.empty();
  }
}
