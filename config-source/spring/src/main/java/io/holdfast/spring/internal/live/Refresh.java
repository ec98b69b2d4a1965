package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;

/**
 * Does the work of Spring Cloud's refresh after each change, such as recreating refresh-scoped
 * beans. This class does not depend on Spring Cloud, and does nothing until the package {@code
 * cloud} enables it. Thread-safe.
 */
public final class Refresh {
  /** A part of the application that is notified once the beans have their new values. */
  public interface Participant {
    String title();

    /** Throws to reject a properties object that has been bound, before anything changes. */
    default void validate(Object properties) {}

    /**
     * Returns whether this participant depends on the property with this normalized name. If {@link
     * #refresh} fails, the changed properties that it depends on are rejected.
     */
    default boolean uses(String name) {
      return true;
    }

    /**
     * Notifies the participant of a change. If it throws, the change is rejected, and it is called
     * again with the previous values.
     *
     * @param keys the changed properties that it uses, including those that refer to a changed one
     * @param recreated the new instances of refresh-scoped beans
     */
    void refresh(Set<String> keys, List<Object> recreated);
  }

  /**
   * Stands for an action that has failed while a change was applied, such as recreating a bean, so
   * that it can be reported and retried like any {@link Target}. The action is retried when one of
   * the rejected properties changes again.
   *
   * @param inputs matches the normalized names of further properties whose change causes a retry
   */
  record Step(String title, Predicate<String> inputs) implements Target {
    @Override
    public List<Declaration> declarations() {
      return List.of();
    }

    @Override
    public boolean reads(String name) {
      return inputs.test(name);
    }

    @Override
    public void prepare(Update update) {
      // Nothing to validate in advance. An action such as recreating a bean can be tried only once
      // the new values are in effect.
    }
  }

  final Progress progress = new Progress();

  /**
   * The stored values that were in effect each time a Spring context finished starting. A library's
   * child context, such as that of a Feign client, may keep using them.
   */
  final Set<Values> childStarts = ConcurrentHashMap.newKeySet();

  private final Updater updater;
  private final Map<BeanTracker, Map<String, ScopedBean>> scoped = new ConcurrentHashMap<>();

  // The new instances of refresh-scoped beans that participants have not been notified of yet. Only
  // the thread that applies changes uses this field.
  private final List<Object> recreated = new ArrayList<>();

  Refresh(Updater updater) {
    this.updater = updater;
  }

  /**
   * Makes each configuration change also do what Spring Cloud's refresh does, such as recreating
   * refresh-scoped beans. Has no effect if the application has disabled live updates.
   *
   * @param cache Spring Cloud's refresh scope
   * @param events the types of the events that are published after each change
   * @return a function from the name of a refresh-scoped bean to its {@link ScopedBean}; empty if
   *     live updates are disabled
   */
  public Optional<Function<String, ScopedBean>> enable(
      ConfigurableListableBeanFactory factory, ScopedBean.Cache cache, Set<Class<?>> events) {
    return updater
        .contexts()
        .active()
        .filter(one -> one.factory.equals(factory) && one.follows)
        .findFirst()
        .map(
            beans -> {
              Map<String, ScopedBean> byName = new ConcurrentHashMap<>();
              scoped.put(beans, byName);
              beans.code.changeEvents.addAll(events);
              ScopedCreation.observeSingletons(beans);
              beans
                  .context()
                  .addApplicationListener(
                      (ApplicationEvent event) -> {
                        if (event instanceof ContextRefreshedEvent) {
                          childStarts.add(updater.source().current());
                        } else if (event instanceof ContextClosedEvent
                            && event.getSource().equals(beans.context())) {
                          scoped.remove(beans);
                          // A change may be destroying a bean that the scope no longer has. The
                          // JVM must not exit before that ends, or Eureka's client stays
                          // registered.
                          progress.phase().awaitEnd();
                        }
                      });
              return name ->
                  byName.computeIfAbsent(name, first -> new ScopedBean(beans, name, cache));
            });
  }

  boolean isEnabled() {
    return !scoped.isEmpty();
  }

  private List<Participant> participants() {
    return !isEnabled()
        ? List.of()
        : updater
            .contexts()
            .active()
            .filter(one -> !one.isAdopted() && one.isRefreshed())
            .flatMap(
                beans ->
                    beans.factory.getBeansOfType(Participant.class, true, false).values().stream())
            .sorted(AnnotationAwareOrderComparator.INSTANCE)
            .toList();
  }

