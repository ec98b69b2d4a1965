package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.keys.SpelText;
import io.holdfast.formats.schema.Placeholder;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.spring.internal.Declaration;
import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ReflectionUtils;

/** Finds the properties in the placeholders of {@code @Value} and {@code @Scheduled}. */
final class Expressions {
  private final Conversions conversions;
  private final Unchecked unchecked;
  private final Consumer<Draft> found;

  Expressions(Conversions conversions, Unchecked unchecked, Consumer<Draft> found) {
    this.conversions = conversions;
    this.unchecked = unchecked;
    this.found = found;
  }

  void add(Declaration.Value value) {
    add(
        value.expression(),
        value.live(),
        value.type().getType() == String.class,
        name ->
            conversions.describe(
                name,
                value.type().getResolvableType(),
                value.type().getAnnotations(),
                false,
                unchecked));
  }

  /**
   * Declares each property that a placeholder in an expression refers to, such as {@code port} in
   * {@code ${port:80}}.
   *
   * @param live whether a change takes effect without a restart
   * @param isText whether the expression's result is used as a string
   * @param whole creates the declaration from the property's name, if a single placeholder is the
   *     entire expression
   */
  private void add(String expression, boolean live, boolean isText, Function<String, Draft> whole) {
    for (Placeholder placeholder : Placeholder.in(expression)) {
      String name = placeholder.name();
      if (placeholder.escaped() || name.isBlank() || name.startsWith("random.")) {
        continue;
      }
      if (name.contains("${") || name.contains("*")) {
        unchecked.add("some placeholders", "their names are computed or contain an asterisk");
        continue;
      }
      Draft draft;
      if (placeholder.end() - placeholder.start() == expression.length()) {
        draft = whole.apply(name);
      } else if (isText && !expression.contains("#{")) {
        draft = new Draft(name, ValueType.STRING, "String");
      } else {
        draft = new Draft(name, ValueType.UNCHECKED, "");
        unchecked.add(Conversions.VALUE_OF, name, "it is part of an expression");
      }
      draft.defaultValue = placeholder.fallback();
      draft.set(Trait.PLACEHOLDER, true);
      draft.set(Trait.REQUIRED, placeholder.fallback().isEmpty());
      draft.set(Trait.RESTART_REQUIRED, !live);
      guardOf(expression, placeholder).ifPresent(draft.traits::add);
      found.accept(draft);
    }
  }

  /**
   * Returns how a stored value at this placeholder is restricted so that it cannot inject SpEL
   * code. For example, a value inside single quotes must not end the string. The restriction is
   * found by testing which sample values the SpEL check rejects there.
   */
  private static Optional<Trait> guardOf(String expression, Placeholder placeholder) {
    String before = expression.substring(0, placeholder.start());
    String after = expression.substring(placeholder.end());
    Predicate<String> rejects = value -> SpelText.check(before, value, after).isPresent();
    if (rejects.test("(")) {
      // A parenthesis is rejected, so the placeholder is inside a SpEL expression and outside
      // quotes. Its value must then be an operand, such as a number. But where a bare word is
      // accepted too, as in a map key, declare no restriction.
      return Optional.of(Trait.OPERAND).filter(any -> rejects.test("word"));
    }
    return Optional.of(
        rejects.test("'")
            ? Trait.SINGLE_QUOTED
            : rejects.test("\"") ? Trait.DOUBLE_QUOTED : Trait.NO_EXPRESSION);
  }

  /** Adds the properties of {@code @Scheduled} annotations, if scheduling is enabled. */
  void addSchedules(ConfigurableListableBeanFactory beans) {
    if (beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false).length
        == 0) {
      return;
    }
    for (String name : beans.getBeanDefinitionNames()) {
      Object bean = beans.getSingleton(name);
      Class<?> type = bean == null ? Object.class : AopProxyUtils.ultimateTargetClass(bean);
      if (!type.getName().startsWith("org.springframework.boot.")) {
        ReflectionUtils.doWithMethods(
            type,
            method ->
                AnnotatedElementUtils.getMergedRepeatableAnnotations(
                        method, Scheduled.class, Schedules.class)
                    .forEach(this::addSchedule),
            ReflectionUtils.USER_DECLARED_METHODS);
      }
    }
  }

  private void addSchedule(Scheduled schedule) {
    long triggers =
        Stream.of(
                    schedule.cron(),
                    schedule.fixedDelayString(),
                    schedule.fixedRateString(),
                    schedule.initialDelayString())
                .filter(one -> !one.isEmpty())
                .count()
            + Stream.of(schedule.fixedDelay(), schedule.fixedRate(), schedule.initialDelay())
                .filter(one -> one >= 0)
                .count();
    BiConsumer<String, ValueType> element =
        (expression, type) ->
            add(
                expression,
                false,
                false,
                name -> {
                  Draft draft =
                      new Draft(
                          name,
                          type,
                          type == ValueType.SPRING_CRON ? "cron expression" : "Duration");
                  draft.set(Trait.MAY_BE_EMPTY, triggers > 1);
                  if (schedule.timeUnit() != TimeUnit.MILLISECONDS) {
                    draft.unit(schedule.timeUnit().toNanos(1));
                  }
                  return draft;
                });
    element.accept(schedule.cron(), ValueType.SPRING_CRON);
    element.accept(schedule.fixedDelayString(), ValueType.INTERVAL);
    element.accept(schedule.fixedRateString(), ValueType.INTERVAL);
    element.accept(schedule.initialDelayString(), ValueType.DELAY);
    add(
        schedule.zone(),
        false,
        false,
        name ->
            conversions.describe(
                name,
                ResolvableType.forClass(TimeZone.class),
                new Annotation[0],
                false,
                unchecked));
  }
}
