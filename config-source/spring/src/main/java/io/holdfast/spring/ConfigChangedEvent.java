package io.holdfast.spring;

import java.util.Set;

/**
 * An application event: new values are in the {@code Environment} and in beans. Events arrive in
 * order on a dedicated thread; changes that happen while listeners are busy are combined.
 *
 * @param names the properties that have changed, as the store spells them, without rejected ones
 * @param restartRequired those of them that keep their previous values until a restart
 */
public record ConfigChangedEvent(long revision, Set<String> names, Set<String> restartRequired) {
  /** Takes unmodifiable copies. */
  public ConfigChangedEvent {
    names = Set.copyOf(names);
    restartRequired = Set.copyOf(restartRequired);
  }
}