  Object validated(Object properties) {
    participants().forEach(one -> one.validate(properties));
    return properties;
  }

  private List<ScopedBean> scopedBeans() {
    return scoped.values().stream().flatMap(byName -> byName.values().stream()).toList();
  }

  /**
   * Notes which refresh-scoped beans must be recreated, after a change has been applied to the
   * other beans and fields.
   */
  void committed(Change change, List<Update> updates) {
    scopedBeans().forEach(bean -> bean.note(change, updates));
  }

  /**
   * Recreates the refresh-scoped beans that a change affects, each after the beans that it uses.
   *
   * @param rejections receives a failure for each bean that cannot be recreated
   * @param proceeds is asked before each bean, and returns false once a value was rejected. The
   *     remaining beans are then skipped; they are recreated when the change is applied again
   *     without that value
   */
  void recreate(Consumer<TargetFailure> rejections, BooleanSupplier proceeds) {
    List<ScopedBean> ordered = new ArrayList<>();
    Set<ScopedBean> visited = new HashSet<>();
    scopedBeans().forEach(bean -> addInOrder(bean, visited, ordered));
    for (ScopedBean bean : ordered) {
      if (proceeds.getAsBoolean()) {
        bean.recreateIfStale(ordered, rejections).ifPresent(recreated::add);
      }
    }
  }

  private void addInOrder(ScopedBean bean, Set<ScopedBean> visited, List<ScopedBean> ordered) {
    if (visited.add(bean)) {
      Set<String> used = bean.dependencies();
      scopedBeans().stream()
          .filter(other -> used.contains(other.name))
          .forEach(other -> addInOrder(other, visited, ordered));
      ordered.add(bean);
    }
  }

  /**
   * Calls each {@link Participant} with the changed properties that it uses, and with the
   * refresh-scoped beans that were recreated since the previous call.
   */
  void announce(Change change, Consumer<TargetFailure> rejections) {
    List<Object> instances = List.copyOf(recreated);
    recreated.clear();
    for (Participant participant : participants()) {
      Set<String> keys = new TreeSet<>();
      SortedSet<String> causes = new TreeSet<>();
      for (Change.Effect effect : change.effects) {
        if (participant.uses(effect.uniform())
            && effect.causes().stream()
                .anyMatch(
                    name ->
                        change.before.snapshot.isListed(name)
                            || change.after.snapshot.isListed(name))) {
          keys.add(effect.name());
          causes.addAll(effect.causes());
        }
      }
      try {
        participant.refresh(keys, instances);
      } catch (RuntimeException failure) {
        rejections.accept(
            new TargetFailure(
                new Step(participant.title(), name -> change.names.isEmpty()),
                causes.isEmpty() ? new TreeSet<>(change.names) : causes,
                TargetFailure.reasonFor(failure)));
      }
    }
  }

  /**
   * Runs code of Spring Cloud's own refresh while no change is being applied, so that it sees only
   * accepted values.
   */
  public <T> T betweenChanges(Supplier<T> step) {
    synchronized (updater.beanLock) {
      return step.get();
    }
  }

  /**
   * Intercepts Spring Cloud's rebinding of a {@code @ConfigurationProperties} bean, and skips it if
   * the bean already has the current values.
   *
   * @param name the bean's name
   * @param inPlace runs Spring Cloud's own rebinding, and returns whether it has rebound the bean
   * @return true if the bean was up to date or has been rebound
   */
  public boolean rebind(String name, BooleanSupplier inPlace) {
    if (!isEnabled() || updater.source().lookups.isStartupCode()) {
      return inPlace.getAsBoolean();
    }
    return betweenChanges(
        () -> {
          List<GroupTarget> groups =
              updater.contexts().targets().stream()
                  .filter(GroupTarget.class::isInstance)
                  .map(GroupTarget.class::cast)
                  .filter(group -> group.beanName.equals(name))
                  .toList();
          if (!groups.isEmpty() && groups.stream().allMatch(GroupTarget::isUpToDate)) {
            return true;
          }
          boolean rebound = inPlace.getAsBoolean();
          if (rebound) {
            groups.forEach(GroupTarget::reboundInPlace);
          }
          return rebound;
        });
  }
}
