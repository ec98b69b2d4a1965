package io.holdfast.openfeature;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * JavaScript's conversions and comparisons, by which JsonLogic is defined. Unlike in JavaScript,
 * whole numbers beyond 2^53 stay exact in strings and comparisons, because they are usually IDs.
 */
final class Coercion {
  /** The value of an argument that a rule omits. */
  enum Absent {
    UNDEFINED
  }

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(?:Infinity|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?)");
  private static final Pattern OTHER_RADIX =
      Pattern.compile("0(?:[xX]\\p{XDigit}{1,256}|[oO][0-7]{1,256}|[bB][01]{1,256})");
  private static final Pattern LONG = Pattern.compile("-?\\d{1,19}");

  private Coercion() {}

  static boolean isNothing(Object value) {
    return value == null || value instanceof Absent;
  }

  static boolean truthy(Object value) {
    if (value instanceof Boolean truth) {
      return truth;
    } else if (value instanceof Number number) {
      return number.doubleValue() != 0 && !Double.isNaN(number.doubleValue());
    } else if (value instanceof String text) {
      return !text.isEmpty();
    }
    return value instanceof List<?> elements ? !elements.isEmpty() : !isNothing(value);
  }

  /**
   * Converts a value to text. Numbers get no exponent, because this text is hashed to assign users
   * to variants.
   */
  static String text(Object value) {
    if (value instanceof Double number && Double.isFinite(number)) {
      return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    } else if (value instanceof List<?> elements) {
      return join(elements, ",");
    } else if (value instanceof Map<?, ?>) {
      return "[object Object]";
    }
    return value instanceof Absent ? "undefined" : String.valueOf(value);
  }

  static String join(List<?> values, String separator) {
    return values.stream()
        .map(one -> isNothing(one) ? "" : text(one))
        .collect(Collectors.joining(separator));
  }

  /**
   * Converts a value to a number like JavaScript's {@code Number()}: "12px" gives NaN. Most
   * operators use this conversion.
   */
  static double number(Object value) {
    if (value instanceof Number number) {
      return number.doubleValue();
    } else if (value == null || value instanceof Boolean) {
      return truthy(value) ? 1 : 0;
    }
    String text = text(value).strip();
    if (OTHER_RADIX.matcher(text).matches()) {
      int radix =
          "xX".indexOf(text.charAt(1)) >= 0 ? 16 : "oO".indexOf(text.charAt(1)) >= 0 ? 8 : 2;
      return new BigInteger(text.substring(2), radix).doubleValue();
    }
    return text.isEmpty()
        ? 0
        : DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
  }

  /**
   * Reads the number that a value starts with: "12px" gives 12. JsonLogic's {@code +} and {@code *}
   * convert their arguments this way.
   */
  static double leadingNumber(Object value) {
    if (value instanceof Number number) {
      return number.doubleValue();
    }
    Matcher start = DECIMAL.matcher(text(value).strip());
    return start.lookingAt() ? Double.parseDouble(start.group()) : Double.NaN;
  }

  @SuppressWarnings("ReferenceEquality") // Arrays and objects equal only themselves.
  static boolean strictlyEqual(Object left, Object right) {
    if (left instanceof Number && right instanceof Number) {
      return compareNumbers(left, right, order -> order == 0);
    }
    return left == null || isStructure(left) ? left == right : left.equals(right);
  }

  static boolean looselyEqual(Object left, Object right) {
    if (isNothing(left) || isNothing(right)) {
      return isNothing(left) && isNothing(right);
    }
    return isStructure(left) && isStructure(right)
        ? strictlyEqual(left, right)
        : compare(left, right, order -> order == 0);
  }

  /**
   * Compares two values as JavaScript does: as text if each is a string, array or object, and
   * otherwise as numbers. {@code wanted} tests the sign of the result.
   */
  static boolean compare(Object left, Object right, IntPredicate wanted) {
    return (left instanceof String || isStructure(left))
            && (right instanceof String || isStructure(right))
        ? wanted.test(text(left).compareTo(text(right)))
        : compareNumbers(left, right, wanted);
  }

  private static boolean compareNumbers(Object left, Object right, IntPredicate wanted) {
    double one = number(left);
    double other = number(right);
    if (one != other) {
      return (one < other && wanted.test(-1)) || (one > other && wanted.test(1));
    }
    boolean ids = (left instanceof Long || right instanceof Long) && isId(left) && isId(right);
    return wanted.test(ids ? new BigInteger(text(left)).compareTo(new BigInteger(text(right))) : 0);
  }

  private static boolean isId(Object value) {
    return value instanceof Long || (value instanceof String text && LONG.matcher(text).matches());
  }

  private static boolean isStructure(Object value) {
    return value instanceof List<?> || value instanceof Map<?, ?>;
  }
}
