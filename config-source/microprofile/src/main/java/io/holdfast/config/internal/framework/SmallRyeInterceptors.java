package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.formats.keys.ProfileNames;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Lists the interceptors of a SmallRye Config. It refers to classes by name, because Open Liberty
 * hides them.
 */
public final class SmallRyeInterceptors {
  /**
   * Matches the packages of SmallRye and Quarkus, whose interceptors affect only the runtime's own
   * settings.
   */
  private static final Pattern PLATFORM =
      Pattern.compile("io\\.(smallrye|quarkus(?!\\.(sample|workshop)))\\..*");

  private static final String SMALLRYE = "io.smallrye.config";

  private SmallRyeInterceptors() {}

  /**
   * The interceptors of a Config.
   *
   * @param custom the class names of those that the application or a third-party library has added
   * @param expands whether one of them expands property expressions
   */
  public record Chain(List<String> custom, boolean expands) {}

  /** Returns the interceptors of a Config; empty if this release does not expose them. */
  public static Optional<Chain> of(Config config) {
    return PrivateParts.find(
        Frameworks.SMALLRYE,
        "the schema checks no values",
        () -> {
          List<String> custom = new ArrayList<>();
          boolean expands = false;
          for (Object interceptor : chain(config)) {
            if (!isStandard(interceptor)) {
              // Strip the suffix of a lambda's class name, which differs between JVMs.
              custom.add(interceptor.getClass().getName().replaceFirst("\\$\\$Lambda.*", ""));
            }
            expands |=
                isA(interceptor, "ExpressionConfigSourceInterceptor")
                    && PrivateParts.read(interceptor, "enabled").equals(true);
          }
          return new Chain(custom, expands);
        });
  }

  static boolean isA(Object object, String simpleName) {
    return Stream.<Class<?>>iterate(object.getClass(), type -> type != null, Class::getSuperclass)
        .anyMatch(type -> type.getName().equals(SMALLRYE + "." + simpleName));
  }

  /**
   * Returns the functions with which the Config's relocation and fallback interceptors map a
   * property name to its alias.
   */
  @SuppressWarnings("unchecked") // The cast matches the field's declared type.
  public static List<Function<String, String>> renamings(Config config)
      throws ReflectiveOperationException {
    List<Function<String, String>> renamings = new ArrayList<>();
    for (Object interceptor : chain(config)) {
      if (isA(interceptor, "AbstractMappingConfigSourceInterceptor")) {
        renamings.add((Function<String, String>) PrivateParts.read(interceptor, "mapping"));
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
    Object sources = PrivateParts.read(config, "configSources");
    for (Object link = PrivateParts.read(sources, "interceptorChain");
        context.isInstance(link);
        link = PrivateParts.read(link, "next")) {
      chain.add(PrivateParts.read(link, "interceptor"));
    }
    return chain;
  }

  private static boolean isStandard(Object interceptor) throws ReflectiveOperationException {
    if (!isA(interceptor, "AbstractMappingConfigSourceInterceptor")
        || !interceptor.getClass().getPackageName().equals(SMALLRYE)) {
      return interceptor.getClass().getName().equals("io.holdfast.config.internal.StoreInterceptor")
          || isOfPlatform(interceptor);
    }
    // This is one of SmallRye's interceptors that rename properties. Both the runtime and the
    // application can create those, so the class does not show who added it. Decide that from the
    // function or map with which it renames properties.
    Object function = PrivateParts.read(interceptor, "mapping");
    for (Field captured : function.getClass().getDeclaredFields()) {
      if (captured.getType() == Map.class
          && function.getClass().getPackageName().equals(SMALLRYE)) {
        return ((Map<?, ?>) PrivateParts.read(function, captured.getName()))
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
}
