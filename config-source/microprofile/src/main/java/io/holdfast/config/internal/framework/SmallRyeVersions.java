package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import io.smallrye.config.ConfigMappingClassMapper;
import io.smallrye.config.ConfigMappingInterface;
import io.smallrye.config.ConfigMappingLoader;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValidator;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.ExpressionConfigSourceInterceptor;
import io.smallrye.config.Expressions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The calls that differ between SmallRye Config 3 and 4. The library is compiled against version 3,
 * and calls version 4 by reflection. Loaded only where SmallRye is present.
 */
public final class SmallRyeVersions {
  static final boolean IS_VERSION_3 = hasClassMapper();

  private SmallRyeVersions() {}

  private static boolean hasClassMapper() {
    try {
      return ConfigMappingClassMapper.class.isInterface();
    } catch (NoClassDefFoundError version4) {
      return false;
    }
  }

  /** Returns SmallRye's description of a {@code @ConfigMapping} interface. */
  public static ConfigMappingInterface describe(Class<?> mapping) {
    try {
      return ConfigMappingInterface.getConfigurationInterface(mapping);
    } catch (NoSuchMethodError version4) {
      return (ConfigMappingInterface) generatedClassOf(mapping);
    }
  }

  /**
   * Returns whether a map in a config mapping has {@code @WithKeys}, which names a class that
   * supplies the map's keys.
   */
  public static boolean hasKeysProvider(ConfigMappingInterface.MapProperty map) {
    try {
      return map.hasKeyProvider();
    } catch (NoSuchMethodError version4) {
      return (Boolean) call(ConfigMappingInterface.MapProperty.class, map, "hasKeysProvider");
    }
  }

  /** Validates a mapping, or an instance of a {@code @ConfigProperties} class. */
  public static void validate(
      ConfigValidator validator, Class<?> type, String prefix, Object mapping) {
    try {
      validator.validateMapping(type, prefix, mapping);
    } catch (NoSuchMethodError version4) {
      call(ConfigValidator.class, validator, "validateMapping", generatedClassOf(type), mapping);
    }
  }

  /**
   * Returns whether expression expansion follows the rules of SmallRye Config 4. That version
   * leaves a value without a reference unchanged, and treats every backslash in other values as an
   * escape.
   */
  public static boolean hasBackslashEscapes() {
    if (!Expressions.isEnabled()) {
      // Normally the escape rules are detected by expanding a sample value, as below. That does not
      // work while this thread has disabled expression expansion, so go by the SmallRye version.
      return !IS_VERSION_3;
    }
    return PrivateParts.find(
            Frameworks.SMALLRYE,
            "a literal value that contains $ may be changed",
            () ->
                new ExpressionConfigSourceInterceptor()
                    .getValue(new OneValue("\\\\ \\${a}"), "probe")
                    .getValue()
                    .equals("\\ ${a}"))
        .orElse(false);
  }

  /**
   * A stub interceptor chain that returns the same value for every property name. It is used to
   * test how SmallRye expands that value.
   */
  private record OneValue(String value) implements ConfigSourceInterceptorContext {
    @Override
    public ConfigValue proceed(String name) {
      return ConfigValue.builder().withName(name).withValue(value).build();
    }

    @Override
    public ConfigValue restart(String name) {
      return proceed(name);
    }

    @Override
    public Iterator<String> iterateNames() {
      return Collections.emptyIterator();
    }
  }

  /**
   * Returns the metadata object that SmallRye Config 4 has for a config mapping type. SmallRye
   * returns a set that also has the metadata of nested interfaces and supertypes, so this method
   * picks the one for the type itself.
   */
  private static Object generatedClassOf(Class<?> type) {
    Set<?> all = (Set<?>) call(ConfigMappingLoader.class, null, "getGeneratedConfigClasses", type);
    return all.stream()
        .filter(one -> type.equals(call(one.getClass(), one, "getParent")))
        .findAny()
        .orElseThrow(() -> new IllegalStateException(type + " is not a config mapping"));
  }

  /** Calls a public method by reflection, and rethrows its unchecked exceptions unwrapped. */
  private static Object call(Class<?> owner, Object target, String name, Object... arguments) {
    try {
      Method method =
          Stream.of(owner.getMethods())
              .filter(one -> one.getName().equals(name))
              .filter(one -> one.getParameterCount() == arguments.length)
              .findAny()
              .orElseThrow(() -> new NoSuchMethodException(name));
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failure) {
      if (failure.getCause() instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      if (failure.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(failure);
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException(
          "unsupported version of SmallRye Config; upgrade the Holdfast library", otherRelease);
    }
  }
}
