package io.holdfast.config.core.keys;

import io.holdfast.driver.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * After a store has lost a layer's keys and new ones are written, decides which lost keys the
 * application stops retaining. It compares properties and not keys, because the same property can
 * be written in a document, or under another spelling.
 */
final class Refill {
  private final Layers layers;
  private final KeyReader reader;
  private final List<KeyValue> lost;
  private final List<KeyValue> stored;

  Refill(Layers layers, List<KeyValue> lost, List<KeyValue> stored) {
    this.layers = layers;
    this.lost = lost;
    this.stored = stored;
    reader = new KeyReader(layers, true, Stream.concat(lost.stream(), stored.stream()).toList());
  }

  /**
   * Returns the lost keys that the application keeps using, with the companion keys that hold their
   * content types.
   */
  List<KeyValue> remaining() {
    Map<Long, Set<String>> byRevision = new HashMap<>();
    Set<String> written = new HashSet<>();
    for (KeyValue key : stored) {
      Set<String> names = propertiesOf(key);
      written.addAll(names);
      byRevision.computeIfAbsent(key.modRevision(), first -> new HashSet<>()).addAll(names);
    }
    Set<String> missed = new HashSet<>();
    Set<String> staying = new HashSet<>();
    for (KeyValue key : lost) {
      Set<String> names = propertiesOf(key);
      missed.addAll(names);
      if (stored.isEmpty() || !names.stream().allMatch(name -> isIn(written, name))) {
        staying.add(key.key().asUtf8());
      }
    }
    stored.forEach(key -> staying.remove(key.key().asUtf8()));
    boolean whole =
        byRevision.values().stream()
            .anyMatch(
                names -> {
                  long replaced = names.stream().filter(missed::contains).count();
                  long others = (long) written.size() - names.size();
                  return replaced > 1 && 2 * replaced > missed.size() + others;
                });
    return whole
        ? List.of()
        : lost.stream()
            .filter(key -> staying.contains(KeyReader.ownerOf(key.key().asUtf8())))
            .toList();
  }

  /**
   * Returns whether the property {@code name} is in {@code written}, the names of the properties
   * that the store has now. A list counts as one property, whether it is written as {@code
   * hosts=a,b} or as {@code hosts[0]} and {@code hosts[1]}.
   */
  private boolean isIn(Set<String> written, String name) {
    return written.contains(name)
        || written.contains(layers.dialect().root(name))
        || written.contains(layers.dialect().uniform(name + "[0]"));
  }

  private Set<String> propertiesOf(KeyValue key) {
    return reader.read(key, List::of).claims().stream()
        .filter(claim -> claim.property().isListed())
        .map(claim -> layers.dialect().uniform(claim.name()))
        .collect(Collectors.toSet());
  }
}
