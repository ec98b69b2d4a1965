package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.RefreshScoped;
import io.holdfast.config.internal.Deployment;
import io.holdfast.config.internal.FollowedStores;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Decorator;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import jakarta.enterprise.inject.spi.Interceptor;
import jakarta.enterprise.inject.spi.ObserverMethod;
import jakarta.enterprise.inject.spi.ProcessBean;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.enterprise.inject.spi.ProcessObserverMethod;
import jakarta.inject.Singleton;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * The extension that enables live updates in containers with portable CDI extensions: Open Liberty,
 * WildFly, Helidon and Payara.
 */
public class PortableFollowing implements Extension {
  private final Following following = new Following();
  private final Set<Class<?>> injected = ConcurrentHashMap.newKeySet();
  private final Set<Bean<?>> beansOfModules = ConcurrentHashMap.newKeySet();

  /** The application's deployment; present only in an application server. */
  private volatile Optional<Deployment> deployment = Optional.empty();

  void addTypes(@Observes BeforeBeanDiscovery discovery) {
    deployment =
        Optional.ofNullable(Thread.currentThread().getContextClassLoader())
            .filter(Deployment::isModule)
            .map(Deployment::of);
    discovery.addScope(RefreshScoped.class, true, false);
    if (OptionalDependencies.hasHealth() && !isWildFly()) {
      discovery
          .addAnnotatedType(StoreHealth.class, StoreHealth.class.getName())
          .add(Dependent.Literal.INSTANCE);
    }
  }

  /**
   * Returns whether this runs on WildFly, where the health check must be registered as a synthetic
   * bean. WildFly does not find a check that is added with {@code addAnnotatedType}, and the other
   * servers do not find a synthetic one.
   */
  private static boolean isWildFly() {
    return PortableFollowing.class
        .getClassLoader()
        .getClass()
        .getName()
        .startsWith("org.jboss.modules.");
  }

  <T> void follow(@Observes ProcessInjectionTarget<T> process) {
    Class<T> beanClass = process.getAnnotatedType().getJavaClass();
    if (beanClass.isAnnotationPresent(ConfigProperties.class)) {
      // Skip a @ConfigProperties class: it is injected as one object, so its fields are not updated
      // one by one. Their property names are also relative to the class's prefix.
      return;
    }
    LiveClass type = LiveClass.of(beanClass);
    if (!type.membersToSet(beanClass).isEmpty()) {
      process.setInjectionTarget(
          new FollowedTarget<>(process.getInjectionTarget(), following, beanClass));
    }
    // Record every class that is injected with configuration or has lifecycle callbacks, so that
    // the properties it reads appear in the application's schema. This includes classes that are
    // not beans, such as servlets, and classes without any field to update.
    if (!type.points().isEmpty()
        || process.getAnnotatedType().getFields().stream()
            .anyMatch(field -> field.isAnnotationPresent(ConfigProperty.class))
        || StartupCode.hasCallbacks(beanClass)) {
      injected.add(beanClass);
    }
  }

  /**
   * Makes Payara create beans with the application's class loader. Runs last, so that it also wraps
   * the injection target that {@link #follow} installs.
   */
  <T> void createInApplication(
      @Observes @Priority(Integer.MAX_VALUE) ProcessInjectionTarget<T> process) {
    InjectionTarget<T> target = process.getInjectionTarget();
    Deployment.payaraLoader(process.getAnnotatedType().getJavaClass().getClassLoader())
        .filter(loader -> PayaraTarget.isNeededBy(target))
        .ifPresent(loader -> process.setInjectionTarget(new PayaraTarget<>(target, loader)));
  }

  /**
   * Collects the beans of the application's modules during discovery. If this library is in an EAR,
   * it cannot look up a web module's beans later.
   */
  void collect(@Observes ProcessBean<?> process) {
    Bean<?> bean = process.getBean();
    if (isOfModule(bean.getBeanClass())
        && !(bean instanceof Interceptor)
        && !(bean instanceof Decorator)) {
      beansOfModules.add(bean);
    }
  }

  private boolean isOfModule(Class<?> type) {
    return deployment.filter(own -> own.hasModule(type.getClassLoader())).isPresent();
  }

