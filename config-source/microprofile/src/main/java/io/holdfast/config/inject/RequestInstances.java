package io.holdfast.config.inject;

import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.spi.Contextual;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The {@code @RefreshScoped} instances that one request uses, and keeps until it ends. */
@RequestScoped
class RequestInstances {
  private final Map<Contextual<?>, RefreshedBeans.Held<?>> inUse = new HashMap<>();

  /**
   * Returns the instance of a refresh-scoped bean that this request uses. On the first call, it is
   * taken from {@code present}, and kept until the request ends. Returns null if the bean has no
   * instance yet.
   */
  synchronized <T> RefreshedBeans.Held<T> keep(
      Contextual<T> bean, Supplier<RefreshedBeans.Held<T>> present) {
    @SuppressWarnings("unchecked") // The cast is safe: each bean maps to an instance of its own
    // type.
    RefreshedBeans.Held<T> mine = (RefreshedBeans.Held<T>) inUse.get(bean);
    if (mine == null) {
      do {
        mine = present.get();
        if (mine == null) {
          return null;
        }
        // Retry if the instance was replaced and destroyed in the meantime.
      } while (!mine.use());
      inUse.put(bean, mine);
    }
    return mine;
  }

  @PreDestroy
  synchronized void release() {
    inUse.values().forEach(RefreshedBeans.Held::release);
    inUse.clear();
  }
}
