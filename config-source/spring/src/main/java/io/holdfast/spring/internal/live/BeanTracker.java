package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Records which properties each bean of one context reads, as Spring creates it. Thread-safe. */
public final class BeanTracker implements InstantiationAwareBeanPostProcessor {
  /** For each bean that this thread is creating, the stored values at its instantiation. */
  private static final ThreadLocal<Map<String, Values>> INSTANTIATED =
      ThreadLocal.withInitial(HashMap::new);

  private record Site(Class<?> bean, Member member) {}

  final Updater updater;
  final StartupCode code;
  final Binders binders;
  final Pools pools = new Pools();
  final ConfigurableListableBeanFactory factory;
  private final ConfigurableApplicationContext context;
  final boolean follows;
  final InitialValues initialValues = new InitialValues();
  private final BeanDefinitions definitions = new BeanDefinitions(this);
  private final DefinitionPlaceholders placeholders = new DefinitionPlaceholders(this);
  private final Set<String> tracked = ConcurrentHashMap.newKeySet();
  private volatile boolean refreshed;

  /**
   * For a child context that a library has created, the stored values at the time when this tracker
   * was installed. Empty for a context of a {@code SpringApplication}.
   */
  private final Optional<Values> adoptedWith;

  private final Map<Class<?>, List<Member>> members = new ConcurrentHashMap<>();

  /**
   * The fields, setters and beans that read properties, in creation order, so that a bean is
   * updated after those that it uses. Guarded by its own monitor.
   */
  private final Map<Object, Target> targets = new LinkedHashMap<>();

  private BeanTracker(
      ConfigurableApplicationContext context,
      Updater updater,
      StartupCode code,
      boolean follows,
      Optional<Values> adoptedWith) {
    this.adoptedWith = adoptedWith;
    this.context = context;
    this.factory = context.getBeanFactory();
    this.updater = updater;
    this.code = code;
    this.follows = follows;
    this.binders = new Binders(context, updater.source());
  }

  static BeanTracker attach(
      ConfigurableApplicationContext context,
      Updater updater,
      StartupCode code,
      boolean follows,
      Optional<Values> adoptedWith) {
    BeanTracker tracker = new BeanTracker(context, updater, code, follows, adoptedWith);
    LiveFactory.register(tracker);
    updater.contexts().add(tracker);
    return tracker;
  }

  public ConfigurableApplicationContext context() {
    return context;
  }

  /**
   * Begins to track beans. As the first post-processor, it sees each bean before it is bound or
   * wrapped in a proxy.
   */
  public void install() {
    factory.addBeanPostProcessor(this);
    context.addBeanFactoryPostProcessor(placeholders);
    target(LogLevels.class, LogLevels.class, () -> new LogLevels(this));
    TypedLookup.observe(this);
    if (follows) {
      pools.install(this);
    }
    context.addApplicationListener(code::published);
    context.addApplicationListener(new RefreshListener());
  }

  /** Starts tracking a child context that a library is refreshing, possibly in another thread. */
  BeanTracker adopt(ConfigurableApplicationContext child) {
    boolean observed =
        updater
            .contexts()
            .active()
            .anyMatch(one -> one.context.getEnvironment().equals(child.getEnvironment()));
    BeanTracker tracker =
        attach(child, updater, code, follows, Optional.of(updater.source().current()));
    tracker.factory.addBeanPostProcessor(tracker);
    if (!observed) {
      TypedLookup.observe(tracker);
    }
    return tracker;
  }

  /** Returns whether a library has created the context, and not a {@code SpringApplication}. */
  public boolean isAdopted() {
    return adoptedWith.isPresent();
  }

  boolean isRefreshing() {
    return context.isActive() && !isRefreshed();
  }

  boolean isRefreshed() {
    return refreshed;
  }

  /**
   * Marks a context's tracker as refreshed when Spring has finished starting that context. Spring
   * also passes it the {@code ContextRefreshedEvent}s of child contexts.
   */
  private final class RefreshListener implements ApplicationListener<ContextRefreshedEvent> {
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
      // Install the ExpressionGuard in new child contexts now. They are found in Spring's static
      // map of bean factories by context ID, where a later context with the same ID replaces them.
      updater.source().provenance().guardChildren();
      updater
          .contexts()
          .active()
          .filter(one -> !one.refreshed && one.context.equals(event.getApplicationContext()))
          .forEach(BeanTracker::finishRefresh);
    }

