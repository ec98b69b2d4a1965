package io.holdfast.openfeature;

import dev.openfeature.sdk.EvaluationContext;
import io.github.jamsesso.jsonlogic.ast.JsonLogicArray;
import io.github.jamsesso.jsonlogic.ast.JsonLogicNode;
import io.github.jamsesso.jsonlogic.ast.JsonLogicOperation;
import io.github.jamsesso.jsonlogic.evaluator.JsonLogicEvaluationException;
import io.github.jamsesso.jsonlogic.evaluator.JsonLogicEvaluator;
import io.github.jamsesso.jsonlogic.evaluator.JsonLogicExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.AllExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.ArrayHasExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.EqualityExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.FilterExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.IfExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.InExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.InequalityExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.LogicExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.MapExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.MathExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.MergeExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.MissingExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.NotExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.NumericComparisonExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.ReduceExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.StrictEqualityExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.StrictInequalityExpression;
import io.github.jamsesso.jsonlogic.evaluator.expressions.SubstringExpression;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.MurmurHash3;

/**
 * Evaluates JsonLogic with flagd's operators, which return null for unusable input. Thread-safe.
 *
 * <p>The library formats a path for each node, which takes most of its time. The overrides omit it.
 */
final class Targeting extends JsonLogicEvaluator {
  /** Without {@code log}, which would print the users' attributes. */
  private static final Map<String, JsonLogicExpression> OPERATORS =
      Stream.<JsonLogicExpression>of(
              IfExpression.IF,
              IfExpression.TERNARY,
              LogicExpression.AND,
              LogicExpression.OR,
              NotExpression.SINGLE,
              NotExpression.DOUBLE,
              EqualityExpression.INSTANCE,
              InequalityExpression.INSTANCE,
              StrictEqualityExpression.INSTANCE,
              StrictInequalityExpression.INSTANCE,
              NumericComparisonExpression.LT,
              NumericComparisonExpression.LTE,
              NumericComparisonExpression.GT,
              NumericComparisonExpression.GTE,
              MathExpression.ADD,
              MathExpression.SUBTRACT,
              MathExpression.MULTIPLY,
              MathExpression.DIVIDE,
              MathExpression.MODULO,
              MathExpression.MIN,
              MathExpression.MAX,
              InExpression.INSTANCE,
              AllExpression.INSTANCE,
              ArrayHasExpression.SOME,
              ArrayHasExpression.NONE,
              MapExpression.INSTANCE,
              FilterExpression.INSTANCE,
              ReduceExpression.INSTANCE,
              MergeExpression.INSTANCE,
              MissingExpression.ALL,
              MissingExpression.SOME,
              SubstringExpression.INSTANCE,
              // The library's own fails for a missing attribute, and writes large IDs with an
              // exponent.
              new Operator(
                  "cat",
                  (values, data) ->
                      values.stream().map(Targeting::text).collect(Collectors.joining())),
              new Operator("starts_with", (values, data) -> compare(values, String::startsWith)),
              new Operator("ends_with", (values, data) -> compare(values, String::endsWith)),
              new Operator("sem_ver", (values, data) -> compareVersions(values)),
              new Operator("fractional", Targeting::fractional))
          .collect(Collectors.toUnmodifiableMap(JsonLogicExpression::key, one -> one));

  private static final Targeting EVALUATOR = new Targeting();

  private record Operator(String key, BiFunction<List<Object>, Object, Object> function)
      implements JsonLogicExpression {
    @Override
    public Object evaluate(
        JsonLogicEvaluator evaluator, JsonLogicArray arguments, Object data, String path)
        throws JsonLogicEvaluationException {
      return function.apply(evaluator.evaluate(arguments, data, path), data);
    }
  }

  private Targeting() {
    super(OPERATORS.values());
  }

  static boolean isOperator(String name) {
    return OPERATORS.containsKey(name);
  }

  /** Returns the name of the variant that a rule selects, if any. */
  static Optional<String> variant(JsonLogicNode rule, String flag, EvaluationContext context)
      throws JsonLogicEvaluationException {
    Map<String, Object> data =
        context == null ? new HashMap<>() : new HashMap<>(context.asObjectMap());
    data.put("$flagd", Map.of("flagKey", flag, "timestamp", System.currentTimeMillis() / 1000));
    return Optional.ofNullable(EVALUATOR.evaluate(rule, data, "")).map(Targeting::text);
  }

  @Override
  public List<Object> evaluate(JsonLogicArray array, Object data, String path)
      throws JsonLogicEvaluationException {
    List<Object> values = new ArrayList<>(array.size());
    for (JsonLogicNode element : array) {
      values.add(evaluate(element, data, ""));
    }
    return values;
  }

  @Override
  public Object evaluate(JsonLogicOperation operation, Object data, String path)
      throws JsonLogicEvaluationException {
    return OPERATORS
        .get(operation.getOperator())
        .evaluate(this, operation.getArguments(), data, "");
  }

  private static String text(Object value) {
    return value instanceof Double number && Double.isFinite(number)
        ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
        : Objects.toString(value, "");
  }

  private static Object compare(List<Object> values, BiPredicate<String, String> test) {
    return values.size() == 2
            && values.get(0) instanceof String left
            && values.get(1) instanceof String right
        ? test.test(left, right)
        : null;
  }

  private static Object compareVersions(List<Object> values) {
    return values.size() == 3
        ? SemanticVersion.compare(text(values.get(0)), text(values.get(1)), text(values.get(2)))
            .orElse(null)
        : null;
  }

  /** Divides the range of a 32-bit hash among the buckets, in proportion to their weights. */
  private static Object fractional(List<Object> values, Object data) {
    boolean explicit = !(values.get(0) instanceof List<?>);
    Object subject = explicit ? values.get(0) : defaultSubject(data);
    List<Object> buckets = values.subList(explicit ? 1 : 0, values.size());
    long total = 0;
    for (Object bucket : buckets) {
      total += weight(bucket);
    }
    if (subject == null || total > Integer.MAX_VALUE) {
      return null;
    }
    int hash = MurmurHash3.hash32x86(text(subject).getBytes(StandardCharsets.UTF_8));
    long position = (Integer.toUnsignedLong(hash) * total) >>> Integer.SIZE;
    for (Object bucket : buckets) {
      position -= weight(bucket);
      if (position < 0) {
        return ((List<?>) bucket).get(0);
      }
    }
    return null;
  }

  private static Object defaultSubject(Object data) {
    return data instanceof Map<?, ?> context
            && context.get("$flagd") instanceof Map<?, ?> flagd
            && context.get(EvaluationContext.TARGETING_KEY) instanceof String user
        ? flagd.get("flagKey") + user
        : null;
  }

  private static int weight(Object bucket) {
    if (!(bucket instanceof List<?> pair) || pair.isEmpty()) {
      return 0;
    }
    if (pair.size() == 1) {
      return 1;
    }
    return pair.get(1) instanceof Number weight ? Math.max(0, weight.intValue()) : 0;
  }
}
