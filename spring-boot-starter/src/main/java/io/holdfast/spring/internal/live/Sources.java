package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.SpringNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The store among the other property sources. Thread-safe. */
record Sources(
    ConfigurableEnvironment environment,
    StorePropertySource store,
    Map<String, ConfigurationPropertySource> adapters) {
  private static final System.Logger LOG = System.getLogger(Sources.class.getName());

  Sources(ConfigurableEnvironment environment, StorePropertySource store) {
    this(environment, store, new ConcurrentHashMap<>());
  }

  /**
   * The name of a source above the given one that has the property, or the list that it is part of.
   */
  Optional<String> overriding(String name, PropertySource<?> below) {
    String list =
        ListNames.elements(name).stream().findFirst().map(ListNames.Element::list).orElse(name);
    ConfigurationPropertyName whole =
        ConfigurationPropertyName.adapt(list.contains("[") ? list : Names.dashed(list), '.');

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

  /** Whether a library's wrapper returns a property without asking for the stored one behind it. */
  boolean isCached(String property, String stored, Values values) {
    if (environment.getPropertySources().get(store.getName()) instanceof StorePropertySource) {
      return false;
    }
    Set<String> asked = new HashSet<>();
    try {
      // The first lookup may fill the cache.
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
   * The properties of all sources whose placeholders lead to some of these uniform names, with
   * those names.
   */
  Map<String, Set<String>> referringTo(Set<String> changed, Values values) {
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
                    if (!referenced.isEmpty() && overriding(property, source).isEmpty()) {
                      found.put(property, referenced);
                    }
                  }
                });
          }
          return found;
        });
  }

  /**
   * The uniform names that resolving a text looks up in the store, up to a placeholder that fails.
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
   * Visits the properties that may contain a placeholder. Skips the slow name mapping of a lookup
   * where it can.
   */
  private void forEachCandidate(
      PropertySource<?> source, Values values, BiConsumer<String, Object> visitor) {
    if (source.equals(store)) {
      values.withPlaceholders.forEach(
          name -> visitor.accept(name, values.find(name).orElseThrow().value()));
    } else if (source instanceof SystemEnvironmentPropertySource variables) {
      variables.getSource().forEach(visitor);
    } else if (source instanceof MapPropertySource map) {
      // A wrapper that decrypts a value hides its placeholders.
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
