package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.Placeholder;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.Expansion.Result;
import io.holdfast.server.configuration.check.application.Expansion.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves {@code ${...}} as Spring does, as far as the store knows the values. */
final class SpringExpansion {
  /** How a reference without a value is handled. */
  enum Mode {
    /**
     * A reference to an undefined property makes the expansion fail, as it does in {@code @Value}.
     */
    STRICT,
    /**
     * Like {@link #STRICT}, but used to detect SpEL code that comes from the store. A {@code
     * #{...}} expression stays intact only in a stored value that is not marked as literal text. In
     * the application's own files and in literal values, it is disabled.
     */
    STORED_EXPRESSIONS,
    /**
     * A reference to an undefined property stays in the text, as it does when Spring binds
     * {@code @ConfigurationProperties}.
     */
    LENIENT,
    /**
     * A reference to a property that the store lacks stays in the text, even if a source outside
     * the store may define it. Used to display values.
     */
    PLAN
  }

  /**
   * The maximum nesting of references. Spring has no limit, so deeper ones are left unchecked. In
   * {@link Mode#PLAN} they count as circular, so that no value is shown half expanded.
   */
  private static final int DEPTH_MAX = 64;

  private static final Pattern RANGE =
      Pattern.compile("random\\.(?:int|long)(?:[(\\[](?:(-?\\d{1,18}),)?(-?\\d{1,18})[)\\]])?");

  /** Matches the properties that Spring Boot and Spring Cloud supply without listing them. */
  private static final Pattern GENERATED =
      Pattern.compile("local\\.\\w++\\.port|cachedrandom\\..*");

  private final EffectiveConfig config;
  private final SpringDeclarations declarations;
  private final Mode mode;
  private final boolean complete;
  private final Predicate<String> isSecret;
  private final Map<String, Optional<Result>> referenced = new HashMap<>();
  private long chars;

  SpringExpansion(
      EffectiveConfig config,
      SpringDeclarations declarations,
      Mode mode,
      boolean complete,
      Predicate<String> isSecret) {
    this.config = config;
    this.declarations = declarations;
    this.mode = mode;
    this.complete = complete;
    this.isSecret = isSecret;
  }

  Result expand(String raw) {
    return expand(raw, 0);
  }

  private Result expand(String raw, int depth) {
    // A value that starts with {cipher} (Spring Cloud) or ENC( (Jasypt) is encrypted. Only the
    // application can decrypt it, so its plain text is unknown here.
    if (mode != Mode.PLAN && (raw.startsWith("{cipher}") || raw.startsWith("ENC("))) {
      return new Expansion.Unknown();
    }
    StringBuilder value = new StringBuilder();
    boolean secret = false;
    boolean random = false;
    int copied = 0;
    for (Placeholder placeholder : Placeholder.in(raw)) {
      value.append(raw, copied, placeholder.start() - (placeholder.escaped() ? 1 : 0));
      copied = placeholder.escaped() ? placeholder.start() : placeholder.end();
      Result result = placeholder.escaped() ? new Text("", false) : resolve(placeholder, depth + 1);
      if (result instanceof Text text) {
        append(value, text.value());
        secret |= text.secret();
      } else if (mode == Mode.PLAN && !(result instanceof Expansion.Circular)) {
        value.append(raw, placeholder.start(), placeholder.end());
      } else if (result instanceof Expansion.Sample sample) {
        append(value, sample.value());
        random = true;
      } else {
        return result;
      }
    }
    String whole = value.append(raw, copied, raw.length()).toString();
    return random ? new Expansion.Sample(whole) : new Text(whole, secret);
  }

  private void append(StringBuilder value, String text) {
    chars += text.length();
    if (chars > Expansion.PARTIAL_CHARS_MAX) {
      throw WorkMeter.exceeded();
    }
    WorkMeter.hold(text.length());
    value.append(text);
  }

