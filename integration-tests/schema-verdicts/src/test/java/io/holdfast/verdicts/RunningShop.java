package io.holdfast.verdicts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import io.holdfast.config.inject.Following;
import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.MemorySize;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;

/** The {@link Shop} in a CDI container, with the profile prod, a file and an environment. */
final class RunningShop implements AutoCloseable {
  private final SmallRyeConfig config;
  private final SeContainer container;

  RunningShop(String url, String prefix, boolean publish, boolean quarkusDurations)
      throws IOException {
    Map<String, String> settings =
        Map.of(
            "holdfast.config.url",
            url,
            "holdfast.config.application",
            "shop",
            "holdfast.config.prefix",
            prefix,
            "holdfast.config.publish-schema",
            Boolean.toString(publish));
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withProfile("prod")
            .addDefaultInterceptors()
            .addDiscoveredInterceptors()
            .addDiscoveredSources()
            .withConverter(MemorySize.class, 200, new MemorySizeConverter())
            .withSources(
                new PropertiesConfigSource(settings, "settings", 400),
                new EnvConfigSource(
                    Map.of(
                        "OF_ENVIRONMENT",
                        "2",
                        "ONLY_IN_ENVIRONMENT",
                        "2",
                        "POOL_SITES_E_URL",
                        "2",
                        "POOL_SITES_E_WEIGHT",
                        "2"),
                    300),
                new PropertiesConfigSource(Shop.class.getResource("shop.properties"), 250));
    if (quarkusDurations) {
      builder.withConverter(Duration.class, 200, new DurationConverter());
    }
    config = builder.build();
    ConfigProviderResolver.instance()
        .registerConfig(config, Thread.currentThread().getContextClassLoader());
    container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Shop.class, Shop.Pool.class, Shop.Mail.class)
            .initialize();
    container.select(Shop.class).get().open();
  }

  /**
   * What the application rejects once it has applied this revision. A misspelled boolean counts
   * too, although the application reads it as false.
   */
  Map<String, String> rejectionsAt(long revision) {
    await(
        () -> ConfigStatus.of(config).get(0).revision() >= revision && ConfigWatch.isQuiet(config));
    Map<String, String> rejections = container.select(Following.class).get().rejections();
    return rejections.isEmpty() && hasMisspelledFlag()
        ? Map.of("flag", "read as false")
        : rejections;
  }

  private boolean hasMisspelledFlag() {
    return !config.getOptionalValue("flag", Boolean.class).orElse(true)
        && !config.getValue("flag", String.class).trim().matches("(?i)false|no|n|off|0");
  }

  static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not within 60 s");
      LockSupport.parkNanos(200_000);
    }
  }

  @Override
  public void close() {
    container.close();
    ConfigWatch.forLater(config).closeWithStores();
    ConfigProviderResolver.instance().releaseConfig(config);
  }
}
