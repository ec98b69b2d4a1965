package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import java.lang.annotation.Annotation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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

  // These fields are guarded by this, and filled at the first query.
  private RuntimeSchema schema;

  /** The first two segments of the runtime's settings, such as {@code quarkus.http}. */
  private final Set<String> sections = new HashSet<>();

  /**
   * Whether all settings of the runtime are known. Earlier releases of Quarkus do not show some.
   */
  private boolean complete = true;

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

  /**
   * Returns whether a mapping belongs to Quarkus or an extension. An application's own can have
   * {@code @ConfigRoot} too; an extension's with the default phase does not exist at run time.
   */
  public static boolean isOfQuarkus(Class<?> type) {
    return Stream.of(type.getAnnotations())
        .filter(one -> one.annotationType().getName().equals(ROOT))
        .anyMatch(
            root ->
                Site.isFramework(type)
                    || (!Site.isInApplication(type) && !phaseOf(root).equals("BUILD_TIME")));
  }

  static String phaseOf(Annotation root) {
    try {
      return ((Enum<?>) root.annotationType().getMethod("phase").invoke(root)).name();
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException("unsupported version of Quarkus", otherRelease);
    }
  }

  /**
   * Returns whether a property that the application declares is a setting of the runtime or this
   * library.
   */
  public boolean isSetting(String name) {
    return RuntimeSettings.isOne(name) && !isOfApplication(name, true);
  }

  /**
   * Returns whether a name under {@code quarkus.} is the application's own, because the runtime
   * does not declare it.
   *
   * @param injected whether the application declares it. If not, the runtime must have no setting
   *     in its section either, because it may look up more than it declares
   */
  public synchronized boolean isOfApplication(String name, boolean injected) {
    return name.startsWith(RuntimeSettings.QUARKUS)
        && !RuntimeSettings.isLogLevel(name)
        && !RuntimeSettings.isReadBeforeStore(name)
        && !declares(name)
        && complete
        && (injected || !sections.contains(sectionOf(name)));
  }

  static String sectionOf(String name) {
    return name.replaceFirst("^([^.]*\\.[^.]*).*", "$1");
  }

  private synchronized Optional<PropertySchema> find(String name) {
    if (schema == null) {
      List<RuntimeSchema.Setting> settings = read(new Unchecked());
      settings.forEach(one -> sections.add(sectionOf(one.property().name())));
      schema = RuntimeSchema.of(settings);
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
  synchronized List<RuntimeSchema.Setting> read(Unchecked unchecked) {
    try {
      Class.forName(ROOT, false, RuntimeMappings.class.getClassLoader());
    } catch (ClassNotFoundException otherRuntime) {
      return List.of();
    }
    try {
      QuarkusMappings mappings = new QuarkusMappings(config, unchecked);
      List<RuntimeSchema.Setting> settings = mappings.read();
      complete = mappings.isComplete();
      return settings;
    } catch (ReflectiveOperationException | RuntimeException | LinkageError otherRelease) {
      complete = false;
      unchecked.add(
          "the settings of Quarkus",
          "its config mappings cannot be read (" + otherRelease.getClass().getName() + ")");
      return List.of();
    }
  }
}
