package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/**
 * Binds with the sources, converters and validators that Boot uses for
 * {@code @ConfigurationProperties}. Thread-safe.
 */
final class Binders {
  private final ConfigurableApplicationContext context;
  private final StorePropertySource stored;
  private final Supplier<List<ConversionService>> conversions =
      SingletonSupplier.of(this::conversionServices);
  private final Supplier<Validator> beanValidation;
  private final Supplier<PropertySources> propertySources =
      SingletonSupplier.of(this::findPropertySources);
  private final Supplier<List<ConfigurationPropertiesBindHandlerAdvisor>> advisors;

  /**
   * Boot's {@link ConfigurationPropertySource} for the store, and the property names that the store
   * had when it was created. It caches those names, so it must be replaced when they change.
   */
  private record StoreAdapter(String[] names, ConfigurationPropertySource adapter) {}

  /**
   * A binder that is reused, because it caches converters and class properties. Boot shares its own
   * between threads too.
   */
  private record SharedBinder(List<ConfigurationPropertySource> sources, Binder binder) {}

  private final AtomicReference<SharedBinder> shared = new AtomicReference<>();
  private final AtomicReference<StoreAdapter> ofStore = new AtomicReference<>();
  private final Map<PropertySource<?>, ConfigurationPropertySource> adapters =
      new ConcurrentHashMap<>();

  Binders(ConfigurableApplicationContext context, StorePropertySource stored) {
    this.stored = stored;
    this.context = context;
    this.advisors =
        SingletonSupplier.of(
            () ->
                context
                    .getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
                    .orderedStream()
                    .toList());
    this.beanValidation = SingletonSupplier.of(() -> BeanValidation.validator(context));
  }

  /** Creates the Bean Validation validator. Loaded only if Bean Validation is present. */
  private static final class BeanValidation {
    static Validator validator(ApplicationContext context) {
      LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean();
      validator.setApplicationContext(context);
      validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
      validator.afterPropertiesSet();
      return validator;
    }
  }

