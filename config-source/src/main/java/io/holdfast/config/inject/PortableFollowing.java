package io.holdfast.config.inject;

import io.holdfast.config.RefreshScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.inject.ConfigProperties;

/**
 * Has the beans of an application follow the configuration where containers have portable
 * extensions: Open Liberty, WildFly, Helidon, Payara.
 */
public class PortableFollowing implements Extension {
  private final Following following = new Following();
  private final Set<Class<?>> injected = ConcurrentHashMap.newKeySet();

  void addTypes(@Observes BeforeBeanDiscovery discovery) {
    discovery.addScope(RefreshScoped.class, true, false);
    if (OptionalDependencies.hasHealth() && !isWildFly()) {
      discovery
          .addAnnotatedType(StoreHealth.class, StoreHealth.class.getName())
          .add(Dependent.Literal.INSTANCE);
    }
  }

  /** Its health subsystem does not see added types; other servers do not see synthetic beans. */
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
      // Its fields are filled as a whole, and named relative to its prefix.
      return;
    }
    LiveClass type = LiveClass.of(beanClass);
    if (!type.membersToSet(beanClass).isEmpty()) {
      process.setInjectionTarget(
          new FollowedTarget<>(process.getInjectionTarget(), following, beanClass));
    }
    if (!type.points().isEmpty() || StartupCode.hasCallbacks(beanClass)) {
      injected.add(beanClass);
    }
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
        .createWith(context -> new InjectedClasses(injected));
  }

  /** Tells of each bean as soon as it is injected. */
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
