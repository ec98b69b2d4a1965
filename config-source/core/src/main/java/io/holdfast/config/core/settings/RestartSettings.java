package io.holdfast.config.core.settings;

import io.holdfast.driver.shared.internal.RunMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of an instance that exits when a rollout asks it to.
 *
 * @param drain how long it keeps serving after it has reported not ready
 */
public record RestartSettings(Duration drain, List<String> profiles) {
  /** The class loaders with which Quarkus and Spring Boot run a packaged application. */
  private static final List<String> LAUNCHERS =
      List.of("io.quarkus.bootstrap.runner.", "org.springframework.boot.loader.");

  static Optional<RestartSettings> read(SettingReader settings, List<String> profiles) {
    if (settings.choice(ConfigSetting.RESTART, "never", "exit").equals("never")) {
      return Optional.empty();
    }
    if (!settings.flag(ConfigSetting.REPORT) || !settings.flag(ConfigSetting.ROLLOUTS)) {
      throw new IllegalArgumentException(
          "the setting %s=exit requires %s=true and %s=true"
              .formatted(
                  ConfigSetting.RESTART.key(),
                  ConfigSetting.REPORT.key(),
                  ConfigSetting.ROLLOUTS.key()));
    }
    return Optional.of(
        new RestartSettings(settings.duration(ConfigSetting.RESTART_DRAIN), profiles));
  }

  /**
   * Returns the reason if this process must not exit when a rollout asks for a restart, as in a
   * test or an application server. Call it on the thread that starts the application.
   */
  public Optional<String> refusal() {
    if (!ownsProcess(RestartSettings.class.getClassLoader())
        || !ownsProcess(Thread.currentThread().getContextClassLoader())) {
      return Optional.of("the process belongs to an application server or another launcher");
    }
    return switch (RunMode.current(profiles)) {
      case TEST -> Optional.of("this is a test");
      case DEV -> Optional.of("this is dev mode");
      case DEPLOYED -> Optional.empty();
    };
  }

  /**
   * Returns whether a class loader shows that the application owns the process. An unknown one may
   * be that of a server with other applications.
   */
  private static boolean ownsProcess(ClassLoader loader) {
    return loader == null
        || loader.equals(ClassLoader.getSystemClassLoader())
        || LAUNCHERS.stream().anyMatch(loader.getClass().getName()::startsWith);
  }
}