  private Result resolve(Placeholder placeholder, int depth) {
    if (depth > DEPTH_MAX && mode == Mode.PLAN) {
      return new Expansion.Circular();
    }
    if (depth > DEPTH_MAX || (mode != Mode.PLAN && chars > Expansion.CHARS_MAX)) {
      return new Expansion.Unknown();
    }
    Result computed = expand(placeholder.name(), depth);
    if (!(computed instanceof Text name)) {
      return computed instanceof Expansion.Sample ? new Expansion.Unknown() : computed;
    }
    if (!referenced.containsKey(name.value())) {
      // Mark the name as circular while it is being resolved, so that a reference back to it finds
      // that.
      referenced.put(name.value(), Optional.of(new Expansion.Circular()));
      referenced.put(name.value(), lookUp(name.value(), depth));
    }
    return referenced
        .get(name.value())
        .or(() -> placeholder.fallback().map(fallback -> expand(fallback, depth)))
        .orElseGet(
            () ->
                mode == Mode.STRICT || mode == Mode.STORED_EXPRESSIONS
                    ? new Expansion.Undefined(name.value())
                    : new Text("${" + name.value() + "}", name.secret()));
  }

  /** Expands the property with this name. Returns empty if no source has it. */
  private Optional<Result> lookUp(String name, int depth) {
    if (declarations.isOverridden(name) || GENERATED.matcher(name).matches()) {
      return Optional.of(new Expansion.Unknown());
    }
    if (name.startsWith("random.")) {
      return Optional.of(sample(name));
    }
    Optional<StoredClaim> stored = config.placeholder(name);
    if (mode != Mode.PLAN && !config.isCertain(stored.map(StoredClaim::name).orElse(name))) {
      return Optional.of(new Expansion.Unread());
    }
    boolean elsewhere =
        declarations.isProvided(name)
            || (mode != Mode.PLAN && (!complete || declarations.schema().provided().isEmpty()));
    return stored
        .map(claim -> textOf(claim.property()))
        .or(
            () ->
                declarations
                    .packaged(name)
                    .filter(any -> complete && SpringNames.isCanonical(name))
                    .map(this::harmless))
        .map(raw -> expand(raw, depth))
        .map(
            result ->
                result instanceof Text text && isSecret.test(name)
                    ? new Text(text.value(), true)
                    : result)
        .or(() -> elsewhere ? Optional.of(new Expansion.Unknown()) : Optional.empty());
  }

  /**
   * Returns a property's value before its references are expanded. If the value is marked as
   * literal text, {@link #harmless} is applied, so that it is not mistaken for SpEL code.
   */
  String textOf(StoredProperty property) {
    return property.isLiteral() ? harmless(property.value()) : property.value();
  }

  /**
   * In {@link Mode#STORED_EXPRESSIONS}, disables the SpEL expressions in a text by inserting a
   * space after their {@code #}, so that they are not reported as code from the store. In other
   * modes, returns the text unchanged.
   */
  String harmless(String text) {
    return mode == Mode.STORED_EXPRESSIONS ? text.replace("#{", "# {") : text;
  }

  /**
   * Returns a sample value for a {@code random.*} property. For numbers it is the one nearest to 1,
   * which most types accept.
   */
  private static Result sample(String name) {
    Matcher range = RANGE.matcher(name);
    if (range.matches()) {
      long min = range.group(1) == null ? 0 : Long.parseLong(range.group(1));
      long bound = range.group(2) == null ? Long.MAX_VALUE : Long.parseLong(range.group(2));
      return min < bound
          ? new Expansion.Sample(Long.toString(Math.max(min, Math.min(1, bound - 1))))
          : new Expansion.Undefined(name);
    }
    return switch (name) {
      case "random.uuid" -> new Expansion.Sample("abcdef01-abcd-4bcd-abcd-abcdef012345");
      case "random.value" -> new Expansion.Sample("abcdef01".repeat(4));
      default -> new Expansion.Unknown();
    };
  }
}
