package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives priority to a request that has to retry because other writes keep changing the keys that it
 * has read. Each object serves one request.
 *
 * <p>The request claims priority by storing a key with a lease. While that key exists, {@link
 * EffectGuard} delays the application's other writes on all members. Correctness does not depend on
 * this.
 */
final class WritePriority {
  private static final String SUFFIX = ".priority";

  /**
   * The TTL of the key that claims priority. Other writes wait this long if the member that serves
   * the request stops.
   */
  private static final long TTL_SECONDS = 2;

  private final StepRunner steps;
  private volatile long leaseId;

  WritePriority(StepRunner steps) {
    this.steps = steps;
  }

  /**
   * Whether a key under {@link RolloutKeys#ACTIVE} is the key by which a request claims priority.
   */
  static boolean isClaim(String key) {
    return key.endsWith(SUFFIX);
  }

  boolean isClaimed() {
    return leaseId != 0;
  }

  /** Claims priority over other writes to a prefix, unless this request has already done so. */
  CompletionStage<?> claim(String target) {
    if (isClaimed()) {
      return CompletableFuture.completedStage(null);
    }
    long id = steps.member().environment().random().nextLong(1, 1L << (Long.SIZE - 2));
    Key key = Key.of(RolloutKeys.ACTIVE + target + SUFFIX);
    Command.Put put = new Command.Put(key, new byte[0], id, false, false, false);
    return steps
        .commands()
        .propose(new Command.LeaseGrant(id, TTL_SECONDS))
        .thenCompose(
            granted -> {
              leaseId = id;
              return steps.approved(
                  Requester.of(Caller.CLUSTER),
                  new Command.Txn(List.of(), List.of(put), List.of()));
            });
  }

  /**
   * Wraps an attempt to write. If the attempt fails because of a concurrent change, the wrapper
   * asks that other writes to the prefix {@code target} be delayed, so that the retry can succeed.
   */
  <T> StepRunner.Attempt<T> forNextAttempt(StepRunner.Attempt<T> attempt, String target) {
    return () ->
        attempt
            .run()
            .thenCompose(
                done ->
                    done.isPresent()
                        ? CompletableFuture.completedStage(done)
                        : claim(target).thenApply(claimed -> Optional.empty()));
  }

  /** Gives up priority by revoking the lease, without waiting. If that fails, the lease expires. */
  void release() {
    if (isClaimed()) {
      steps.commands().propose(new Command.LeaseRevoke(leaseId));
    }
  }
}