  /**
   * Wraps each observer of {@code ConfigChanged} or {@code ConfigRejected}, so that it runs in the
   * context of its own module. That is needed because one event reaches all modules of an EAR.
   *
   * <p>WildFly's own extension wraps observers too, and must do so first; hence the priority.
   * WildFly's wrapper calls an overload of {@code notify} that the wrapper built here would ignore.
   */
  <T> void giveContext(@Observes @Priority(Integer.MAX_VALUE) ProcessObserverMethod<T, ?> process) {
    ObserverMethod<T> observer = process.getObserverMethod();
    Type event = observer.getObservedType();
    Class<?> owner = observer.getBeanClass();
    if ((event.equals(ConfigChanged.class) || event.equals(ConfigRejected.class))
        && isOfModule(owner)) {
      process
          .configureObserverMethod()
          .notifyWith(fired -> following.contexts().run(owner, () -> observer.notify(fired)));
    }
  }

  /**
   * Adds startup observers for each module of the application, such as each WAR in an EAR. Each
   * module gets its own startup event, which reaches only that module's classes.
   */
  void observeModules(@Observes AfterBeanDiscovery discovery) {
    Map<ClassLoader, Class<?>> modules = new LinkedHashMap<>();
    beansOfModules.stream()
        .map(Bean::getBeanClass)
        .sorted(Comparator.comparing(Class::getName))
        .forEach(type -> modules.putIfAbsent(type.getClassLoader(), type));
    following.deployedAs(List.copyOf(modules.keySet()));
    modules.forEach(
        (loader, type) -> {
          discovery.addObserverMethod(
              new ModuleObserver(type, 0, () -> following.contexts().capture(loader)));
          discovery.addObserverMethod(
              new ModuleObserver(type, Integer.MAX_VALUE, following::startupEnded));
        });
  }

  /** Runs directly after SmallRye Config has registered the mappings, before any is injected. */
  void makeMappingsLive(
      @Observes @Priority(ObserverMethod.DEFAULT_PRIORITY + 1)
          AfterDeploymentValidation validation) {
    if (OptionalDependencies.hasMappings()) {
      FollowedStores.of(ConfigProvider.getConfig()).ifPresent(FollowedStores::makeMappingsLive);
    }
  }

  void started(@Observes Startup startup) {
    deployment.ifPresent(Deployment::started);
  }

  /**
   * Stops live updates when the CDI application context is about to be destroyed. This is needed on
   * Helidon, which fires no shutdown event. In an application server it does nothing, because there
   * {@code @BeforeDestroyed} is fired for each module.
   */
  void stopping(
      @Observes @Priority(Integer.MAX_VALUE) @BeforeDestroyed(ApplicationScoped.class)
          Object event) {
    if (deployment.isEmpty()) {
      following.stop();
    }
  }

  /**
   * Releases the deployment's resources. It observes {@code BeforeShutdown} because that, unlike
   * the {@code Shutdown} event, is also fired after a failed deployment.
   */
  void ended(@Observes BeforeShutdown shutdown) {
    deployment.ifPresent(Deployment::end);
  }

  void addBeans(@Observes AfterBeanDiscovery discovery) {
    if (OptionalDependencies.hasHealth() && isWildFly()) {
      StoreHealth.addTo(discovery, following);
    }
    discovery.addContext(new RefreshContext(following.refreshed()));
    discovery
        .<Following>addBean()
        .beanClass(Following.class)
        .types(Following.class)
        .scope(Singleton.class)
        .createWith(context -> following);
    discovery
        .<InjectedClasses>addBean()
        .beanClass(InjectedClasses.class)
        .types(InjectedClasses.class)
        .scope(Singleton.class)
        .createWith(context -> new InjectedClasses(injected, beansOfModules));
  }

  /** An injection target that registers each bean for live updates as soon as it is injected. */
  private record FollowedTarget<T>(
      InjectionTarget<T> target, Following following, Class<T> beanClass)
      implements InjectionTarget<T> {
    @Override
    public void inject(T instance, CreationalContext<T> context) {
      target.inject(instance, context);
      following.created(instance, beanClass);
    }

    @Override
    public void postConstruct(T instance) {
      Runnable comparison = following.beforePostConstruct(instance, beanClass);
      target.postConstruct(instance);
      comparison.run();
    }

    @Override
    public void preDestroy(T instance) {
      target.preDestroy(instance);
    }

    @Override
    public T produce(CreationalContext<T> context) {
      return target.produce(context);
    }

    @Override
    public void dispose(T instance) {
      target.dispose(instance);
    }

    @Override
    public Set<InjectionPoint> getInjectionPoints() {
      return target.getInjectionPoints();
    }
  }
}
