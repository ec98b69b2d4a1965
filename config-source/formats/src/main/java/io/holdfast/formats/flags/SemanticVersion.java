package io.holdfast.formats.flags;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version as flagd reads it: it may begin with {@code v}, and lack the minor or patch number. */
public record SemanticVersion(long major, long minor, long patch, String prerelease) {
  private static final Pattern FORM =
      Pattern.compile(
          "[vV]?(\\d{1,18})(?:\\.(\\d{1,18}))?(?:\\.(\\d{1,18}))?(?:-([\\p{Alnum}.-]+))?(?:\\+[\\p{Alnum}.-]+)?");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  /** Orders prerelease identifiers, with numeric ones before all others. */
  private static final Comparator<String> IDENTIFIERS =
      Comparator.<String>comparingLong(
              one -> NUMBER.matcher(one).matches() ? Long.parseLong(one) : Long.MAX_VALUE)
          .thenComparing(Comparator.naturalOrder());

  private static final Comparator<SemanticVersion> PRECEDENCE =
      Comparator.comparingLong(SemanticVersion::major)
          .thenComparingLong(SemanticVersion::minor)
          .thenComparingLong(SemanticVersion::patch)
          .thenComparing(version -> version.prerelease.isEmpty())
          .thenComparing(
              version -> version.prerelease.split("\\.", -1),
              (left, right) -> Arrays.compare(left, right, IDENTIFIERS));

  /** Compares two versions with an operator; empty if a version or the operator is invalid. */
  public static Optional<Boolean> compare(String left, String operator, String right) {
    return parse(left).flatMap(one -> parse(right).flatMap(other -> one.is(operator, other)));
  }

  static boolean isVersion(String text) {
    return parse(text).isPresent();
  }

  static boolean isOperator(String text) {
    return compare("1", text, "1").isPresent();
  }

  private Optional<Boolean> is(String operator, SemanticVersion other) {
    int order = PRECEDENCE.compare(this, other);
    return switch (operator) {
      case "=" -> Optional.of(order == 0);
      case "!=" -> Optional.of(order != 0);
      case "<" -> Optional.of(order < 0);
      case "<=" -> Optional.of(order <= 0);
      case ">" -> Optional.of(order > 0);
      case ">=" -> Optional.of(order >= 0);
      case "^" -> Optional.of(major == other.major);
      case "~" -> Optional.of(major == other.major && minor == other.minor);
      default -> Optional.empty();
    };
  }

  private static Optional<SemanticVersion> parse(String text) {
    return Optional.of(FORM.matcher(text))
        .filter(Matcher::matches)
        .map(
            parts ->
                new SemanticVersion(
                    number(parts.group(1)),
                    number(parts.group(2)),
                    number(parts.group(3)),
                    Objects.toString(parts.group(4), "")));
  }

  private static long number(String digits) {
    return digits == null ? 0 : Long.parseLong(digits);
  }
}
