package io.holdfast.config.core.status;

import io.holdfast.config.core.log.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Accesses non-public fields and methods of frameworks by reflection, and records those that the
 * framework's release lacks. Each missing one is logged once, and is listed in the health check's
 * data from then on. Thread-safe.
 */
public final class PrivateParts {
  private static final System.Logger LOG = Loggers.named("PrivateParts");
  private static final Set<String> MISSING = new ConcurrentSkipListSet<>();

  private PrivateParts() {}

  /**
   * Runs a reflective access to a framework's non-public member. If it fails, logs the consequence
   * and returns empty.
   *
   * @param consequence what does not work without the probed member
   */
  public static <T> Optional<T> find(String framework, String consequence, Callable<T> probe) {
    try {
      return Optional.of(probe.call());
    } catch (Exception | LinkageError missing) {
      if (MISSING.add(framework + ": " + consequence)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "this version of {0} is not fully supported: {1}. Upgrade the Holdfast library ({2})",
            framework,
            consequence,
            missing instanceof ReflectiveOperationException
                ? missing.toString()
                : missing.getClass().getName());
      }
      return Optional.empty();
    }
  }

  /**
   * Returns what does not work because a framework lacks an expected non-public field or method,
   * each prefixed with the framework's name.
   */
  public static List<String> missing() {
    return List.copyOf(MISSING);
  }

  /** Returns an accessible field of a class or one of its superclasses. */
  public static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          field.setAccessible(true);
          return field;
        }
      }
    }
    throw new NoSuchFieldException(name);
  }

  /** Returns the value of a possibly private or inherited field. */
  public static Object read(Object owner, String name) throws ReflectiveOperationException {
    return field(owner.getClass(), name).get(owner);
  }

  /** Returns an accessible method that a class declares. */
  public static Method method(Class<?> owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }
}
