package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;

/** Applies the properties under {@code logging.level}. It sets only the levels that change. */
record LogLevels(BeanTracker beans) implements Target {
  private static final String PREFIX = "logging.level";

  @Override
  public String title() {
    return "the logging system";
  }

  @Override
  public List<Declaration> declarations() {
    return List.of();
  }

  @Override
  public boolean reads(String name) {
    return SpringNames.isUnder(name, PREFIX);
  }

  @Override
  public void prepare(Update update) {
    Map<String, LogLevel> before = update.withOldValues(this::levels);
    Map<String, LogLevel> after = update.withNewValues(this::levels);
    LoggingSystem system =
        beans.factory.getBean(
            LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME, LoggingSystem.class);
    OriginalLevels originals = beans.updater.source().lookups.originalLevels;
    Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(logger -> before.get(logger) != after.get(logger))
        .forEach(
            logger ->
                update.actions.add(
                    () -> {
                      if (!before.containsKey(logger)) {
                        originals.remember(logger, system.getLoggerConfiguration(logger));
                      }
                      system.setLogLevel(logger, after.getOrDefault(logger, originals.of(logger)));
                    }));
  }

  /**
   * Returns the configured level of each logger. A logger's own level overrides that of its group.
   */
  private Map<String, LogLevel> levels() {
    LoggerGroups groups =
        beans.factory.getBean(
            LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME, LoggerGroups.class);
    Map<String, LogLevel> levels = new HashMap<>();
    beans
        .binders
        .binder()
        .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
        .orElse(Map.of())
        .forEach(
            (name, level) -> {
              LoggerGroup group = groups.get(name);
              if (group != null && group.hasMembers()) {
                group.getMembers().forEach(member -> levels.putIfAbsent(member, level));
              } else {
                levels.put(
                    name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)
                        ? LoggingSystem.ROOT_LOGGER_NAME
                        : name,
                    level);
              }
            });
    return levels;
  }
}
