package io.holdfast.formats.flags;

import io.holdfast.formats.flags.Rule.Literal;
import io.holdfast.formats.flags.Rule.Operation;
import io.holdfast.formats.flags.Rule.Sequence;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the targeting rules of one flag document, and replaces each {@code $ref} with the shared
 * rule from {@code $evaluators} that it names.
 */
final class RuleParser {
  /**
   * The limit on expanded rule nodes. References to references could otherwise expand a small
   * document exponentially.
   */
  private static final int NODES_MAX = 1_000_000;

  private static final long NODE_BYTES = 40;
  private static final List<Operator> CHOICES =
      List.of(Operator.IF, Operator.TERNARY, Operator.FRACTIONAL);

  private record Use(Object evaluator, int depth) {}

  private record Resolved(Rule rule, int nodes) {}

  private final Map<?, ?> evaluators;

  /**
   * Caches each parsed rule from {@code $evaluators}, so that the flags that refer to it share one
   * copy. Such a rule may contain a long list of users.
   */
  private final Map<Use, Resolved> resolved = new HashMap<>();

  private int nodes;

  RuleParser(Map<?, ?> evaluators) {
    this.evaluators = evaluators;
  }

  Rule parse(Object rule) {
    return node(rule, 0);
  }

  private void count(int more) {
    WorkMeter.spend(more);
    nodes = Math.min(nodes + more, NODES_MAX + 1);
    if (nodes > NODES_MAX) {
      throw new IllegalArgumentException("the rules expand to more than " + NODES_MAX + " values");
    }
  }

  private Rule node(Object json, int depth) {
    if (depth > FlagJson.DEPTH_MAX) {
      throw new IllegalArgumentException("a $ref is circular or nested too deeply");
    }
    count(1);
    WorkMeter.hold(NODE_BYTES);
    if (json instanceof Map<?, ?> operation) {
      if (operation.size() != 1) {
        throw new IllegalArgumentException("each object in a rule must have exactly one operator");
      }
      Map.Entry<?, ?> only = operation.entrySet().iterator().next();
      return only.getKey().equals("$ref")
          ? reference(new Use(only.getValue(), depth + 1))
          : operation(only.getKey().toString(), only.getValue(), depth + 1);
    }
    if (json instanceof List<?> elements) {
      List<Rule> rules = new ArrayList<>(elements.size());
      for (Object element : elements) {
        rules.add(node(element, depth + 1));
      }
      return new Sequence(List.copyOf(rules));
    }
    return new Literal(json);
  }

  private Rule reference(Use use) {
    if (!evaluators.containsKey(use.evaluator)) {
      throw new IllegalArgumentException(
          "a $ref must name one of the $evaluators "
              + FlagDocument.names(evaluators)
              + (use.evaluator instanceof String name ? ", not " + FlagDocument.quoted(name) : ""));
    }
    Resolved known = resolved.get(use);
    if (known != null) {
      count(known.nodes);
      return known.rule;
    }
    int before = nodes;
    Rule rule = node(evaluators.get(use.evaluator), use.depth);
    resolved.put(use, new Resolved(rule, nodes - before));
    return rule;
  }

  private Rule operation(String symbol, Object operand, int depth) {
    Rule parsed = node(operand, depth);
    List<Rule> arguments = parsed instanceof Sequence array ? array.elements() : List.of(parsed);
    Operator operator =
        Operator.of(symbol)
            .orElseThrow(() -> new IllegalArgumentException("unknown operator " + symbol));
    if (operator == Operator.FRACTIONAL) {
      checkBuckets(arguments);
    }
    return new Operation(operator, arguments);
  }

  private static void checkBuckets(List<Rule> arguments) {
    int first = arguments.isEmpty() || arguments.get(0) instanceof Sequence ? 0 : 1;
    if (arguments.size() == first
        || !arguments.stream().skip(first).allMatch(RuleParser::isBucket)) {
      throw new IllegalArgumentException(
          "fractional needs pairs of a variant and a whole number, such as [\"on\", 10]");
    }
  }

  private static boolean isBucket(Rule rule) {
    if (rule instanceof Sequence pair) {
      List<Rule> parts = pair.elements();
      return parts.size() == 1 || (parts.size() == 2 && isWeight(parts.get(1)));
    }
    return rule instanceof Operation;
  }

  private static boolean isWeight(Rule rule) {
    return rule instanceof Literal literal
        ? literal.value() instanceof Number weight && weight.doubleValue() % 1 == 0
        : rule instanceof Operation;
  }

  /**
   * Returns the expressions that a rule may yield as its result, such as the branches of an {@code
   * if}, in document order.
   */
  static List<Rule> results(Rule rule) {
    List<Rule> results = new ArrayList<>();
    addResults(rule, results);
    return results;
  }

  private static void addResults(Rule rule, List<Rule> results) {
    if (!(rule instanceof Operation operation) || !CHOICES.contains(operation.operator())) {
      results.add(rule);
      return;
    }
    List<Rule> arguments = operation.arguments();
    for (int at = 0; at < arguments.size(); at++) {
      if (operation.operator() != Operator.FRACTIONAL) {
        if (isBranch(at, arguments)) {
          addResults(arguments.get(at), results);
        }
      } else if (arguments.get(at) instanceof Sequence pair) {
        addResults(pair.elements().get(0), results);
      }
    }
  }

  /** Whether an argument of {@code if} is a result, and not a condition. */
  static boolean isBranch(int index, List<?> arguments) {
    return index % 2 == 1 || index == arguments.size() - 1;
  }
}
