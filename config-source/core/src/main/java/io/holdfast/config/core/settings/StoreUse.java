package io.holdfast.config.core.settings;

import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.RunMode;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * How this process uses the configured store: fully, read-only or not at all. That depends on its
 * {@link RunMode}, such as a test or dev mode.
 *
 * @param level the log level of the notice
 * @param notice the message to log if the store is not used as usual
 */
public record StoreUse(Extent extent, Level level, Optional<String> notice) {
  /** The module holdfast-testing sets this property to the endpoint of its store. */
  private static final String TEST_STORE = "holdfast.testing.store";

  /** What the process does with the store. */
  public enum Extent {
    NONE,
    /** The process writes nothing. */
    READ_ONLY,
    /** The store is temporary and ends with this process, so its values are not cached on disk. */
    TEMPORARY,
    FULL
  }

  static Extent extentOf(SettingReader settings, List<String> profiles) {
    return settings.given(ConfigSetting.URL.key()).isEmpty()
        ? Extent.NONE
        : of(settings, profiles).extent();
  }

  /**
   * Decides whether this process uses the store fully, read-only or not at all, from its settings
   * and from whether it is a test or in dev mode.
   *
   * @param profiles the active profiles, which help to detect the run mode and appear in the log
   *     message
   */
  public static StoreUse of(SettingReader settings, List<String> profiles) {
    Optional<String> url = settings.given(ConfigSetting.URL.key());
    if (url.isEmpty()) {
      return off(
          lacksUrl(settings, profiles) ? Level.WARNING : Level.INFO,
          ConfigSetting.URL.key() + " is not set, profiles " + profiles);
    }
    if (!settings.flag(ConfigSetting.ENABLED)) {
      return off(Level.INFO, ConfigSetting.ENABLED.key() + " is false, profiles " + profiles);
    }
    boolean inTests = isOpenToTests(settings);
    boolean inDevMode =
        settings.choice(ConfigSetting.IN_DEV_MODE, "enabled", "read-only").equals("enabled");
    if (url.equals(Optional.ofNullable(System.getProperty(TEST_STORE)).map("etcd://"::concat))) {
      return new StoreUse(Extent.TEMPORARY, Level.INFO, Optional.empty());
    }
    RunMode present = RunMode.current(profiles);
    if (present == RunMode.TEST && !inTests) {
      return off(
          Level.INFO,
          "this is a test. To give it a store, use @HoldfastTest or Quarkus Dev Services, or set "
              + ConfigSetting.IN_TESTS.key()
              + "=enabled");
    }
    return present == RunMode.DEV && !inDevMode
        ? readOnly(url.get(), settings)
        : new StoreUse(Extent.FULL, Level.INFO, Optional.empty());
  }

  /** Returns whether a test may use the store that these settings name. */
  public static boolean isOpenToTests(SettingReader settings) {
    return settings.given(ConfigSetting.IN_TESTS.key()).isEmpty()
        ? settings.setByTest().test(ConfigSetting.URL.key())
        : settings.choice(ConfigSetting.IN_TESTS, "enabled", "disabled").equals("enabled");
  }

  /**
   * Fails the start of an application that would run on its packaged values because no URL is set.
   *
   * @param searched describes where the settings were looked for
   * @param profilesWithUrl supplies the inactive profiles that are known to have a URL
   * @throws IllegalStateException unless there is a URL, or the application needs none
   */
  public static void requireUrl(
      SettingReader settings,
      List<String> profiles,
      String searched,
      Supplier<SortedSet<String>> profilesWithUrl) {
    if (lacksUrl(settings, profiles)) {
      SortedSet<String> others = profilesWithUrl.get();
      throw new IllegalStateException(
          "%s is not set for the active profiles %s; looked in %s. %s. To run without the stored values, set %s=false"
              .formatted(
                  ConfigSetting.URL.key(),
                  profiles,
                  searched,
                  others.isEmpty()
                      ? "Set it there"
                      : "Activate one of the profiles " + others + ", which have a URL",
                  ConfigSetting.ENABLED.key()));
    }
  }

  private static boolean lacksUrl(SettingReader settings, List<String> profiles) {
    return settings.given(ConfigSetting.URL.key()).isEmpty()
        && settings.given(ConfigSetting.SCHEMA_FILE.key()).isEmpty()
        && !settings.isOff(ConfigSetting.ENABLED)
        && !RunMode.isFrameworkDevMode()
        && RunMode.current(profiles) != RunMode.TEST;
  }

  /**
   * Uses the store read-only. The framework's own dev mode does not use it at all if the connection
   * settings are invalid, as when a developer has no credentials. Sends no request.
   */
  private static StoreUse readOnly(String url, SettingReader settings) {
    String cause = "the class path has a build's output, which counts as dev mode";
    if (RunMode.isFrameworkDevMode()) {
      cause = "this is dev mode";
      Properties properties = new Properties();
      properties.putAll(SourceSettings.driverProperties(settings));
      try {
        Drivers.connect(url, properties).close();
      } catch (InvalidUrlException unusable) {
        return off(
            Level.WARNING,
            "dev mode continues without the stored values, because " + unusable.getMessage());
      }
    }
    return new StoreUse(
        Extent.READ_ONLY,
        Level.INFO,
        Optional.of(
            cause
                + ", so the application publishes no schema and joins no rollout; to change that, set "
                + ConfigSetting.IN_DEV_MODE.key()
                + "=enabled"));
  }

  private static StoreUse off(Level level, String reason) {
    return new StoreUse(
        Extent.NONE, level, Optional.of("Holdfast config source is off: " + reason));
  }

  /** Returns a sentence to append to the message of a failed start, if this is a test. */
  public static String adviceForTests() {
    return RunMode.current(List.of()) == RunMode.TEST
        ? ". To run tests without the store, set " + ConfigSetting.IN_TESTS.key() + "=disabled"
        : "";
  }
}
