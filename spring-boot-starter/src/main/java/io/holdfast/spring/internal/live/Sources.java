package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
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
    ConfigurationPropertyName first = whole.append("[0]");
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
            || (!list.equals(name)
                && (adapter.getConfigurationProperty(first) != null
                    || adapter.containsDescendantOf(first)
                        == ConfigurationPropertyState.PRESENT))) {
          return Optional.of(source.getName());
        }
      }
    }
    return Optional.empty();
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
            String[] names =
                source instanceof EnumerablePropertySource<?> listed
                    ? listed.getPropertyNames()
                    : new String[0];
            for (String name : names) {
              if (written(source, name, values) instanceof String text && text.contains("${")) {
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
            }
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
    } catch (IllegalArgumentException unresolvable) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "a placeholder is circular or has no value; whatever reads it reports that");
    }
    return names;
  }

  /** Skips the name mapping of a lookup, which is slow for all properties together. */
  private Object written(PropertySource<?> source, String name, Values values) {
    if (source instanceof SystemEnvironmentPropertySource variables) {
      return variables.getSource().get(name);
    }
    return source.equals(store)
        ? values.find(name).map(StoredProperty::value).orElse("")
        : source.getProperty(name);
  }
}