    @Override
    public boolean supportsAsyncExecution() {
      return false;
    }
  }

  /**
   * Marks the context as refreshed. In a context that a library created, it first tracks the
   * singletons whose creation began before this tracker was installed.
   */
  private void finishRefresh() {
    for (String name : factory.getBeanDefinitionNames()) {
      if (isAdopted() && !tracked.contains(name) && factory.containsSingleton(name)) {
        Stream.iterate(
                factory.getSingleton(name), Objects::nonNull, AopProxyUtils::getSingletonTarget)
            .reduce((proxy, target) -> target)
            .ifPresent(bean -> track(bean, name, adoptedWith.orElseThrow()));
      }
    }
    refreshed = true;
  }

  /** Returns the {@link Target} registered under this key, creating it if there is none. */
  <T extends Target> T target(Object key, Class<T> type, Supplier<T> creation) {
    synchronized (targets) {
      return type.cast(targets.computeIfAbsent(key, first -> creation.get()));
    }
  }

  boolean hasTarget(Object key) {
    synchronized (targets) {
      return targets.containsKey(key);
    }
  }

  boolean isOnlyInjectedAsLive(Class<?> type, String name) {
    return updater.contexts().active().anyMatch(one -> one.hasTarget(type))
        && updater
            .contexts()
            .active()
            .allMatch(one -> one.factory.getDependentBeans(name).length == 0);
  }

  List<Target> targets() {
    // First collect the targets of beans that do not exist yet, and then those of existing beans.
    // In this order, a bean that is being created concurrently is in at least one of the lists.
    List<Target> defined =
        refreshed
            ? Stream.concat(
                    definitions.targetsExcept(tracked).stream(), placeholders.targets().stream())
                .toList()
            : List.of();
    code.examineNewBeans();
    synchronized (targets) {
      return Stream.concat(targets.values().stream(), defined.stream()).toList();
    }
  }

  /** Returns the properties that the beans declare, including beans that do not exist yet. */
  public List<Declaration> declarations() {
    return targets().stream().flatMap(target -> target.declarations().stream()).toList();
  }

  /**
   * Returns whether beans of a class may be updated live. A library's beans are not, because it is
   * unknown what the library has built from their values.
   */
  boolean mayUpdate(Class<?> type) {
    return follows && code.isOwn(type);
  }

  Optional<RootBeanDefinition> definition(String name) {
    return name != null
            && factory.containsBeanDefinition(name)
            && factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition root
        ? Optional.of(root)
        : Optional.empty();
  }

  private static boolean isLasting(RootBeanDefinition definition) {
    return !definition.isPrototype() && !"request".equals(definition.getScope());
  }

  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String name) {
    if (definition(name).filter(BeanTracker::isLasting).isPresent()) {
      updater.source().lookups.creating(() -> factory.isCurrentlyInCreation(name));
    }
    if (definition(name).filter(RootBeanDefinition::isSingleton).isPresent()) {
      // Remember the stored values before the bean is instantiated, because that is when its
      // constructor reads them. In AOT-generated code, its fields are injected then too.
      INSTANTIATED.get().put(name, updater.source().current());
    }
    return null;
  }

  @Override
  public boolean postProcessAfterInstantiation(Object bean, String name) {
    initialValues.remember(
        bean, members.computeIfAbsent(ClassUtils.getUserClass(bean), BeanTracker::membersOf));
    if (definition(name).filter(RootBeanDefinition::isSingleton).isPresent()) {
      INSTANTIATED.get().putIfAbsent(name, updater.source().current());
    } else if (definition(name).isPresent()) {
      INSTANTIATED.get().put(name, updater.source().current());
    } else {
      // This object has no bean definition, as when the application passes it to autowireBean.
      // Track it now, because postProcessBeforeInitialization may never be called for it.
      track(bean, name, updater.source().current());
    }
    return true;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Values values = INSTANTIATED.get().remove(name);
    // For a Java record, Spring skips postProcessAfterInstantiation, which notes the stored values
    // that a bean was created with. Assume that it was created with the current ones.
    if (values == null && bean instanceof Record) {
      values = updater.source().current();
    }
    if (values == null && isRefreshing() && definition(name).isPresent()) {
      values = adoptedWith.orElse(null);
    }
    // Track only new beans. Spring Cloud's refresh initializes existing singletons a second time,
    // which also calls this method.
    if (values != null && !factory.containsSingleton(name)) {
      track(bean, name, values);
    }
    return bean;
  }

  private void track(Object bean, String name, Values atCreation) {
    Values values = ScopedCreation.owner().map(owner -> owner.marker).orElse(atCreation);
    Class<?> type = ClassUtils.getUserClass(bean);
    Optional<RootBeanDefinition> definition = definition(name);
    Optional<Method> factoryMethod = definition.map(RootBeanDefinition::getResolvedFactoryMethod);
    boolean lasting =
        definition.filter(BeanTracker::isLasting).isPresent()
            || updater.source().lookups.isStartupCode();
    definition.ifPresent(one -> noteIfScanned(name, one, type));
    if (lasting) {
      code.add(type, definition, values);
    }
    for (Member member : injectedMembers(type, factoryMethod)) {
      boolean creates =
          member instanceof Constructor<?> || factoryMethod.equals(Optional.of(member));
      ValueTarget target =
          target(
              new Site(type, member),
              ValueTarget.class,
              () -> new ValueTarget(this, type, member, creates));
      target.instances.add(bean, values, lasting);
      updater.created(target, values);
    }
    ConfigurationPropertiesBean properties =
        definition.isPresent() ? ConfigurationPropertiesBean.get(context, bean, name) : null;
    if (properties != null) {
      GroupTarget target =
          target(name, GroupTarget.class, () -> new GroupTarget(this, properties, type));
      target.add(bean, values, lasting, factoryMethod.isPresent());
      updater.created(target, values);
    }
    definition.ifPresent(one -> tracked.add(name));
  }

  /**
   * If component scanning has found a bean, treats its package as the application's own code. In
   * AOT-generated code, a bean counts as scanned if it is a {@code @Component} without a factory
   * method and its bean name has no dot.
   */
  void noteIfScanned(String name, RootBeanDefinition definition, Class<?> type) {
    if (factory.getBeanDefinition(name) instanceof ScannedGenericBeanDefinition
        || (AotDetector.useGeneratedArtifacts()
            && !isAdopted()
            && !name.contains(".")
            && definition.getResolvedFactoryMethod() == null
            && isAnnotated(type, Component.class))) {
      code.addPackageOf(type);
    }
  }

  /** Returns the fields, methods and constructors through which a bean gets a {@code @Value}. */
  List<Member> injectedMembers(Class<?> type, Optional<Method> factoryMethod) {
    List<Member> injected = new ArrayList<>(members.computeIfAbsent(type, BeanTracker::membersOf));
    factoryMethod.ifPresent(method -> injected.removeIf(Constructor.class::isInstance));
    factoryMethod.filter(BeanTracker::hasValueParameter).ifPresent(injected::add);
    return injected;
  }

  private static List<Member> membersOf(Class<?> type) {
    List<Member> found = new ArrayList<>();
    try {
      ReflectionUtils.doWithFields(
          type,
          found::add,
          field ->
              !type.isRecord()
                  && !Modifier.isStatic(field.getModifiers())
                  && isAnnotated(field, Value.class));
      ReflectionUtils.doWithMethods(type, found::add, method -> isInjected(method, type));
      Stream.of(type.getDeclaredConstructors())
          .filter(BeanTracker::hasValueParameter)
          .forEach(found::add);
    } catch (IllegalStateException | LinkageError missingClass) {
      System.getLogger(BeanTracker.class.getName())
          .log(System.Logger.Level.DEBUG, "Spring cannot inject values into " + type, missingClass);
    }
    return found;
  }

  private static boolean isInjected(Method method, Class<?> type) {
    return method.getParameterCount() > 0
        && !Modifier.isStatic(method.getModifiers())
        && !method.isBridge()
        && (isAnnotated(method, Value.class)
            || (StartupCode.isAutowired(method) && hasValueParameter(method)))
        && method.equals(ClassUtils.getMostSpecificMethod(method, type));
  }

  private static boolean hasValueParameter(Executable executable) {
    return Stream.of(executable.getParameters())
        .anyMatch(parameter -> isAnnotated(parameter, Value.class));
  }

  private static boolean isAnnotated(
      AnnotatedElement element, Class<? extends Annotation> annotation) {
    return element.getDeclaredAnnotations().length > 0
        && AnnotatedElementUtils.isAnnotated(element, annotation);
  }
}
