package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.framework.SpringInternals;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinitionVisitor;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.config.PlaceholderConfigurerSupport;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionParser;
import org.springframework.expression.ParseException;
import org.springframework.expression.ParserContext;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Prevents a context from evaluating stored text as SpEL. Annotations and bean definitions are all
 * evaluated by the bean factory's expression resolver, so each text is checked there. Thread-safe.
 */
public final class ExpressionGuard
    implements BeanDefinitionRegistryPostProcessor, InstantiationAwareBeanPostProcessor {
  private static final String PREFIX = StandardBeanExpressionResolver.DEFAULT_EXPRESSION_PREFIX;
  private static final String SUFFIX = StandardBeanExpressionResolver.DEFAULT_EXPRESSION_SUFFIX;

  /** The bean factories that have a guard. Each has only one, however many stores the JVM has. */
  private static final Set<BeanFactory> GUARDED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final ConfigurableListableBeanFactory factory;
  private final Supplier<ConfigurableEnvironment> environment;
  private final Provenance provenance;

  private ExpressionGuard(
      ConfigurableListableBeanFactory factory,
      Supplier<ConfigurableEnvironment> environment,
      Provenance provenance) {
    this.factory = factory;
    this.environment = environment;
    this.provenance = provenance;
  }

  /** Guards a context that is not refreshed yet, if it inherits a store from its parent. */
  public static void installInChild(ConfigurableApplicationContext context) {
    for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
      if (StorePropertySource.unwrapped(source) instanceof StorePropertySource store) {
        install(context, store);
      }
    }
  }

  /** Guards a context that is not refreshed yet. */
  public static void install(ConfigurableApplicationContext context, StorePropertySource store) {
    ExpressionGuard guard =
        new ExpressionGuard(context.getBeanFactory(), context::getEnvironment, store.provenance());
    GUARDED.add(guard.factory);
    // Spring evaluates the @Conditional annotations of the main class before the context creates
    // its SpEL expression resolver. Create the resolver now, so that they are checked too.
    if (guard.factory.getBeanExpressionResolver() == null) {
      guard.factory.setBeanExpressionResolver(
          new StandardBeanExpressionResolver(context.getClassLoader()));
    }
    guard.guardResolver();
    guard.provenance.evaluatesConditions(true);
    context.addBeanFactoryPostProcessor(guard);
    guard.factory.addBeanPostProcessor(guard);
    guard.provenance.watchChildren();
  }

  /** Guards a bean factory whose refresh has begun. Returns empty if it is already guarded. */
  static Optional<ExpressionGuard> installLate(
      ConfigurableListableBeanFactory factory,
      ConfigurableEnvironment environment,
      Provenance provenance) {
    if (!GUARDED.add(factory)) {
      return Optional.empty();
    }
    provenance.expectUnknownTemplates();
    ExpressionGuard guard = new ExpressionGuard(factory, () -> environment, provenance);
    guard.guardResolver();
    factory.addBeanPostProcessor(guard);
    return Optional.of(guard);
  }

  /**
   * Guards the expression resolver before the conditions of configuration classes are evaluated.
   */
  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    guardResolver();
  }

  /**
   * Checks that no stored value would become SpEL code in a bean definition. This runs before the
   * placeholder configurers insert the values.
   */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory same) {
    provenance.evaluatesConditions(false);
    int configurers = configurers();
    if (configurers > 0) {
      forEachTemplate(provenance::checkNoLiteralIn);
    }
    checkDefinitions(configurers);
    // The guard needs each text before its placeholders are resolved, to tell the application's own
    // text from stored values. It cannot get that if another value resolver runs first.
    if (factory.hasEmbeddedValueResolver()) {
      provenance.expectUnknownTemplates();
      return;
    }
    factory.addEmbeddedValueResolver(
        text -> provenance.resolving(text, environment.get(), configurers > 1));
    // Spring adds a default resolver for ${...} placeholders only if the bean factory has no
    // embedded value resolver. This class has just added one, so it must add the default itself.
    if (configurers == 0) {
      factory.addEmbeddedValueResolver(environment.get()::resolvePlaceholders);
    }
  }

  /**
   * Checks the bean definitions for stored SpEL code, in a context whose guard was installed after
   * its refresh began. Called whenever a placeholder configurer of any context reads a stored
   * value.
   */
  void checkDefinitionsLate() {
    if (!factory.isConfigurationFrozen()) {
      checkDefinitions(configurers());
    }
  }

  private int configurers() {
    return factory.getBeanNamesForType(PlaceholderConfigurerSupport.class, true, false).length;
  }

  private void checkDefinitions(int configurers) {
    forEachTemplate(
        text ->
            provenance
                .trace(text, environment.get())
                .ifPresent(traced -> checkDefinition(traced, configurers)));
  }

  private static void checkDefinition(TracedText traced, int configurers) {
    traced.checked(PREFIX, SUFFIX);
    if (configurers > 1) {
      traced.checkLiterals();
      traced.checkOperands(PREFIX);
    }
  }

  /** Visits the texts with a placeholder in all bean definitions. */
  private void forEachTemplate(Consumer<String> action) {
    BeanDefinitionVisitor visitor =
        new BeanDefinitionVisitor(
            text -> {
              if (text.contains("${")) {
                action.accept(text);
              }
              return text;
            });
    for (String name : factory.getBeanDefinitionNames()) {
      visitor.visitBeanDefinition(factory.getBeanDefinition(name));
    }
  }

  /**
   * Before each bean is created, makes sure that the SpEL expression resolver still checks for
   * stored code. The application may have replaced the resolver or its parser.
   */
  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String name) {
    guardResolver();
    return null;
  }

  /**
   * Installs the guard in the expression resolver. Spring keeps references to its standard
   * resolver, so that one is modified instead of replaced.
   */
  private void guardResolver() {
    BeanExpressionResolver resolver = factory.getBeanExpressionResolver();
    if (resolver instanceof StandardBeanExpressionResolver standard) {
      ExpressionParser parser = SpringInternals.parserOf(standard, factory.getBeanClassLoader());
      if (!(parser instanceof GuardedParser)) {
        standard.setExpressionParser(new GuardedParser(parser, provenance));
      }
    } else if (resolver != null && !(resolver instanceof GuardedResolver)) {
      factory.setBeanExpressionResolver(new GuardedResolver(resolver, provenance));
    }
  }

  private record GuardedResolver(BeanExpressionResolver resolver, Provenance provenance)
      implements BeanExpressionResolver {
    @Override
    public Object evaluate(String text, BeanExpressionContext scope) {
      return resolver.evaluate(
          text == null ? null : provenance.evaluating(text, PREFIX).checked(PREFIX, SUFFIX), scope);
    }
  }

  private record GuardedParser(ExpressionParser parser, Provenance provenance)
      implements ExpressionParser {
    @Override
    public Expression parseExpression(String text) {
      return parser.parseExpression(text);
    }

    /**
     * Returns an expression that is checked for stored code at each evaluation. Spring caches
     * expressions by their text, and the same text may come from the application once and from the
     * store later. Parsing is deferred until the check, because parse errors quote the text.
     */
    @Override
    public Expression parseExpression(String text, ParserContext syntax) {
      Supplier<Expression> parsed =
          SingletonSupplier.of(() -> parser.parseExpression(text, syntax));
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            String prefix = syntax.getExpressionPrefix();
            TracedText traced = provenance.evaluating(text, prefix);
            String checked = traced.checked(prefix, syntax.getExpressionSuffix());
            Expression expression;
            try {
              expression =
                  checked.equals(text) ? parsed.get() : parser.parseExpression(checked, syntax);
            } catch (ParseException invalid) {
              throw traced.names().isEmpty() ? invalid : unparsable(traced, invalid);
            }
            return ReflectionUtils.invokeMethod(method, expression, arguments);
          };
      return (Expression)
          Proxy.newProxyInstance(
              Expression.class.getClassLoader(), new Class<?>[] {Expression.class}, handler);
    }

    /**
     * Returns the exception for an unparsable expression. It omits the cause, which quotes the
     * values.
     */
    private static StoredCodeException unparsable(TracedText traced, ParseException invalid) {
      return new StoredCodeException(
          String.join(" or ", traced.names()),
          "is part of a SpEL expression that cannot be parsed at position "
              + invalid.getPosition()
              + "; check its commas, quotes and braces");
    }
  }
}
