package io.holdfast.openfeature;

import static io.holdfast.openfeature.Coercion.text;

import dev.openfeature.sdk.EvaluationContext;
import io.holdfast.formats.flags.Rule;
import io.holdfast.formats.flags.SemanticVersion;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.apache.commons.codec.digest.MurmurHash3;

/** The operators that flagd adds to JsonLogic. They return null for invalid input. Thread-safe. */
final class Targeting {
  private Targeting() {}

  /** Returns the name of the variant that a rule selects, if any. */
  static Optional<String> variant(Rule rule, String flag, EvaluationContext context) {
    Map<String, Object> data = context == null ? new HashMap<>() : Attributes.of(context);
    data.put("$flagd", Map.of("flagKey", flag, "timestamp", System.currentTimeMillis() / 1000));
    Object result = JsonLogic.evaluate(rule, data);
    return Coercion.isNothing(result) ? Optional.empty() : Optional.of(text(result));
  }

  static Object compareTexts(List<Object> values, BiPredicate<String, String> test) {
    return values.size() == 2
            && values.get(0) instanceof String left
            && values.get(1) instanceof String right
        ? test.test(left, right)
        : null;
  }

  static Object compareVersions(List<Object> values) {
    return values.size() == 3
        ? SemanticVersion.compare(text(values.get(0)), text(values.get(1)), text(values.get(2)))
            .orElse(null)
        : null;
  }

  /**
   * Implements flagd's {@code fractional} operator, which assigns a user to one of several weighted
   * variants. Each variant gets a share of the 32-bit hash range in proportion to its weight.
   */
  static Object fractional(List<Object> values, Object data) {
    boolean explicit = !(values.get(0) instanceof List<?>);
    Object subject = explicit ? values.get(0) : defaultSubject(data);
    List<Object> buckets = values.subList(explicit ? 1 : 0, values.size());
    long total = 0;
    for (Object bucket : buckets) {
      if (!isBucket(bucket)) {
        return null;
      }
      total += weight(bucket);
    }
    if (Coercion.isNothing(subject) || total > Integer.MAX_VALUE) {
      return null;
    }
    int hash = MurmurHash3.hash32x86(HashInput.of(subject));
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
            && !user.isEmpty()
        ? Arrays.asList(flagd.get("flagKey"), user)
        : null;
  }

  private static boolean isBucket(Object bucket) {
    return bucket instanceof List<?> pair
        && !pair.isEmpty()
        && !(pair.get(0) instanceof List<?> || pair.get(0) instanceof Map<?, ?>)
        && (pair.size() == 1
            || Coercion.isNothing(pair.get(1))
            || (pair.get(1) instanceof Number weight
                && weight.doubleValue() % 1 == 0
                && weight.doubleValue() >= Long.MIN_VALUE
                && weight.doubleValue() <= Integer.MAX_VALUE));
  }

  private static int weight(Object bucket) {
    List<?> pair = (List<?>) bucket;
    return pair.size() > 1 && pair.get(1) instanceof Number weight
        ? Math.max(0, (int) weight.doubleValue())
        : 1;
  }
}
