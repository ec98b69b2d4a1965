package io.holdfast.config;

import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.evidence.RawValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import org.eclipse.microprofile.config.Config;

/**
 * Sets the levels of {@code java.util.logging}, which are also those of Quarkus, from {@code
 * holdfast.log.*} and {@code quarkus.log.*}. Thread-safe.
 */
final class LogLevels {
  private static final System.Logger LOG = System.getLogger(LogLevels.class.getName());
  static final String INVALID =
      "invalid log level; use OFF, FATAL, ERROR, WARN, INFO, DEBUG, TRACE, ALL, or a level of"
          + " java.util.logging";
  private static final String INHERIT = "inherit";

  /** Common level names that the JDK lacks. JBoss Log Manager has its own levels for them. */
  private static final Map<String, Level> COMMON_NAMES =
      Map.of(
          "FATAL", Level.SEVERE,
          "ERROR", Level.SEVERE,
          "WARN", Level.WARNING,
          "DEBUG", Level.FINE,
          "TRACE", Level.FINER);

  /**
   * A property that sets a log level.
   *
   * @param logger held strongly, because the JDK would otherwise collect it and lose its level
   * @param text the last value that was processed
   */
  private record Setting(Logger logger, String text) {}

  private final Map<String, Setting> settings = new HashMap<>();

  /**
   * The level of each logger before a property set it; null means inherited. Keyed by name, because
   * JBoss Log Manager returns a new logger object each time.
   */
  private final Map<String, Level> originals = new HashMap<>();

  private final Map<String, String> problems = new HashMap<>();
  private final boolean quarkus = RuntimeKind.isQuarkus();
  private Set<String> inputs = Set.of();
  private boolean started;

  /**
   * Sets the loggers' levels from the Config's log level properties, such as {@code
   * holdfast.log.level}.
   *
   * @param changed the properties that have changed since the last call
   * @return the log level properties that cannot be applied, each with the reason
   */
  synchronized Map<String, String> apply(Config config, Set<String> changed) {
    inputs =
        RawValues.unnoticed(() -> PropertyLookups.during(() -> update(config, changed))).names();
    return Map.copyOf(problems);
  }

  /** Returns whether a property sets a log level, or is referenced by one that does. */
  synchronized boolean reads(String name) {
    return inputs.contains(name);
  }

  /** Returns whether the property is a log level whose value names no level. Changes nothing. */
  boolean isInvalid(Config config, String name) {
    if (!name.endsWith(".level")
        || !RuntimeSettings.LOG_LEVEL.matcher(name).matches()
        || (name.startsWith("quarkus.") && !quarkus)) {
      return false;
    }
    String text = RawValues.unnoticed(() -> text(config, name));
    return !text.isEmpty() && level(text).isEmpty();
  }

  synchronized boolean rejects(String name) {
    return problems.containsKey(name);
  }

  /**
   * Applies each log level property that has changed or could not be applied before, and returns
   * their names.
   */
  private List<String> update(Config config, Set<String> changed) {
    if (!started) {
      started = true;
      config.getPropertyNames().forEach(name -> register(config, name, true));
    }
    changed.forEach(name -> register(config, name, false));
    rememberUnsetLevels();
    // Check every log level property, not only the changed ones, because its value may be a ${...}
    // expression that refers to a changed property.
    List<String> stale = new ArrayList<>();
    for (Map.Entry<String, Setting> entry : settings.entrySet()) {
      Setting setting = entry.getValue();
      String text = text(config, entry.getKey());
      if (!text.equals(setting.text())
          || changed.contains(entry.getKey())
          || problems.containsKey(entry.getKey())) {
        entry.setValue(new Setting(setting.logger(), text));
        stale.add(entry.getKey());
      }
    }
    for (String name : stale) {
      report(name, set(config, name, settings.get(name)));
      // Two properties can set the same logger, such as holdfast.log.level and quarkus.log.level.
      // If the other one has precedence, apply it again, because its level was just overwritten.
      strongestFor(settings.get(name).logger())
          .filter(other -> !other.equals(name))
          .ifPresent(other -> report(other, set(config, other, settings.get(other))));
    }
    return stale;
  }

  /**
   * Records the current level of loggers that no property sets, because an administrator may have
   * changed it.
   */
  private void rememberUnsetLevels() {
    settings.forEach(
        (name, setting) -> {
          if (!problems.containsKey(name)
              && setting.text().isEmpty()
              && strongestFor(setting.logger()).isEmpty()) {
            originals.put(setting.logger().getName(), setting.logger().getLevel());
          }
        });
  }

