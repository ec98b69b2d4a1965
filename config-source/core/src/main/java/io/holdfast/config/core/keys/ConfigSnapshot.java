package io.holdfast.config.core.keys;

import io.holdfast.formats.keys.EntryOrder;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.saved.SavedFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * All properties at one revision. Immutable, so that readers need no lock.
 *
 * @param revision the revision; 0 before the store was ever reached
 * @param properties the properties by name
 * @param firstElements for each list, how many properties make up its first element, such as 2 for
 *     {@code servers[0].host} and {@code servers[0].port}
 * @param beneath the snapshot of the stored keys alone, if a rollout's changes are applied on top
 *     of them
 * @param source the stored keys
 */
public record ConfigSnapshot(
    long revision,
    PersistentMap<StoredProperty> properties,
    PersistentMap<Integer> firstElements,
    Optional<ConfigSnapshot> beneath,
    SourceKeys source) {
  public static final ConfigSnapshot EMPTY =
      new ConfigSnapshot(
          0, PersistentMap.empty(), PersistentMap.empty(), Optional.empty(), SourceKeys.NONE);

  /** Returns a copy with these changes applied. An empty value removes its property. */
  public ConfigSnapshot with(long newRevision, Map<String, Optional<StoredProperty>> changes) {
    Map<String, Optional<Integer>> counts = new HashMap<>();
    changes.forEach(
        (name, after) -> {
          for (ListNames.Element element : ListNames.elements(name)) {
            if (element.first()) {
              String list = element.list();
              int count =
                  counts.getOrDefault(list, Optional.ofNullable(firstElements.get(list))).orElse(0)
                      + (after.filter(StoredProperty::isListed).isPresent() ? 1 : 0)
                      - (isListed(name) ? 1 : 0);
              counts.put(list, count == 0 ? Optional.empty() : Optional.of(count));
            }
          }
        });
    return new ConfigSnapshot(
        newRevision,
        properties.with(changes),
        counts.isEmpty() ? firstElements : firstElements.with(counts),
        beneath,
        source);
  }

  /** Returns a copy that records these as the stored keys from which its properties come. */
  public ConfigSnapshot from(SourceKeys keys) {
    return new ConfigSnapshot(revision, properties, firstElements, beneath, keys);
  }

  /**
   * Returns the sorted names of the properties that keep their last known values, because the store
   * was replaced or restored and has lost their keys.
   */
  public List<String> retainedNames() {
    if (source.retained().isEmpty()) {
      return List.of();
    }
    return listedNames().stream()
        .filter(
            name ->
                !name.equals(SavedFile.STORE_NAME) && source.retains(properties.get(name).key()))
        .sorted()
        .toList();
  }

  /**
   * Returns a copy that remembers {@code stored} as the snapshot without any rollout's changes. The
   * copy keeps this snapshot's properties, which include those changes, and takes its revision and
   * source keys from {@code stored}.
   */
  public ConfigSnapshot above(ConfigSnapshot stored) {
    return new ConfigSnapshot(
        stored.revision, properties, firstElements, Optional.of(stored), stored.source);
  }

  /**
   * Returns the values as they are stored, without the changes that rollouts apply on top of them.
   * That is this snapshot itself if it has no such changes.
   */
  public ConfigSnapshot stored() {
    return beneath.orElse(this);
  }

  /**
   * Returns whether a property has a different value in the other snapshot, or appears among the
   * property names of only one.
   */
  public boolean differsIn(String name, ConfigSnapshot other) {
    return isListed(name) != other.isListed(name)
        || !property(name)
            .map(StoredProperty::value)
            .equals(other.property(name).map(StoredProperty::value))
        || !property(name)
            .map(ConfigSnapshot::isExpression)
            .equals(other.property(name).map(ConfigSnapshot::isExpression));
  }

  /**
   * Returns whether any of these properties has a different position within its stored document in
   * the other snapshot. Spring orders map entries by that position.
   */
  public boolean mayMove(Set<String> names, ConfigSnapshot other) {
    return names.stream().anyMatch(name -> !orderOf(name).equals(other.orderOf(name)));
  }

  /**
   * Returns a property's position in its stored document, which is recorded for Spring
   * applications.
   */
  public Optional<EntryOrder> orderOf(String name) {
    return property(name).flatMap(StoredProperty::order);
  }

  /**
   * Returns whether Spring would evaluate a value as a SpEL expression. Spring has no escape syntax
   * for SpEL, so only {@code isLiteral()} tells an expression from the same text meant literally.
   */
  private static boolean isExpression(StoredProperty property) {
    return !property.isLiteral() && property.value().contains("#{");
  }

  public Optional<StoredProperty> property(String name) {
    return Optional.ofNullable(properties.get(name));
  }

  public boolean isListed(String name) {
    StoredProperty property = properties.get(name);
    return property != null && property.isListed();
  }

  /** The names that an application sees when it lists its properties. */
  public Set<String> listedNames() {
    Set<String> names = new HashSet<>();
    properties.forEach(
        (name, property) -> {
          if (property.isListed()) {
            names.add(name);
          }
        });
    return names;
  }

  /**
   * Returns whether this snapshot defines a list property, which then replaces the whole list of
   * lower-priority sources.
   */
  public boolean hasList(String list) {
    return firstElements.containsKey(list) || isListed(list);
  }

  /** The names whose properties differ in the other snapshot. */
  public Set<String> differences(ConfigSnapshot other) {
    return properties.differences(other.properties);
  }
}
