package io.holdfast.config.core.rollout;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.formats.rollout.Assignment;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * While this instance takes part in a rollout, delays each change to the stored keys until the
 * store confirms that the rollout still selects this instance. Thread-safe.
 *
 * <p>If a write would alter the effect for which a rollout was approved, the store aborts the
 * rollout first. But the instance may learn of the write before it learns of the abort. Without the
 * delay, it would briefly run with a combination of values that nobody approved.
 */
public final class OverlayGate {
  /**
   * The interval at which the key that selects this instance for a rollout is read again while it
   * is missing, in case the store recreates it.
   */
  private static final long REREAD_SECONDS = 2;

  private final Function<Assignment, CompletionStage<OptionalLong>> reads;
  private final List<Hold> holds = new CopyOnWriteArrayList<>();

  /**
   * Creates a gate. {@code reads} looks up the key that selects this instance for a rollout, and
   * returns the store's current revision if that key exists.
   */
  OverlayGate(Function<Assignment, CompletionStage<OptionalLong>> reads) {
    this.reads = reads;
  }

  public static OverlayGate on(Connection connection) {
    return new OverlayGate(
        assignment ->
            connection
                .async()
                .range(
                    RangeRequest.of(KeyRange.single(assignment.key()))
                        .keysOnly()
                        .consistency(Consistency.LINEARIZABLE))
                .thenApply(
                    found ->
                        found.keyValues().isEmpty()
                            ? OptionalLong.empty()
                            : OptionalLong.of(found.revision())));
  }

  /**
   * Completes when a revision that the instance has received may take effect, which is at once
   * outside a rollout. Fails if the store cannot be asked.
   */
  public CompletableFuture<Void> admit(long revision) {
    return CompletableFuture.allOf(
        holds.stream()
            .filter(hold -> hold.confirmedRevision < revision)
            .map(Hold::confirmedOrReleased)
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * From now on, delays each stored change until the store confirms that this assignment to a
   * rollout still exists.
   */
  Hold hold(Assignment assignment) {
    Hold hold = new Hold(assignment);
    holds.add(hold);
    return hold;
  }

  /**
   * Delays stored changes for one assignment to a rollout, from before the rollout's changes are
   * applied until they are removed.
   */
  final class Hold {
    private final Assignment assignment;
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private volatile long confirmedRevision;

    private Hold(Assignment assignment) {
      this.assignment = assignment;
    }

    /**
     * Returns whether the key that selects this instance for the rollout still exists. If so, all
     * revisions received so far may take effect.
     */
    CompletableFuture<Boolean> confirm() {
      return CompletableFuture.completedFuture(assignment)
          .thenCompose(reads)
          .thenApply(
              revision -> {
                revision.ifPresent(current -> confirmedRevision = current);
                return revision.isPresent();
              });
    }

    private CompletableFuture<?> confirmedOrReleased() {
      return CompletableFuture.anyOf(released, confirmed());
    }

    private CompletableFuture<Void> confirmed() {
      return confirm()
          .thenCompose(
              present ->
                  present
                      ? CompletableFuture.<Void>completedFuture(null)
                      : new CompletableFuture<Void>()
                          .completeOnTimeout(null, REREAD_SECONDS, TimeUnit.SECONDS)
                          .thenCompose(due -> released.isDone() ? released : confirmed()));
    }

    void release() {
      holds.remove(this);
      released.complete(null);
    }
  }
}
