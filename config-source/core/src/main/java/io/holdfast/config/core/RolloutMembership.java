package io.holdfast.config.core;

import io.holdfast.config.core.rollout.Participant;
import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.config.core.status.ErrorSources;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Tracks the lifecycle of an application, and lets it take part in its store's rollouts while it
 * runs. Thread-safe.
 */
public final class RolloutMembership {
  private final Supplier<Optional<Participant>> participants;
  private final BooleanSupplier hasStarted;

  // These fields are guarded by this.
  private Optional<Participant> participant = Optional.empty();
  private boolean hadContainer;
  private boolean closed;

  /**
   * Creates the rollout state of an instance that has not joined any rollout yet.
   *
   * @param participants creates the {@link Participant} that follows rollouts for this instance;
   *     returns empty if the settings keep the instance out of rollouts
   */
  RolloutMembership(Supplier<Optional<Participant>> participants, BooleanSupplier hasStarted) {
    this.participants = participants;
    this.hasStarted = hasStarted;
  }

  private synchronized Optional<Participant> present() {
    return participant;
  }

  private synchronized Optional<Participant> presentOrNew() {
    if (participant.isEmpty() && !closed) {
      participant = participants.get();
    }
    return participant;
  }

  /**
   * Asks the store whether a rollout wants this instance to start with its changes, and applies
   * them if so. Blocks.
   *
   * @param earlier the membership of another {@code Config} that the application has already
   *     created during this startup, if any. This object takes over the rollouts that selected that
   *     one, unless the application has already started.
   * @param patience how long to retry reading the changes
   */
  void joinAtStart(Optional<RolloutMembership> earlier, Duration patience) {
    if (earlier.isEmpty()) {
      presentOrNew().ifPresent(joining -> joining.join(patience));
    } else if (!earlier.get().pendingStart().isDone()) {
      earlier
          .get()
          .present()
          .ifPresent(former -> presentOrNew().ifPresent(next -> next.succeed(former, patience)));
    }
  }

  /**
   * Returns a future that completes when {@link #attach} is called, if the instance is starting
   * with a rollout's changes. Otherwise the future is already complete.
   */
  public CompletableFuture<Void> pendingStart() {
    return present()
        .map(Participant::pendingStart)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /**
   * Called when the CDI or Spring container starts. Rollouts may now select this instance, and
   * judge its health by these readiness checks and by its errors.
   */
  public synchronized void attach(Supplier<List<ReadinessCheck>> checks, ErrorSources errors) {
    hadContainer = true;
    presentOrNew().ifPresent(one -> one.attach(checks, errors));
  }

  /** Called when the container has run the application's startup code. */
  public void started() {
    present().ifPresent(one -> one.startedOnce(hasStarted));
  }

  /**
   * Marks an application that has no CDI or Spring container as started, so that rollouts may
   * select it.
   */
  public synchronized void startedWithoutContainer() {
    if (!hadContainer) {
      presentOrNew().ifPresent(one -> one.attach(List::of, ErrorSources.standard()));
      started();
    }
  }

  /**
   * Leaves the rollouts when the application stops; see {@link Participant#stop}. Blocks, but holds
   * no lock.
   */
  public void leave(boolean undeployed) {
    Optional<Participant> leaving = present();
    leaving.ifPresent(one -> one.stop(undeployed));
    synchronized (this) {
      participant = participant.filter(one -> !leaving.equals(Optional.of(one)));
    }
  }

  /** Leaves the rollouts permanently. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    leave(false);
  }
}
