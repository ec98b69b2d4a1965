package io.holdfast.config;

import io.smallrye.config.SmallRyeConfig;
import java.lang.invoke.VarHandle;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** SmallRye Config caches the names of all properties, and finds lists and maps by them. */
final class RememberedNames {
  private static final System.Logger LOG = System.getLogger(RememberedNames.class.getName());

  private RememberedNames() {}

  /** Makes a SmallRye Config ask all sources for their names again; others cache none. */
  static void renew(Config config) {
    if (RuntimeKind.hasSmallRye() && config instanceof SmallRyeConfig caching) {
      try {
        if (!replaceCache(caching)) {
          caching.getLatestPropertyNames();
        }
      } catch (NoSuchMethodError olderRelease) {
        // As in Open Liberty: it remembers no names, and asks the sources each time.
        LOG.log(System.Logger.Level.DEBUG, "no cached property names to refresh");
      } catch (ReflectiveOperationException | RuntimeException failure) {
        LOG.log(
            System.Logger.Level.WARNING,
            "lists and maps may be out of date: the property names cannot be listed",
            failure);
      }
    }
  }

  /**
   * Up to SmallRye Config 3.13 (Quarkus 3.27), a renewal never forgets a list element, and clears a
   * set that other threads are reading. There the cache is replaced by a new one.
   *
   * @return false for a release without such a cache
   */
  private static boolean replaceCache(Config config) throws ReflectiveOperationException {
    Optional<Field> sourcesField = field(SmallRyeConfig.class, "configSources");
    Optional<Field> cacheField = sourcesField.flatMap(one -> field(one.getType(), "propertyNames"));
    if (cacheField
        .flatMap(cache -> field(cache.getType(), "names"))
        .filter(names -> names.getType() == Set.class)
        .isEmpty()) {
      return false;
    }
    Object sources = open(sourcesField.orElseThrow()).get(config);
    Object fresh = emptyCopy(open(cacheField.orElseThrow()).get(sources));
    open(fresh.getClass().getDeclaredMethod("latest")).invoke(fresh);
    // Other threads read the field without a lock, and must find the cache filled.
    VarHandle.storeStoreFence();
    cacheField.orElseThrow().set(sources, fresh);
    return true;
  }

  /** Calls the constructor again, with the arguments that the cache has kept in its fields. */
  private static Object emptyCopy(Object cache) throws ReflectiveOperationException {
    Constructor<?> constructor = open(cache.getClass().getDeclaredConstructors()[0]);
    List<Object> arguments = new ArrayList<>();
    for (Class<?> parameter : constructor.getParameterTypes()) {
      Field kept =
          Stream.of(cache.getClass().getDeclaredFields())
              .filter(field -> field.getType() == parameter)
              .filter(field -> !Set.of("names", "secretNames").contains(field.getName()))
              .findFirst()
              .orElseThrow(() -> new NoSuchFieldException(parameter.getName()));
      arguments.add(open(kept).get(cache));
    }
    return constructor.newInstance(arguments.toArray());
  }

  private static Optional<Field> field(Class<?> type, String name) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> field.getName().equals(name))
        .findFirst();
  }

  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }
}
