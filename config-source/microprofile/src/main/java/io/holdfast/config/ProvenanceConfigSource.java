package io.holdfast.config;

import io.holdfast.config.internal.StoreInterceptor;
import io.holdfast.config.internal.framework.SmallRyeVersions;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.StoredProperty;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.ConfigValueConfigSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The source for runtimes built on SmallRye Config: each value also says which key it stands under,
 * and which revision changed it last. Loaded only where SmallRye is present.
 */
final class ProvenanceConfigSource extends HoldfastConfigSource
    implements ConfigValueConfigSource, StoreInterceptor.Store {
  private final boolean backslashEscapes = SmallRyeVersions.hasBackslashEscapes();

  private ProvenanceConfigSource(MicroProfileStore store, int ordinal) {
    super(store, ordinal);
  }

  /** Declared with the supertype, so that verifying the caller does not load this class. */
  static HoldfastConfigSource of(MicroProfileStore store, int ordinal) {
    return new ProvenanceConfigSource(store, ordinal);
  }

  @Override
  public boolean hasList(String list) {
    return snapshotFor(list + "[0]").hasList(list);
  }

  @Override
  String valueOf(StoredProperty property) {
    return backslashEscapes && property.isLiteral()
        ? Literals.escapeWithBackslashes(property.text())
        : property.value();
  }

  @Override
  public Optional<String> literalOf(String name, String escaped) {
    return snapshot()
        .property(name)
        .filter(property -> property.isLiteral() && valueOf(property).equals(escaped))
        .map(StoredProperty::text);
  }

  @Override
  public boolean mayHaveContainer() {
    return RuntimeKind.hasCdi();
  }

  @Override
  public ConfigValue getConfigValue(String propertyName) {
    StoredProperty property = property(propertyName);
    if (property != null) {
      return configValue(propertyName, property);
    }
    String own = builtIn(propertyName);
    return own == null ? null : configValue(propertyName, own, getName());
  }

  @Override
  public Map<String, ConfigValue> getConfigValueProperties() {
    Map<String, ConfigValue> values = new HashMap<>();
    forEachListed((name, property) -> values.put(name, configValue(name, property)));
    return values;
  }

  private ConfigValue configValue(String name, StoredProperty property) {
    return configValue(name, valueOf(property), property.sourceName(getName()));
  }

  private ConfigValue configValue(String name, String value, String sourceName) {
    return ConfigValue.builder()
        .withName(name)
        .withValue(value)
        .withRawValue(value)
        .withConfigSourceName(sourceName)
        .withConfigSourceOrdinal(getOrdinal())
        .build();
  }

  @Override
  public String getValue(String propertyName) {
    return super.getValue(propertyName);
  }

  @Override
  public Map<String, String> getProperties() {
    return super.getProperties();
  }
}
