package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.framework.SpringInternals;
import java.lang.ref.Reference;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Finds the child contexts that libraries create with the application's properties, and installs an
 * {@link ExpressionGuard} and a {@link BeanTracker} in each. Thread-safe.
 *
 * <p>Spring notifies a parent of a child only after the child's beans exist. So this class reads
 * the static map in which every context registers its bean factory when its refresh begins.
 */
final class ChildContexts {
  private static final String ENVIRONMENT = ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME;

  private final Provenance provenance;
  private final Map<?, ?> factories = SpringInternals.beanFactories();
  private final Set<Object> seen = ConcurrentHashMap.newKeySet();
  private final Set<ExpressionGuard> guards = Collections.newSetFromMap(new WeakHashMap<>());

  private final Set<BeanTracker> refreshing = ConcurrentHashMap.newKeySet();

  ChildContexts(Provenance provenance) {
    this.provenance = provenance;
  }

  /**
   * Installs the SpEL guard in contexts created since the last call. Takes no lock if there are
   * none.
   */
  void guardNew() {
    for (Object entry : factories.values()) {
      if (!seen.contains(entry)
          && ((Reference<?>) entry).get() instanceof ConfigurableListableBeanFactory factory) {
        // Skip a child context that has not registered its Environment yet; a later call gets it.
        // Only by then has it set its SpEL expression resolver, which ExpressionGuard must wrap.
        environmentOf(factory).ifPresent(environment -> guard(entry, factory, environment));
      }
    }
    if (!refreshing.isEmpty()) {
      refreshing.removeIf(one -> !one.isRefreshing());
      if (isInRefresh()) {
        List<BeanTracker> children = List.copyOf(refreshing);
        children.forEach(
            one ->
                one.updater
                    .source()
                    .startingWhile(() -> children.stream().anyMatch(BeanTracker::isRefreshing)));
      }
    }
  }

  /**
   * Returns whether this thread is refreshing a context. A library may refresh a child on a request
   * thread, which then runs startup code.
   */
  private static boolean isInRefresh() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame ->
                        frame.getMethodName().equals("refresh")
                            && frame
                                .getClassName()
                                .equals(AbstractApplicationContext.class.getName())));
  }

  private synchronized void guard(
      Object entry, ConfigurableListableBeanFactory factory, ConfigurableEnvironment environment) {
    if (readsStore(factory)) {
      ExpressionGuard.installLate(factory, environment, provenance).ifPresent(guards::add);
      nearestTracker(factory)
          .filter(
              one ->
                  !one.factory.equals(factory)
                      && provenance.equals(one.updater.source().provenance()))
          .flatMap(parent -> SpringInternals.contextOf(factory).map(parent::adopt))
          .ifPresent(refreshing::add);
    }
    seen.retainAll(new HashSet<>(factories.values()));
    seen.add(entry);
  }

  private static Optional<BeanTracker> nearestTracker(BeanFactory factory) {
    return factory instanceof AbstractBeanFactory known
        ? known.getBeanPostProcessors().stream()
            .filter(BeanTracker.class::isInstance)
            .map(BeanTracker.class::cast)
            .findFirst()
            .or(() -> nearestTracker(known.getParentBeanFactory()))
        : Optional.empty();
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

  /** Returns the SpEL guards of the child contexts that have not been garbage collected. */
  synchronized List<ExpressionGuard> guards() {
    return List.copyOf(guards);
  }
}
