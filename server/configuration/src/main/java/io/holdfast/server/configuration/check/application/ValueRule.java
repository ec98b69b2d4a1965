package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.LinearPattern;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the expanded value of one declared property. Its messages, such as "must not be empty",
 * are meant to follow the property's name.
 */
final class ValueRule {
  static final String EMPTY = "must not be empty";

  /**
   * The maximum number of digits in a number that is checked. Parsing a number takes quadratic
   * time, so longer ones are left unchecked.
   */
  private static final int DIGITS_MAX = 10_000;

  private static final int DIGITS_PER_STEP = 100;
  private static final long CONVERSION_STEPS = 200;
  private static final long ELEMENT_BYTES = 64;

  private final PropertySchema property;
  private final Conversion conversion;
  private final ValueRules rules;

  /**
   * The compiled pattern constraints. Those that need Java's backtracking are left out, and not
   * checked.
   */
  private final Map<String, LinearPattern> patterns = new HashMap<>();

  private final Map<String, BigDecimal> limits = new HashMap<>();

  ValueRule(PropertySchema property, ValueRules rules) {
    this(property, MicroProfileValues.conversion(property, rules), rules);
  }

  ValueRule(PropertySchema property, Conversion conversion) {
    this(property, conversion, ValueRules.UNSTATED);
  }

  private ValueRule(PropertySchema property, Conversion conversion, ValueRules rules) {
    this.rules = rules;
    this.property = property;
    this.conversion = conversion;
    for (Constraint constraint : property.constraints()) {
      if (constraint.rule() == Constraint.Rule.PATTERN) {
        linear(constraint.limit()).ifPresent(one -> patterns.put(constraint.limit(), one));
      } else if (constraint.rule() != Constraint.Rule.NOT_BLANK) {
        limits.put(constraint.limit(), new BigDecimal(constraint.limit()));
      }
    }
  }

  private static Optional<LinearPattern> linear(String expression) {
    // Skip patterns that may have a nested character class or an intersection, as in [a-z&&[^x]].
    // The RE2 engine would read that Java syntax as ordinary characters, and match differently.
    if (expression.contains("&&") || expression.matches("(?s).*\\[[^\\]]*\\[.*")) {
      return Optional.empty();
    }
    try {
      return Optional.of(LinearPattern.of(expression));
    } catch (IllegalArgumentException needsBacktracking) {
      return Optional.empty();
    }
  }

  PropertySchema property() {
    return property;
  }

  /** Whether the property has a pattern constraint that is left unchecked. */
  boolean skipsPattern() {
    return property.constraints().stream()
        .anyMatch(
            one -> one.rule() == Constraint.Rule.PATTERN && !patterns.containsKey(one.limit()));
  }

  /** Returns what is wrong with a single or a comma-separated value. */
  Optional<String> check(String value) {
    if (value.isEmpty()) {
      return whenEmpty();
    }
    if (!property.is(Trait.LIST) || property.type() == ValueType.UNCHECKED) {
      return checkElement(value, true);
    }
    WorkMeter.hold(ELEMENT_BYTES * value.chars().filter(one -> one == ',').count());
    Optional<List<String>> split = MicroProfileValues.elements(property, rules, value);
    if (split.isEmpty()) {
      // Helidon cannot inject a value of only commas as an array, even if there is a default.
      return rules == ValueRules.HELIDON && !property.is(Trait.LOOKUP)
          ? Optional.of(EMPTY)
          : whenEmpty();
    }
    List<String> elements = split.get();
    return elements.stream()
        .flatMap(element -> checkElement(element, false).stream())
        .findFirst()
        .map(problem -> "is a list, and each element " + problem)
        .or(() -> checkSize(elements.size()));
  }

  /**
   * Whether a boolean property has an unknown word, such as {@code ture}, that is accepted and read
   * as false. Such words are accepted only if the schema does not name the application's
   * MicroProfile Config implementation.
   */
  boolean isReadAsFalse(String value) {
    return rules == ValueRules.UNSTATED
        && property.type() == ValueType.BOOLEAN
        && new ValueRule(property, ValueRules.SMALLRYE).check(value).isPresent();
  }

  private Optional<String> whenEmpty() {
    return property.is(Trait.MAY_BE_EMPTY) || property.type() == ValueType.UNCHECKED
        ? Optional.empty()
        : Optional.of(EMPTY);
  }

