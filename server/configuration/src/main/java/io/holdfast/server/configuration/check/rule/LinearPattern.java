package io.holdfast.server.configuration.check.rule;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayDeque;
import java.util.Deque;

/** A regular expression of bounded size that matches in linear time. Thread-safe. */
public final class LinearPattern {
  private static final int SIZE_MAX = 20_000;
  private static final long STEPS_MAX = 200_000_000;
  private static final int NESTING_MAX = 50;
  private static final long INSTRUCTION_BYTES = 100;
  private static final long CLASS_BYTES = 5_000;
  private static final java.util.regex.Pattern UNICODE_CLASS =
      java.util.regex.Pattern.compile("\\\\[pP]");
  private static final java.util.regex.Pattern REPEAT =
      java.util.regex.Pattern.compile("\\{(\\d{1,9})(?:,(\\d{0,9}))?}");
  private static final java.util.regex.Pattern ESCAPE =
      java.util.regex.Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");

  private final Pattern pattern;

  private LinearPattern(Pattern pattern) {
    this.pattern = pattern;
  }

  /**
   * Compiles an expression.
   *
   * @throws IllegalArgumentException if it is invalid, too large, or needs backtracking
   */
  public static LinearPattern of(String expression) {
    if (expression.length() > SIZE_MAX || isTooLarge(expression)) {
      throw new IllegalArgumentException("it is too large; use smaller repetition counts");
    }
    // Translate Java's four-digit Unicode escapes to RE2's \x{...} syntax.
    String translated =
        ESCAPE
            .matcher(expression)
            .replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\x{$1}");
    try {
      Pattern compiled = Pattern.compile(translated);
      WorkMeter.hold(
          INSTRUCTION_BYTES * compiled.programSize()
              + CLASS_BYTES * UNICODE_CLASS.matcher(translated).results().count());
      return new LinearPattern(compiled);
    } catch (PatternSyntaxException invalid) {
      throw new IllegalArgumentException(
          invalid.getDescription()
              + "; use RE2 syntax, without lookaround, backreferences or counts above 1000",
          invalid);
    }
  }

  /**
   * Estimates whether a regular expression would be too large once compiled. RE2/J expands a
   * counted repetition into that many copies, so nested counts multiply: {@code (a{100}){100}}
   * takes 10,000.
   */
  private static boolean isTooLarge(String expression) {
    Deque<Long> outer = new ArrayDeque<>();
    long size = 0;
    long last = 0;
    boolean inClass = false;
    for (int at = 0; at < expression.length(); at++) {
      char next = expression.charAt(at);
      java.util.regex.Matcher repeat = REPEAT.matcher(expression).region(at, expression.length());
      if (next == '\\') {
        at++;
      }
      if (inClass) {
        inClass = next != ']';
      } else if (next == '(') {
        outer.push(size);
        size = 0;
      } else if (next == ')' && !outer.isEmpty()) {
        last = Math.max(1, size);
        size += outer.pop();
      } else if (repeat.lookingAt()) {
        boolean hasMaximum = repeat.group(2) != null && !repeat.group(2).isEmpty();
        last *= Math.max(1, Long.parseLong(repeat.group(hasMaximum ? 2 : 1)));
        size += last;
        at = repeat.end() - 1;
      } else {
        inClass = next == '[';
        last = 1;
        size++;
      }
      if (size > SIZE_MAX || outer.size() > NESTING_MAX) {
        return true;
      }
    }
    return false;
  }

  /** Returns an upper bound of the work of matching a text, in {@link WorkMeter} units. */
  public long cost(String text) {
    return (long) pattern.programSize() * text.length();
  }

  /**
   * Whether the text is short enough for this pattern to be matched against it within a few
   * seconds.
   */
  public boolean isAffordable(String text) {
    return cost(text) <= STEPS_MAX;
  }

  /** Whether the whole text matches. */
  public boolean matches(String text) {
    WorkMeter.spend(cost(text));
    return pattern.matches(text);
  }

  /** Whether a part of the text matches. */
  public boolean isFoundIn(String text) {
    return pattern.matcher(text).find();
  }
}
