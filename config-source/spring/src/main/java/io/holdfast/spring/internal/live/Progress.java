package io.holdfast.spring.internal.live;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets threads that create beans see whether a configuration change is being applied, and wait for
 * it. Thread-safe.
 */
final class Progress {
  /**
   * The maximum wait for a change. It breaks a deadlock if the caller holds a lock that the change
   * needs.
   */
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  /**
   * A period of time: either one stage of applying a configuration change, or the idle time between
   * two changes.
   */
  static final class Phase {
    /** Whether the Environment and the singleton beans have the same values during this phase. */
    final boolean consistent;

    private final Optional<Thread> applier;
    private final CountDownLatch ended = new CountDownLatch(1);

    private Phase(Optional<Thread> applier, boolean consistent) {
      this.applier = applier;
      this.consistent = consistent;
    }

    boolean isApplying() {
      return applier.isPresent();
    }

    boolean isOfAnotherThread() {
      return applier.filter(one -> !one.equals(Thread.currentThread())).isPresent();
    }

    boolean hasEnded() {
      return ended.getCount() == 0;
    }

    /**
     * Returns whether this phase has ended. If it belongs to a configuration change that another
     * thread is applying, first waits for its end, for a limited time.
     */
    boolean awaitEnd() {
      try {
        return isOfAnotherThread()
            ? ended.await(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
            : hasEnded();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }

  private final AtomicReference<Phase> phase =
      new AtomicReference<>(new Phase(Optional.empty(), true));

  Phase phase() {
    return phase.get();
  }

  void applying(boolean consistent) {
    phase.getAndSet(new Phase(Optional.of(Thread.currentThread()), consistent)).ended.countDown();
  }

  void idle() {
    phase.getAndSet(new Phase(Optional.empty(), true)).ended.countDown();
  }
}
