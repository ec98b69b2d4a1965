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
   * Returns whether the application is still starting under a {@link StartAttempt}, or is about to
   * begin one. No rollout may select the instance until this is false.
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
   *
   * @param withoutHold the start attempt, if there is one
   */
  void skip(Optional<StartAttempt> withoutHold) {
    attempt = withoutHold;
    end();
  }

  /**
   * Tells the start attempt, if any, about new values in the store. An instance that started with
   * values from a rollout or the local cache records its successful start only once the store has
   * those values.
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
   * Keeps {@code next} for later if changes are being withheld from the starting application.
   * Returns false if they are not, so that the application should get these values now.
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
