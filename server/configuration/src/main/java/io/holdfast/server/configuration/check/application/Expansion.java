package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.text.WorkMeter;
import io.smallrye.common.expression.Expression;
import io.smallrye.common.expression.ResolveContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Expands {@code ${...}} as SmallRye Config does, as far as the store knows the values. For
 * applications on Helidon or Payara, only the syntax that they share with SmallRye Config is
 * expanded.
 */
public final class Expansion {
  /** The result of expanding a value. */
  public sealed interface Result {}

  /** A fully expanded value. {@code secret} is true if it contains the value of a secret. */
  public record Text(String value, boolean secret) implements Result {}

  /**
   * The value contains a {@code ${random...}} reference, so its expansion is not fixed. This holds
   * one possible result.
   */
  record Sample(String value) implements Result {}

  /** The value depends on something outside the store. */
  record Unknown() implements Result {}

  /**
   * The value could not be expanded, because a property that it refers to may be set in a layer
   * that was not read.
   */
  record Unread() implements Result {}

  /** The value refers to a property that has no value. */
  record Undefined(String name) implements Result {}

  /**
   * The value refers to itself, or its references are nested deeper than SmallRye Config allows.
   */
  record Circular() implements Result {}

  private static final Pattern PLAIN_REFERENCE =
      Pattern.compile("\\$\\{[\\w.\\[\\]/-]++(:(?!:)[^${}\\\\]*+)?}");
  private static final Pattern ESCAPE = Pattern.compile("\\\\[${}]");

  /** Matches a default that contains a colon, which Payara drops. */
  private static final Pattern COLON_IN_DEFAULT = Pattern.compile("\\$\\{[^$:}]*+:[^$:}]*+:");

  private static final int DEPTH_MAX = 32;
  private static final long REFERENCE_BYTES = 100;

  /**
   * The most characters that one schema check expands. Further references yield {@link Unknown}.
   */
  static final long CHARS_MAX = 4 << 20;

  /**
   * The maximum number of characters to expand when values are displayed or compared. Exceeding it
   * is an error, because skipping a value would hide a change.
   */
  static final long PARTIAL_CHARS_MAX = 16 << 20;

  /** An empty schema, for an application that has none. It declares no source but the store. */
  private static final ApplicationSchema NO_SCHEMA =
      new ApplicationSchema(
          "unknown", "", List.of(), true, List.of(), List.of(), List.of(), Optional.empty());

  private static final Declarations UNDECLARED = new SmallRyeDeclarations(NO_SCHEMA);
  private static final Declarations UNDECLARED_SPRING = new SpringDeclarations(NO_SCHEMA);

  private final EffectiveConfig config;
  private final SmallRyeDeclarations declarations;
  private final Map<String, Optional<Result>> referenced = new HashMap<>();
  private final boolean partial;
  private final ValueRules rules;
  private final Predicate<String> isSecret;
  private final Map<String, Boolean> secrets = new HashMap<>();
  private long chars;

  Expansion(EffectiveConfig config, SmallRyeDeclarations declarations) {
    this(config, declarations, false, name -> false);
  }

  private Expansion(
      EffectiveConfig config,
      SmallRyeDeclarations declarations,
      boolean partial,
      Predicate<String> isSecret) {
    this.config = config;
    this.declarations = declarations;
    this.partial = partial;
    this.rules = partial ? ValueRules.SMALLRYE : declarations.schema().rules();
    this.isSecret = isSecret;
  }

  /**
   * Returns a function that expands the references whose values are known, and leaves the others as
   * they are. A change is then visible even in a value that also needs an environment variable. The
   * function returns {@link Text} or {@link Circular}.
   */
  public static Function<String, Result> partial(
      EffectiveConfig config, Optional<Declarations> declarations, Predicate<String> isSecret) {
    Declarations declared =
        declarations.orElse(config.dialect() == Dialect.SPRING ? UNDECLARED_SPRING : UNDECLARED);
    return declared instanceof SpringDeclarations spring
        ? new SpringExpansion(config, spring, SpringExpansion.Mode.PLAN, true, isSecret)::expand
        : new Expansion(config, (SmallRyeDeclarations) declared, true, isSecret)::expand;
  }

  Result expand(String raw) {
    try {
      return expand(raw, 1);
    } catch (StackOverflowError deeplyNested) {
      return new Circular();
    }
  }

