package io.holdfast.config.internal.schema;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.framework.SmallRyeInterceptors;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Detects whether a Config changes values in ways that the store's schema checks cannot predict.
 */
final class Interceptors {
  private static final String HELIDON_FILTER = "io.helidon.config.mp.spi.MpConfigFilter";
  private static final String HELIDON_DECRYPTION =
      "io[.]helidon[.]config[.](encryption[.].*|mp[.]MpEncryptionFilter)";
  private static final String NO_EXPRESSIONS = "property expressions are disabled";

  private static final String REMEDY =
      "; if it changes no values, add that class name to "
          + ConfigSetting.PASSIVE_INTERCEPTORS.key();

  private Interceptors() {}

  /**
   * Returns why the application may get something other than what the store expects from a stored
   * property, for example because a custom interceptor can change or rename it. Empty if there is
   * no such reason.
   */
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

  /**
   * Returns why Helidon may change a value before the application gets it; empty if it cannot.
   * Helidon's own decryption filter is ignored, because the store does not check encrypted values.
   */
  private static Optional<String> ofHelidon(Config config) {
    if (config.getConverter(String.class).filter(Implementation.HELIDON::provides).isEmpty()) {
      return Optional.of("the application has a converter for String");
    }
    try {
      return ServiceLoader.load(
              Class.forName(HELIDON_FILTER, false, config.getClass().getClassLoader()))
          .stream()
          .map(filter -> filter.type().getName())
          .filter(name -> !name.matches(HELIDON_DECRYPTION))
          .filter(name -> !isPassive(config, name))
          .findFirst()
          .map(name -> "the application has the config filter " + name + REMEDY)
          .or(() -> ifDisabled(config, "helidon.config.value-resolving.enabled"));
    } catch (ClassNotFoundException otherRelease) {
      return Optional.of("this release of Helidon does not show its config filters");
    }
  }

  private static Optional<String> ofSmallRye(Config config) {
    Optional<SmallRyeInterceptors.Chain> chain = SmallRyeInterceptors.of(config);
    if (chain.isEmpty()) {
      return Optional.of("this release of SmallRye Config does not show its interceptors");
    }
    return chain.get().custom().stream()
        .filter(name -> !isPassive(config, name))
        .findFirst()
        .map(name -> "the application has the config interceptor " + name + REMEDY)
        .or(() -> chain.get().expands() ? Optional.empty() : Optional.of(NO_EXPRESSIONS));
  }

  private static boolean isPassive(Config config, String className) {
    return RawValues.text(config, ConfigSetting.PASSIVE_INTERCEPTORS.key()).stream()
        .flatMap(names -> Stream.of(names.split(",", -1)))
        .map(String::strip)
        .anyMatch(className::equals);
  }
}
