package io.holdfast.config.internal.schema;

import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.formats.keys.ProfileNames;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Finds out whether a Config passes values on as the store expects. SmallRye has no API that lists
 * its interceptors, and Open Liberty hides its classes, so they are recognized by name.
 */
final class Interceptors {
  /** Their interceptors concern only the runtime's own settings. */
  private static final Pattern PLATFORM =
      Pattern.compile("io\\.(smallrye|quarkus(?!\\.(sample|workshop)))\\..*");

  private static final String SMALLRYE = "io.smallrye.config";
  private static final String HELIDON_FILTER = "io.helidon.config.mp.spi.MpConfigFilter";
  private static final String NO_EXPRESSIONS = "property expressions are disabled";

  private Interceptors() {}

  /** Why a value may reach the application changed, or under another name; empty if it cannot. */
  static Optional<String> deviation(Config config) {
    return switch (Implementation.of(config)) {
      case SMALLRYE -> ofSmallRye(config);
      case HELIDON ->
          ofHelidon(config).or(() -> ifDisabled(config, Config.PROPERTY_EXPRESSIONS_ENABLED));
      case PAYARA -> ifDisabled(config, Config.PROPERTY_EXPRESSIONS_ENABLED);
      case OTHER -> Optional.empty();
    };
  }

  private static Optional<String> ifDisabled(Config config, String setting) {
    return RawValues.unnoticed(() -> config.getOptionalValue(setting, Boolean.class))
        .filter(enabled -> !enabled)
        .map(disabled -> NO_EXPRESSIONS);
  }

  /** Helidon's own filter decrypts a syntax that the store does not check. */
  private static Optional<String> ofHelidon(Config config) {
    if (config.getConverter(String.class).filter(Implementation.HELIDON::provides).isEmpty()) {
      return Optional.of("the application has a converter for String");
    }
    try {
      return ServiceLoader.load(
              Class.forName(HELIDON_FILTER, false, config.getClass().getClassLoader()))
          .stream()
          .map(filter -> filter.type().getName())
          .filter(name -> !name.startsWith("io.helidon.config.encryption."))
          .findFirst()
          .map(name -> "the application has the config filter " + name)
          .or(() -> ifDisabled(config, "helidon.config.value-resolving.enabled"));
    } catch (ClassNotFoundException otherRelease) {
      return Optional.of("this release of Helidon does not show its config filters");
    }
  }

  private static boolean isA(Object object, String simpleName) {
    return Stream.<Class<?>>iterate(object.getClass(), type -> type != null, Class::getSuperclass)
        .anyMatch(type -> type.getName().equals(SMALLRYE + "." + simpleName));
  }

  private static Optional<String> ofSmallRye(Config config) {
    try {
      boolean expands = false;
      for (Object interceptor : chain(config)) {
        if (!isStandard(interceptor)) {
          // The name of a lambda's class differs between JVMs.
          String name = interceptor.getClass().getName().replaceFirst("\\$\\$Lambda.*", "");
          return Optional.of("the application has the config interceptor " + name);
        }
        expands |=
            isA(interceptor, "ExpressionConfigSourceInterceptor")
                && field(interceptor, "enabled").equals(true);
      }
      return expands ? Optional.empty() : Optional.of(NO_EXPRESSIONS);
    } catch (ReflectiveOperationException | InaccessibleObjectException otherRelease) {
      return Optional.of("this release of SmallRye Config does not show its interceptors");
    }
  }

  /** The functions that give the other name of a property, for relocations and fallbacks. */
  @SuppressWarnings("unchecked") // The field is declared so.
  static List<Function<String, String>> renamings(Config config)
      throws ReflectiveOperationException {
    List<Function<String, String>> renamings = new ArrayList<>();
    for (Object interceptor : chain(config)) {
      if (isA(interceptor, "AbstractMappingConfigSourceInterceptor")) {
        renamings.add((Function<String, String>) field(interceptor, "mapping"));
      }
    }
    return renamings;
  }

  private static List<Object> chain(Config config) throws ReflectiveOperationException {
    List<Object> chain = new ArrayList<>();
    Class<?> context =
        Class.forName(
            SMALLRYE + ".ConfigSourceInterceptorContext",
            false,
            config.getClass().getClassLoader());
    Object sources = field(config, "configSources");
    for (Object link = field(sources, "interceptorChain");
        context.isInstance(link);
        link = field(link, "next")) {
      chain.add(field(link, "interceptor"));
    }
    return chain;
  }

  private static boolean isStandard(Object interceptor) throws ReflectiveOperationException {
    if (!isA(interceptor, "AbstractMappingConfigSourceInterceptor")
        || !interceptor.getClass().getPackageName().equals(SMALLRYE)) {
      return interceptor.getClass().getName().equals("io.holdfast.config.internal.StoreInterceptor")
          || isOfPlatform(interceptor);
    }
    // Anybody can create SmallRye's interceptors for relocation, with a function or a map.
    Object function = field(interceptor, "mapping");
    for (Field captured : function.getClass().getDeclaredFields()) {
      if (captured.getType() == Map.class
          && function.getClass().getPackageName().equals(SMALLRYE)) {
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
