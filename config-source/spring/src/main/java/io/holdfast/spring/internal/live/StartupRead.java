package io.holdfast.spring.internal.live;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Code that has read a property, and will not read it again.
 *
 * @param values the stored values at the time of the read
 * @param certain false if it is not known whether the code keeps the value
 */
record StartupRead(String title, Values values, boolean certain) {
  StartupRead(String title, Values values) {
    this(title, values, true);
  }

  <K> void addTo(Map<K, Set<StartupRead>> reads, K key) {
    reads.computeIfAbsent(key, first -> new CopyOnWriteArraySet<>()).add(this);
  }
}
