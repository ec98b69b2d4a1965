package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Dedicated threads for advancing, pausing and aborting rollouts, so that this work does not queue
 * behind other client requests.
 *
 * <p>A task that turns out to be large is cancelled and run again on a separate thread, so a small
 * rollout never waits for a large one. The tasks' memory counts against the member's memory budget,
 * but they never wait for memory to become free.
 */
final class ControlWorkers {
  private static final long SMALL_STEPS = 1 << 20;

  /**
   * Aborts a task that has exceeded the work limit of the thread for small tasks, so that it can be
   * run again on the thread for large ones.
   */
  private static final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLarge() {
      super(null, null, false, false);
    }
  }

  /** Runs the work with which the leader advances rollouts. */
  final Worker leader;

  /**
   * Runs the leader's work that reads all changes of a large draft, and the counting of drafts that
   * wait for approval.
   */
  final Worker largeDrafts;

  /** Runs the requests that abort or pause a rollout. */
  final Worker calls;

  /**
   * Runs the requests with which instances fetch a draft's changes or join a rollout. Many
   * instances ask at once, so these are refused while the memory budget is exhausted.
   */
  final Worker overlays;

  private final ReadPath reads;
  private final MemoryBudget budget;

  /** Creates the workers. {@code threads} creates an executor with a given name. */
  ControlWorkers(ReadPath reads, MemoryBudget budget, Function<String, Executor> threads) {
    this.reads = reads;
    this.budget = budget;
    Executor large = threads.apply("large");
    Executor drafts = threads.apply("drafts");
    Executor quick = threads.apply("calls");
    leader = new Threads(threads.apply("leader"), SMALL_STEPS, large, false);
    largeDrafts = new Threads(drafts, Long.MAX_VALUE, drafts, false);
    calls = new Threads(quick, SMALL_STEPS, large, false);
    overlays = new Threads(quick, MemoryBudget.SMALL_BYTES, threads.apply("overlays"), true);
  }

  private final class Threads implements Worker {
    private final Executor small;
    private final long smallSteps;
    private final Executor large;
    private final boolean refusable;

    Threads(Executor small, long smallSteps, Executor large, boolean refusable) {
      this.small = small;
      this.smallSteps = smallSteps;
      this.large = large;
      this.refusable = refusable;
    }

    @Override
    public <T> CompletionStage<T> run(Function<StoreView, T> work) {
      return reads
          .read(true, false, store -> store)
          .thenComposeAsync(confirmed -> attempt(smallSteps, work), small)
          .exceptionallyCompose(
              failure ->
                  Causes.unwrap(failure) instanceof TooLarge
                      ? CompletableFuture.completedStage(work)
                          .thenComposeAsync(again -> attempt(Long.MAX_VALUE, again), large)
                      : CompletableFuture.failedStage(failure));
    }

    /**
     * Runs a task on the calling thread, and aborts it with {@link TooLarge} if it takes more than
     * {@code stepsMax} units of work, as {@link WorkMeter} counts them.
     */
    private <T> CompletionStage<T> attempt(long stepsMax, Function<StoreView, T> work) {
      try (Reservation memory = budget.open()) {
        WorkMeter.Listener listener =
            (bytes, steps) -> {
              if (steps > stepsMax) {
                throw new TooLarge();
              }
              if (refusable
                  && bytes > memory.bytes()
                  && !memory.tryAddRequest(bytes - memory.bytes())) {
                budget.countRefusal();
                throw EtcdError.TOO_MANY_REQUESTS.asException();
              }
              memory.resize(bytes);
            };
        return reads.read(
            false, false, store -> metered(listener, () -> work.apply(PinnedView.of(store))));
      }
    }

    private <T> T metered(WorkMeter.Listener listener, Supplier<T> work) {
      try {
        return PinnedView.retrying(() -> WorkMeter.run(budget.workBytesMax(), listener, work));
      } catch (WorkMeter.Exceeded tooLarge) {
        throw EtcdError.TOO_LARGE_TO_PROCESS.asException();
      }
    }
  }
}
