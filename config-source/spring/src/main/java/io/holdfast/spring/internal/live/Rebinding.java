package io.holdfast.spring.internal.live;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Creates and initializes fresh copies of a {@code @ConfigurationProperties} bean that Spring Cloud
 * would rebind in place. {@link GroupTarget} then copies their fields into the bean.
 */
final class Rebinding {
  private final BeanTracker beans;
  private final String name;
  private final Object bean;
  private final RootBeanDefinition definition;
  private final Set<Method> initMethods = new LinkedHashSet<>();

  /** Calls the constructor or factory method of a bean without registering the result. */
  private static final class Instantiator extends DefaultListableBeanFactory {
    private static final long serialVersionUID = 1;

    Object instantiate(
        ConfigurableListableBeanFactory owner, String name, RootBeanDefinition definition) {
      setParentBeanFactory(owner);
      copyConfigurationFrom(owner);
      addEmbeddedValueResolver(owner::resolveEmbeddedValue);
      return createBeanInstance(name, definition, null).getWrappedInstance();
    }
  }

  private Rebinding(BeanTracker beans, String name, Object bean, RootBeanDefinition definition) {
    this.beans = beans;
    this.name = name;
    this.bean = bean;
    this.definition = definition;
    initMethods.addAll(annotated(bean, "PostConstruct"));
    if (bean instanceof InitializingBean) {
      initMethods.add(ReflectionUtils.findMethod(bean.getClass(), "afterPropertiesSet"));
    }
    Stream.ofNullable(definition.getInitMethodNames())
        .flatMap(Stream::of)
        .map(method -> ReflectionUtils.findMethod(bean.getClass(), method))
        .filter(Objects::nonNull)
        .forEach(initMethods::add);
  }

  /**
   * Returns a {@code Rebinding} for a singleton. Returns empty if the bean holds resources, or is
   * listed in {@code spring.cloud.refresh.never-refreshable}.
   */
  static Optional<Rebinding> of(BeanTracker beans, String name, Object bean) {
    Set<String> excluded =
        StringUtils.commaDelimitedListToSet(
            beans
                .updater
                .source()
                .unrecorded(
                    () ->
                        beans
                            .context()
                            .getEnvironment()
                            .getProperty("spring.cloud.refresh.never-refreshable")));
    return beans
        .definition(name)
        .filter(
            definition ->
                definition.isSingleton()
                    && !holdsResources(bean, definition)
                    && !excluded.contains(name)
                    && !excluded.contains(bean.getClass().getName()))
        .map(definition -> new Rebinding(beans, name, bean, definition));
  }

  private static boolean holdsResources(Object bean, RootBeanDefinition definition) {
    return bean instanceof AutoCloseable
        || bean instanceof DisposableBean
        || bean instanceof Lifecycle
        || bean instanceof FactoryBean<?>
        || !annotated(bean, "PreDestroy").isEmpty()
        || Stream.of("close", "shutdown", definition.getDestroyMethodName())
            .anyMatch(
                method ->
                    method != null && ReflectionUtils.findMethod(bean.getClass(), method) != null);
  }

  /**
   * Returns the methods with an annotation, superclasses first. The annotation is matched by name,
   * because Jakarta's are optional.
   */
  private static List<Method> annotated(Object bean, String annotation) {
    List<Method> found = new ArrayList<>();
    ReflectionUtils.doWithMethods(
        ClassUtils.getUserClass(bean),
        method -> found.add(0, method),
        method ->
            Stream.of(method.getAnnotations())
                .anyMatch(one -> one.annotationType().getSimpleName().equals(annotation)));
    return found;
  }

  boolean initializes() {
    return !initMethods.isEmpty();
  }

  /** Returns a new object in the state that the bean had before it was bound. */
  Object instantiate() {
    Object copy = new Instantiator().instantiate(beans.factory, name, definition);
    if (copy == bean) {
      // The @Bean method has returned the live bean instead of a new object, so call the
      // constructor instead. Spring Cloud's simple discovery client has such a method.
      copy = BeanUtils.instantiateClass(bean.getClass());
    } else if (copy.getClass() != bean.getClass()) {
      throw new IllegalStateException(
          "the factory of " + name + " returns an object of another class");
    }
    beans.factory.autowireBean(copy);
    if (copy instanceof BeanNameAware aware) {
      aware.setBeanName(name);
    }
    if (copy instanceof BeanClassLoaderAware aware) {
      aware.setBeanClassLoader(beans.factory.getBeanClassLoader());
    }
    if (copy instanceof BeanFactoryAware aware) {
      aware.setBeanFactory(beans.factory);
    }
    if (copy instanceof EnvironmentAware aware) {
      aware.setEnvironment(beans.context().getEnvironment());
    }
    if (copy instanceof ApplicationContextAware aware) {
      aware.setApplicationContext(beans.context());
    }
    return copy;
  }

  Object initialize(Object copy) {
    for (Method method : initMethods) {
      ReflectionUtils.makeAccessible(method);
      ReflectionUtils.invokeMethod(method, copy);
    }
    return copy;
  }

  /**
   * Returns whether the code that read a value is an init or factory method, which runs again for
   * each new object.
   */
  boolean repeats(StartupRead read) {
    return Stream.concat(
            initMethods.stream(), Stream.ofNullable(definition.getResolvedFactoryMethod()))
        .map(ValueTarget::titleOf)
        .anyMatch(read.title()::equals);
  }
}
