package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import jakarta.decorator.Decorator;
import jakarta.interceptor.Interceptor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds the interceptors and decorators of a bean on Quarkus. They cannot be intercepted
 * themselves, so their instances are taken from the subclass that Quarkus generates for the bean.
 */
public final class ArcInstances {
  private static final String INTERNALS = "io.quarkus.arc.impl.Intercept";

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.of(type.getDeclaredFields())
              .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
              .toList();
        }
      };

  private ArcInstances() {}

  /**
   * Logs a warning if this Quarkus release lacks the private fields through which interceptor
   * instances are found.
   */
  static void probe(ClassLoader quarkus) {
    PrivateParts.find(
        "Quarkus",
        "the configuration fields of interceptors are not updated",
        () -> {
          PrivateParts.field(
              Class.forName(INTERNALS + "edMethodMetadata", false, quarkus), "chain");
          return PrivateParts.field(
              Class.forName(INTERNALS + "orInvocation", false, quarkus), "interceptorInstance");
        });
  }

  /**
   * Calls the action for the bean and each of its interceptors and decorators, with its declared
   * class.
   */
  public static void forEach(Object bean, BiConsumer<Object, Class<?>> action) {
    action.accept(bean, declaredClass(bean));
    if (bean.getClass().isSynthetic()) {
      searchFields(bean, action);
    }
  }

  public static boolean isInterceptorOrDecorator(Class<?> type) {
    return type.isAnnotationPresent(Interceptor.class) || type.isAnnotationPresent(Decorator.class);
  }

  /**
   * Returns an instance's class, or its superclass if it is generated, as for intercepted beans and
   * abstract decorators.
   */
  public static Class<?> declaredClass(Object instance) {
    Class<?> type = instance.getClass();
    Class<?> parent = type.getSuperclass();
    boolean generated =
        type.isSynthetic()
            || (parent != null
                && parent.isAnnotationPresent(Decorator.class)
                && !type.isAnnotationPresent(Decorator.class));
    return generated ? parent : type;
  }

  private static void searchFields(Object holder, BiConsumer<Object, Class<?>> action) {
    for (Field field : FIELDS.get(holder.getClass())) {
      try {
        search(field.get(holder), action);
      } catch (IllegalAccessException closed) {
        throw new IllegalStateException(field + " cannot be read", closed);
      }
    }
  }

  private static void search(Object value, BiConsumer<Object, Class<?>> action) {
    if (value == null) {
      return;
    }
    if (value instanceof List<?> chain) {
      chain.forEach(element -> search(element, action));
    } else if (value.getClass().getName().startsWith(INTERNALS)) {
      searchFields(value, action);
    } else if (isInterceptorOrDecorator(declaredClass(value))) {
      action.accept(value, declaredClass(value));
    }
  }
}
