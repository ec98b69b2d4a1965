package io.holdfast.spring.internal.boot;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/**
 * Resolves {@code spring.config.import=holdfast:URL} to an empty property source, which only marks
 * the position of the import. {@link StoreLifecycle} replaces it with the real store once all
 * configuration files are loaded, because the store's credentials may be in a file that is loaded
 * later, such as {@code application-prod.yaml}.
 */
public final class StoreImport
    implements ConfigDataLocationResolver<StoreImport.Location>,
        ConfigDataLoader<StoreImport.Location> {
  private static final String PREFIX = "holdfast:";
  private static final Pattern FURTHER_HOST =
      Pattern.compile("(\\[[^]]+]|[\\w.-]+):\\d+/?(\\?.*)?");

  /**
   * The previous location. Boot splits an import at its commas, so the further hosts of a URL
   * arrive as separate locations.
   */
  private Optional<Location> previous = Optional.empty();

  /** An imported store. */
  public static final class Location extends ConfigDataResource {
    final String url;
    final boolean optional;

    Location(String url, boolean optional) {
      super(optional);
      this.url = url;
      this.optional = optional;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Location that && url.equals(that.url) && optional == that.optional;
    }

    @Override
    public int hashCode() {
      return Objects.hash(url, optional);
    }

    /** Omits the URL, which may contain a password. */
    @Override
    public String toString() {
      return "holdfast-import-" + System.identityHashCode(this);
    }
  }

  /** Marks the position of an import among the property sources. */
  static final class Marker extends MapPropertySource {
    final Location location;

    Marker(Location location) {
      super(location.toString(), Map.of());
      this.location = location;
    }
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    previous = previous.filter(one -> FURTHER_HOST.matcher(location.getValue()).matches());
    return previous.isPresent() || location.hasPrefix(PREFIX);
  }

  @Override
  public List<Location> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    Location resolved =
        previous
            .map(start -> new Location(start.url + "," + location.getValue(), start.optional))
            .orElseGet(
                () -> new Location(location.getNonPrefixedValue(PREFIX), location.isOptional()));
    previous = Optional.of(resolved);
    return List.of(resolved);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, Location location) {
    return new ConfigData(List.of(new Marker(location)));
  }
}
