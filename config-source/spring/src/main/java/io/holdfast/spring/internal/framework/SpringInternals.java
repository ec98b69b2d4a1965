package io.holdfast.spring.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.expression.ExpressionParser;
import org.springframework.expression.spel.SpelParserConfiguration;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ReflectionUtils;

/** The non-public parts of Spring that the guard against stored code uses. Thread-safe. */
public final class SpringInternals {
  private static final String SPRING = "Spring";
  private static final String REFUSED =
      "stored values that could be part of an expression are refused";

  private static final Optional<Map<?, ?>> FACTORIES =
      PrivateParts.find(
          SPRING,
          "child contexts of libraries are not updated, and " + REFUSED,
          () ->
              (Map<?, ?>)
                  PrivateParts.field(DefaultListableBeanFactory.class, "serializableFactories")
                      .get(null));

  private static final Optional<Class<?>> CONDITION =
      PrivateParts.find(
          SPRING,
          "conditions are not recognized, so " + REFUSED,
          () -> type("org.springframework.boot.autoconfigure.condition.OnExpressionCondition"));

  private static final Optional<Class<?>> CONTEXT_INJECTOR =
      PrivateParts.find(
          SPRING,
          "child contexts of libraries are not updated",
          () -> type("org.springframework.context.support.ApplicationContextAwareProcessor"));

  private static final Optional<Field> PARSER =
      PrivateParts.find(
          SPRING,
          "a custom SpEL parser is replaced by the standard one",
          () -> PrivateParts.field(StandardBeanExpressionResolver.class, "expressionParser"));

  private SpringInternals() {}

  private static Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(name, false, SpringInternals.class.getClassLoader());
  }

  /** Returns whether the guard can find every place in which Spring evaluates an expression. */
  public static boolean showsAllEvaluations() {
    return FACTORIES.isPresent() && CONDITION.isPresent();
  }

  /** Returns a live map with a reference to each bean factory whose refresh has begun. */
  public static Map<?, ?> beanFactories() {
    return FACTORIES.orElse(Map.of());
  }

  /** Returns whether this class evaluates {@code @ConditionalOnExpression}. */
  public static boolean isExpressionCondition(String className) {
    return CONDITION.isPresent() && CONDITION.get().getName().equals(className);
  }

  /** Returns the parser of a resolver, or a standard one if it cannot be read. */
  public static ExpressionParser parserOf(
      StandardBeanExpressionResolver resolver, ClassLoader beans) {
    return PARSER
        .map(field -> (ExpressionParser) ReflectionUtils.getField(field, resolver))
        .orElseGet(() -> new SpelExpressionParser(new SpelParserConfiguration(null, beans)));
  }

  /** Returns the context of a factory, which one of its post-processors gives to beans that ask. */
  public static Optional<ConfigurableApplicationContext> contextOf(BeanFactory factory) {
    List<ApplicationContext> found = new ArrayList<>();
    ApplicationContextAware probe = found::add;
    ((AbstractBeanFactory) factory)
        .getBeanPostProcessors().stream()
            .filter(one -> CONTEXT_INJECTOR.filter(type -> type.isInstance(one)).isPresent())
            .forEach(one -> one.postProcessBeforeInitialization(probe, "probe"));
    return found.stream().findFirst().map(ConfigurableApplicationContext.class::cast);
  }
}
