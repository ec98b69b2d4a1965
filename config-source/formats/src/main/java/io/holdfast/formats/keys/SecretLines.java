package io.holdfast.formats.keys;

import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks which character ranges of a text to mask as secrets, at most one in each line. It starts
 * with the ranges that {@link Secrets} recognizes. A caller that has parsed the text can then mask
 * or unmask lines. Line numbers start at 0.
 */
public final class SecretLines {
  /** A part of a text, in UTF-16 code units; {@code to} is exclusive. */
  public record Span(int from, int to) {}

  private static final long LINE_BYTES = 100;
  private static final long CHAR_STEPS = 60;
  private static final Pattern SEPARATOR = Pattern.compile("[\\w.\\[\\]-]*+[\"']?\\s*+[:=>]?\\s*+");
  private static final Pattern ENTRY_NAME =
      Pattern.compile("\\s*+(?:- )?[\"']?[\\w.%\\[\\]-]++[\"']?\\s*+(?::\\s++|=\\s*+)");

  /** Matches a line that only opens or closes a YAML or JSON mapping or list, and has no value. */
  private static final Pattern STRUCTURE =
      Pattern.compile("[\\s\\[\\]{},-]*+(?:[\"']?[\\w.%\\[\\]-]++[\"']?:[\\s\\[{]*+)?");

  private static final Pattern COMMENT = Pattern.compile("(?<!\\S)(?:[#!]|//|/\\*)");
  private static final Pattern ELEMENT = Pattern.compile("\\s*+- ");
  private static final Pattern VALUE_ENTRY = Pattern.compile("\\s*+\"?value");

  private final List<String> lines;
  private final Span[] spans;
  private final boolean webKey;

  /** The last line that has been masked as the continuation of a multi-line secret. */
  private int continuedTo = -1;

  public SecretLines(String text) {
    WorkMeter.spend(CHAR_STEPS * text.length());
    WorkMeter.hold(2L * text.length() + LINE_BYTES * text.chars().filter(c -> c == '\n').count());
    lines = List.of(text.split("\n", -1));
    spans = new Span[lines.size()];
    webKey = SecretForms.hasWebKey(text);
    for (int at = 0; at < lines.size(); at++) {
      recognize(at);
    }
  }

  public List<String> lines() {
    return lines;
  }

  private void recognize(int at) {
    String line = lines.get(at);
    String lowercase = lowercase(line);
    // In a single-line text, a word such as "password" marks a secret only if a colon or an equals
    // sign follows it.
    if (lines.size() > 1 || Secrets.hasEntry(lowercase)) {
      Secrets.firstName(lowercase).ifPresent(name -> maskValue(at, name.end()));
    }
    int form = SecretForms.start(line, webKey);
    if (form >= 0) {
      maskFrom(at, form);
    }
    int named = at == 0 ? -1 : SecretForms.startAfterName(lines.get(at - 1), line);
    if (named >= 0) {
      maskFrom(at, named);
    }
    Secrets.firstToken(lowercase).ifPresent(token -> maskRest(at, token.start()));
    for (MatchResult user : Secrets.userInfos(lowercase)) {
      add(at, user.start() + (user.group().startsWith("://") ? "://".length() : 0), user.end() - 1);
    }
    // A fallback: if the line contains a secret that the checks above did not locate, such as one
    // whose name has invisible characters, mask the whole line after its indentation.
    if (spans[at] == null && !STRUCTURE.matcher(line).matches() && form < 0 && Secrets.isIn(line)) {
      maskRest(at, indentOf(at));
    }
  }

  /**
   * Converts a line to lower case without changing its length, which {@link String#toLowerCase} may
   * do.
   */
  private static String lowercase(String line) {
    char[] chars = line.toCharArray();
    for (int index = 0; index < chars.length; index++) {
      chars[index] = Character.toLowerCase(chars[index]);
    }
    return new String(chars);
  }

  /**
   * Masks the value that follows a name in line {@code at}, including its continuation lines. The
   * name ends at the column {@code nameEnd}.
   */
  public void maskValue(int at, int nameEnd) {
    String line = lines.get(at);
    Matcher separator = SEPARATOR.matcher(line).region(nameEnd, line.length());
    maskFrom(at, separator.lookingAt() ? separator.end() : nameEnd);
  }

  private void maskFrom(int at, int start) {
    maskRest(at, start);
    if (at >= continuedTo && !lines.get(at).contains("-----END")) {
      continuedTo = lastLineOf(at, lines.get(at).substring(start).strip());
      for (int next = at + 1; next <= continuedTo; next++) {
        maskRest(next, indentOf(next));
      }
    }
  }

