package io.holdfast.spring.internal.live;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.springframework.beans.DirectFieldAccessor;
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
import org.springframework.core.env.PropertySource;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionParser;
import org.springframework.expression.ParserContext;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps a context from running stored text. Annotations and bean definitions are all evaluated by
 * the bean factory's expression resolver, so each text is checked there. Thread-safe.
 */
public final class ExpressionGuard
    implements BeanDefinitionRegistryPostProcessor, InstantiationAwareBeanPostProcessor {
  private static final String PREFIX = StandardBeanExpressionResolver.DEFAULT_EXPRESSION_PREFIX;
  private static final String SUFFIX = StandardBeanExpressionResolver.DEFAULT_EXPRESSION_SUFFIX;

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory factory;
  private final Provenance provenance;

  private ExpressionGuard(ConfigurableApplicationContext context, Provenance provenance) {
    this.context = context;
    this.factory = context.getBeanFactory();
    this.provenance = provenance;
  }

  /** Guards a context that is not refreshed yet, if it inherits a store from its parent. */
  public static void installInChild(ConfigurableApplicationContext context) {
    for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
      if (source instanceof StorePropertySource store) {
        install(context, store);
      }
    }
  }

  /** Guards a context that is not refreshed yet. */
  public static void install(ConfigurableApplicationContext context, StorePropertySource store) {
    ExpressionGuard guard = new ExpressionGuard(context, store.provenance());
    // The conditions of the main class are evaluated before the context creates its resolver.
    if (guard.factory.getBeanExpressionResolver() == null) {
      guard.factory.setBeanExpressionResolver(
          new StandardBeanExpressionResolver(context.getClassLoader()));
    }
    guard.guardResolver();
    guard.provenance.evaluatesConditions(true);
    context.addBeanFactoryPostProcessor(guard);
    guard.factory.addBeanPostProcessor(guard);
  }

  /** Runs before the conditions of configuration classes. */
  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    guardResolver();
  }

  /** Runs before the placeholder configurers. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory same) {
    provenance.evaluatesConditions(false);
    BeanDefinitionVisitor visitor =
        new BeanDefinitionVisitor(
            text -> {
              if (text.contains("${")) {
                provenance.trace(text).ifPresent(traced -> traced.checked(PREFIX, SUFFIX));
              }
              return text;
            });
    for (String name : factory.getBeanDefinitionNames()) {
      visitor.visitBeanDefinition(factory.getBeanDefinition(name));
    }
    boolean hasResolver = factory.hasEmbeddedValueResolver();
    // After another resolver, a text may already contain stored values, so it is no template.
    factory.addEmbeddedValueResolver(text -> hasResolver ? text : provenance.resolving(text));
    // The context adds this one only if there is no other, and would count the guard's.
    if (!hasResolver
        && factory.getBeanNamesForType(PlaceholderConfigurerSupport.class, true, false).length
            == 0) {
      factory.addEmbeddedValueResolver(context.getEnvironment()::resolvePlaceholders);
    }
  }

  /** The application may have replaced the resolver or its parser. */
  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String name) {
    guardResolver();
    return null;
  }

  /** Spring keeps references to its standard resolver, so that is changed and not replaced. */
  private void guardResolver() {
    BeanExpressionResolver resolver = factory.getBeanExpressionResolver();
    if (resolver instanceof StandardBeanExpressionResolver standard) {
      if (new DirectFieldAccessor(standard).getPropertyValue("expressionParser")
              instanceof ExpressionParser parser
          && !(parser instanceof GuardedParser)) {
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
          text == null ? null : provenance.checked(text, PREFIX, SUFFIX), scope);
    }
  }

  private record GuardedParser(ExpressionParser parser, Provenance provenance)
      implements ExpressionParser {
    @Override
    public Expression parseExpression(String text) {
      return parser.parseExpression(text);
    }

    /**
     * The resolver caches the result by its text, which may be the application's at one time and
     * stored at another, so each evaluation is checked. Parsing waits for that: its errors quote
     * the text.
     */
    @Override
    public Expression parseExpression(String text, ParserContext syntax) {
      Supplier<Expression> parsed =
          SingletonSupplier.of(() -> parser.parseExpression(text, syntax));
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            String checked =
                provenance.checked(
                    text, syntax.getExpressionPrefix(), syntax.getExpressionSuffix());
            return ReflectionUtils.invokeMethod(
                method,
                checked.equals(text) ? parsed.get() : parser.parseExpression(checked, syntax),
                arguments);
          };
      return (Expression)
          Proxy.newProxyInstance(
              Expression.class.getClassLoader(), new Class<?>[] {Expression.class}, handler);
    }
  }
}
