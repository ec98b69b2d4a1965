package io.holdfast.config.inject;

import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.mapping.LiveMapping;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.Config;

/** Reads what an injection point would get at this moment, converted as the runtime does it. */
interface ValueReader {
  /**
   * Returns the converted value for an injection point.
   *
   * @throws RuntimeException if the value is missing or cannot be converted
   */
  Object read(ValuePoint point);

  /**
   * Reads the new value of an injection point while a configuration change is validated.
   *
   * @param publications receives an action to run once the change is accepted, if the runtime
   *     caches the value, as SmallRye does for config mappings. The action updates that cache
   */
  default Object renew(ValuePoint point, Consumer<Runnable> publications) {
    return read(point);
  }

  Config config();

  /** Returns the object that keeps an injected mapping current; empty for any other value. */
  default Optional<LiveMapping> live(ValuePoint point) {
    return Optional.empty();
  }

  /** Returns whether a value is a mapping that is live if the Config has a store. */
  default boolean canBeLive(ValuePoint point) {
    return false;
  }

  /**
   * Returns the config mappings that are registered in the Config, whether or not a bean injects
   * them.
   */
  default Set<ValuePoint> mappings() {
    return Set.of();
  }

  /** Returns the active profiles; empty if the runtime does not expose them. */
  default List<String> profiles() {
    return List.of();
  }

  /**
   * Returns whether the Bean Validation annotations of a mapping or a {@code @ConfigProperties}
   * class are enforced as written.
   */
  default boolean validates(ValuePoint.Group group) {
    return !group.type().isInterface()
        && OptionalDependencies.hasValidation()
        && ClassRules.hasRules(group.type())
        && ClassRules.followsAnnotations();
  }

  /** Whether the application has declared this property a secret. */
  default boolean isDeclaredSecret(String name) {
    return false;
  }

  /** The value with its expressions expanded; empty if there is none, or if that fails. */
  default Optional<String> text(String name) {
    return RawValues.text(config(), name);
  }

  /**
   * Returns the reader for a Config: one that uses SmallRye's injection code if that is available,
   * or else one that uses the MicroProfile API.
   */
  static ValueReader of(Config config) {
    try {
      return SmallRyeValues.reads(config)
          ? new SmallRyeValues(config)
          : new SpecifiedValues(config);
    } catch (NoClassDefFoundError withoutSmallRye) {
      return new SpecifiedValues(config);
    }
  }
}
