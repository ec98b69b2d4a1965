package io.holdfast.testing;

import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.ConfigValue;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** Waits until the application under test has applied the store's values. */
final class ConfigAwaiter {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private ConfigAwaiter() {}

  /**
   * Waits until a revision is in effect for lookups, injected fields and observers.
   *
   * @param properties the values that lookups must then return; a source with a higher ordinal may
   *     override them
   */
  static void await(long revision, Map<String, String> properties) {
    Config config = ConfigProvider.getConfig();
    if (!ConfigWatch.isPossible(config)) {
      throw new ExtensionConfigurationException(
          "the application has started without the test store. A @QuarkusTest starts before"
              + " @HoldfastTest does, so use the dependency io.holdfast:holdfast-quarkus, whose Dev Services"
              + " provide the store. Elsewhere, check that holdfast.config.enabled is not false");
    }
    until(() -> has(config, revision), () -> ConfigStatus.of(config));
    properties.forEach((name, value) -> check(config, name, value));
  }

  static void until(BooleanSupplier done, Supplier<?> status) {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    while (!done.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new ExtensionConfigurationException(
            "the application is not receiving updates from the test store; its configuration"
                + " status is "
                + status.get());
      }
      try {
        TimeUnit.MILLISECONDS.sleep(1);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(
            "interrupted while waiting for the configuration change", interrupted);
      }
    }
  }

  private static boolean has(Config config, long revision) {
    return ConfigStatus.of(config).stream().anyMatch(status -> status.revision() >= revision)
        && ConfigWatch.isQuiet(config);
  }

  private static void check(Config config, String name, String expected) {
    ConfigValue found = config.getConfigValue(name);
    String raw = Optional.ofNullable(found.getRawValue()).orElse("");
    if (!raw.equals(expected)) {
      throw new ExtensionConfigurationException(
          "@WithConfig sets "
              + name
              + " in the store, but the application "
              + (isOverridden(config, found)
                  ? "reads it from " + found.getSourceName() + ", which has a higher ordinal"
                  : "does not use it. If its log says that a restart is required, set the property before"
                      + " the start, or list it in holdfast.config.live-properties. Otherwise the value is"
                      + " rejected, or holdfast.config.prefix is not config/"));
    }
  }

  private static boolean isOverridden(Config config, ConfigValue found) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(source -> source.getName().startsWith("holdfast["))
        .allMatch(
            store ->
                found.getSourceName() != null && found.getSourceOrdinal() > store.getOrdinal());
  }
}
