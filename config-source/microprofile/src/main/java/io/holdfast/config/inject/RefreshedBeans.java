package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.internal.Dependents;
import io.holdfast.config.internal.ModuleContexts;
import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Bean;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The instances of beans that are {@code @RefreshScoped}, and how they are replaced. Thread-safe.
 */
final class RefreshedBeans {
  private static final System.Logger LOG = System.getLogger(RefreshedBeans.class.getName());

  /**
   * While this thread creates a refresh-scoped bean, collects the other refresh-scoped beans that
   * the creation uses.
   */
  private static final ThreadLocal<Set<Contextual<?>>> USING = new ThreadLocal<>();

  /**
   * A reference-counted instance of a refresh-scoped bean. It is destroyed once a new instance has
   * replaced it and the last request that uses it has ended.
   */
  static final class Held<T> {
    private final Contextual<T> bean;
    private final CreationalContext<T> context;
    private final T instance;

    /**
     * The reference count: one for the scope itself, and one for each request that uses the
     * instance.
     */
    private int users = 1;

    private Held(Contextual<T> bean, CreationalContext<T> context) {
      this.bean = bean;
      this.context = context;
      this.instance = bean.create(context);
    }

    T instance() {
      return instance;
    }

    synchronized boolean use() {
      if (users == 0) {
        return false;
      }
      users++;
      return true;
    }

    void release() {
      synchronized (this) {
        users--;
        if (users > 0) {
          return;
        }
      }
      try {
        bean.destroy(instance, context);
      } catch (RuntimeException ofBean) {
        LOG.log(
            System.Logger.Level.WARNING, "cannot destroy the previous instance of " + bean, ofBean);
      }
    }
  }

  private final Map<Contextual<?>, Held<?>> present = new ConcurrentHashMap<>();

  /**
   * One lock per bean, because creating a bean may need another one that a different thread is
   * creating.
   */
  private final Map<Contextual<?>, Object> locks = new ConcurrentHashMap<>();

  private volatile Optional<RequestInstances> requests = Optional.empty();

  /** The properties that each bean depends on. Guarded by its own monitor. */
  private final Dependents<Contextual<?>> dependents = new Dependents<>();

  /**
   * The configuration that each bean may depend on without calling the Config, such as an injected
   * mapping, or a field of the class that declares the bean's producer.
   */
  private final Map<Contextual<?>, Set<ValuePoint>> inputs = new ConcurrentHashMap<>();

  /** For each bean, the other refresh-scoped beans that it used while it was created. */
  private final Map<Contextual<?>, Set<Contextual<?>>> used = new ConcurrentHashMap<>();

  /** The replaced instances that are still kept alive until {@code destroyedAfter} has passed. */
  private final Set<Held<?>> replaced = ConcurrentHashMap.newKeySet();

  private final Function<Bean<?>, Set<ValuePoint>> inputsOf;
  private final Duration destroyedAfter;
  private final ModuleContexts modules;

  /**
   * Creates the storage for {@code RefreshScoped} beans, without any instance.
   *
   * @param inputsOf returns the injected configuration values that a bean may depend on, and
   *     registers them to be read again when the configuration changes
   * @param destroyedAfter the minimum time for which a replaced instance is kept
   */
  RefreshedBeans(
      Function<Bean<?>, Set<ValuePoint>> inputsOf,
      Duration destroyedAfter,
      ModuleContexts modules) {
    this.modules = modules;
    this.inputsOf = inputsOf;
    this.destroyedAfter = destroyedAfter;
  }

  /**
   * Enables per-request tracking: from now on, a request keeps using the same instance of a bean
   * even if a configuration change replaces it.
   */
  void keepFor(RequestInstances ofEachRequest) {
    requests = Optional.of(ofEachRequest);
  }

