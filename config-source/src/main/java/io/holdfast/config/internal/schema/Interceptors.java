package io.holdfast.config.internal.schema;

import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreInterceptor;
import io.holdfast.formats.keys.ProfileNames;
import io.smallrye.config.AbstractMappingConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ExpressionConfigSourceInterceptor;
import io.smallrye.config.SmallRyeConfig;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/**
 * Finds out whether a SmallRye Config passes values on as the store expects. SmallRye has no API
 * that lists its interceptors. Loaded only where SmallRye is present.
 */
final class Interceptors {
  /** Their interceptors concern only the runtime's own settings. */
  private static final Pattern PLATFORM =
      Pattern.compile("io\\.(smallrye|quarkus(?!\\.(sample|workshop)))\\..*");

  private Interceptors() {}

  /** Why a value may reach the application changed, or under another name; empty if it cannot. */
  static Optional<String> deviation(Config config) {
    try {
      boolean expands = false;
      for (ConfigSourceInterceptor interceptor : chain(config)) {
        if (!isStandard(interceptor)) {
          // The name of a lambda's class differs between JVMs.
          String name = interceptor.getClass().getName().replaceFirst("\\$\\$Lambda.*", "");
          return Optional.of("the application has the config interceptor " + name);
        }
        expands |=
            interceptor instanceof ExpressionConfigSourceInterceptor
                && field(interceptor, "enabled").equals(true);
      }
      return expands ? Optional.empty() : Optional.of("property expressions are disabled");
    } catch (ReflectiveOperationException | InaccessibleObjectException otherRelease) {
      return Optional.of("this release of SmallRye Config does not show its interceptors");
    }
  }

  /** The functions that give the other name of a property, for relocations and fallbacks. */
  @SuppressWarnings("unchecked") // The field is declared so.
  static List<Function<String, String>> renamings(Config config)
      throws ReflectiveOperationException {
    List<Function<String, String>> renamings = new ArrayList<>();
    for (ConfigSourceInterceptor interceptor : chain(config)) {
      if (interceptor instanceof AbstractMappingConfigSourceInterceptor) {
        renamings.add((Function<String, String>) field(interceptor, "mapping"));
      }
    }
    return renamings;
  }

  private static List<ConfigSourceInterceptor> chain(Config config)
      throws ReflectiveOperationException {
    List<ConfigSourceInterceptor> chain = new ArrayList<>();
    Object sources = field(config.unwrap(SmallRyeConfig.class), "configSources");
    for (Object link = field(sources, "interceptorChain");
        link instanceof ConfigSourceInterceptorContext;
        link = field(link, "next")) {
      chain.add((ConfigSourceInterceptor) field(link, "interceptor"));
    }
    return chain;
  }

  private static boolean isStandard(ConfigSourceInterceptor interceptor)
      throws ReflectiveOperationException {
    if (!(interceptor instanceof AbstractMappingConfigSourceInterceptor)
        || !interceptor.getClass().getPackage().equals(SmallRyeConfig.class.getPackage())) {
      return interceptor instanceof StoreInterceptor || isOfPlatform(interceptor);
    }
    // Anybody can create SmallRye's interceptors for relocation, with a function or a map.
    Object function = field(interceptor, "mapping");
    for (Field captured : function.getClass().getDeclaredFields()) {
      if (captured.getType() == Map.class
          && function.getClass().getPackage().equals(SmallRyeConfig.class.getPackage())) {
        return ((Map<?, ?>) field(function, captured.getName()))
            .keySet().stream()
                .map(Object::toString)
                .allMatch(name -> ProfileNames.isMarked(name) || RuntimeSettings.isOne(name));
      }
    }
    return isOfPlatform(function);
  }

  private static boolean isOfPlatform(Object object) {
    return PLATFORM.matcher(object.getClass().getName()).matches();
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          field.setAccessible(true);
          return field.get(owner);
        }
      }
    }
    throw new NoSuchFieldException(name);
  }
}
