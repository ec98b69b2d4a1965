package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The default collections of a properties bean. Spring's binder modifies them in place. If one is a
 * constant that all objects share, binding a new object would change the bean and lose the default.
 */
final class SharedDefaults {
  private final IdentityHashMap<Object, Object> originals = new IdentityHashMap<>();

  /** Copies the default collections of a bean that is not bound yet. */
  SharedDefaults(Object bean) {
    forEachCollection(
        bean,
        (owner, field) ->
            originals.computeIfAbsent(
                ReflectionUtils.getField(field, owner), SharedDefaults::copy));
  }

  /**
   * Prepares a new object of the bean's class for binding. If a field holds the very same
   * collection as the live bean, such as a static default list, it gets a copy of the original
   * content. Binding then cannot modify the live bean's collection.
   */
  void detach(Object fresh) {
    forEachCollection(
        fresh,
        (owner, field) -> {
          Object original = originals.get(ReflectionUtils.getField(field, owner));
          if (original != null) {
            ReflectionUtils.setField(field, owner, copy(original));
          }
        });
  }

  private static void forEachCollection(Object bean, BiConsumer<Object, Field> action) {
    visit(bean, action, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private static void visit(Object owner, BiConsumer<Object, Field> action, Set<Object> visited) {
    Class<?> type = owner.getClass();
    if (type.isRecord() || type.isEnum() || !visited.add(owner)) {
      return;
    }
    for (Field field : Fields.of(type)) {
      Object value = ReflectionUtils.getField(field, owner);
      if (isCopyable(value)) {
        if (Binders.accessor(type, SpringNames.letters(field.getName())).isPresent()) {
          action.accept(owner, field);
        }
      } else if (value != null
          && value.getClass().isMemberClass()
          && value.getClass().isNestmateOf(field.getDeclaringClass())) {
        visit(value, action, visited);
      }
    }
  }

  private static boolean isCopyable(Object value) {
    return (value instanceof Collection<?> || value instanceof Map<?, ?>)
        && ClassUtils.hasMethod(value.getClass(), "clone")
        && ClassUtils.getMethod(value.getClass(), "clone").trySetAccessible();
  }

  private static Object copy(Object collection) {
    Method clone = ClassUtils.getMethod(collection.getClass(), "clone");
    ReflectionUtils.makeAccessible(clone);
    return ReflectionUtils.invokeMethod(clone, collection);
  }
}
