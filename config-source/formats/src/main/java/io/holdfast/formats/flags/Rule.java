package io.holdfast.formats.flags;

import java.util.List;

/**
 * A feature flag's targeting rule, in which each {@code $ref} is replaced with the shared rule from
 * {@code $evaluators} that it names. Immutable.
 */
public sealed interface Rule {
  /** A string, a number, a boolean or null. */
  record Literal(Object value) implements Rule {}

  /** An array, whose elements are evaluated. */
  record Sequence(List<Rule> elements) implements Rule {}

  /** An operator with its arguments. */
  record Operation(Operator operator, List<Rule> arguments) implements Rule {}
}
