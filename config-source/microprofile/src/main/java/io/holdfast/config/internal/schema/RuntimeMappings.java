package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * Determines which properties the config mappings of Quarkus and its extensions declare; on other
 * runtimes, none. The first query reads all mappings, which takes some hundred milliseconds, so
 * keep the object and do not query it during startup. Thread-safe.
 */
public final class RuntimeMappings {
  /** Marks the mappings of Quarkus and its extensions. */
  static final String ROOT = "io.quarkus.runtime.annotations.ConfigRoot";

  private final Config config;
  private RuntimeSchema schema;

  /** Creates the object without reading any mapping yet. */
  public RuntimeMappings(Config config) {
    this.config = config;
  }

  /**
   * Returns whether a config mapping of Quarkus or an extension declares this property. Entries of
   * a declared map and elements of a declared list count too.
   */
  public boolean declares(String name) {
    return find(name).isPresent();
  }

  /** Whether the build has fixed this property, so that not even a restart applies a new value. */
  public boolean isFixedAtBuildTime(String name) {
    return find(name).filter(property -> property.is(Trait.BUILD_TIME)).isPresent();
  }

  private synchronized Optional<PropertySchema> find(String name) {
    if (schema == null) {
      schema = RuntimeSchema.of(read(config, new Unchecked()));
    }
    return schema
        .find(name)
        .or(() -> schema.find(name.replaceFirst("\\[\\d+]$", "")))
        .map(RuntimeSchema.Setting::property);
  }

  /**
   * Returns the runtime's settings. Those that cannot be read are skipped and recorded as
   * unchecked.
   */
  static List<RuntimeSchema.Setting> read(Config config, Unchecked unchecked) {
    try {
      Class.forName(ROOT, false, RuntimeMappings.class.getClassLoader());
    } catch (ClassNotFoundException otherRuntime) {
      return List.of();
    }
    try {
      return new QuarkusMappings(config, unchecked).read();
    } catch (ReflectiveOperationException | RuntimeException | LinkageError otherRelease) {
      unchecked.add(
          "the settings of Quarkus",
          "its config mappings cannot be read (" + otherRelease.getClass().getName() + ")");
      return List.of();
    }
  }
}
