package io.holdfast.formats.keys;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that values from the store cannot inject SpEL code into a text that Spring evaluates, such
 * as {@code #{'${name}'}}. Outside {@code #{...}}, a stored value must be plain text. Inside, it
 * must be the content of a string, a constant, or a list or map of constants. The Spring Boot
 * starter and the server both apply this rule, so it uses no Spring classes.
 */
public final class SpelText {
  /**
   * The only SpEL expression that a value in the store may contain. It is accepted only as the
   * whole text.
   */
  public static final String NULL = "#{null}";

  /** The setting with which Spring's Config Server client allows expressions in stored values. */
  public static final String CLIENT_SETTING =
      "spring.cloud.config.headers.holdfast-allow-expressions";

  /** Says where applications allow an expression, worded as the last of several remedies. */
  public static final String ALLOW_IT =
      "list the property in the application's holdfast.config.allow-expressions, or a Config Server"
          + " client's "
          + CLIENT_SETTING;

  /** Matches {@link #NULL}, alone or as the default in {@code ${name:#{null}}}. */
  private static final Pattern ONLY_NULL = Pattern.compile("(?:\\$\\{[^{}:]++:)*+#\\{null\\}++");

  /** Why Spring would execute a stored value as SpEL code instead of treating it as data. */
  public enum Cause {
    EXPRESSION("contains a SpEL expression"),
    QUOTE("has a quote that ends a string in the application's SpEL expression"),
    CODE("is not a constant, list or map, but is inserted into the application's SpEL expression");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    /**
     * Returns the cause and the remedy, worded to follow the property's name in an error message.
     */
    public String message() {
      return text
          + "; stored text is not run, so "
          + switch (this) {
            case EXPRESSION -> "store it with put --literal if it is plain text";
            case QUOTE -> "store it with put --literal";
            case CODE -> "store a number, a boolean or a quoted string";
          }
          + ", or list the property in the application's holdfast.config.allow-expressions";
    }
  }

  /**
   * A place where a stored value would be executed as SpEL code. {@code position} is the index of
   * the offending character in the checked text.
   */
  public record Violation(int position, Cause cause) {}

  /**
   * The result of checking a text for SpEL injection. {@code template} is the text for Spring to
   * evaluate, escaped so that literal values cannot open an expression or end a string.
   */
  public record Verdict(String template, Optional<Violation> violation) {}

  private static final Pattern NUMBER =
      Pattern.compile("0[xX]\\p{XDigit}++[lL]?|\\d++(?:\\.\\d++)?(?:[eE][+-]?\\d++)?[lLfFdD]?");
  private static final Pattern WORD = Pattern.compile("[\\p{L}_$][\\p{L}\\p{Nd}_$]*+");
  private static final Pattern CONSTANT = Pattern.compile("(?i)true|false|null");
  private static final String BLANKS = " \t\r\n";

  private final String text;
  private final BitSet stored;
  private final BitSet literal;

  /** The replacement text for characters that must be escaped, by position. */
  private final SortedMap<Integer, String> escapes = new TreeMap<>();

  private final Deque<Integer> brackets = new ArrayDeque<>();
  private Optional<Violation> violation = Optional.empty();

  /** The position of the last character of the previous token. */
  private int previous;

  private SpelText(String text, BitSet stored, BitSet literal) {
    this.text = text;
    this.stored = stored;
    this.literal = literal;
  }

  /** Whether a value has an expression other than {@link #NULL}, before references are expanded. */
  public static boolean hasExpression(String value) {
    return value.contains("#{") && !ONLY_NULL.matcher(value).matches();
  }

  /**
   * Checks whether a stored value would be executed as SpEL code when it is inserted between the
   * application's own texts {@code before} and {@code after}.
   */
  public static Optional<Cause> check(String before, String value, String after) {
    BitSet stored = new BitSet();
    stored.set(before.length(), before.length() + value.length());
    return examine(before + value + after, stored, new BitSet(), "#{", "}")
        .violation()
        .map(Violation::cause);
  }

  /**
   * Checks whether Spring would execute any part of a text that came from the store as SpEL code.
   *
   * @param text the text after its {@code ${...}} placeholders have been resolved
   * @param stored the positions in the text of the characters that must not be executed
   * @param literal the positions of the characters from values that are marked as literal. They are
   *     escaped where Spring would interpret them
   * @param prefix the delimiter that opens a SpEL expression
   * @param suffix the delimiter that closes it
   */
  public static Verdict examine(
      String text, BitSet stored, BitSet literal, String prefix, String suffix) {
    SpelText scan = new SpelText(text, stored, literal);
    int start = text.indexOf(prefix);
    while (start >= 0 && scan.violation.isEmpty()) {
      int end = start + prefix.length();
      if (literal.get(start) || literal.get(end - 1)) {
        scan.escapes.put(start, prefix + "'" + text.charAt(start) + "'" + suffix);
      } else if (!text.equals(NULL)) {
        scan.refuse(start, end, Cause.EXPRESSION);
        end = scan.expression(end, suffix);
      }
      start = text.indexOf(prefix, end);
    }
    return new Verdict(scan.escaped(), scan.violation);
  }

  private String escaped() {
    StringBuilder template = new StringBuilder();
    int copied = 0;
    for (Map.Entry<Integer, String> escape : escapes.entrySet()) {
      template.append(text, copied, escape.getKey()).append(escape.getValue());
      copied = escape.getKey() + 1;
    }
    return template.append(text, copied, text.length()).toString();
  }

  /**
   * Checks the SpEL expression whose content starts at the index {@code from}, and returns the
   * index after its closing delimiter ({@code suffix}). It stops early at a violation or at the end
   * of the text.
   */
  private int expression(int from, String suffix) {
    previous = from - 1;
    int at = from;
    while (at < text.length() && violation.isEmpty()) {
      if (brackets.isEmpty() && text.startsWith(suffix, at)) {
        refuse(at, at + suffix.length(), Cause.CODE);
        return at + suffix.length();
      } else if (BLANKS.indexOf(text.charAt(at)) >= 0) {
        at++;
      } else {
        at = token(at);
        previous = at - 1;
      }
    }
    return at;
  }

  /** Scans one token, and returns the position after it. */
  private int token(int at) {
    char first = text.charAt(at);
    if (first == '\'' || first == '"') {
      if (isName()) {
        refuse(at, at + 1, Cause.CODE);
      }
      return string(at);
    }
    Matcher number = NUMBER.matcher(text).region(at, text.length());
    if (number.lookingAt()) {
      return number.end();
    }
    Matcher word = WORD.matcher(text).region(at, text.length());
    if (word.lookingAt()) {
      boolean isConstant = CONSTANT.matcher(word.group()).matches() && !isName();
      if (!isConstant && !(follows("{,") && nextIs(word.end(), ":"))) {
        refuse(at, word.end(), Cause.CODE);
      }
      return word.end();
    }
    symbol(at);
    return at + 1;
  }

  private void symbol(int at) {
    char symbol = text.charAt(at);
    boolean isSign =
        (symbol == '-' || symbol == '+')
            && nextIs(at + 1, "0123456789")
            && (!stored.get(previous) || follows("{,:"));
    if (!isSign && "{},:".indexOf(symbol) < 0) {
      refuse(at, at + 1, Cause.CODE);
    }
    if ("{[(".indexOf(symbol) >= 0) {
      brackets.push(at);
    } else if ("}])".indexOf(symbol) >= 0 && !brackets.isEmpty()) {
      refuseIfMixed(brackets.pop(), at, Cause.CODE);
    }
  }

  private int string(int open) {
    char quote = text.charAt(open);
    int close = nextQuote(open, open + 1);
    while (close >= 0 && close + 1 < text.length() && text.charAt(close + 1) == quote) {
      refuseIfMixed(close, close + 1, Cause.QUOTE);
      close = nextQuote(open, close + 2);
    }
    if (stored.get(open)
        && (close < 0 || stored.get(open, close + 1).cardinality() <= close - open)) {
      refuse(open, open + 1, Cause.CODE);
    } else if (close >= 0) {
      refuseIfMixed(open, close, Cause.QUOTE);
    }
    return close < 0 ? text.length() : close + 1;
  }

  /**
   * Returns the index of the quote that closes a SpEL string, or -1 if there is none. A quote
   * inside a stored value that is marked as literal does not close a string that was opened outside
   * such a value; it is escaped by doubling instead.
   *
   * @param open the index of the string's opening quote
   * @param from the index at which to start searching
   */
  private int nextQuote(int open, int from) {
    char quote = text.charAt(open);
    int at = text.indexOf(quote, from);
    while (at >= 0 && literal.get(at) && !literal.get(open)) {
      escapes.put(at, String.valueOf(quote).repeat(2));
      at = text.indexOf(quote, at + 1);
    }
    return at;
  }

  /**
   * Returns whether the next SpEL token is the name of a bean, variable or member, as after a dot
   * or {@code #}.
   */
  private boolean isName() {
    return follows("@#.") || (follows("&") && text.charAt(previous - 1) != '&');
  }

  private boolean follows(String symbols) {
    return symbols.indexOf(text.charAt(previous)) >= 0;
  }

  private boolean nextIs(int from, String symbols) {
    int at = from;
    while (at < text.length() && BLANKS.indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return at < text.length() && symbols.indexOf(text.charAt(at)) >= 0;
  }

  private void refuseIfMixed(int one, int other, Cause cause) {
    if (stored.get(one) != stored.get(other)) {
      refuse(one, one + 1, cause);
      refuse(other, other + 1, cause);
    }
  }

  /**
   * Records a violation if a character in this range comes from the store. Only the first violation
   * is kept.
   */
  private void refuse(int from, int to, Cause cause) {
    for (int at = from; at < to && violation.isEmpty(); at++) {
      if (stored.get(at)) {
        violation = Optional.of(new Violation(at, cause));
      }
    }
  }
}
