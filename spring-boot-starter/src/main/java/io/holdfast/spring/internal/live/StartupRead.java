package io.holdfast.spring.internal.live;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Code that has read a property, and will not read it again.
 *
 * @param values those at the time
 */
record StartupRead(String title, Values values) {
  <K> void addTo(Map<K, Set<StartupRead>> reads, K key) {
    reads.computeIfAbsent(key, first -> new CopyOnWriteArraySet<>()).add(this);
  }
}
