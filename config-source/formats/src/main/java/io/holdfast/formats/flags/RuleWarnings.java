package io.holdfast.formats.flags;

import io.holdfast.formats.flags.Rule.Literal;
import io.holdfast.formats.flags.Rule.Operation;
import io.holdfast.formats.flags.Rule.Sequence;
import io.holdfast.formats.text.WorkMeter;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the expressions in a targeting rule that cannot work as written, such as a comparison with
 * one argument. They cause only warnings, because flagd defines a result for each and the rest of
 * the rule may be in use. The messages quote nothing from the rule.
 */
final class RuleWarnings {
  private static final Set<Operator> COMPARISONS =
      EnumSet.of(
          Operator.EQUAL,
          Operator.NOT_EQUAL,
          Operator.STRICT_EQUAL,
          Operator.STRICT_NOT_EQUAL,
          Operator.LESS,
          Operator.AT_MOST,
          Operator.GREATER,
          Operator.AT_LEAST,
          Operator.IN);
  private static final Set<Operator> OTHER_CONDITIONS =
      EnumSet.of(
          Operator.NOT,
          Operator.TRUTHY,
          Operator.ALL,
          Operator.SOME,
          Operator.NONE,
          Operator.STARTS_WITH,
          Operator.ENDS_WITH,
          Operator.SEM_VER);
  private static final List<String> BUILT_IN = List.of("$flagd.timestamp", "$flagd.flagKey");

  private final Set<String> warnings = new LinkedHashSet<>();
  private final Map<?, ?> variants;

  private RuleWarnings(Map<?, ?> variants) {
    this.variants = variants;
  }

  static Set<String> of(Rule rule, Map<?, ?> variants) {
    RuleWarnings found = new RuleWarnings(variants);
    found.checkArguments(rule);
    found.checkResults(rule);
    return found.warnings;
  }

  private void checkArguments(Rule rule) {
    WorkMeter.spend(1);
    if (rule instanceof Sequence array) {
      array.elements().forEach(this::checkArguments);
    } else if (rule instanceof Operation operation) {
      List<Rule> arguments = operation.arguments();
      String symbol = operation.operator().symbol();
      switch (operation.operator()) {
        case SEM_VER -> checkVersions(arguments);
        case FRACTIONAL -> checkWeights(arguments);
        case STARTS_WITH, ENDS_WITH ->
            expect(
                arguments.size() == 2
                    && arguments.stream().allMatch(one -> mayBeText(one, any -> true)),
                symbol + " never matches, because it needs two strings");
        case VAR ->
            expect(
                arguments.isEmpty() || !isUnknownBuiltIn(arguments.get(0)),
                "var reads an unknown member of $flagd; expected one of " + BUILT_IN);
        default ->
            expect(
                arguments.size() >= 2 || !COMPARISONS.contains(operation.operator()),
                symbol + " needs two arguments");
      }
      arguments.forEach(this::checkArguments);
    }
  }

  private static boolean isUnknownBuiltIn(Rule path) {
    return path instanceof Literal literal
        && literal.value() instanceof String name
        && name.startsWith("$flagd.")
        && BUILT_IN.stream().noneMatch(name::startsWith);
  }

  private void checkVersions(List<Rule> arguments) {
    String never = "sem_ver never matches, because ";
    if (arguments.size() != 3) {
      warnings.add(never + "it needs a version, a comparison and another version");
      return;
    }
    expect(
        mayBeText(arguments.get(1), SemanticVersion::isOperator),
        never + "its comparison is not one of =, !=, <, <=, >, >=, ^ and ~");
    expect(
        mayBeVersion(arguments.get(0)) && mayBeVersion(arguments.get(2)),
        never + "a version is not of the form 2.1.0");
  }

  private static boolean mayBeVersion(Rule rule) {
    return (rule instanceof Literal literal && literal.value() instanceof Number)
        || mayBeText(rule, SemanticVersion::isVersion);
  }

  /**
   * Returns whether a rule may evaluate to a string that {@code valid} accepts. An operation's
   * result is not known in advance, so this is true for every operation.
   */
  private static boolean mayBeText(Rule rule, Predicate<String> valid) {
    if (rule instanceof Literal literal && literal.value() instanceof String text) {
      WorkMeter.spend(text.length());
      return valid.test(text);
    }
    return rule instanceof Operation;
  }

  private void checkWeights(List<Rule> arguments) {
    double total = 0;
    boolean computed = false;
    for (Rule bucket :
        arguments.subList(arguments.get(0) instanceof Sequence ? 0 : 1, arguments.size())) {
      if (bucket instanceof Sequence pair && pair.elements().size() == 1) {
        total++;
      } else if (bucket instanceof Sequence pair
          && pair.elements().get(1) instanceof Literal literal
          && literal.value() instanceof Number weight) {
        expect(weight.doubleValue() >= 0, "fractional counts a negative weight as 0");
        total += Math.max(0, weight.doubleValue());
      } else {
        computed = true;
      }
    }
    expect(
        (computed || total > 0) && total <= Integer.MAX_VALUE,
        "the weights of fractional must add up to between 1 and " + Integer.MAX_VALUE);
  }

  private void checkResults(Rule rule) {
    for (Rule result : RuleParser.results(rule)) {
      if (isCondition(result)) {
        expectVariant(true);
        expectVariant(false);
      } else if (result instanceof Operation operation) {
        checkLogic(operation);
      } else if (!(result instanceof Literal literal)
          || (literal.value() != null && !variants.containsKey(literal.value().toString()))) {
        warnings.add(
            "targeting can return a value that is not one of " + FlagDocument.names(variants));
      }
    }
  }

  /**
   * Warns if an {@code and} or {@code or} can return something that is not a variant. In JsonLogic,
   * they return the argument that decided the result, not a boolean.
   */
  private void checkLogic(Operation operation) {
    List<Rule> arguments = operation.arguments();
    boolean or = operation.operator() == Operator.OR;
    if ((or || operation.operator() == Operator.AND) && !arguments.isEmpty()) {
      if (arguments.stream().anyMatch(RuleWarnings::isCondition)) {
        expectVariant(or);
      }
      checkResults(arguments.get(arguments.size() - 1));
    }
  }

  private static boolean isCondition(Rule rule) {
    return rule instanceof Operation operation
        && (COMPARISONS.contains(operation.operator())
            || OTHER_CONDITIONS.contains(operation.operator()));
  }

  private void expectVariant(boolean result) {
    if (!variants.containsKey(String.valueOf(result))) {
      warnings.add(
          "targeting returns the true or false of a condition; use if to return one of "
              + FlagDocument.names(variants));
    }
  }

  private void expect(boolean valid, String warning) {
    if (!valid) {
      warnings.add(warning);
    }
  }
}
