package io.holdfast.formats.parse;

import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import java.util.stream.Stream;

/** Replaces line and block comments in JSON with spaces, so that positions stay the same. */
final class JsonComments {
  private static final String BEFORE_STRING = "{[,:";
  private static final String BEFORE_COMMENT = ",{}[]\"0123456789";

  private JsonComments() {}

  static String remove(String text, Warnings warnings) {
    char[] result = text.toCharArray();
    int lastBlockEnd = text.lastIndexOf("*/");
    boolean found = false;
    char previous = ',';
    int index = 0;
    while (index < result.length) {
      char current = result[index];
      int end = commentEnd(text, index, lastBlockEnd);
      if (end > index) {
        if (!found) {
          warnings.add(Position.after(text.substring(0, index)), "comments in JSON are ignored");
        }
        found = true;
        for (; index < end; index++) {
          result[index] = Character.isWhitespace(result[index]) ? result[index] : ' ';
        }
        continue;
      }
      boolean quote = (current == '"' || current == '\'') && BEFORE_STRING.indexOf(previous) >= 0;
      index = quote ? stringEnd(text, index) : index + 1;
      previous = Character.isWhitespace(current) ? previous : current;
    }
    return found ? new String(result) : text;
  }

  /** Where a comment that starts here ends; the start itself if there is none. */
  private static int commentEnd(String text, int start, int lastBlockEnd) {
    if (text.charAt(start) != '/' || !mayStartComment(text, start)) {
      return start;
    }
    if (text.startsWith("//", start)) {
      int end = text.indexOf('\n', start);
      return end < 0 ? text.length() : end;
    }
    boolean block = text.startsWith("/*", start) && lastBlockEnd >= start + 2;
    return block ? text.indexOf("*/", start + 2) + 2 : start;
  }

  /** Not within an unquoted URL or path, which a stored document may have. */
  private static boolean mayStartComment(String text, int start) {
    return start == 0
        || Character.isWhitespace(text.charAt(start - 1))
        || BEFORE_COMMENT.indexOf(text.charAt(start - 1)) >= 0
        || Stream.of("true", "false", "null")
            .anyMatch(word -> text.startsWith(word, start - word.length()));
  }

  private static int stringEnd(String text, int start) {
    char quote = text.charAt(start);
    int index = start + 1;
    while (index < text.length() && text.charAt(index) != quote) {
      index += quote == '"' && text.charAt(index) == '\\' ? 2 : 1;
    }
    return index + 1;
  }
}
