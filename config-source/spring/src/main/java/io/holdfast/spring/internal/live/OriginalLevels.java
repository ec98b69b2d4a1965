package io.holdfast.spring.internal.live;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.util.ClassUtils;

/**
 * The levels that loggers had before a property set them, for example from logback.xml.
 * Thread-safe.
 */
final class OriginalLevels {
  private final Map<String, LogLevel> levels = new ConcurrentHashMap<>();
  private final AtomicBoolean started = new AtomicBoolean();

  /**
   * Records the levels after Boot has read the logging system's own file, and before it applies
   * {@code logging.level}.
   */
  void rememberAtStartup() {
    if (!started.getAndSet(true)) {
      LoggingSystem.get(ClassUtils.getDefaultClassLoader())
          .getLoggerConfigurations()
          .forEach(one -> remember(one.getName(), one));
    }
  }

  /**
   * Records a logger's level. {@code configuration} is null for a logger that does not exist yet.
   */
  void remember(String logger, LoggerConfiguration configuration) {
    Optional.ofNullable(configuration)
        .map(one -> one.getLevelConfiguration(LoggerConfiguration.ConfigurationScope.DIRECT))
        .filter(level -> !level.isCustom())
        .ifPresentOrElse(
            level -> levels.put(logger, level.getLevel()), () -> levels.remove(logger));
  }

  /**
   * Returns a logger's original level, or null if it inherited it. The root logger defaults to
   * INFO.
   */
  LogLevel of(String logger) {
    return levels.getOrDefault(
        logger, logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? LogLevel.INFO : null);
  }
}
