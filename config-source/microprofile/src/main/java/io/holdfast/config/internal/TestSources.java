package io.holdfast.config.internal;

import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.StoreUse;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/**
 * Recognizes the config sources through which a test names its own store. The profile {@code test}
 * is not among them, because many teams have an environment of that name.
 */
public final class TestSources {
  private static final int SYSTEM_PROPERTIES = 400;

  private static final int QUARKUS_TEST_RESOURCES = 399;

  /** Quarkus may rank the values of a test profile just below the maximum. */
  private static final int QUARKUS_TESTS_MIN = Integer.MAX_VALUE / 2;

  private TestSources() {}

  public static boolean include(int ordinal) {
    return ordinal == SYSTEM_PROPERTIES
        || ordinal == QUARKUS_TEST_RESOURCES
        || ordinal >= QUARKUS_TESTS_MIN;
  }

  /** Returns whether a test may use the store that this Config names. */
  public static boolean allowStoreOf(Config config) {
    Function<String, Optional<String>> lookup = key -> config.getOptionalValue(key, String.class);
    return StoreUse.isOpenToTests(
        new SettingReader(
            lookup, lookup, key -> include(config.getConfigValue(key).getSourceOrdinal())));
  }
}
