package io.holdfast.openfeature;

import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.FeatureProvider;
import dev.openfeature.sdk.Metadata;
import dev.openfeature.sdk.ProviderEvaluation;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Value;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.flags.FlagJson;
import io.holdfast.formats.flags.FlagProperties;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Evaluates feature flags from the application's configuration, in memory. Thread-safe.
 *
 * <p>The flag {@code x} is the one of that name in the {@link FlagDefinitions}, or else the
 * property {@code features.x}. In CDI and Spring Boot this is a bean, which takes the definitions
 * from the property {@code flagd}.
 */
public final class HoldfastProvider implements FeatureProvider {
  private static final System.Logger LOG = System.getLogger(HoldfastProvider.class.getName());

  /** The last invalid value that was logged, by property name. */
  private final Map<String, String> reported = new ConcurrentHashMap<>();

  private final Supplier<FlagDefinitions> definitions;
  private final Function<String, Optional<String>> properties;

  /**
   * Creates a provider that calls both functions again for each flag evaluation.
   *
   * @param definitions returns the current definitions; if it throws an {@link
   *     IllegalArgumentException}, the evaluation has the error {@code PARSE_ERROR}
   * @param properties returns the current value of a property
   */
  public HoldfastProvider(
      Supplier<FlagDefinitions> definitions, Function<String, Optional<String>> properties) {
    this.definitions = Objects.requireNonNull(definitions, "definitions");
    this.properties = Objects.requireNonNull(properties, "properties");
  }

  @Override
  public Metadata getMetadata() {
    return () -> "Holdfast";
  }

  @Override
  public ProviderEvaluation<Boolean> getBooleanEvaluation(
      String key, Boolean fallback, EvaluationContext context) {
    return evaluate(key, Boolean.class, fallback, context);
  }

  @Override
  public ProviderEvaluation<String> getStringEvaluation(
      String key, String fallback, EvaluationContext context) {
    return evaluate(key, String.class, fallback, context);
  }

  @Override
  public ProviderEvaluation<Integer> getIntegerEvaluation(
      String key, Integer fallback, EvaluationContext context) {
    return evaluate(key, Integer.class, fallback, context);
  }

  @Override
  public ProviderEvaluation<Double> getDoubleEvaluation(
      String key, Double fallback, EvaluationContext context) {
    return evaluate(key, Double.class, fallback, context);
  }

  @Override
  public ProviderEvaluation<Value> getObjectEvaluation(
      String key, Value fallback, EvaluationContext context) {
    return evaluate(key, Value.class, fallback, context);
  }

  private <T> ProviderEvaluation<T> evaluate(
      String key, Class<T> type, T fallback, EvaluationContext context) {
    ProviderEvaluation<T> result = ProviderEvaluation.<T>builder().value(fallback).build();
    try {
      Optional<FlagDefinitions.Flag> flag = definitions.get().find(key);
      if (flag.isPresent()) {
        result.setFlagMetadata(flag.get().metadata());
        selectVariant(key, flag.get().definition(), context, type, result);
      } else {
        readProperty(FlagProperties.PREFIX + key, type, result);
      }
    } catch (IllegalArgumentException invalid) {
      fail(result, ErrorCode.PARSE_ERROR, invalid.getMessage());
    }
    return result;
  }

  private static <T> void selectVariant(
      String key,
      FlagDocument.Flag flag,
      EvaluationContext context,
      Class<T> type,
      ProviderEvaluation<T> result) {
    if (!flag.enabled()) {
      result.setReason(Reason.DISABLED.name());
      return;
    }
    Optional<String> variant = flag.defaultVariant();
    Reason reason = Reason.STATIC;
    if (flag.targeting().isPresent()) {
      Optional<String> targeted = Targeting.variant(flag.targeting().get(), key, context);
      reason = targeted.isPresent() ? Reason.TARGETING_MATCH : Reason.DEFAULT;
      variant = targeted.or(flag::defaultVariant);
    }
    if (variant.isEmpty()) {
      result.setReason(Reason.DEFAULT.name());
    } else if (flag.variants().containsKey(variant.get())) {
      result.setVariant(variant.get());
      convert(flag.variants().get(variant.get()), type, reason, result);
    } else {
      fail(result, ErrorCode.GENERAL, "targeting must return one of " + flag.variants().keySet());
    }
  }

  private <T> void readProperty(String name, Class<T> type, ProviderEvaluation<T> result) {
    String text = properties.apply(name).orElse("");
    if (text.isEmpty()) {
      fail(result, ErrorCode.FLAG_NOT_FOUND, "the flag has no definition and no property " + name);
      return;
    }
    try {
      convert(read(text, type), type, Reason.STATIC, result);
    } catch (IllegalArgumentException notJson) {
      ErrorCode code = type == Value.class ? ErrorCode.PARSE_ERROR : ErrorCode.TYPE_MISMATCH;
      fail(result, code, mismatch(type) + ": " + notJson.getMessage());
    }
    if (result.getErrorCode() != null && !text.equals(reported.put(name, text))) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the value of "
              + name
              + " is not of type "
              + type.getSimpleName()
              + ", so the default in the code applies; store a value of that type");
    }
  }

  private static Object read(String text, Class<?> type) {
    if (type == Boolean.class) {
      return FlagProperties.truth(text).map(Object.class::cast).orElse(text);
    }
    return type == String.class ? text : FlagJson.parse(text);
  }

  private static String mismatch(Class<?> type) {
    return "the flag's value is not of type " + type.getSimpleName();
  }

  /**
   * Copies a JSON value, converting every number that is not an {@link Integer} to a {@link
   * Double}.
   */
  private static Object withoutLongs(Object json) {
    if (json instanceof Map<?, ?> members) {
      Map<Object, Object> copy = new LinkedHashMap<>();
      members.forEach((name, value) -> copy.put(name, withoutLongs(value)));
      return copy;
    } else if (json instanceof List<?> elements) {
      return elements.stream().map(HoldfastProvider::withoutLongs).toList();
    }
    return json instanceof Long whole ? (Object) whole.doubleValue() : json;
  }

  private static <T> void convert(
      Object json, Class<T> type, Reason reason, ProviderEvaluation<T> result) {
    Object value = json;
    if (type == Value.class) {
      value = Value.objectToValue(withoutLongs(json));
    } else if (type == Double.class && json instanceof Number number) {
      value = number.doubleValue();
    }
    if (type.isInstance(value)) {
      result.setValue(type.cast(value));
      result.setReason(reason.name());
    } else {
      fail(result, ErrorCode.TYPE_MISMATCH, mismatch(type));
    }
  }

  private static void fail(ProviderEvaluation<?> result, ErrorCode code, String message) {
    result.setVariant(null);
    result.setReason(Reason.ERROR.name());
    result.setErrorCode(code);
    result.setErrorMessage(message);
  }
}
