package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Withholds the store's values from an application during its {@link StartAttempt}. It is modified
 * under the lock of its store, and any thread may read it.
 */
final class StartHold {
  private volatile boolean pending;
  private volatile Optional<StartAttempt> attempt = Optional.empty();
  private volatile Optional<ConfigSnapshot> withheld = Optional.empty();
  private volatile Optional<ConfigSnapshot> substitute = Optional.empty();

  StartHold(boolean enabled) {
    this.pending = enabled;
  }

  /**
   * Returns whether the application's start attempt is expected or in progress. No rollout may
   * select the instance meanwhile.
   */
  boolean isPending() {
    return pending;
  }

  Optional<StartAttempt> attempt() {
    return attempt;
  }

  /**
   * Returns the store's latest values, which the application gets once it has started; empty if
   * nothing is being withheld.
   */
  Optional<ConfigSnapshot> withheld() {
    return withheld;
  }

  /**
   * Lets the application get live changes right away, instead of withholding them until it has
   * started.
   */
  void skip(Optional<StartAttempt> withoutHold) {
    attempt = withoutHold;
    end();
  }

  /**
   * Passes new values from the store to the start attempt, which may be waiting to record its
   * success.
   */
  void noticed(ConfigSnapshot next) {
    attempt.ifPresent(own -> own.noticed(next));
  }

  /**
   * Starts withholding changes for a start attempt, and returns the values that the application
   * starts with.
   */
  ConfigSnapshot begin(StartAttempt begun, ConfigSnapshot current) {
    attempt = Optional.of(begun);
    withheld = Optional.of(current);
    substitute =
        Optional.of(begun.values()).filter(values -> !values.differences(current).isEmpty());
    return substitute.orElse(current);
  }

  /**
   * Withholds new values if the hold is active; returns false if the application should get them
   * now.
   */
  boolean withholds(ConfigSnapshot next) {
    withheld = withheld.map(former -> next);
    return withheld.isPresent();
  }

  void end() {
    withheld = Optional.empty();
    pending = false;
  }

  /**
   * Returns whether a snapshot may be written to the local cache. Earlier values that the
   * application has fallen back to after a failed start may not.
   */
  @SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity, because the watch
  // may deliver equal values.
  boolean maySave(ConfigSnapshot snapshot) {
    return substitute.orElse(null) != snapshot;
  }

  /**
   * Returns the properties for which this instance uses an older value than the store has, because
   * it fell back to the last successful start; see {@link StartAttempt#between}.
   */
  List<String> between(ConfigSnapshot inEffect) {
    return attempt
        .map(begun -> begun.between(withheld.orElse(inEffect.stored())))
        .orElse(List.of());
  }
}
