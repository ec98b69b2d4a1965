package io.holdfast.config.core;

import io.holdfast.config.core.rollout.Participant;
import io.holdfast.config.core.rollout.ReadinessCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Follows the life of an application, and gives its store a participant for that time. Thread-safe.
 */
public final class RolloutMembership {
  private final Supplier<Optional<Participant>> participants;
  private final BooleanSupplier hasStarted;

  // Guarded by this.
  private Optional<Participant> participant = Optional.empty();
  private boolean hadContainer;
  private boolean closed;

  /**
   * @param participants makes a new one; empty if the settings keep the instance out of rollouts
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
   * Asks for a place in the rollouts for starting instances, and applies their changes. Blocks.
   *
   * @param earlier of the same keys in an earlier Config of this application, which has asked
   *     already; its places are taken over if it has not started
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

  /** Not done while the instance has a place, and its application is yet to be attached. */
  public CompletableFuture<Void> pendingStart() {
    return present()
        .map(Participant::pendingStart)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** A container is starting: rollouts may choose this instance, and use these checks. */
  public synchronized void attach(Supplier<List<ReadinessCheck>> checks) {
    hadContainer = true;
    presentOrNew().ifPresent(one -> one.attach(checks));
  }

  /** The container has run the application's startup code. */
  public void started() {
    present().ifPresent(one -> one.startedOnce(hasStarted));
  }

  /** Both steps for an application without a container. */
  public synchronized void startedWithoutContainer() {
    if (!hadContainer) {
      presentOrNew().ifPresent(one -> one.attach(List::of));
      started();
    }
  }

  /** The application ends; see {@link Participant#stop}. Blocks, but holds no lock. */
  public void leave(boolean undeployed) {
    Optional<Participant> leaving = present();
    leaving.ifPresent(one -> one.stop(undeployed));
    synchronized (this) {
      participant = participant.filter(one -> !leaving.equals(Optional.of(one)));
    }
  }

  /** Leaves for good. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    leave(false);
  }
}
