package io.holdfast.config.internal;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpecifiedNames;
import java.util.regex.Pattern;

/** Recognizes the properties that the runtime reads, and not the application. */
public final class RuntimeSettings {
  /** The prefix of Quarkus' settings. */
  public static final String QUARKUS = "quarkus.";

  /**
   * Matches a log level property, such as {@code quarkus.log.category."com.acme".level}. Group 1 is
   * {@code quarkus} or {@code holdfast}. Group 2 is the category, with any quotes; it is absent for
   * the root logger.
   */
  public static final Pattern LOG_LEVEL =
      Pattern.compile("(quarkus|holdfast)\\.log\\.(?:category\\.(.+)\\.)?level");

  private static final String FOLLOW = "holdfast.config.follow";
  private static final Pattern PROFILE =
      Pattern.compile("quarkus\\.profile|(quarkus|smallrye|mp)\\.config\\.profile(\\.parent)?");

  private RuntimeSettings() {}

  /** Whether the name starts as those of Quarkus, MicroProfile and SmallRye do. */
  public static boolean hasPrefix(String name) {
    return name.startsWith(QUARKUS) || name.startsWith("mp.") || name.startsWith("smallrye.");
  }

  /** Whether this is a setting of the runtime or of this library. */
  public static boolean isOne(String name) {
    return hasPrefix(name) || isReserved(name) || isReadBeforeStore(name);
  }

  /**
   * Returns whether this property is read before the store is contacted, because it selects the
   * store or the keys to read. Examples are {@code holdfast.config.url} and {@code
   * quarkus.profile}.
   */
  public static boolean isReadBeforeStore(String name) {
    return (name.startsWith("holdfast.config.") && !name.equals(FOLLOW))
        || (name.contains(".profile") && PROFILE.matcher(name).matches());
  }

  /**
   * Returns whether this is a setting of MicroProfile or SmallRye. They are not declared in config
   * mappings, and are read only once, often at first use rather than at startup.
   */
  public static boolean isReserved(String name) {
    return ((hasPrefix(name) && !name.startsWith(QUARKUS))
            || SpecifiedNames.isOne(name)
            || name.equals(FOLLOW))
        && !isReadBeforeStore(name)
        && !ProfileNames.isMarked(name);
  }

  /** Whether this is a log level. This library applies them, so they need no restart. */
  public static boolean isLogLevel(String name) {
    return LOG_LEVEL.matcher(name).matches();
  }
}
