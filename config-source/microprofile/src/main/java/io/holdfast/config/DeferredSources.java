package io.holdfast.config;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.internal.StoreInterceptor;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigurableConfigSource;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Opens the stores in the second phase of building a SmallRye Config, when its profiles and profile
 * files are known. Loaded only where SmallRye is present.
 *
 * <p>Source factories of that phase do not see each other's sources. This source therefore serves
 * the stores' values until the phase ends, so that another factory, such as a key store's, can read
 * its settings from the store. Afterwards it is empty.
 */
final class DeferredSources implements ConfigSource {
  private List<HoldfastConfigSource> opened = List.of();
  private boolean built;

  private DeferredSources() {}

  /**
   * Returns whether the caller belongs to SmallRye Config, and to the same copy of it (the same
   * class loader) that this library uses.
   */
  static boolean isBuilder(Class<?> caller) {
    return caller.getPackageName().equals(SmallRyeConfig.class.getPackageName())
        && Objects.equals(caller.getClassLoader(), SmallRyeConfig.class.getClassLoader());
  }

  /**
   * Returns the sources to give SmallRye's Config builder in its first phase, before the stores can
   * be opened. One of them calls {@code opener} in the second phase, when profiles are known.
   */
  static List<ConfigSource> of(
      ClassLoader loader, Function<Supplier<SettingSources>, List<ConfigSource>> opener) {
    DeferredSources standIn = new DeferredSources();
    return List.of(
        standIn,
        step(
            Integer.MAX_VALUE,
            context -> {
              List<ConfigSource> all = opener.apply(() -> new SmallRyeSettings(context, loader));
              List<HoldfastConfigSource> sources =
                  all.stream()
                      .filter(HoldfastConfigSource.class::isInstance)
                      .map(HoldfastConfigSource.class::cast)
                      .toList();
              StoreInterceptor.connect(
                  context, sources.stream().map(ProvenanceConfigSource.class::cast).toList());
              standIn.opened = standIn.built ? List.of() : sources;
              return all;
            }),
        step(
            Integer.MIN_VALUE,
            context -> {
              standIn.opened = List.of();
              standIn.built = true;
              return List.of();
            }));
  }

  private static ConfigSource step(
      int priority, Function<ConfigSourceContext, List<ConfigSource>> work) {
    return new ConfigurableConfigSource(
        new ConfigSourceFactory() {
          @Override
          public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
            return work.apply(context);
          }

          @Override
          public OptionalInt getPriority() {
            return OptionalInt.of(priority);
          }
        });
  }

  @Override
  public String getValue(String name) {
    for (HoldfastConfigSource source : opened) {
      String value = source.getValue(name);
      if (value != null) {
        return value;
      }
    }
    return null;
  }

  @Override
  public Set<String> getPropertyNames() {
    Set<String> names = new HashSet<>();
    opened.forEach(source -> names.addAll(source.getPropertyNames()));
    return names;
  }

  @Override
  public String getName() {
    return "HoldfastBootstrap";
  }

  /**
   * Returns Holdfast's default ordinal while the Config is being built, and the lowest possible one
   * afterwards, when this source is empty. SmallRye then sorts its sources again, so lookups that
   * another source can answer no longer reach this one.
   */
  @Override
  public int getOrdinal() {
    return built ? Integer.MIN_VALUE : Integer.parseInt(ConfigSetting.ORDINAL.defaultValue());
  }
}
