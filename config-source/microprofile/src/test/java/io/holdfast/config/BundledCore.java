package io.holdfast.config;

import java.lang.reflect.Method;
import java.util.stream.Stream;

/**
 * Reaches the library's own copy of the core. The tests with a real store run against the packaged
 * jar, where it is relocated, so they cannot name its types.
 */
final class BundledCore {
  private BundledCore() {}

  /** The class with this name below the core's package. */
  static Class<?> type(String name) {
    try {
      return Class.forName(MicroProfileStore.class.getSuperclass().getPackageName() + "." + name);
    } catch (ClassNotFoundException missing) {
      throw new LinkageError("the core has no " + name, missing);
    }
  }

  /** Calls the method of this name that {@code type} declares; a static one has no target. */
  static Object call(Class<?> type, String name, Object target, Object... arguments) {
    Method method =
        Stream.of(type.getDeclaredMethods())
            .filter(one -> one.getName().equals(name))
            .findAny()
            .orElseThrow();
    method.setAccessible(true);
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException failed) {
      throw new LinkageError("cannot call " + method, failed);
    }
  }
}
