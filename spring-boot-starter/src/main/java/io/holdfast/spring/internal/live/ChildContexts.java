package io.holdfast.spring.internal.live;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ReflectionUtils;

/**
 * Finds and guards the contexts that libraries create with the application's properties. Spring
 * tells a parent of a child only after its beans exist, but every context enters its bean factory
 * in a static map when its refresh begins. Thread-safe.
 */
final class ChildContexts {
  private static final String ENVIRONMENT = ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME;

  private final Provenance provenance;
  private final Map<?, ?> factories = springsFactories();
  private final Set<Object> seen = ConcurrentHashMap.newKeySet();
  private final Set<ExpressionGuard> guards = Collections.newSetFromMap(new WeakHashMap<>());

  ChildContexts(Provenance provenance) {
    this.provenance = provenance;
  }

  private static Map<?, ?> springsFactories() {
    Field field =
        ReflectionUtils.findField(
            DefaultListableBeanFactory.class, "serializableFactories", Map.class);
    if (field == null) {
      throw new IllegalStateException(
          "the Holdfast starter cannot keep stored text from being run with this version of"
              + " Spring; use a version of Spring Boot that the starter supports");
    }
    ReflectionUtils.makeAccessible(field);
    return (Map<?, ?>) ReflectionUtils.getField(field, null);
  }

  /** Takes no lock unless a context is new. */
  void guardNew() {
    for (Object entry : factories.values()) {
      if (!seen.contains(entry)
          && ((Reference<?>) entry).get() instanceof ConfigurableListableBeanFactory factory) {
        // A context registers its environment after it has set its expression resolver.
        environmentOf(factory).ifPresent(environment -> guard(entry, factory, environment));
      }
    }
  }

  private synchronized void guard(
      Object entry, ConfigurableListableBeanFactory factory, ConfigurableEnvironment environment) {
    if (readsStore(factory)) {
      ExpressionGuard.installLate(factory, environment, provenance).ifPresent(guards::add);
    }
    seen.retainAll(new HashSet<>(factories.values()));
    seen.add(entry);
  }

  private boolean readsStore(ConfigurableListableBeanFactory factory) {
    return environmentOf(factory).filter(provenance::isReadThrough).isPresent()
        || (factory.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent
            && readsStore(parent));
  }

  private static Optional<ConfigurableEnvironment> environmentOf(
      ConfigurableListableBeanFactory factory) {
    return factory.containsSingleton(ENVIRONMENT)
            && factory.getSingleton(ENVIRONMENT) instanceof ConfigurableEnvironment environment
        ? Optional.of(environment)
        : Optional.empty();
  }

  /** The guards of the children that have not been garbage collected. */
  synchronized List<ExpressionGuard> guards() {
    return List.copyOf(guards);
  }
}
