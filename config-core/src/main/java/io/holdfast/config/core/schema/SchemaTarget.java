package io.holdfast.config.core.schema;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The application and the keys that a schema is for.
 *
 * @param version empty if the application has none
 */
public record SchemaTarget(
    String application, String version, Layers layers, boolean documents, ListedProperties listed) {
  /**
   * Returns a copy of a property's schema whose "restart required" trait follows the settings
   * {@code holdfast.config.live-properties} and {@code holdfast.config.restart-properties}. If
   * neither lists the property, the trait is unchanged.
   */
  public PropertySchema asListed(PropertySchema found) {
    Set<Trait> traits = new HashSet<>(found.traits());
    if (listed.needsRestart(found.name(), traits.remove(Trait.RESTART_REQUIRED))) {
      traits.add(Trait.RESTART_REQUIRED);
    }
    return new PropertySchema(
        found.name(),
        found.type(),
        found.javaType(),
        traits,
        found.defaultValue(),
        found.group(),
        found.values(),
        found.constraints());
  }

  /**
   * Returns the schema of the framework's own settings, such as Quarkus's, each adjusted as by
   * {@link #asListed}.
   */
  public RuntimeSchema runtimeAsListed(Collection<Setting> settings) {
    return RuntimeSchema.of(
        settings.stream()
            .map(one -> new Setting(asListed(one.property()), one.aliases()))
            .toList());
  }

  /**
   * Returns the error message for an application that has no name, but uses a schema setting that
   * requires one.
   */
  public static String needsName(String setting) {
    return setting + " needs an application name; set holdfast.config.application";
  }

  /** The application's layer without a profile, such as {@code config/shop/}. */
  public String prefix() {
    return layers.prefixes().get(layers.profiles().size()).asUtf8();
  }
}
