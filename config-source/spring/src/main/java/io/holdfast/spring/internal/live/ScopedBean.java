package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;

/**
 * A bean in Spring Cloud's refresh scope, which is recreated when an input changes. Thread-safe.
 */
public final class ScopedBean {
  /**
   * Spring Cloud's refresh scope, which caches the current instance of each refresh-scoped bean.
   */
  public interface Cache extends Scope {
    /**
     * Destroys the current instance of the named bean. It waits for method calls on that instance
     * to finish, and no new instance can be created until it is done.
     */
    void destroyExclusively(String name);

    /**
     * Removes the error that the refresh scope has recorded for a failed creation of the named
     * bean. The failure is reported as a rejected change instead, and should not affect the scope's
     * health indicator.
     */
    void forgetError(String name);
  }

  private record Created(Object instance, Values values) {}

  final String name;

  /**
   * A dummy {@code Values} that identifies this refresh-scoped bean. Property reads during the
   * bean's creation are recorded with it instead of with the real stored values. That shows that
   * they need no restart, because the bean is recreated after a change.
   */
  final Values marker = Values.marker();

  /** The normalized property names and prefixes that were looked up while this bean was created. */
  final Set<String> lookedUp = ConcurrentHashMap.newKeySet();

  private final BeanTracker beans;
  private final Cache cache;
  private final Progress progress;
  private final ScopedCopies copies;
  private final Set<String> called = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Object> replacement = new AtomicReference<>();

  /**
   * Whether the bean must be recreated even if its own properties are unchanged, for example
   * because a refresh-scoped bean that it uses was recreated.
   */
  private final AtomicBoolean outdated = new AtomicBoolean();

  private volatile ObjectFactory<?> factory;
  private volatile Optional<Created> created = Optional.empty();
  private volatile Optional<Runnable> destruction = Optional.empty();

  // Only the thread that applies changes uses these fields.
  private final SortedSet<String> causes = new TreeSet<>();
  private final Set<Target> inputs = new HashSet<>();
  private boolean destroyed;

  ScopedBean(BeanTracker beans, String name, Cache cache) {
    this.beans = beans;
    this.name = name;
    this.cache = cache;
    this.progress = beans.updater.refresh().progress;
    this.copies = new ScopedCopies(beans, name);
  }

  /**
   * Returns the current instance of the refresh-scoped bean. If creating it fails while another
   * thread is applying a configuration change, the new values may be at fault. Then this waits
   * until that change has ended, and tries again.
   *
   * @param fromCache gets the instance from the refresh scope, which creates it if necessary
   */
  public Object get(Supplier<Object> fromCache) {
    ScopedCreation.owner().ifPresentOrElse(caller -> caller.called.add(name), copies::noteCaller);
    while (true) {
      Progress.Phase phase = progress.phase();
      try {
        return fromCache.get();
      } catch (BeansException failure) {
        if (phase.isApplying() || phase.hasEnded()) {
          cache.forgetError(name);
        }
        if (ScopedCreation.owner().isPresent() || !phase.awaitEnd()) {
          throw failure;
        }
      }
    }
  }

  /**
   * Returns an instance of the bean when the refresh scope has none cached. That is the replacement
   * that a configuration change has prepared, or else a new one from {@code creator}.
   */
  public Object create(ObjectFactory<?> creator) {
    Object ready = replacement.getAndSet(null);
    if (ready != null) {
      destruction.ifPresent(callback -> cache.registerDestructionCallback(name, callback));
      return ready;
    }
    factory = creator;
    Progress.Phase phase = progress.phase();
    Values values = beans.updater.source().current();
    // If this is the bean's first instance and another thread is applying a change, that thread
    // cannot know yet which properties the bean reads. So recreate the bean after the change.
    boolean unknown = created.isEmpty() && phase.isOfAnotherThread();
    destruction = Optional.empty();
    Object instance = ScopedCreation.run(this, creator);
    created = Optional.of(new Created(instance, values));
    if (unknown || !phase.consistent || !values.equals(beans.updater.source().current())) {
      outdated.set(true);
      beans.updater.requestApply();
    }
    return instance;
  }

  public void destroyedBy(Runnable callback) {
    destruction = Optional.of(callback);
  }