  private int lastLineOf(int at, String value) {
    int indent = indentOf(at);
    String first = value.isEmpty() ? "" : value.substring(0, 1);
    if ((first.equals("\"") || first.equals("'")) && value.indexOf(first, 1) < 0) {
      return until(at, next -> lines.get(next).contains(first));
    } else if (value.endsWith("\\")) {
      return until(at, next -> !lines.get(next).stripTrailing().endsWith("\\"));
    } else if (lines.get(at).contains("-----BEGIN")) {
      return until(at, next -> lines.get(next).contains("-----END"));
    } else if (value.equals("[") || value.equals("{")) {
      return until(
          at, next -> indentOf(next) <= indent && lines.get(next).matches("\\s*[]}].*\r?"));
    }
    // If nothing follows the secret's name on its line, its value is on later lines. For example,
    // in a Kubernetes env list, the line "name: DB_PASSWORD" is followed by "value: ...".
    boolean open = value.isEmpty() || value.equals(",");
    int column = open ? indent : firstIndex(lines.get(at), c -> c != '-' && c > ' ');
    Pattern sibling = lines.get(at).stripTrailing().endsWith(":") ? ELEMENT : VALUE_ENTRY;
    int last = at;
    while (last + 1 < lines.size()
        && (lines.get(last + 1).isBlank()
            || indentOf(last + 1) > column
            || (open && last == at)
            || (open
                && indentOf(last + 1) == indent
                && sibling.matcher(lines.get(last + 1)).lookingAt()))) {
      last++;
    }
    return last;
  }

  private int until(int at, IntPredicate isLast) {
    int last = Math.min(at + 1, lines.size() - 1);
    while (last < lines.size() - 1 && !isLast.test(last)) {
      last++;
    }
    return last;
  }

  /**
   * Unmasks line number {@code at}, which the caller has found to have no secret value. A secret in
   * a comment on that line stays masked.
   */
  public void show(int at) {
    if (spans[at] != null) {
      String line = lines.get(at);
      spans[at] = null;
      Matcher comment = COMMENT.matcher(line);
      if (comment.find() && Secrets.isIn(line.substring(comment.start()) + "\n")) {
        maskRest(at, comment.end());
      }
    }
  }

  /** Unmasks a line if it has no value, as in {@code policy:}. */
  public void showStructure(int at) {
    if (STRUCTURE.matcher(lines.get(at)).matches()) {
      spans[at] = null;
    }
  }

  /** Masks the value of an entry that spans the lines from {@code at} to {@code end}, exclusive. */
  public void maskEntry(int at, int end) {
    String line = lines.get(at);
    Matcher name = ENTRY_NAME.matcher(line);
    maskRest(at, name.lookingAt() ? name.end() : indentOf(at));
    boolean started = spans[at] != null;
    for (int next = at + 1; next < end; next++) {
      String other = lines.get(next);
      boolean follows =
          started
              && indentOf(next) <= indentOf(at)
              && !lines.get(next - 1).stripTrailing().endsWith("\\")
              && (STRUCTURE.matcher(other).matches() || other.stripLeading().startsWith("#"));
      if (!follows) {
        maskRest(next, indentOf(next));
      }
    }
  }

  /** Returns whether any line from {@code at} to {@code end}, exclusive, is masked. */
  public boolean masksAny(int at, int end) {
    for (int line = at; line < end; line++) {
      if (spans[line] != null) {
        return true;
      }
    }
    return false;
  }

  private int indentOf(int at) {
    return firstIndex(lines.get(at), c -> c > ' ');
  }

  private static int firstIndex(String line, IntPredicate wanted) {
    int index = 0;
    while (index < line.length() && !wanted.test(line.charAt(index))) {
      index++;
    }
    WorkMeter.spend(index);
    return index;
  }

  private void maskRest(int at, int from) {
    String line = lines.get(at);
    if (from < line.stripTrailing().length()) {
      add(at, from, line.length() - (line.endsWith("\r") ? 1 : 0));
    }
  }

  private void add(int at, int from, int to) {
    Span known = Optional.ofNullable(spans[at]).orElse(new Span(from, to));
    spans[at] = new Span(Math.min(from, known.from), Math.max(to, known.to));
  }

  /** Returns the character ranges to mask, in order, as offsets in the whole text. */
  public List<Span> spans() {
    List<Span> all = new ArrayList<>();
    int start = 0;
    for (int at = 0; at < lines.size(); at++) {
      if (spans[at] != null && spans[at].from < spans[at].to) {
        all.add(new Span(start + spans[at].from, start + spans[at].to));
      }
      start += lines.get(at).length() + 1;
    }
    return all;
  }
}
