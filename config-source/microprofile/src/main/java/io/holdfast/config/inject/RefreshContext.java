package io.holdfast.config.inject;

import io.holdfast.config.RefreshScoped;
import jakarta.enterprise.context.spi.AlterableContext;
import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.CDI;
import java.lang.annotation.Annotation;
import java.util.Optional;

/** The context behind {@code @RefreshScoped}: always active. */
public class RefreshContext implements AlterableContext {
  private volatile Optional<RefreshedBeans> beans;

  /** Called by a container without portable extensions, such as Quarkus. */
  public RefreshContext() {
    beans = Optional.empty();
  }

  RefreshContext(RefreshedBeans beans) {
    this.beans = Optional.of(beans);
  }

  private RefreshedBeans beans() {
    if (beans.isEmpty()) {
      // Look up lazily: the container creates this context before any bean exists.
      beans = Optional.of(CDI.current().select(Following.class).get().refreshed());
    }
    return beans.get();
  }

  @Override
  public Class<? extends Annotation> getScope() {
    return RefreshScoped.class;
  }

  @Override
  public <T> T get(Contextual<T> bean, CreationalContext<T> context) {
    return beans().instance(bean, context);
  }

  /**
   * Returns the bean's existing instance, or null. The container calls this for every method call
   * on the bean's proxy, before it asks for a new instance.
   */
  @Override
  public <T> T get(Contextual<T> bean) {
    RefreshedBeans.Held<T> existing = beans().existingForThread(bean);
    return existing == null ? null : existing.instance();
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public void destroy(Contextual<?> bean) {
    beans().destroy(bean);
  }
}
