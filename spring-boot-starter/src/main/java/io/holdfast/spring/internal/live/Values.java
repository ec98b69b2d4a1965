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
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.util.function.SingletonSupplier;

/** The properties of a snapshot, as Spring sees them. Immutable. */
final class Values {
  /** These decide which store and which layers are read, so the store cannot set them. */
  private static final Pattern RESERVED =
      Pattern.compile("(spring\\.(profiles|config)|holdfast\\.config)([.\\[].*)?");

  final ConfigSnapshot snapshot;
  final String[] names;
  private final Set<String> enumerated = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Supplier<Map<String, String>> byUniformName = SingletonSupplier.of(this::index);

  Values(ConfigSnapshot snapshot) {
    this.snapshot = snapshot;
    this.names =
        snapshot.listedNames().stream()
            .filter(name -> !name.startsWith("%") && !isReserved(name))
            .sorted()
            .toArray(String[]::new);
    Collections.addAll(enumerated, names);
  }

  private Map<String, String> index() {
    Map<String, String> values = new HashMap<>();
    for (String name : names) {
      values.put(SpringNames.uniform(name), snapshot.property(name).orElseThrow().value());
    }
    return values;
  }

  static boolean isReserved(String name) {
    return (name.startsWith("spring.") || name.startsWith("holdfast."))
        && RESERVED.matcher(name).matches();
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
    return Optional.ofNullable(byUniformName.get().get(SpringNames.uniform(name)))
        .or(() -> find(name).map(StoredProperty::value));
  }
}