  /** Returns the instance that the current thread must use, creating it if necessary. */
  <T> T instance(Contextual<T> bean, CreationalContext<T> context) {
    Optional.ofNullable(USING.get()).ifPresent(beans -> beans.add(bean));
    if (requests.isPresent()) {
      try {
        return requests.get().keep(bean, () -> get(bean, context)).instance();
      } catch (ContextNotActiveException outsideOfRequests) {
        return get(bean, context).instance();
      }
    }
    return get(bean, context).instance();
  }

  /** Returns the instance that the current thread must use, or null if none has been created. */
  <T> Held<T> existingForThread(Contextual<T> bean) {
    Optional.ofNullable(USING.get()).ifPresent(beans -> beans.add(bean));
    if (requests.isPresent()) {
      try {
        return requests.get().keep(bean, () -> existing(bean));
      } catch (ContextNotActiveException outsideOfRequests) {
        return existing(bean);
      }
    }
    return existing(bean);
  }

  /** Returns the bean's current instance, creating it if there is none. */
  <T> Held<T> get(Contextual<T> bean, CreationalContext<T> context) {
    Held<T> held = existing(bean);
    if (held != null) {
      return held;
    }
    synchronized (lockOf(bean)) {
      held = existing(bean);
      if (held == null) {
        held = make(bean, context);
        present.put(bean, held);
      }
      return held;
    }
  }

  /** Returns the bean's current instance, or null. */
  @SuppressWarnings("unchecked") // The cast is safe: each bean maps to an instance of its own type.
  <T> Held<T> existing(Contextual<T> bean) {
    return (Held<T>) present.get(bean);
  }

  private Object lockOf(Contextual<?> bean) {
    return locks.computeIfAbsent(bean, key -> new Object());
  }

  private <T> Held<T> make(Contextual<T> bean, CreationalContext<T> context) {
    if (bean instanceof Bean<?> ofClass) {
      inputs.computeIfAbsent(bean, key -> inputsOf.apply(ofClass));
    }
    PropertyLookups<Attempt<T>> made = PropertyLookups.during(() -> attempt(bean, context));
    Optional<RuntimeException> failure = made.result().failure();
    Set<String> madeFrom = new HashSet<>(made.names());
    synchronized (dependents) {
      if (failure.isPresent()) {
        // Creating the bean has failed. Keep its earlier property dependencies too, because the fix
        // may be a change to a property that the failed creation never read.
        madeFrom.addAll(dependents.madeFrom(bean));
      }
      dependents.put(bean, madeFrom);
    }
    return made.result().held().orElseThrow(failure::orElseThrow);
  }

  private record Attempt<T>(Optional<Held<T>> held, Optional<RuntimeException> failure) {}

  private <T> Attempt<T> attempt(Contextual<T> bean, CreationalContext<T> context) {
    Set<Contextual<?>> outer = USING.get();
    USING.set(used.computeIfAbsent(bean, key -> ConcurrentHashMap.newKeySet()));
    try {
      return new Attempt<>(Optional.of(new Held<>(bean, context)), Optional.empty());
    } catch (RuntimeException ofBean) {
      return new Attempt<>(Optional.empty(), Optional.of(ofBean));
    } finally {
      USING.set(outer);
    }
  }

  /**
   * Adds dependencies to a bean: configuration values that it reads from other beans while it is
   * created.
   */
  void addInputs(Bean<?> bean, Set<ValuePoint> values) {
    Optional.ofNullable(inputs.get(bean)).ifPresent(known -> known.addAll(values));
  }

