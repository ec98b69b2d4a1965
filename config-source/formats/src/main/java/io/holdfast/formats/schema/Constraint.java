package io.holdfast.formats.schema;

import java.util.Arrays;
import java.util.Optional;

/**
 * A Bean Validation constraint that the application enforces.
 *
 * @param limit a decimal number, or a Java regular expression for {@link Rule#PATTERN}; empty for
 *     {@link Rule#NOT_BLANK}
 */
public record Constraint(Rule rule, String limit) {
  /** The kind of constraint. For a list, all but the two size rules apply to each element. */
  public enum Rule {
    MINIMUM("minimum"),
    MAXIMUM("maximum"),
    EXCLUSIVE_MINIMUM("exclusiveMinimum"),
    EXCLUSIVE_MAXIMUM("exclusiveMaximum"),
    MIN_LENGTH("minLength"),
    MAX_LENGTH("maxLength"),
    MIN_SIZE("minSize"),
    MAX_SIZE("maxSize"),
    NOT_BLANK("notBlank"),
    /** A regular expression that must match the whole value. */
    PATTERN("pattern"),
    /**
     * The property is a duration or data size that may be written without a unit. The constraint's
     * limit is the unit that then applies, in nanoseconds or bytes. A value is invalid if
     * multiplying it by that unit overflows.
     */
    UNIT("unit");

    private final String label;

    Rule(String label) {
      this.label = label;
    }

    /** Returns the rule with this label; empty for one that a later release has added. */
    static Optional<Rule> of(String label) {
      return Arrays.stream(values()).filter(rule -> rule.label.equals(label)).findFirst();
    }

    /** Returns the name by which a schema's JSON refers to this rule, such as {@code minLength}. */
    @Override
    public String toString() {
      return label;
    }
  }

  public Constraint {
    if (rule != Rule.PATTERN && rule != Rule.NOT_BLANK && !isDecimal(limit)) {
      throw new IllegalArgumentException("the limit of " + rule + " must be a decimal number");
    }
  }

  private static boolean isDecimal(String text) {
    return text.matches("[-+]?\\d{1,400}(\\.\\d{1,400})?([eE][-+]?\\d{1,3})?");
  }
}
