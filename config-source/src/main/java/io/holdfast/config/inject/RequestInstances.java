package io.holdfast.config.inject;

import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.spi.Contextual;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Which instances of {@code @RefreshScoped} beans a request began with, and keeps to its end. */
@RequestScoped
class RequestInstances {
  private final Map<Contextual<?>, RefreshedBeans.Held<?>> inUse = new HashMap<>();

  /** The one that this request has; else the present one, which may be null. */
  synchronized <T> RefreshedBeans.Held<T> keep(
      Contextual<T> bean, Supplier<RefreshedBeans.Held<T>> present) {
    @SuppressWarnings("unchecked") // Under a bean there is always an instance of its type.
    RefreshedBeans.Held<T> mine = (RefreshedBeans.Held<T>) inUse.get(bean);
    if (mine == null) {
      do {
        mine = present.get();
        if (mine == null) {
          return null;
        }
        // It may have been replaced and destroyed in between.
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