  /**
   * Recreates, one at a time, the refresh-scoped beans that a configuration change affects.
   *
   * @param changed the names of the changed properties
   * @param renewed the injected values, such as config mappings, that the change has replaced
   * @param upToDate selects the beans to skip, because their instance already has the new values
   * @return the beans that keep their old instance, each with the exception from creating a new one
   */
  Map<Contextual<?>, Throwable> refresh(
      Set<String> changed,
      Set<ValuePoint> renewed,
      Function<Contextual<?>, CreationalContext<?>> contexts,
      Predicate<Contextual<?>> upToDate) {
    Set<Contextual<?>> concerned;
    synchronized (dependents) {
      concerned = dependents.concernedBy(changed);
    }
    inputs.forEach(
        (bean, taken) -> {
          if (!Collections.disjoint(taken, renewed)) {
            concerned.add(bean);
          }
        });
    concerned.removeIf(upToDate);
    Map<Contextual<?>, Throwable> failures = new HashMap<>();
    Set<Contextual<?>> visited = new HashSet<>();
    for (Contextual<?> bean : List.copyOf(used.keySet())) {
      inOrder(
          bean,
          concerned,
          visited,
          one -> replace(one, contexts).ifPresent(failure -> failures.put(one, failure)));
    }
    return failures;
  }

  /**
   * Returns the names of the properties that a refresh-scoped bean depends on, directly or through
   * the other refresh-scoped beans that it used while it was created.
   *
   * @param ofValue returns the names of the properties that an injected value depends on
   */
  Set<String> madeFrom(Contextual<?> bean, Function<ValuePoint, Set<String>> ofValue) {
    Set<Contextual<?>> all = new HashSet<>();
    inOrder(bean, new HashSet<>(), all, none -> {});
    Set<String> names = new HashSet<>();
    for (Contextual<?> one : all) {
      synchronized (dependents) {
        names.addAll(dependents.madeFrom(one));
      }
      inputs.getOrDefault(one, Set.of()).forEach(point -> names.addAll(ofValue.apply(point)));
    }
    return names;
  }

  /**
   * Replaces a bean if a configuration change affects it, or affects a bean that it used while it
   * was created. Those beans are visited first, so that its new instance sees their new instances.
   */
  private void inOrder(
      Contextual<?> bean,
      Set<Contextual<?>> concerned,
      Set<Contextual<?>> visited,
      Consumer<Contextual<?>> replacement) {
    if (visited.add(bean)) {
      Set<Contextual<?>> others = used.getOrDefault(bean, Set.of());
      others.forEach(other -> inOrder(other, concerned, visited, replacement));
      if (concerned.contains(bean) || !Collections.disjoint(others, concerned)) {
        concerned.add(bean);
        replacement.accept(bean);
      }
    }
  }

  private <T> Optional<Throwable> replace(
      Contextual<T> bean, Function<Contextual<?>, CreationalContext<?>> contexts) {
    @SuppressWarnings("unchecked") // The cast is safe: the container creates the context for this
    // bean.
    CreationalContext<T> context = (CreationalContext<T>) contexts.apply(bean);
    Held<T> former;
    Optional<Throwable> failure = Optional.empty();
    synchronized (lockOf(bean)) {
      former = existing(bean);
      if (former == null) {
        // The bean was destroyed by the application or never created; it is created on its next
        // use.
        return failure;
      }
      try {
        modules.run(classOf(bean), () -> present.put(bean, make(bean, context)));
      } catch (RuntimeException | LinkageError | AssertionError ofBean) {
        context.release();
        failure = Optional.of(ofBean);
      }
    }

    if (failure.isEmpty()) {
      replaced.add(former);
      CompletableFuture.delayedExecutor(destroyedAfter.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> letGo(former));
    }
    return failure;
  }

  private void letGo(Held<?> former) {
    if (replaced.remove(former)) {
      modules.run(classOf(former.bean), former::release);
    }
  }

  private static Class<?> classOf(Contextual<?> bean) {
    return bean instanceof Bean<?> ofClass ? ofClass.getBeanClass() : bean.getClass();
  }

  static String title(Contextual<?> bean) {
    return bean instanceof Bean<?> ofClass
        ? ofClass.getBeanClass().getSimpleName()
        : bean.toString();
  }

  /** Removes a bean's instance from the scope, and destroys it once no request uses it. */
  void destroy(Contextual<?> bean) {
    Held<?> held = present.remove(bean);
    if (held != null) {
      held.release();
    }
  }

  void destroyAll() {
    replaced.forEach(this::letGo);
    present.keySet().forEach(this::destroy);
  }
}
