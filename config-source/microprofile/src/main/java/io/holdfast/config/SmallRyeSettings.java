package io.holdfast.config;

import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.internal.ConfigFiles;
import io.holdfast.formats.keys.ProfileNames;
import io.smallrye.config.AbstractLocationConfigSourceFactory;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The settings and profiles as SmallRye Config reads them for the Config that it is building.
 * Loaded only where SmallRye is present.
 */
final class SmallRyeSettings implements SettingSources {
  private final ConfigSourceContext context;

  /**
   * A Config of the files that {@code smallrye.config.locations} names. They are loaded separately,
   * because SmallRye's {@code ConfigSourceContext} does not include them yet.
   */
  private final Optional<SmallRyeConfig> locations;

  /**
   * The application's default configuration files. Outside Quarkus, Holdfast reads its settings
   * from {@code application.properties} even if the runtime ignores that file.
   */
  private final Optional<OtherSources> defaults;

  SmallRyeSettings(ConfigSourceContext context, ClassLoader loader) {
    this.context = context;
    this.locations = locations(context, loader);
    this.defaults =
        RuntimeKind.isQuarkus()
            ? Optional.empty()
            : Optional.of(OtherSources.of(loader, context.getProfiles()));
  }

  private static Optional<SmallRyeConfig> locations(
      ConfigSourceContext context, ClassLoader loader) {
    if (context.getValue(SmallRyeConfig.SMALLRYE_CONFIG_LOCATIONS).getValue() == null) {
      return Optional.empty();
    }
    List<String> weakestFirst = new ArrayList<>(context.getProfiles());
    Collections.reverse(weakestFirst);
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .forClassLoader(loader)
            .withProfiles(weakestFirst)
            .withSources(new ForExpressions(context));
    ServiceLoader.load(ConfigSourceFactory.class, loader).stream()
        .filter(
            factory -> AbstractLocationConfigSourceFactory.class.isAssignableFrom(factory.type()))
        .forEach(factory -> factory.get().getConfigSources(context).forEach(builder::withSources));
    return Optional.of(builder.build());
  }

  @Override
  public Optional<Found> find(String key, boolean expanded) {
    return Found.stronger(
        expanded ? findInRuntime(key) : Expressions.withoutExpansion(() -> findInRuntime(key)),
        defaults.flatMap(files -> files.find(key, expanded)));
  }

  private Optional<Found> findInRuntime(String key) {
    Optional<Found> ofRuntime =
        key.equals(SourceSettings.QUARKUS_APPLICATION) && RuntimeKind.isQuarkus()
            ? configuredName(key)
            : found(context.getValue(key));
    Optional<Found> ofLocation =
        locations
            .flatMap(files -> found(files.getConfigValue(key)))
            .filter(value -> value.ordinal() > Integer.MIN_VALUE);
    return Found.stronger(ofRuntime, ofLocation);
  }

  /**
   * Returns the application name only if it is configured explicitly. Quarkus' fallback to the
   * artifact name is not used, because it would widen the key range that the application needs
   * permission to read.
   */
  private Optional<Found> configuredName(String key) {
    List<String> names = ProfileNames.spellings(profiles(), key);
    for (ConfigSource source : context.getConfigSources()) {
      int ordinal = source.getOrdinal();
      Optional<String> raw =
          names.stream().map(source::getValue).filter(Objects::nonNull).findFirst();
      if (ordinal > 0 && ordinal < Integer.MAX_VALUE && raw.isPresent()) {
        return raw.get().contains("${")
            ? found(context.getValue(key))
            : Optional.of(new Found(raw.get(), ordinal));
      }
    }
    return Optional.empty();
  }

  /**
   * Converts a SmallRye value. An expression that cannot be expanded has only a raw value, and
   * counts as set but empty.
   */
  private static Optional<Found> found(ConfigValue value) {
    return value == null || (value.getRawValue() == null && value.getValue() == null)
        ? Optional.empty()
        : Optional.of(new Found(Objects.toString(value.getValue(), ""), value.getSourceOrdinal()));
  }

  @Override
  public Iterable<String> names() {
    Set<String> names = new HashSet<>();
    context.iterateNames().forEachRemaining(names::add);
    locations.ifPresent(files -> files.getPropertyNames().forEach(names::add));
    defaults.ifPresent(files -> files.names().forEach(names::add));
    return names;
  }

  @Override
  public List<ConfigSource> files() {
    // Outside Quarkus, use the files that this library has loaded itself ("defaults"). In Open
    // Liberty's SmallRye release, ConfigSourceContext cannot list the config sources.
    List<ConfigSource> all =
        new ArrayList<>(
            defaults.map(OtherSources::files).orElseGet(() -> context.getConfigSources()));
    locations.ifPresent(files -> files.getConfigSources().forEach(all::add));
    return all.stream().filter(ConfigFiles::isOne).toList();
  }

  @Override
  public List<String> profiles() {
    return context.getProfiles();
  }

  /**
   * A config source that lets {@code ${...}} expressions in the files of {@code
   * smallrye.config.locations} refer to the application's other sources.
   */
  private record ForExpressions(ConfigSourceContext context) implements ConfigSource {
    @Override
    public String getValue(String name) {
      return context.getValue(name).getValue();
    }

    @Override
    public Set<String> getPropertyNames() {
      return Set.of();
    }

    @Override
    public String getName() {
      return "the application's sources";
    }

    @Override
    public int getOrdinal() {
      return Integer.MIN_VALUE;
    }
  }
}
