package io.holdfast.benchmarks;

import io.holdfast.config.ConfigWatch;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * An application that reads the property {@code size} live. Loaded once for each library version.
 */
public final class TeamInstance implements AutoCloseable {
  private final Config config =
      new SmallRyeConfigBuilder()
          .forClassLoader(TeamInstance.class.getClassLoader())
          .addDefaultSources()
          .addDiscoveredSources()
          .build();
  private final ConfigWatch watch = ConfigWatch.forLater(config);

  /**
   * Starts with the settings in the system properties, and passes each new value to {@code
   * accepts}.
   */
  public TeamInstance(Predicate<String> accepts) {
    watch.follow(change -> accepts.test(config.getValue("size", String.class)), change -> {});
  }

  @Override
  public void close() throws Exception {
    watch.close();
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof AutoCloseable store) {
        store.close();
      }
    }
  }
}
