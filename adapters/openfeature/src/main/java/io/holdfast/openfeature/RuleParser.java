package io.holdfast.openfeature;

import io.github.jamsesso.jsonlogic.ast.JsonLogicArray;
import io.github.jamsesso.jsonlogic.ast.JsonLogicBoolean;
import io.github.jamsesso.jsonlogic.ast.JsonLogicNode;
import io.github.jamsesso.jsonlogic.ast.JsonLogicNull;
import io.github.jamsesso.jsonlogic.ast.JsonLogicNumber;
import io.github.jamsesso.jsonlogic.ast.JsonLogicOperation;
import io.github.jamsesso.jsonlogic.ast.JsonLogicString;
import io.github.jamsesso.jsonlogic.ast.JsonLogicVariable;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the JsonLogic trees of one document, and replaces each {@code $ref} with its rule. */
final class RuleParser {
  /** References to references could otherwise expand a small document exponentially. */
  private static final int NODES_MAX = 1_000_000;

  private final Map<?, ?> evaluators;
  private int nodes;

  RuleParser(Map<?, ?> evaluators) {
    this.evaluators = evaluators;
  }

  JsonLogicNode parse(Object rule) {
    return node(rule, 0);
  }

  private JsonLogicNode node(Object json, int depth) {
    if (depth > Json.DEPTH_MAX) {
      throw new IllegalArgumentException("a $ref is circular or nested too deeply");
    }
    if (++nodes > NODES_MAX) {
      throw new IllegalArgumentException("the rules expand to more than " + NODES_MAX + " values");
    }
    if (json instanceof Map<?, ?> operation) {
      if (operation.size() != 1) {
        throw new IllegalArgumentException("each object in a rule must have exactly one operator");
      }
      Map.Entry<?, ?> only = operation.entrySet().iterator().next();
      return operation(only.getKey().toString(), only.getValue(), depth + 1);
    } else if (json instanceof List<?> elements) {
      return new JsonLogicArray(elements.stream().map(one -> node(one, depth + 1)).toList());
    } else if (json instanceof String text) {
      return new JsonLogicString(text);
    } else if (json instanceof Number number) {
      return new JsonLogicNumber(number);
    } else if (json instanceof Boolean truth) {
      return truth ? JsonLogicBoolean.TRUE : JsonLogicBoolean.FALSE;
    }
    return JsonLogicNull.NULL;
  }

  private JsonLogicNode operation(String operator, Object operand, int depth) {
    if (operator.equals("$ref")) {
      if (operand == null || !evaluators.containsKey(operand)) {
        throw new IllegalArgumentException(
            "a $ref must name one of the $evaluators " + evaluators.keySet());
      }
      return node(evaluators.get(operand), depth);
    }
    JsonLogicNode parsed = node(operand, depth);
    JsonLogicArray arguments =
        parsed instanceof JsonLogicArray array ? array : new JsonLogicArray(List.of(parsed));
    if (operator.equals("var")) {
      return new JsonLogicVariable(
          arguments.isEmpty() ? JsonLogicNull.NULL : arguments.get(0),
          arguments.size() < 2 ? JsonLogicNull.NULL : arguments.get(1));
    }
    if (!Targeting.isOperator(operator)) {
      throw new IllegalArgumentException("unknown operator " + operator);
    }
    if (operator.equals("fractional")) {
      checkBuckets(arguments);
    }
    return new JsonLogicOperation(operator, arguments);
  }

  private static void checkBuckets(JsonLogicArray arguments) {
    int first = arguments.isEmpty() || arguments.get(0) instanceof JsonLogicArray ? 0 : 1;
    if (arguments.size() == first
        || !arguments.stream().skip(first).allMatch(RuleParser::isBucket)) {
      throw new IllegalArgumentException(
          "fractional needs pairs of a variant and a whole number, such as [\"on\", 10]");
    }
  }

  private static boolean isBucket(JsonLogicNode node) {
    return node instanceof JsonLogicArray pair
        ? pair.size() == 1 || (pair.size() == 2 && isWeight(pair.get(1)))
        : isComputed(node);
  }

  private static boolean isWeight(JsonLogicNode node) {
    return node instanceof JsonLogicNumber weight ? weight.getValue() % 1 == 0 : isComputed(node);
  }

  private static boolean isComputed(JsonLogicNode node) {
    return node instanceof JsonLogicOperation || node instanceof JsonLogicVariable;
  }

  /** Returns the variants that a rule spells out, as opposed to those that it computes. */
  static Stream<String> literalResults(JsonLogicNode rule) {
    if (rule instanceof JsonLogicString text) {
      return Stream.of(text.getValue());
    }
    if (rule instanceof JsonLogicBoolean truth) {
      return Stream.of(truth.getValue().toString());
    }
    if (!(rule instanceof JsonLogicOperation operation)) {
      return Stream.empty();
    }
    JsonLogicArray arguments = operation.getArguments();
    return switch (operation.getOperator()) {
      case "if", "?:" ->
          IntStream.range(0, arguments.size())
              .filter(i -> i % 2 == 1 || i == arguments.size() - 1)
              .mapToObj(arguments::get)
              .flatMap(RuleParser::literalResults);
      case "fractional" ->
          arguments.stream()
              .flatMap(
                  one ->
                      one instanceof JsonLogicArray pair
                          ? literalResults(pair.get(0))
                          : Stream.empty());
      default -> Stream.empty();
    };
  }
}