  /**
   * Returns what is wrong with one value.
   *
   * @param whole false for an element of a list
   */
  Optional<String> checkElement(String value, boolean whole) {
    return checkElement(value, whole, property.constraints());
  }

  /**
   * Like {@link #checkElement(String, boolean)}, but checks only the type, without the constraints.
   */
  Optional<String> checkType(String value, boolean whole) {
    return checkElement(value, whole, List.of());
  }

  private Optional<String> checkElement(String value, boolean whole, List<Constraint> constraints) {
    if (property.type() == ValueType.UNCHECKED
        || (conversion.isUnbounded() && value.length() > DIGITS_MAX)) {
      return Optional.empty();
    }
    WorkMeter.spend(
        (CONVERSION_STEPS + value.length()) * (1 + property.constraints().size())
            + (conversion.isUnbounded()
                ? (long) value.length() * value.length() / DIGITS_PER_STEP
                : 0));
    Object converted;
    try {
      converted = conversion.converter().convert(value);
    } catch (RuntimeException inconvertible) {
      return Optional.of("must be " + conversion.description());
    }
    if (converted == null) {
      return whole ? whenEmpty() : Optional.of(EMPTY);
    }
    for (Constraint constraint : constraints) {
      if (!satisfies(converted, constraint)) {
        return Optional.of(describe(constraint));
      }
    }
    return Optional.empty();
  }

  Optional<String> checkSize(int size) {
    for (Constraint constraint : property.constraints()) {
      boolean violated =
          switch (constraint.rule()) {
            case MIN_SIZE -> compare(size, constraint) < 0;
            case MAX_SIZE -> compare(size, constraint) > 0;
            default -> false;
          };
      if (violated) {
        return Optional.of(describe(constraint));
      }
    }
    return Optional.empty();
  }

  private boolean satisfies(Object value, Constraint constraint) {
    if (value instanceof Number number) {
      boolean comparable = !Double.isNaN(number.doubleValue());
      return switch (constraint.rule()) {
        case MINIMUM -> comparable && compare(number, constraint) >= 0;
        case MAXIMUM -> comparable && compare(number, constraint) <= 0;
        case EXCLUSIVE_MINIMUM -> comparable && compare(number, constraint) > 0;
        case EXCLUSIVE_MAXIMUM -> comparable && compare(number, constraint) < 0;
        default -> true;
      };
    }
    return !(value instanceof String text)
        || property.type() != ValueType.STRING
        || switch (constraint.rule()) {
          case MIN_LENGTH -> compare(text.length(), constraint) >= 0;
          case MAX_LENGTH -> compare(text.length(), constraint) <= 0;
          case NOT_BLANK -> !text.trim().isEmpty();
          case PATTERN -> matches(patterns.get(constraint.limit()), text);
          default -> true;
        };
  }

  private static boolean matches(LinearPattern pattern, String text) {
    return pattern == null || !pattern.isAffordable(text) || pattern.matches(text);
  }

  private int compare(Number number, Constraint constraint) {
    if ((number instanceof Double || number instanceof Float)
        && Double.isInfinite(number.doubleValue())) {
      return number.doubleValue() > 0 ? 1 : -1;
    }
    BigDecimal exact =
        number instanceof Integer || number instanceof Long
            ? BigDecimal.valueOf(number.longValue())
            : new BigDecimal(number.toString());
    return exact.compareTo(limits.get(constraint.limit()));
  }

  private static String describe(Constraint constraint) {
    String limit = constraint.limit();
    return switch (constraint.rule()) {
      case MINIMUM -> "must be at least " + limit;
      case MAXIMUM -> "must be at most " + limit;
      case EXCLUSIVE_MINIMUM -> "must be greater than " + limit;
      case EXCLUSIVE_MAXIMUM -> "must be less than " + limit;
      case MIN_LENGTH -> "must have at least " + limit + " characters";
      case MAX_LENGTH -> "must have at most " + limit + " characters";
      case MIN_SIZE -> "must have at least " + limit + " elements";
      case MAX_SIZE -> "must have at most " + limit + " elements";
      case NOT_BLANK -> "must not be blank";
      case UNIT -> "must not overflow";
      case PATTERN -> "must match the pattern " + limit;
    };
  }
}
