package io.holdfast.config.core.schema;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The application and the keys that a schema is for.
 *
 * @param version the application's version; empty if it has none
 * @param layers the key prefixes that the application reads
 * @param documents whether stored documents, such as YAML files, are expanded into properties
 * @param listed the properties that the application lists as live or as requiring a restart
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

  /** Returns a copy in which these properties are live, unless the application lists them. */
  public SchemaTarget withLive(List<String> names) {
    List<String> live = new ArrayList<>(listed.live());
    names.stream().filter(name -> !listed.needsRestart(name)).forEach(live::add);
    return new SchemaTarget(
        application,
        version,
        layers,
        documents,
        new ListedProperties(live, listed.restart(), listed.relaxed()));
  }

  /**
   * Returns the schema of the framework's own settings, such as Quarkus's. Whether each requires a
   * restart follows the application's {@code holdfast.config.live-properties} and {@code
   * holdfast.config.restart-properties}, if they list it.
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

  /**
   * Returns the key prefix of the application's own properties that belong to no profile, such as
   * {@code config/shop/}.
   */
  public String prefix() {
    return layers.prefixes().get(layers.profiles().size()).asUtf8();
  }
}
