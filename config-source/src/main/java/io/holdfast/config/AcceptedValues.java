package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the application's lookups see. With a last good start, a property that an injection point
 * rejects keeps its previous value here. Otherwise an instance that has fallen back could not
 * create the beans that its neighbors already have. Thread-safe.
 */
final class AcceptedValues {
  private final LiveStore store;
  private final Map<String, Optional<StoredProperty>> kept = new HashMap<>();
  private volatile Optional<ConfigSnapshot> substitute = Optional.empty();

  AcceptedValues(LiveStore store) {
    this.store = store;
  }

  ConfigSnapshot snapshot() {
    return substitute.orElse(store.snapshot());
  }

  /** Takes a container's verdict on a change: the properties behind the values that it rejects. */
  synchronized void applied(ConfigSnapshot before, ConfigSnapshot after, Set<String> rejected) {
    if (!store.usesLastGoodStart()) {
      return;
    }
    kept.keySet().retainAll(rejected);
    rejected.stream()
        .filter(name -> before.differsIn(name, after))
        .forEach(name -> kept.putIfAbsent(name, before.property(name)));
    // After a fallback, no request may see the current values before they have been judged.
    substitute =
        kept.isEmpty() && !store.isFallback(after)
            ? Optional.empty()
            : Optional.of(after.with(after.revision(), kept));
  }

  /** No container judges the changes any longer. */
  synchronized void release() {
    kept.clear();
    substitute = Optional.empty();
  }
}
