package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/** The condition of a Spring profile section: {@code prod & !eu}, {@code dev, test}. */
public final class ProfileExpression {
  private static final Pattern TOKEN = Pattern.compile("[()&|!,]|[^()&|!,\\s]+");
  private static final int LENGTH_MAX = 1000;

  /** Active when no other profile is. */
  public static final String DEFAULT = "default";

  private final Deque<String> tokens = new ArrayDeque<>();
  private final List<String> active;
  private final Position position;

  private ProfileExpression(Entry condition, List<String> active) {
    String text = condition.value().toString();
    this.position = condition.position();
    if (text.length() > LENGTH_MAX) {
      throw new InvalidFileException(
          position, "a profile expression is longer than " + LENGTH_MAX + " characters");
    }
    TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    this.active = active;
  }

  /**
   * Whether the active profiles satisfy the expression.
   *
   * @throws InvalidFileException if it is malformed
   */
  public static boolean matches(Entry condition, List<String> active) {
    ProfileExpression expression =
        new ProfileExpression(condition, active.isEmpty() ? List.of(DEFAULT) : active);
    boolean result = expression.anyOf();
    if (!expression.tokens.isEmpty()) {
      throw expression.malformed();
    }
    return result;
  }

  /**
   * The profiles of which any one satisfies the expression. Empty if it has another form, or a name
   * that cannot be used in a {@code %profile.} prefix.
   *
   * @throws InvalidFileException if it is malformed
   */
  public static List<String> alternatives(Entry condition) {
    List<String> names = alternativesWithDefault(condition);
    return names.contains(DEFAULT) ? List.of() : names;
  }

  /** The same for Spring Boot, where {@code default} is a profile like any other. */
  public static List<String> alternativesWithDefault(Entry condition) {
    // Rejects a malformed expression.
    matches(condition, List.of());
    List<String> names =
        new ProfileExpression(condition, List.of())
            .tokens.stream().filter(token -> !"()|,".contains(token)).distinct().toList();
    return names.stream().allMatch(ProfileExpression::isName) ? names : List.of();
  }

  /** The profiles that it names, other than {@code default}. */
  public static List<String> names(Entry condition) {
    return new ProfileExpression(condition, List.of())
        .tokens.stream()
            .filter(token -> !"()&|!,".contains(token) && !token.equals(DEFAULT))
            .distinct()
            .toList();
  }

  /** Whether a profile of this name can have a layer and a prefix. */
  public static boolean isName(String text) {
    return !text.isEmpty()
        && text.chars().allMatch(one -> Character.isLetterOrDigit(one) || "-_+@".indexOf(one) >= 0);
  }

  private boolean anyOf() {
    boolean result = allOf();
    while (skip("|") || skip(",")) {
      result |= allOf();
    }
    return result;
  }

  private boolean allOf() {
    boolean result = operand();
    while (skip("&")) {
      result &= operand();
    }
    return result;
  }

  private boolean operand() {
    if (skip("!")) {
      return !operand();
    }
    if (skip("(")) {
      boolean result = anyOf();
      if (!skip(")")) {
        throw malformed();
      }
      return result;
    }
    String name = tokens.poll();
    if (name == null || ")&|,".contains(name)) {
      throw malformed();
    }
    return active.contains(name);
  }

  private boolean skip(String token) {
    return token.equals(tokens.peek()) && tokens.poll() != null;
  }

  private InvalidFileException malformed() {
    return new InvalidFileException(
        position, "invalid profile expression in on-profile; expected names joined by !, & and |");
  }
}
