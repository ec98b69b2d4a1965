package io.holdfast.config;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The application's keys as the watch tells them, and which of them wins where several want to give
 * a property its value. A change costs the work of the keys that it concerns. Used by the watch
 * alone; not thread-safe.
 */
final class StoredKeys {
  private final Layers layers;
  private final boolean documents;
  private final Map<Bytes, List<StoredClaim>> claims = new HashMap<>();
  private final Map<String, List<StoredClaim>> claimsByName = new HashMap<>();

  /** Properties whose value may be another than when {@link #takeUpdates} was called last. */
  private final Set<String> touched = new HashSet<>();

  StoredKeys(Layers layers, boolean documents) {
    this.documents = documents;
    this.layers = layers;
  }

  /**
   * Takes what the store has in place of everything before.
   *
   * @param formerNames the properties there were, which may not have come from here
   * @param lastGood where a broken document that was not read here finds its former entries
   */
  void replaceAll(List<KeyValue> listing, Collection<String> formerNames, ConfigSnapshot lastGood) {
    Map<Bytes, List<StoredClaim>> former = new HashMap<>(claims);
    forget();
    touched.addAll(formerNames);
    KeyReader reader = new KeyReader(layers, documents, listing);
    for (KeyValue keyValue : listing) {
      Bytes key = keyValue.key();
      put(
          key,
          reader.read(
              keyValue,
              () -> former.containsKey(key) ? byName(former.get(key)) : givenBy(key, lastGood)));
    }
  }

  /** Before the keys of another store are listed. */
  void forget() {
    claims.clear();
    claimsByName.clear();
  }

  private static Map<String, ConfigSnapshot.Property> byName(List<StoredClaim> ofKey) {
    Map<String, ConfigSnapshot.Property> properties = new HashMap<>();
    ofKey.forEach(claim -> properties.put(claim.name(), claim.property()));
    return properties;
  }

  private static Map<String, ConfigSnapshot.Property> givenBy(Bytes key, ConfigSnapshot snapshot) {
    String text = key.asUtf8();
    return snapshot.properties().entrySet().stream()
        .filter(entry -> entry.getValue().key().equals(text))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  void apply(List<WatchEvent> events) {
    KeyReader reader =
        new KeyReader(layers, documents, events.stream().map(WatchEvent::keyValue).toList());
    for (WatchEvent event : events) {
      Bytes key = event.keyValue().key();
      List<StoredClaim> former = remove(key);
      if (event.type() == WatchEvent.Type.PUT) {
        put(key, reader.read(event.keyValue(), () -> byName(former)));
      }
    }
  }

  private List<StoredClaim> remove(Bytes key) {
    List<StoredClaim> gone = claims.getOrDefault(key, List.of());
    claims.remove(key);
    for (StoredClaim claim : gone) {
      touched.add(claim.name());
      claimsByName.computeIfPresent(
          claim.name(),
          (name, all) -> {
            all.remove(claim);
            return all.isEmpty() ? null : all;
          });
    }
    return gone;
  }

  private void put(Bytes key, List<StoredClaim> all) {
    if (!all.isEmpty()) {
      claims.put(key, all);
    }
    for (StoredClaim claim : all) {
      claimsByName.computeIfAbsent(claim.name(), name -> new ArrayList<>(1)).add(claim);
      touched.add(claim.name());
    }
  }

  int size() {
    return claims.size();
  }

  /** What has become of the properties that were touched since the last call. */
  Map<String, Optional<ConfigSnapshot.Property>> takeUpdates() {
    Map<String, Optional<ConfigSnapshot.Property>> updates = new HashMap<>();
    for (String name : touched) {
      updates.put(
          name,
          claimsByName.getOrDefault(name, List.of()).stream()
              .min(StoredClaim.STRONGEST_FIRST)
              .map(StoredClaim::property));
    }
    touched.clear();
    return updates;
  }
}
