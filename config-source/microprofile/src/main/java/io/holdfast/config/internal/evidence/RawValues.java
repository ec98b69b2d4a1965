package io.holdfast.config.internal.evidence;

import io.smallrye.config.SecretKeys;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/** The lookups of this library itself, which do not count as reads by the application. */
public final class RawValues {
  private static final ThreadLocal<Boolean> UNNOTICED = new ThreadLocal<>();
  private static final boolean SMALLRYE = isPresent("io.smallrye.config.ConfigValueConfigSource");

  private RawValues() {}

  private static boolean isPresent(String className) {
    try {
      Class.forName(className, false, RawValues.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException otherRuntime) {
      return false;
    }
  }

  /** Runs the supplier without recording its lookups as reads by the application. */
  public static <T> T unnoticed(Supplier<T> lookups) {
    if (isUnnoticed()) {
      return lookups.get();
    }
    UNNOTICED.set(true);
    try {
      return lookups.get();
    } finally {
      UNNOTICED.remove();
    }
  }

  static boolean isUnnoticed() {
    return UNNOTICED.get() != null;
  }

  /** Looks up a property without conversion, even if it is a secret. */
  public static ConfigValue lookUp(Config config, String name) {
    Supplier<ConfigValue> lookup =
        () -> {
          ConfigValue value = config.getConfigValue(name);
          return EchoedValues.SOURCE.equals(value.getSourceName())
              ? EchoedValues.configured(config, name)
              : value;
        };
    return unnoticed(() -> SMALLRYE ? SecretKeys.doUnlocked(lookup) : lookup.get());
  }

  /**
   * Looks up a property without conversion; empty if the runtime throws because an expression
   * cannot be expanded.
   */
  public static Optional<ConfigValue> find(Config config, String name) {
    try {
      return Optional.of(lookUp(config, name));
    } catch (IllegalArgumentException
        | IllegalStateException
        | NoSuchElementException notExpandable) {
      return Optional.empty();
    }
  }

  /** The value with its expressions expanded; empty if there is none, or if that fails. */
  public static Optional<String> text(Config config, String name) {
    return find(config, name).map(ConfigValue::getValue);
  }

  /** Whether a source has a value, which may be empty or impossible to expand. */
  public static boolean isSet(Config config, String name) {
    return find(config, name).map(value -> value.getRawValue() != null).orElse(true);
  }

  /** Whether the value refers to other properties. */
  public static boolean hasExpression(Config config, String name) {
    return find(config, name)
        .map(value -> Objects.toString(value.getRawValue(), "").contains("${"))
        .orElse(true);
  }
}
