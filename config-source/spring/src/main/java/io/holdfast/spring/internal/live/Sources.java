package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.SpringNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Looks up properties in the store and the other property sources of each environment. Thread-safe.
 */
record Sources(
    List<ConfigurableEnvironment> environments,
    StorePropertySource store,
    Map<String, ConfigurationPropertySource> adapters) {
  private static final System.Logger LOG = System.getLogger(Sources.class.getName());

  Sources(List<ConfigurableEnvironment> environments, StorePropertySource store) {
    this(environments, store, new ConcurrentHashMap<>());
  }

  /** Returns the environment of the first of the Spring contexts that share this store. */
  ConfigurableEnvironment environment() {
    return environments.get(0);
  }

  /**
   * Returns the name of a property source that overrides a property of the source {@code below}. It
   * has a higher priority, and sets the property or the list that the property is an element of. If
   * several Spring contexts share the store, the property must be overridden in the environment of
   * each; otherwise the result is empty.
   */
  Optional<String> overriding(String name, PropertySource<?> below) {
    List<String> found =
        environments.stream().flatMap(one -> overriding(one, name, below).stream()).toList();
    return found.size() == environments.size() ? Optional.of(found.get(0)) : Optional.empty();
  }

  private Optional<String> overriding(
      ConfigurableEnvironment environment, String name, PropertySource<?> below) {
    String list =
        ListNames.elements(name).stream().findFirst().map(ListNames.Element::list).orElse(name);
    // Copy the name into a StringBuilder, so that Boot does not look up the original String object.
    // The store's property source recognizes an iteration over all properties by the identity of
    // the name strings (Values.isEnumerated), and would mistake this lookup for part of one.
    @SuppressWarnings("UnnecessaryStringBuilder")
    ConfigurationPropertyName whole =
        ConfigurationPropertyName.adapt(
            new StringBuilder(list.contains("[") ? list : Names.dashed(list)), '.');

    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source.equals(below)) {
        break;
      }
      if (source instanceof EnumerablePropertySource<?>) {
        ConfigurationPropertySource adapter =
            adapters.compute(
                source.getName(),
                (key, known) ->
                    known != null && known.getUnderlyingSource() == source && !source.equals(store)
                        ? known
                        : ConfigurationPropertySource.from(source));
        if (source.containsProperty(name)
            || adapter.getConfigurationProperty(whole) != null
            || (!list.equals(name) && hasElement(adapter, whole.append("[0]")))) {
          return Optional.of(source.getName());
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the stored properties that are ignored, such as {@code spring.profiles.active}. A
   * property is left out if another source has the same value. That is common after the
   * application's own file was imported into the store.
   */
  Stream<String> ignoredIn(ConfigSnapshot snapshot) {
    return snapshot.listedNames().stream()
        .filter(Values::isReserved)
        .filter(name -> !isRepeated(name, snapshot));
  }

  boolean isRepeated(String name, ConfigSnapshot snapshot) {
    String stored = snapshot.property(name).orElseThrow().value();
    return environment().getPropertySources().stream()
        .anyMatch(
            source ->
                source instanceof MapPropertySource map
                    && stored.equals(Objects.toString(map.getSource().get(name), null)));
  }

  /**
   * Returns whether a library has wrapped the store's property source, and serves this property
   * from its own cache, so that a change would not be seen.
   */
  boolean isCached(String property, String stored, Values values) {
    return environments.stream().anyMatch(one -> isCached(one, property, stored, values));
  }

  private boolean isCached(
      ConfigurableEnvironment environment, String property, String stored, Values values) {
    if (environment.getPropertySources().get(store.getName()) instanceof StorePropertySource) {
      return false;
    }
    Set<String> asked = new HashSet<>();
    try {
      // Look the property up twice, because the first lookup may fill the cache.
      store.with(values, new HashSet<>(), () -> environment.getProperty(property));
      return store.with(values, asked, () -> environment.getProperty(property)) != null
          && !asked.contains(SpringNames.uniform(stored));
    } catch (RuntimeException reportedByItsReaders) {
      return false;
    }
  }

  private static boolean hasElement(
      ConfigurationPropertySource source, ConfigurationPropertyName element) {
    return source.getConfigurationProperty(element) != null
        || source.containsDescendantOf(element) == ConfigurationPropertyState.PRESENT;
  }

  /**
   * Finds the properties in all sources whose placeholders refer to any of the {@code changed}
   * normalized names. Maps each to the names that it refers to.
   */
  Map<String, Set<String>> referringTo(Set<String> changed, Values values) {
    Map<String, Set<String>> found = new HashMap<>();
    for (ConfigurableEnvironment environment : environments) {
      referringTo(environment, changed, values)
          .forEach(
              (name, referenced) ->
                  found.computeIfAbsent(name, first -> new HashSet<>()).addAll(referenced));
    }
    return found;
  }

  private Map<String, Set<String>> referringTo(
      ConfigurableEnvironment environment, Set<String> changed, Values values) {
    return store.with(
        values,
        new HashSet<>(),
        () -> {
          Map<String, Set<String>> found = new HashMap<>();
          for (PropertySource<?> source : environment.getPropertySources()) {
            forEachCandidate(
                source,
                values,
                (name, value) -> {
                  if (value instanceof String text && text.contains("${")) {
                    Set<String> referenced =
                        references(values, () -> environment.resolvePlaceholders(text));
                    referenced.removeIf(one -> !changed.contains(one));
                    String property =
                        source instanceof SystemEnvironmentPropertySource
                            ? ConfigurationPropertyName.adapt(name, '_').toString()
                            : name;
                    if (!referenced.isEmpty()
                        && overriding(environment, property, source).isEmpty()) {
                      found.put(property, referenced);
                    }
                  }
                });
          }
          return found;
        });
  }

  /** Returns the normalized names that the placeholders of a text look up in any environment. */
  Set<String> referencesOf(String text) {
    return environments.stream()
        .flatMap(one -> references(store.current(), () -> one.resolvePlaceholders(text)).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the normalized names of the properties that a text's placeholders look up in the store.
   * If a placeholder cannot be resolved, returns the names found up to that point.
   *
   * @param values the stored values to resolve the placeholders with
   * @param resolution resolves the text's placeholders; its result is ignored
   */
  Set<String> references(Values values, Supplier<String> resolution) {
    Set<String> names = new HashSet<>();
    try {
      store.with(values, names, resolution);
    } catch (IllegalArgumentException | StoredCodeException unresolvable) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "a placeholder is circular or has no value; whatever reads it reports that");
    }
    return names;
  }

  /**
   * Visits the properties of a source that may contain a placeholder. It reads the underlying map
   * where it can, because a lookup by name is slow.
   */
  private void forEachCandidate(
      PropertySource<?> source, Values values, BiConsumer<String, Object> visitor) {
    if (source.equals(store)) {
      values.withPlaceholders.forEach(
          name -> visitor.accept(name, values.find(name).orElseThrow().value()));
    } else if (source instanceof SystemEnvironmentPropertySource variables) {
      variables.getSource().forEach(visitor);
    } else if (source instanceof MapPropertySource map) {
      // Read the raw values, because a wrapper that decrypts a value hides its placeholders.
      for (String name : map.getPropertyNames()) {
        visitor.accept(name, String.valueOf(map.getSource().get(name)));
      }
    } else if (source instanceof EnumerablePropertySource<?> listed) {
      for (String name : listed.getPropertyNames()) {
        visitor.accept(name, source.getProperty(name));
      }
    }
  }
}
