package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The properties of a snapshot, as Spring sees them. Immutable. */
final class Values {
  /**
   * The prefixes of the properties that select the store and the layers, and so cannot be set in
   * the store.
   */
  private static final List<String> RESERVED =
      List.of("spring.profiles", "spring.config", "holdfast.config");

  final ConfigSnapshot snapshot;
  final String[] names;

  final List<String> withPlaceholders;

  private final Set<String> enumerated;
  private final Map<String, String> bySpelling;
  private final boolean marker;
  private final NameOrder order;

  /**
   * The last result of {@link #movedRulesIn}. It is cached because that method is called once for
   * each property that a configuration change affects.
   */
  private volatile MovedRules movedRules;

  private static final class MovedRules {
    final String[] otherNames;
    final Set<String> names;

    MovedRules(String[] otherNames, Set<String> names) {
      this.otherNames = otherNames;
      this.names = names;
    }
  }

  Values(ConfigSnapshot snapshot) {
    this(snapshot, NameOrder.WITHOUT_FILES);
  }

  Values(ConfigSnapshot snapshot, NameOrder order) {
    this.order = order;
    this.marker = false;
    this.snapshot = snapshot;
    List<String> alphabetical =
        snapshot.listedNames().stream()
            .filter(name -> !ProfileNames.isMarked(name) && !isReserved(name))
            .sorted()
            .toList();
    this.names = order.sorted(alphabetical, snapshot);
    this.withPlaceholders =
        Stream.of(names).filter(name -> hasPlaceholder(snapshot, name)).toList();
    this.enumerated = Collections.newSetFromMap(new IdentityHashMap<>());
    this.bySpelling = new HashMap<>();
    for (String name : alphabetical) {
      enumerated.add(name);
      bySpelling.put(SpringNames.visible(name), name);
      bySpelling.putIfAbsent(SpringNames.uniform(name), name);
    }
  }

  private Values(ConfigSnapshot snapshot, Values sameNames, boolean marker) {
    this.marker = marker;
    this.order = sameNames.order;
    this.snapshot = snapshot;
    this.names = sameNames.names;
    this.withPlaceholders = sameNames.withPlaceholders;
    this.enumerated = sameNames.enumerated;
    this.bySpelling = sameNames.bySpelling;
  }

  /**
   * Returns the {@code Values} for a later snapshot. If the properties keep their names and order,
   * and none gains or loses a placeholder, the result shares this object's indexes of the names
   * instead of rebuilding them.
   */
  Values changedTo(ConfigSnapshot next) {
    for (String name : snapshot.differences(next)) {
      if (snapshot.isListed(name) != next.isListed(name)
          || !snapshot.orderOf(name).equals(next.orderOf(name))
          || hasPlaceholder(snapshot, name) != hasPlaceholder(next, name)) {
        return new Values(next, order);
      }
    }
    return new Values(next, this, false);
  }

  /**
   * Creates a dummy {@code Values} that is recorded for the reads of one refresh-scoped bean,
   * instead of the real values. {@link #differsIn} is always false for it, so those reads never
   * call for a restart: the bean is recreated after a change.
   */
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
   * Returns whether this exact string instance comes from {@code getPropertyNames()}. The caller is
   * then iterating over all properties, and not asking for this one.
   */
  boolean isEnumerated(String name) {
    return enumerated.contains(name);
  }

  /**
   * Returns whether the property has a different value in {@code other}, under any spelling, or has
   * another position in a map whose order matters.
   */
  boolean differsIn(String name, Values other) {
    return !marker
        && (!valueOf(name).equals(other.valueOf(name)) || movedRulesIn(other).contains(name));
  }

  /**
   * Returns the names that have another position in {@code other}, within a map whose keys are
   * {@linkplain SpringNames#mapOfRules paths or patterns}. The first match in such a map usually
   * wins.
   */
  Set<String> movedRulesIn(Values other) {
    MovedRules last = movedRules;
    if (last == null || last.otherNames != other.names) {
      last = new MovedRules(other.names, movedIn(other, SpringNames::mapOfRules));
      movedRules = last;
    }
    return last.names;
  }

  /**
   * Returns the names whose order relative to their siblings differs in {@code other}. {@code
   * group} returns a key that siblings share, such as the name of their map.
   */
  Set<String> movedIn(Values other, Function<String, Optional<String>> group) {
    return Arrays.equals(names, other.names)
        ? Set.of()
        : NameOrder.moved(names, other.names, group);
  }

  Optional<String> valueOf(String name) {
    return propertyOf(name).map(StoredProperty::value);
  }

  Optional<StoredProperty> propertyOf(String name) {
    return find(bySpelling.getOrDefault(SpringNames.visible(name), name));
  }
}