  private Result expand(String raw, int depth) {
    if (!rules.isSmallRye() && !hasSharedSyntax(raw)) {
      return new Unknown();
    }
    // SmallRye Config 4 treats the escape "\$" differently depending on whether the value was
    // stored as literal text. That is not known here, so report the expansion of a value with
    // escapes as unknown, unless it is only needed for display or comparison ("partial").
    if (declarations.schema().rules() == ValueRules.SMALLRYE_4) {
      if (!raw.contains("${") && !raw.contains("\\$")) {
        return new Text(raw, false);
      }
      if (!partial && (raw.contains("\\") || raw.contains("$$"))) {
        return new Unknown();
      }
    }
    if (!raw.contains(rules.isSmallRye() ? "$" : "${")) {
      return new Text(raw, false);
    }
    WorkMeter.hold(raw.length() + REFERENCE_BYTES * raw.chars().filter(one -> one == '$').count());
    Evaluation evaluation = new Evaluation(depth);
    String value =
        Expression.compile(
                raw.replace("\\$", "$$"),
                Expression.Flag.LENIENT_SYNTAX,
                Expression.Flag.NO_TRIM,
                Expression.Flag.NO_SMART_BRACES,
                Expression.Flag.DOUBLE_COLON)
            .evaluate(evaluation::append);
    // If the value expands to an empty string, what Helidon and Payara make of it depends on how
    // the application injects the property. So report the result as unknown for them.
    return evaluation.failure.orElse(
        value.isEmpty() && !rules.isSmallRye()
            ? new Unknown()
            : new Text(value, evaluation.secret));
  }

  private boolean hasSharedSyntax(String raw) {
    return !ESCAPE.matcher(raw).find()
        && !(raw.contains("${") && PLAIN_REFERENCE.matcher(raw).replaceAll("").contains("$"))
        && !(rules == ValueRules.HELIDON
            ? raw.equals("${EMPTY}")
            : COLON_IN_DEFAULT.matcher(raw).find());
  }

  /**
   * Applies the runtime's rule for a reference to a missing, empty or unresolved property. Helidon
   * treats all three as missing. Payara tries other sources, so the result is unknown.
   */
  private Optional<Result> asReferenced(Optional<Result> found) {
    boolean missing =
        found.isEmpty()
            || found.get() instanceof Undefined
            || (found.get() instanceof Text text && text.value().isEmpty());
    if (!missing || rules.isSmallRye()) {
      return found;
    }
    return rules == ValueRules.HELIDON ? Optional.empty() : Optional.of(new Unknown());
  }

  /** Expands the property with this name. Returns empty if no source has it. */
  private Optional<Result> lookUp(String name, int depth) {
    if (depth >= DEPTH_MAX) {
      return Optional.of(new Circular());
    }
    if (partial && chars > PARTIAL_CHARS_MAX) {
      throw WorkMeter.exceeded();
    }
    // The store cannot know the value in three cases: the reference has the form ${handler::text},
    // which a secret handler in the application decrypts; too much text has been expanded already;
    // or a config source with a higher priority than the store sets the property.
    if (name.contains("::") || (!partial && chars > CHARS_MAX) || declarations.isOverridden(name)) {
      return Optional.of(new Unknown());
    }
    if (!partial && !config.isCertain(name)) {
      return Optional.of(new Unread());
    }
    if (!referenced.containsKey(name)) {
      Optional<Result> result =
          config
              .winner(name)
              .map(claim -> claim.property().value())
              .or(() -> declarations.defaultOf(name).filter(any -> declarations.isProvided(name)))
              .map(raw -> expand(raw, depth))
              .or(
                  () ->
                      Optional.<Result>of(new Unknown())
                          .filter(
                              any ->
                                  partial
                                      ? declarations.isProvided(name)
                                      : declarations.mayBeProvided(name)));
      referenced.put(name, result);
    }
    return referenced.get(name);
  }

  /** The expansion of one value. It stops at the first reference that cannot be resolved. */
  private final class Evaluation {
    private final int depth;
    private Optional<Result> failure = Optional.empty();
    private boolean secret;

    Evaluation(int depth) {
      this.depth = depth;
    }

    void append(ResolveContext<RuntimeException> reference, StringBuilder value) {
      String name = reference.getKey();
      if (failure.isPresent()) {
        return;
      }
      Optional<Result> result = asReferenced(lookUp(name, depth + 1));
      if (result.isEmpty() && reference.hasDefault()) {
        reference.expandDefault();
      } else if (result.isPresent() && result.get() instanceof Text text) {
        chars += text.value().length();
        WorkMeter.hold(text.value().length());
        value.append(text.value());
        secret |= text.secret() || secrets.computeIfAbsent(name, isSecret::test);
      } else if (partial && result.filter(Circular.class::isInstance).isEmpty()) {
        value.append("${").append(name).append('}');
      } else {
        failure = Optional.of(result.orElse(new Undefined(name)));
      }
    }
  }
}
