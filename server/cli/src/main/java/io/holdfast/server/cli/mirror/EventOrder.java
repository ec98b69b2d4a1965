package io.holdfast.server.cli.mirror;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Orders events so that the destination's revisions mean what the source's do: of the keys that set
 * one property the same one is the newest, and a content type holds only with its own value.
 */
final class EventOrder {
  private EventOrder() {}

  /**
   * Two parts must not share a transaction. A part may be split between any two of its elements,
   * each of which has the events of a key and of its content type in one revision.
   */
  static List<List<List<WatchEvent>>> parts(
      List<WatchEvent> events, Layers layers, PrefixMapping renaming) {
    SortedMap<Long, Map<Bytes, List<WatchEvent>>> revisions = new TreeMap<>();
    Set<Bytes> typed = new HashSet<>();
    for (WatchEvent event : events) {
      Bytes owner =
          CompanionKey.owner(event.keyValue().key().toByteArray())
              .map(Bytes::of)
              .orElse(event.keyValue().key());
      if (!owner.equals(event.keyValue().key())) {
        typed.add(owner);
      }
      revisions
          .computeIfAbsent(event.keyValue().modRevision(), first -> new LinkedHashMap<>())
          .computeIfAbsent(owner, first -> new ArrayList<>(1))
          .add(event);
    }
    Set<Bytes> contested = contested(revisions, layers, renaming);
    List<List<List<WatchEvent>>> parts = new ArrayList<>();
    Set<Bytes> inPart = new HashSet<>();
    boolean partIsContested = false;
    for (Map<Bytes, List<WatchEvent>> revision : revisions.values()) {
      List<Bytes> keys = new ArrayList<>(revision.keySet());
      boolean isContested = !Collections.disjoint(contested, keys);
      if (parts.isEmpty()
          || (isContested && partIsContested)
          || keys.stream().anyMatch(key -> typed.contains(key) && inPart.contains(key))) {
        parts.add(new ArrayList<>());
        inPart.clear();
        partIsContested = false;
      }
      if (isContested) {
        // Within a revision the smaller name wins, so it comes later.
        keys.sort(Comparator.comparing(Bytes::asUtf8).reversed());
        partIsContested = true;
      }
      inPart.addAll(keys);
      keys.forEach(key -> parts.get(parts.size() - 1).add(revision.get(key)));
    }
    return parts;
  }

  /** Keys without an event are older in both stores, so they need not be known. */
  private static Set<Bytes> contested(
      SortedMap<Long, Map<Bytes, List<WatchEvent>>> revisions,
      Layers layers,
      PrefixMapping renaming) {
    Map<Octets, StoredValue> source = new HashMap<>();
    Map<Octets, StoredValue> destination = new HashMap<>();
    Map<Octets, Bytes> origins = new HashMap<>();
    for (Map<Bytes, List<WatchEvent>> revision : revisions.values()) {
      revision.forEach(
          (key, events) -> {
            Octets name = Octets.of(key.toByteArray());
            Octets renamed = Octets.of(renaming.of(key).toByteArray());
            if (layers.prefixOf(name).isPresent()) {
              valueOf(key, events).ifPresent(value -> source.put(name, value));
            } else if (layers.prefixOf(renamed).isPresent()) {
              valueOf(key, events).ifPresent(value -> destination.put(renamed, value));
              origins.put(renamed, key);
            }
          });
    }
    Set<Bytes> contested = new HashSet<>();
    layers.contested(source).forEach(name -> contested.add(Bytes.of(name.toByteArray())));
    layers.contested(destination).forEach(name -> contested.add(origins.get(name)));
    return contested;
  }

  private static Optional<StoredValue> valueOf(Bytes key, List<WatchEvent> events) {
    List<KeyValue> puts =
        events.stream()
            .filter(one -> one.type() == WatchEvent.Type.PUT)
            .map(WatchEvent::keyValue)
            .toList();
    Optional<String> type =
        puts.stream()
            .filter(pair -> !pair.key().equals(key))
            .findFirst()
            .map(pair -> pair.value().asUtf8());
    return puts.stream()
        .filter(pair -> pair.key().equals(key))
        .findFirst()
        .map(
            pair ->
                new StoredValue(Octets.of(pair.value().toByteArray()), type, pair.modRevision()));
  }
}
