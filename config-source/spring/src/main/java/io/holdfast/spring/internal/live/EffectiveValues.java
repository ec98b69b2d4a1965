package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.SpringNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Compares stored values by what the application would get, taking the property sources below the
 * store into account. Placeholders are not resolved, because the properties that they refer to are
 * compared themselves.
 *
 * <p>It reads each source once, so one object serves one change. Not thread-safe.
 */
final class EffectiveValues {
  private final Sources sources;
  private final IdentityHashMap<Values, Index> stored = new IdentityHashMap<>();
  private final IdentityHashMap<ConfigurableEnvironment, List<Index>> below =
      new IdentityHashMap<>();

  /**
   * The values of one property source, grouped so that related properties, such as the elements of
   * a list, can be fetched together. {@link #groupOf} gives a property's group.
   */
  private static final class Index {
    private final Map<String, Map<String, String>> groups = new HashMap<>();

    void add(String name, String text) {
      groups
          .computeIfAbsent(groupOf(name), first -> new LinkedHashMap<>())
          .putIfAbsent(SpringNames.visible(name), text);
    }

    Map<String, String> of(String group) {
      return groups.getOrDefault(group, Map.of());
    }
  }

  EffectiveValues(Sources sources) {
    this.sources = sources;
  }

  /**
   * Returns a key that is equal for properties that must be compared together. These are the
   * elements of a list, which one source supplies as a whole, and the entries of a map with path
   * patterns as keys, whose order matters.
   */
  private static String groupOf(String name) {
    return SpringNames.mapOfRules(name)
        .map(map -> SpringNames.visible(map) + "[*]")
        .orElseGet(() -> Dialect.SPRING.visibleRoot(name));
  }

  /** Whether the application's value of a property differs between two sets of stored values. */
  boolean differ(String name, Values one, Values other) {
    if (!one.differsIn(name, other)) {
      return false;
    }
    return (one.valueOf(name).isPresent() && other.valueOf(name).isPresent())
        || sources.environments().stream()
            .anyMatch(
                environment ->
                    !effect(name, indexOf(one), environment)
                        .equals(effect(name, indexOf(other), environment)));
  }

  /** Whether the store sets a property to the value that the application would have without it. */
  boolean repeatsOwnValue(String name, Values values) {
    if (Values.isReserved(name)) {
      return values.snapshot.isListed(name) && sources.isRepeated(name, values.snapshot);
    }
    Index own = indexOf(values);
    return values.valueOf(name).isPresent()
        && sources.environments().stream()
            .allMatch(one -> effect(name, own, one).equals(effect(name, new Index(), one)));
  }

  private Object effect(String name, Index store, ConfigurableEnvironment environment) {
    String group = groupOf(name);
    boolean merged = SpringNames.mapOfRules(name).isPresent();
    Map<String, String> entries = new LinkedHashMap<>(store.of(group));
    for (Index source : below.computeIfAbsent(environment, this::indexesBelowStore)) {
      if (merged || entries.isEmpty()) {
        source.of(group).forEach(entries::putIfAbsent);
      }
    }
    return merged ? List.copyOf(entries.entrySet()) : entries;
  }

  private Index indexOf(Values values) {
    return stored.computeIfAbsent(
        values,
        first -> {
          Index index = new Index();
          for (String name : values.names) {
            values.valueOf(name).ifPresent(text -> index.add(name, text));
          }
          return index;
        });
  }

  private List<Index> indexesBelowStore(ConfigurableEnvironment environment) {
    List<Index> indexes = new ArrayList<>();
    environment.getPropertySources().stream()
        .dropWhile(source -> !source.equals(sources.store()))
        .skip(1)
        .forEach(source -> indexOf(source).ifPresent(indexes::add));
    return indexes;
  }

  private static Optional<Index> indexOf(PropertySource<?> source) {
    if (!(source instanceof EnumerablePropertySource<?> listed)) {
      return Optional.empty();
    }
    Index index = new Index();
    for (String name : listed.getPropertyNames()) {
      // Read the underlying map, because a library may wrap the source to decrypt values. The store
      // holds such a value in its encrypted form too, so that is the form to compare.
      Object value =
          source instanceof MapPropertySource map
              ? map.getSource().get(name)
              : source.getProperty(name);
      index.add(name, Objects.toString(value, ""));
    }
    return Optional.of(index);
  }
}