  /** Returns the names of the beans that this bean uses, directly or indirectly. */
  Set<String> dependencies() {
    Set<String> found = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(called);
    open.add(name);
    while (!open.isEmpty()) {
      String next = open.pop();
      if (found.add(next)) {
        Collections.addAll(open, beans.factory.getDependenciesForBean(next));
        if (!ScopedProxyUtils.isScopedTarget(next)) {
          open.add(ScopedProxyUtils.getTargetBeanName(next));
        }
      }
    }
    return found;
  }

  private boolean hasLookedUp(String uniform) {
    return lookedUp.stream().anyMatch(prefix -> SpringNames.isUnder(uniform, prefix));
  }

  private boolean isAmong(List<StartupRead> reads) {
    return reads.stream().anyMatch(read -> read.values().equals(marker));
  }

  /**
   * Returns whether the application's bean holds an {@code Environment}, and so may have looked up
   * and cached any property.
   */
  private boolean holdsEnvironment() {
    return created.stream()
        .flatMap(one -> Fields.of(Instances.withoutProxies(one.instance).getClass()).stream())
        .anyMatch(
            field ->
                PropertyResolver.class.isAssignableFrom(field.getType())
                    && beans.code.isOwn(field.getDeclaringClass()));
  }

  /**
   * Records which stored properties of a change affect this bean, to decide whether to recreate it.
   */
  void note(Change change, List<Update> updates) {
    boolean readsAny = holdsEnvironment();
    for (Change.Effect effect : change.effects) {
      if (readsAny
          || hasLookedUp(effect.uniform())
          || isAmong(beans.updater.source().lookups.atStartup(effect.uniform()))) {
        causes.addAll(effect.causes());
      }
    }
    Set<String> used = dependencies();
    for (Update update : updates) {
      if ((update.target instanceof GroupTarget group && used.contains(group.beanName))
          || update.kept.values().stream().anyMatch(this::isAmong)) {
        inputs.add(update.target);
        update.effects.stream()
            .filter(effect -> update.read.contains(effect.uniform()))
            .forEach(effect -> causes.addAll(effect.causes()));
      }
    }
  }

  /**
   * Recreates the bean if a change affects it. Returns the new instance, or empty if none was
   * needed or its creation failed.
   */
  Optional<Object> recreateIfStale(List<ScopedBean> all, Consumer<TargetFailure> rejections) {
    SortedSet<String> names = new TreeSet<>(causes);
    causes.clear();
    Optional<Created> old = created;
    if (old.isEmpty()) {
      return Optional.empty();
    }
    Values values = beans.updater.source().current();
    Optional<Object> next = Optional.empty();
    if (outdated.getAndSet(false)
        || names.stream().anyMatch(one -> destroyed || old.get().values.differsIn(one, values))) {
      try {
        next = Optional.of(recreate());
        copies.compare(names, old.get().instance, next.get());
        for (ScopedBean other : all) {
          if (all.indexOf(other) > all.indexOf(this) && other.dependencies().contains(name)) {
            other.causes.addAll(names);
            other.outdated.set(true);
          }
        }
      } catch (RuntimeException failure) {
        Refresh.Step step =
            new Refresh.Step(
                title(),
                uniform ->
                    hasLookedUp(uniform) || inputs.stream().anyMatch(one -> one.reads(uniform)));
        rejections.accept(new TargetFailure(step, names, TargetFailure.reasonFor(failure)));
      }
    }
    copies.report(names);
    return next;
  }

  /**
   * Replaces the instance. One with a destruction callback is destroyed first, because it may hold
   * something that the next needs, such as a port.
   */
  private Object recreate() {
    if (destruction.isPresent() || destroyed) {
      destroyed = true;
      cache.destroyExclusively(name);
    } else {
      replacement.set(create(factory));
      cache.remove(name);
    }
    Object instance = cache.get(name, factory);
    destroyed = false;
    return instance;
  }

  private String title() {
    RootBeanDefinition definition = beans.definition(name).orElseThrow();
    Method method = definition.getResolvedFactoryMethod();
    return method == null
        ? ClassUtils.getUserClass(created.orElseThrow().instance).getSimpleName()
        : ValueTarget.titleOf(method);
  }
}
