package io.holdfast.spring.internal.live;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;

/**
 * The objects that one {@link Target} updates. They are held weakly, because Spring never destroys
 * prototype beans. Thread-safe.
 */
final class Instances<T> {
  private final ReferenceQueue<T> collected = new ReferenceQueue<>();
  private final Set<Reference<? extends T>> references = ConcurrentHashMap.newKeySet();
  private volatile Optional<Values> createdWith = Optional.empty();

  /**
   * Registers an object to be updated when its properties change.
   *
   * @param values the stored values that it was created with
   * @param lasting whether it is long-lived, like a singleton
   */
  void add(T instance, Values values, boolean lasting) {
    if (values.isMarker()) {
      // The object belongs to a refresh-scoped bean, which is recreated instead of updated.
      return;
    }
    for (Reference<? extends T> gone = collected.poll(); gone != null; gone = collected.poll()) {
      references.remove(gone);
    }
    references.add(new WeakReference<>(instance, collected));
    if (lasting) {
      createdWith = Optional.of(values);
    }
  }

  static Object withoutProxies(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : withoutProxies(target);
  }

  List<T> all() {
    return references.stream().<T>map(Reference::get).filter(Objects::nonNull).toList();
  }

  /**
   * Returns a {@link StartupRead} with the stored values that the latest long-lived object was
   * created with. The list has that one element, or none if there is no such object.
   *
   * @param title how messages name the object
   */
  List<StartupRead> creation(String title) {
    return createdWith.map(values -> new StartupRead(title, values)).stream().toList();
  }
}
