package io.holdfast.spring.internal.live;

import io.holdfast.config.internal.keys.ConfigSnapshot;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The properties of a snapshot, as Spring sees them. Immutable. */
final class Values {
  /** These decide which store and which layers are read, so the store cannot set them. */
  private static final Pattern RESERVED =
      Pattern.compile("(spring\\.(profiles|config)|holdfast\\.config)([.\\[].*)?");

  final ConfigSnapshot snapshot;
  final String[] names;
  private final Set<String> enumerated = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Map<String, String> byUniformName = new HashMap<>();

  Values(ConfigSnapshot snapshot) {
    this.snapshot = snapshot;
    this.names =
        snapshot.listedNames().stream()
            .filter(name -> !name.startsWith("%") && !isReserved(name))
            .sorted()
            .toArray(String[]::new);
    for (String name : names) {
      enumerated.add(name);
      byUniformName.put(SpringNames.uniform(name), snapshot.property(name).orElseThrow().value());
    }
  }

  static boolean isReserved(String name) {
    return RESERVED.matcher(name).matches();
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
    return !valueOf(name).equals(other.valueOf(name));
  }

  Optional<String> valueOf(String name) {
    return Optional.ofNullable(byUniformName.get(SpringNames.uniform(name)))
        .or(() -> find(name).map(StoredProperty::value));
  }
}
