package io.holdfast.formats.flags;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The split of users between true and false in a boolean flag whose targeting has exactly one
 * {@code fractional} operator.
 *
 * @param on the variant name and weight for true, as parsed from JSON such as {@code ["on", 10]}
 * @param off the same for false
 */
record Share(List<?> on, List<?> off) {
  private static final MathContext DIGITS = new MathContext(10);

  /** Returns a flag's split between true and false; empty if it has none, or several. */
  static Optional<Share> of(Map<?, ?> fields) {
    List<List<?>> splits = new ArrayList<>();
    collect(fields.get(FlagDocument.TARGETING), splits);
    if (splits.size() != 1 || !(fields.get(FlagDocument.VARIANTS) instanceof Map<?, ?> variants)) {
      return Optional.empty();
    }
    List<?> arguments = splits.get(0);
    int first = arguments.size() - 2;
    if (first != 0 && (first != 1 || arguments.get(0) instanceof List<?>)) {
      return Optional.empty();
    }
    List<?> buckets = arguments.subList(first, arguments.size());
    return bucket(buckets, variants, true)
        .flatMap(on -> bucket(buckets, variants, false).map(off -> new Share(on, off)))
        .filter(share -> share.total() > 0 && share.total() <= Integer.MAX_VALUE);
  }

  private static void collect(Object rule, List<List<?>> splits) {
    if (rule instanceof Map<?, ?> operation) {
      if (operation.get("fractional") instanceof List<?> arguments) {
        splits.add(arguments);
      } else if (operation.get(operation.containsKey("if") ? "if" : "?:")
          instanceof List<?> arguments) {
        for (int at = 0; at < arguments.size(); at++) {
          if (RuleParser.isBranch(at, arguments)) {
            collect(arguments.get(at), splits);
          }
        }
      }
    }
  }

  private static Optional<List<?>> bucket(List<?> buckets, Map<?, ?> variants, Boolean value) {
    for (Object bucket : buckets) {
      if (bucket instanceof List<?> pair
          && pair.size() == 2
          && pair.get(1) instanceof Integer weight
          && weight >= 0
          && value.equals(variants.get(String.valueOf(pair.get(0))))) {
        return Optional.of(pair);
      }
    }
    return Optional.empty();
  }

  private long total() {
    return (long) (Integer) on.get(1) + (Integer) off.get(1);
  }

  /** The percentage of users who get true. */
  BigDecimal percentage() {
    return BigDecimal.valueOf(100L * (Integer) on.get(1))
        .divide(BigDecimal.valueOf(total()), DIGITS)
        .stripTrailingZeros();
  }

  /**
   * Returns a copy of a targeting rule without the weights of this split, to check whether two
   * rules differ only in their percentage.
   */
  @SuppressWarnings("ReferenceEquality") // Only these two list objects hold the split's weights.
  // An equal list elsewhere in the rule must stay unchanged.
  Object withoutWeights(Object rule) {
    if (rule == on || rule == off) {
      return ((List<?>) rule).subList(0, 1);
    }
    if (rule instanceof List<?> elements) {
      return elements.stream().map(this::withoutWeights).toList();
    }
    if (rule instanceof Map<?, ?> operation && operation.size() == 1) {
      Map.Entry<?, ?> only = operation.entrySet().iterator().next();
      return only.getValue() == null
          ? rule
          : Map.of(only.getKey(), withoutWeights(only.getValue()));
    }
    return rule;
  }
}
