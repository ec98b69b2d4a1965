package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Tracks the refresh-scoped bean that this thread is creating. The properties that are read
 * meanwhile need no restart, because the bean is recreated when they change.
 */
final class ScopedCreation {
  private static final ThreadLocal<ScopedCreation> CURRENT = new ThreadLocal<>();

  private final ScopedBean bean;

  /**
   * One check for each singleton that Spring began to create as a dependency of the refresh-scoped
   * bean. A check returns true while that singleton is still being created.
   */
  private final List<BooleanSupplier> singletons = new ArrayList<>();

  private ScopedCreation(ScopedBean bean) {
    this.bean = bean;
  }

  static Object run(ScopedBean bean, ObjectFactory<?> factory) {
    ScopedCreation outer = CURRENT.get();
    CURRENT.set(new ScopedCreation(bean));
    try {
      return factory.getObject();
    } finally {
      CURRENT.set(outer);
    }
  }

  static void observeSingletons(BeanTracker beans) {
    beans.factory.addBeanPostProcessor(
        new InstantiationAwareBeanPostProcessor() {
          @Override
          public Object postProcessBeforeInstantiation(Class<?> type, String name) {
            if (CURRENT.get() != null
                && beans.definition(name).filter(RootBeanDefinition::isSingleton).isPresent()) {
              CURRENT.get().singletons.add(() -> beans.factory.isCurrentlyInCreation(name));
            }
            return null;
          }
        });
  }

  /**
   * Returns the refresh-scoped bean that this thread is creating, if any. Returns empty while the
   * thread is creating a singleton that the bean depends on, because a singleton is not recreated
   * after a change.
   */
  static Optional<ScopedBean> owner() {
    return Optional.ofNullable(CURRENT.get())
        .filter(one -> one.singletons.stream().noneMatch(BooleanSupplier::getAsBoolean))
        .map(one -> one.bean);
  }

  /**
   * Records a property lookup for the refresh-scoped bean that this thread is creating. Returns
   * false if there is none.
   */
  static boolean records(String property) {
    Optional<ScopedBean> owner = owner();
    owner.ifPresent(bean -> bean.lookedUp.add(SpringNames.uniform(property)));
    return owner.isPresent();
  }
}
