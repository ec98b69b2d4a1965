package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The properties of a snapshot, as Spring sees them. Immutable. */
final class Values {
  /** These decide which store and which layers are read, so the store cannot set them. */
  private static final List<String> RESERVED =
      List.of("spring.profiles", "spring.config", "holdfast.config");

  final ConfigSnapshot snapshot;
  final String[] names;

  /** The names whose values contain a placeholder. */
  final List<String> withPlaceholders;

  private final Set<String> enumerated;
  private final Map<String, String> bySpelling;
  private final boolean marker;

  Values(ConfigSnapshot snapshot) {
    this.marker = false;
    this.snapshot = snapshot;
    this.names =
        snapshot.listedNames().stream()
            .filter(name -> !ProfileNames.isMarked(name) && !isReserved(name))
            .sorted()
            .toArray(String[]::new);
    this.withPlaceholders =
        Stream.of(names).filter(name -> hasPlaceholder(snapshot, name)).toList();
    this.enumerated = Collections.newSetFromMap(new IdentityHashMap<>());
    this.bySpelling = new HashMap<>();
    for (String name : names) {
      enumerated.add(name);
      bySpelling.put(SpringNames.visible(name), name);
      bySpelling.putIfAbsent(SpringNames.uniform(name), name);
    }
  }

  private Values(ConfigSnapshot snapshot, Values sameNames, boolean marker) {
    this.marker = marker;
    this.snapshot = snapshot;
    this.names = sameNames.names;
    this.withPlaceholders = sameNames.withPlaceholders;
    this.enumerated = sameNames.enumerated;
    this.bySpelling = sameNames.bySpelling;
  }

  /** The values of a later snapshot. A change of values alone reuses the indexes of the names. */
  Values changedTo(ConfigSnapshot next) {
    for (String name : snapshot.differences(next)) {
      if (snapshot.isListed(name) != next.isListed(name)
          || hasPlaceholder(snapshot, name) != hasPlaceholder(next, name)) {
        return new Values(next);
      }
    }
    return new Values(next, this, false);
  }

  /** Stands for the values of one bean that is recreated, and so never has old ones. */
  static Values marker() {
    return new Values(ConfigSnapshot.EMPTY, new Values(ConfigSnapshot.EMPTY), true);
  }

  boolean isMarker() {
    return marker;
  }

  private static boolean hasPlaceholder(ConfigSnapshot snapshot, String name) {
    return snapshot.isListed(name) && snapshot.property(name).orElseThrow().value().contains("${");
  }

  static boolean isReserved(String name) {
    String uniform = SpringNames.uniform(name);
    return RESERVED.stream().anyMatch(prefix -> SpringNames.isUnder(uniform, prefix));
  }

  Optional<StoredProperty> find(String name) {
    return snapshot
        .property(name)
        .filter(
            one -> one.visibility() != StoredProperty.Visibility.EVENTS_ONLY && !isReserved(name));
  }

  /**
   * Whether the caller has this very string from the list of all names, and not from its own code.
   */
  boolean isEnumerated(String name) {
    return enumerated.contains(name);
  }

  /** Whether the property has another value there, however it is spelled. */
  boolean differsIn(String name, Values other) {
    return !marker && !valueOf(name).equals(other.valueOf(name));
  }

  Optional<String> valueOf(String name) {
    return propertyOf(name).map(StoredProperty::value);
  }

  Optional<StoredProperty> propertyOf(String name) {
    return find(bySpelling.getOrDefault(SpringNames.visible(name), name));
  }
}