  /**
   * Returns the name of the property that decides a logger's level; empty if none sets it. If
   * several do, the alphabetically first name wins. So {@code holdfast.log.*} wins over {@code
   * quarkus.log.*}, and {@code category."a.b".level} over {@code category.a.b.level}.
   */
  private Optional<String> strongestFor(Logger logger) {
    return settings.entrySet().stream()
        .filter(
            entry ->
                entry.getValue().logger().getName().equals(logger.getName())
                    && !entry.getValue().text().isEmpty())
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder());
  }

  private void register(Config config, String name, boolean atStart) {
    if (!name.endsWith(".level") || settings.containsKey(name)) {
      return;
    }
    Matcher matcher = RuntimeSettings.LOG_LEVEL.matcher(name);
    if (!matcher.matches() || "*".equals(matcher.group(2))) {
      return;
    }
    boolean ofQuarkus = matcher.group(1).equals("quarkus");
    if (ofQuarkus && !quarkus) {
      return;
    }
    Logger logger = Logger.getLogger(Objects.toString(matcher.group(2), "").replace("\"", ""));
    // Quarkus has already applied the quarkus.log.* levels at startup, so do not set them again.
    String applied = ofQuarkus && atStart ? text(config, name) : "";
    boolean inherits = !applied.isEmpty() && !logger.getName().isEmpty();
    if (inherits || !originals.containsKey(logger.getName())) {
      originals.put(logger.getName(), inherits ? null : logger.getLevel());
    }
    settings.put(name, new Setting(logger, applied));
  }

  private static String text(Config config, String name) {
    String text = config.getOptionalValue(name, String.class).orElse("").strip();
    return text.equalsIgnoreCase(INHERIT) ? "" : text.toUpperCase(Locale.ROOT);
  }

  /** Sets a logger's level from a property, and returns the problem if that is not possible. */
  private Optional<String> set(Config config, String name, Setting setting) {
    Logger logger = setting.logger();
    boolean ofQuarkus = name.startsWith("quarkus.");
    if (ofQuarkus && logger.getName().contains(".") && !name.contains("\"")) {
      return setting.text().isEmpty()
          ? Optional.empty()
          : Optional.of(
              "a category with dots needs quotes: quarkus.log.category.\"%s\".level"
                  .formatted(logger.getName()));
    }
    if (RawValues.hasExpression(config, name) && RawValues.text(config, name).isEmpty()) {
      return Optional.of("its value refers to a property that is not defined");
    }
    if (setting.text().isEmpty()) {
      logger.setLevel(originals.get(logger.getName()));
      return Optional.empty();
    }
    Optional<Level> level = level(setting.text());
    if (level.isEmpty()) {
      return Optional.of(INVALID);
    }
    Level minimum = ofQuarkus ? minimum(config, logger.getName()) : Level.ALL;
    if (level.get().intValue() < minimum.intValue()) {
      logger.setLevel(minimum);
      return Optional.of(
          "the application was built with the minimum level %s, which is used instead; build it with a lower quarkus.log.min-level"
              .formatted(minimum));
    }
    logger.setLevel(level.get());
    return Optional.empty();
  }

  private static Optional<Level> level(String text) {
    try {
      return Optional.of(Level.parse(text));
    } catch (IllegalArgumentException unknownToTheJdk) {
      return Optional.ofNullable(COMMON_NAMES.get(text));
    }
  }

  /** Returns a category's minimum level, below which Quarkus removes logging at build time. */
  private static Level minimum(Config config, String category) {
    for (String name = category;
        !name.isEmpty();
        name = name.substring(0, Math.max(0, name.lastIndexOf('.')))) {
      Optional<Level> own = level(text(config, "quarkus.log.category.\"" + name + "\".min-level"));
      if (own.isPresent()) {
        return own.get();
      }
    }
    return level(text(config, "quarkus.log.min-level")).orElse(Level.ALL);
  }

  private void report(String name, Optional<String> problem) {
    if (problem.isEmpty()) {
      problems.remove(name);
    } else if (!problem.get().equals(problems.put(name, problem.get()))) {
      LOG.log(System.Logger.Level.WARNING, "{0} is rejected: {1}", name, problem.get());
    }
  }

  /** Undoes {@code holdfast.log.*}: in a server, the loggers outlive the application. */
  synchronized void restore() {
    settings.forEach(
        (name, setting) -> {
          if (name.startsWith("holdfast.") && !setting.text().isEmpty()) {
            setting.logger().setLevel(originals.get(setting.logger().getName()));
          }
        });
    settings.clear();
    originals.clear();
  }
}