  private PropertySources findPropertySources() {
    // Use only this context's own placeholder configurer. A parent's configurer lacks the property
    // sources of the child.
    Collection<PropertySourcesPlaceholderConfigurer> own =
        context.getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false).values();
    return own.size() == 1
        ? own.iterator().next().getAppliedPropertySources()
        : context.getEnvironment().getPropertySources();
  }

  Binder binder() {
    PropertySources sources = propertySources.get();
    List<ConfigurationPropertySource> adapted = new ArrayList<>();
    for (ConfigurationPropertySource fresh : ConfigurationPropertySources.from(sources)) {
      adapted.add(reused(fresh));
    }
    return shared.updateAndGet(
            known ->
                known != null && known.sources.equals(adapted)
                    ? known
                    : new SharedBinder(adapted, newBinder(sources, adapted)))
        .binder;
  }

  private Binder newBinder(PropertySources sources, List<ConfigurationPropertySource> adapted) {
    return new Binder(
        adapted,
        new PropertySourcesPlaceholdersResolver(sources),
        conversions.get(),
        context.getBeanFactory()::copyRegisteredEditorsTo,
        null,
        null);
  }

  private ConfigurationPropertySource reused(ConfigurationPropertySource fresh) {
    if (StorePropertySource.unwrapped(fresh.getUnderlyingSource())
        instanceof StorePropertySource store) {
      String[] names = store.getPropertyNames();
      return ofStore.updateAndGet(
              known ->
                  known != null && Arrays.equals(known.names, names)
                      ? known
                      : new StoreAdapter(names, fresh))
          .adapter;
    }
    return fresh.getUnderlyingSource() instanceof PropertySource<?> source
        ? adapters.merge(
            source, fresh, (known, other) -> known.getUnderlyingSource() == source ? known : other)
        : fresh;
  }

  private List<ConversionService> conversionServices() {
    ConfigurableListableBeanFactory factory = context.getBeanFactory();
    String name = ConfigurableApplicationContext.CONVERSION_SERVICE_BEAN_NAME;
    if (factory.containsBean(name) && factory.isTypeMatch(name, ConversionService.class)) {
      return List.of(factory.getBean(name, ConversionService.class));
    }
    List<ConversionService> services = new ArrayList<>();
    FormattingConversionService own = new FormattingConversionService();
    if (!ApplicationConversionService.addBeans(own, factory, ConfigurationPropertiesBinding.VALUE)
        .isEmpty()) {
      DefaultConversionService.addCollectionConverters(own);
      services.add(own);
    }
    services.add(
        Objects.requireNonNullElse(
            factory.getConversionService(), ApplicationConversionService.getSharedInstance()));
    return services;
  }

  /**
   * Returns the {@code Bindable} for a type, if the type or its factory method has
   * {@code @ConfigurationProperties}.
   */
  static Optional<Bindable<Object>> bindable(ResolvableType type, Optional<Method> factoryMethod) {
    List<Annotation> found = new ArrayList<>();
    for (Class<? extends Annotation> kind :
        List.of(ConfigurationProperties.class, Validated.class)) {
      factoryMethod
          .<Annotation>map(method -> AnnotationUtils.findAnnotation(method, kind))
          .or(() -> Optional.ofNullable(AnnotationUtils.findAnnotation(type.toClass(), kind)))
          .ifPresent(found::add);
    }
    return Optional.of(Bindable.of(type).withAnnotations(found.toArray(Annotation[]::new)))
        .filter(one -> one.getAnnotation(ConfigurationProperties.class) != null);
  }

  /**
   * Evaluates a {@code @Value} expression, or binds a new {@code @ConfigurationProperties} object.
   */
  Object evaluate(Declaration declaration) {
    if (!(declaration instanceof Declaration.Value value)) {
      return bind(((Declaration.Group) declaration).target());
    }
    ConfigurableListableBeanFactory factory = context.getBeanFactory();
    Object result =
        factory
            .getBeanExpressionResolver()
            .evaluate(
                factory.resolveEmbeddedValue(value.expression()),
                new BeanExpressionContext(factory, null));
    return factory
        .getTypeConverter()
        .convertIfNecessary(result, value.type().getType(), value.type());
  }

  /**
   * Binds the application's properties to an object of a {@code @ConfigurationProperties} type,
   * validates it and returns it. The object is created unless the argument supplies one.
   */
  <T> T bind(Bindable<T> type) {
    ConfigurationProperties annotation = type.getAnnotation(ConfigurationProperties.class);
    Bindable<T> target = type;
    if (type.getBindMethod() != BindMethod.VALUE_OBJECT && type.getValue() == null) {
      @SuppressWarnings("unchecked") // The cast is safe: the object is an instance of the
      // Bindable's own type.
      T empty = (T) BeanUtils.instantiateClass(type.getType().toClass());
      target = type.withExistingValue(empty);
    }
    BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler(new LateinitCheck(stored));
    if (annotation.ignoreInvalidFields()) {
      handler = new IgnoreErrorsBindHandler(handler);
    }
    if (!annotation.ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    List<Validator> validators = validators(type);
    if (!validators.isEmpty()) {
      handler = new ValidationBindHandler(handler, validators.toArray(Validator[]::new));
    }
    for (ConfigurationPropertiesBindHandlerAdvisor advisor : advisors.get()) {
      handler = advisor.apply(handler);
    }
    target = target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY);
    // Use bind if there is an object to fill. When none of its properties is set, bindOrCreate
    // would ignore that object and create another.
    return target.getValue() == null
        ? binder().bindOrCreate(annotation.prefix(), target, handler)
        : binder().bind(annotation.prefix(), target, handler).orElseGet(target.getValue());
  }

  private List<Validator> validators(Bindable<?> target) {
    Class<?> type = target.getType().toClass();
    List<Validator> validators = new ArrayList<>();
    if (context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
      validators.add(
          context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
    }
    if (target.getAnnotation(Validated.class) != null
        && ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())) {
      // Nested objects are validated only with @Valid.
      validators.add(Validator.forType(type, beanValidation.get()::validate));
    }
    if (Validator.class.isAssignableFrom(type)) {
      validators.add(
          Validator.forType(type, (bound, errors) -> ((Validator) bound).validate(bound, errors)));
    }
    return validators;
  }

  /**
   * Checks that one property converts to its type, without binding a whole object. This is for a
   * bean that cannot be created a second time, such as a connection pool.
   *
   * @return false if the bean has no such property
   */
  boolean convert(Bindable<?> bean, String property) {
    ConfigurationProperties annotation = bean.getAnnotation(ConfigurationProperties.class);
    ConfigurationPropertyName name = ConfigurationPropertyName.adapt(Names.dashed(property), '.');
    int start = ConfigurationPropertyName.of(annotation.prefix()).getNumberOfElements();
    ResolvableType type = bean.getType();
    int depth = start;
    for (; depth < name.getNumberOfElements() && !isAggregate(type.toClass()); depth++) {
      Optional<Method> accessor =
          accessor(type.toClass(), name.getElement(depth, ConfigurationPropertyName.Form.UNIFORM));
      if (accessor.isEmpty()) {
        return false;
      }
      type =
          ResolvableType.forMethodParameter(
              new MethodParameter(accessor.get(), accessor.get().getParameterCount() - 1), type);
    }
    if (!annotation.ignoreInvalidFields() && (depth > start || isAggregate(type.toClass()))) {
      binder().bind(name.chop(depth), Bindable.of(type));
    }
    return true;
  }

  private static boolean isAggregate(Class<?> type) {
    return type.isArray()
        || Map.class.isAssignableFrom(type)
        || Collection.class.isAssignableFrom(type);
  }

  /**
   * Returns the setter of a JavaBean property, or its getter if there is no setter or several.
   *
   * @param letters the property's name reduced to lowercase letters and digits, such as {@code
   *     maxsize}
   */
  static Optional<Method> accessor(Class<?> type, String letters) {
    List<Method> methods =
        List.of(
            ReflectionUtils.getUniqueDeclaredMethods(
                type,
                method ->
                    method.getParameterCount() <= 1
                        && SpringNames.letters(method.getName())
                            .equals((method.getParameterCount() == 0 ? "get" : "set") + letters)));
    Comparator<Method> setterLast = Comparator.comparingInt(Method::getParameterCount);
    return methods.size() > 2 ? methods.stream().min(setterLast) : methods.stream().max(setterLast);
  }
}
