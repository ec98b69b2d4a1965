package io.holdfast.config.inject;

import io.holdfast.config.internal.Deployment;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.Set;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Makes Payara create a bean with its application's class loader as the thread's context class
 * loader. Payara's health endpoint calls health checks with the server's own loader. Without this
 * wrapper, a bean that is first used there would be injected from another Config, and get its
 * defaults instead of the stored values.
 *
 * @param application the class loader of the whole application. With it, Payara uses the Config of
 *     the whole EAR, even for a bean of a web module that has its own Config
 */
record PayaraTarget<T>(InjectionTarget<T> target, ClassLoader application)
    implements InjectionTarget<T> {
  /**
   * Returns whether a bean needs this wrapper, because it injects a {@code Config}, a
   * {@code @ConfigProperty} or {@code @ConfigProperties}.
   */
  static boolean isNeededBy(InjectionTarget<?> target) {
    return target.getInjectionPoints().stream().anyMatch(PayaraTarget::isConfiguration);
  }

  private static boolean isConfiguration(InjectionPoint point) {
    return point.getType().equals(Config.class)
        || point.getQualifiers().stream()
            .anyMatch(one -> one instanceof ConfigProperty || one instanceof ConfigProperties);
  }

  @Override
  public T produce(CreationalContext<T> context) {
    ClassLoader former = enter();
    try {
      return target.produce(context);
    } finally {
      Thread.currentThread().setContextClassLoader(former);
    }
  }

  @Override
  public void inject(T instance, CreationalContext<T> context) {
    inApplication(() -> target.inject(instance, context));
  }

  @Override
  public void postConstruct(T instance) {
    inApplication(() -> target.postConstruct(instance));
  }

  private void inApplication(Runnable code) {
    ClassLoader former = enter();
    try {
      code.run();
    } finally {
      Thread.currentThread().setContextClassLoader(former);
    }
  }

  /**
   * Switches to the application's context class loader if necessary, and returns the one to
   * restore.
   */
  private ClassLoader enter() {
    ClassLoader former = Thread.currentThread().getContextClassLoader();
    if (Deployment.payaraLoader(former).filter(application::equals).isEmpty()) {
      Thread.currentThread().setContextClassLoader(application);
    }
    return former;
  }

  @Override
  public void preDestroy(T instance) {
    target.preDestroy(instance);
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
