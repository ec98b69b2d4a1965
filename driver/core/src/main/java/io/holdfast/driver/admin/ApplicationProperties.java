package io.holdfast.driver.admin;

import io.holdfast.driver.rollout.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * The effective properties of an application at one revision.
 *
 * @param layers the key prefixes that the properties come from, such as {@code config/shop/},
 *     highest priority first
 * @param unreadableLayers the key prefixes that are omitted because the user may not read them
 * @param versions the IDs of the schemas in effect
 * @param deadlines when the pending temporary changes to the application's keys will be undone
 */
public record ApplicationProperties(
    long revision,
    List<String> layers,
    List<String> unreadableLayers,
    List<String> versions,
    List<Property> properties,
    List<Deadline> deadlines) {

  /**
   * A key in the store that gives a property a value.
   *
   * @param layer the key prefix that the key is under, such as {@code config/shop/}
   * @param value the value, with references to other properties expanded only if that was
   *     requested; empty for a secret that is not revealed
   */
  public record Source(String key, String layer, long modRevision, Optional<String> value) {}

  /** A property's declaration in the application's schema. */
  public record Declaration(
      String javaType, boolean required, boolean restartRequired, Optional<String> defaultValue) {}

  /**
   * An effective property of the application, with the key that sets it.
   *
   * @param source the key that sets it; empty if there is none
   * @param hidden the lower-priority keys that also set it, and that {@code source} overrides
   * @param unknown whether the application has a schema that does not declare this property
   * @param suggestion the most similar declared name, for an unknown property
   * @param problem why the application would reject it
   */
  public record Property(
      String name,
      boolean secret,
      Optional<Source> source,
      List<Source> hidden,
      Optional<Declaration> declared,
      boolean unknown,
      Optional<String> suggestion,
      Optional<String> problem) {
    public Property {
      hidden = List.copyOf(hidden);
    }
  }

  public ApplicationProperties {
    layers = List.copyOf(layers);
    unreadableLayers = List.copyOf(unreadableLayers);
    versions = List.copyOf(versions);
    properties = List.copyOf(properties);
    deadlines = List.copyOf(deadlines);
  }
}
