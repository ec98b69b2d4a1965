package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import io.smallrye.config.ConfigMappingClassMapper;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Accesses the mapping instances of a SmallRye Config, by class and prefix. SmallRye's public
 * method for recreating one publishes it before validation, and drops those of other prefixes, so
 * this class builds and publishes an instance in separate calls.
 */
public record SmallRyeMappings(SmallRyeConfig config, Method build, Method all) {
  /**
   * Creates the object that reads and rebuilds the config mappings of this Config; empty if this
   * SmallRye release lacks the non-public methods that it needs.
   */
  public static Optional<SmallRyeMappings> of(SmallRyeConfig config) {
    return PrivateParts.find(
        Frameworks.SMALLRYE,
        "changes of config mappings are rejected until a restart",
        () ->
            new SmallRyeMappings(
                config,
                PrivateParts.method(
                    SmallRyeConfig.class, "buildMappings", SmallRyeConfigBuilder.class),
                getter()));
  }

  private static Method getter() throws NoSuchMethodException {
    return PrivateParts.method(SmallRyeConfig.class, "getMappings");
  }

  /** Returns the mappings of a Config, by class and prefix. */
  public static Map<?, ?> registeredIn(SmallRyeConfig config) throws ReflectiveOperationException {
    return (Map<?, ?>) getter().invoke(config);
  }

  /**
   * Returns whether the Config already has a mapping instance of this type for the prefix. If so,
   * the mapping's default values are registered too.
   */
  public boolean has(Class<?> type, String prefix) {
    return call(all).values().stream()
        .anyMatch(byPrefix -> type.isInstance(unwrapped(byPrefix.getOrDefault(prefix, null))));
  }

  /** Returns the Config's own modifiable map of its mapping instances, by class and prefix. */
  public Map<Class<?>, Map<String, Object>> registry() {
    return call(all);
  }

  /** Calls the action with the class and prefix of each mapping instance of the Config. */
  public void forEach(BiConsumer<Class<?>, String> action) {
    call(all)
        .forEach(
            (type, byPrefix) ->
                byPrefix.forEach(
                    (prefix, held) -> {
                      Object made = unwrapped(held);
                      // Report the instance's own class if it is not of the registered type.
                      // SmallRye registers a @ConfigProperties class under an interface that it
                      // generates.
                      action.accept(type.isInstance(made) ? type : made.getClass(), prefix);
                    }));
  }

  /** A new mapping instance, and the action that makes the Config serve it. */
  public record Made(Object value, Runnable publication) {}

  /**
   * Builds a mapping instance from the current properties. Unknown properties are ignored, because
   * they may belong to a mapping with a longer prefix.
   */
  @SuppressWarnings("removal") // Only the deprecated withMapping is in all SmallRye releases.
  public Made make(Class<?> type, String prefix) {
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withMapping(type, prefix)
            .withMappingIgnore(prefix.isEmpty() ? "**" : prefix + ".**");
    if (!has(type, prefix)) {
      addDefaults(builder);
    }
    Map<Class<?>, Map<String, Object>> built = call(build, builder);
    return new Made(
        unwrapped(built.values().iterator().next().get(prefix)),
        () ->
            built.forEach(
                (one, byPrefix) -> call(all).merge(one, byPrefix, SmallRyeMappings::joined)));
  }

  static void probe() {
    PrivateParts.find(
        Frameworks.SMALLRYE,
        "a Live of a config mapping needs that mapping to be injected directly too",
        () ->
            named(
                SmallRyeConfig.class.getDeclaredMethod("getDefaultValues").getReturnType(),
                "addDefaults"));
  }

  /**
   * Adds a mapping's default values to the Config, which must happen before the mapping is built.
   * Uses reflection, because the types differ between SmallRye releases.
   */
  private void addDefaults(SmallRyeConfigBuilder builder) {
    try {
      Method source = SmallRyeConfig.class.getDeclaredMethod("getDefaultValues");
      Method add = named(source.getReturnType(), "addDefaults");
      Method defaults =
          add.getParameterTypes()[0] == Map.class
              ? named(SmallRyeConfigBuilder.class, "getDefaultValues")
              : named(SmallRyeConfigBuilder.class, "getDefaults");
      source.setAccessible(true);
      add.invoke(source.invoke(config), defaults.invoke(builder));
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException(
          "this release of SmallRye Config cannot register a mapping; inject it once directly",
          otherRelease);
    }
  }

  /**
   * Returns the mapping instance for an entry of SmallRye's registry. For a
   * {@code @ConfigProperties} class, SmallRye Config 3.9 stores a factory instead of the instance.
   */
  private static Object unwrapped(Object held) {
    return SmallRyeVersions.IS_VERSION_3 && held instanceof ConfigMappingClassMapper factory
        ? factory.map()
        : held;
  }

  private static Method named(Class<?> type, String name) throws NoSuchMethodException {
    Method method =
        Stream.of(type.getDeclaredMethods())
            .filter(one -> one.getName().equals(name))
            .findFirst()
            .orElseThrow(() -> new NoSuchMethodException(name));
    method.setAccessible(true);
    return method;
  }

  /** Clones the former map where possible, because its class may be that of live mappings. */
  @SuppressWarnings("unchecked") // A clone has the type of its original.
  private static Map<String, Object> joined(Map<String, Object> former, Map<String, Object> later) {
    Map<String, Object> both =
        former instanceof HashMap<String, Object> map
            ? (Map<String, Object>) map.clone()
            : new HashMap<>(former);
    both.putAll(later);
    return both;
  }

  @SuppressWarnings("unchecked") // The SmallRye methods passed here are declared with this type.
  private Map<Class<?>, Map<String, Object>> call(Method method, Object... arguments) {
    try {
      return (Map<Class<?>, Map<String, Object>>) method.invoke(config, arguments);
    } catch (InvocationTargetException ofMapping) {
      if (ofMapping.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw new IllegalStateException(ofMapping.getCause());
    } catch (IllegalAccessException closed) {
      throw new IllegalStateException(method + " cannot be called", closed);
    }
  }
}
