package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the store's values away from an application while its {@link StartAttempt} lasts. It is
 * changed under the lock of its store, and any thread may read it.
 */
final class StartHold {
  private volatile boolean pending;
  private volatile Optional<StartAttempt> attempt = Optional.empty();
  private volatile Optional<ConfigSnapshot> withheld = Optional.empty();
  private volatile Optional<ConfigSnapshot> substitute = Optional.empty();

  StartHold(boolean enabled) {
    this.pending = enabled;
  }

  /** Whether an attempt may come or lasts. No rollout must choose the instance meanwhile. */
  boolean isPending() {
    return pending;
  }

  Optional<StartAttempt> attempt() {
    return attempt;
  }

  /** The values that the application gets when the attempt ends. */
  Optional<ConfigSnapshot> withheld() {
    return withheld;
  }

  /** The application gets changes from the beginning. */
  void skip(Optional<StartAttempt> withoutHold) {
    attempt = withoutHold;
    end();
  }

  /** The store has given these values. */
  void noticed(ConfigSnapshot next) {
    attempt.ifPresent(own -> own.noticed(next));
  }

  /** Returns the values to start with. */
  ConfigSnapshot begin(StartAttempt begun, ConfigSnapshot current) {
    attempt = Optional.of(begun);
    withheld = Optional.of(current);
    substitute =
        Optional.of(begun.values()).filter(values -> !values.differences(current).isEmpty());
    return substitute.orElse(current);
  }

  /** Returns false if the application is to get these values now. */
  boolean withholds(ConfigSnapshot next) {
    withheld = withheld.map(former -> next);
    return withheld.isPresent();
  }

  void end() {
    withheld = Optional.empty();
    pending = false;
  }

  /** Whether these values came from the watch. Those of a fallback must not get into the cache. */
  @SuppressWarnings("ReferenceEquality") // The watch may deliver equal values.
  boolean maySave(ConfigSnapshot snapshot) {
    return substitute.orElse(null) != snapshot;
  }

  /** See {@link StartAttempt#between}. */
  List<String> between(ConfigSnapshot inEffect) {
    return attempt
        .map(begun -> begun.between(withheld.orElse(inEffect.stored())))
        .orElse(List.of());
  }
}
