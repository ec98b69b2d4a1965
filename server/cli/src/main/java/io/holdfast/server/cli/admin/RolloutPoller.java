package io.holdfast.server.cli.admin;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.plan.Plans;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Polls a rollout and prints its progress. It keeps polling through leader elections and member
 * restarts.
 */
final class RolloutPoller implements Restarter.Store {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  /** How long a rejected token is retried, because a token file may be renewed a little late. */
  private static final Duration RENEWAL_MAX = Duration.ofSeconds(5);

  private final StoreOptions store;
  private final Rollouts all;
  private final Rollout first;
  private String shown = "";
  private String explained = "";

  RolloutPoller(StoreOptions store, Rollouts all, Rollout first) {
    this.store = store;
    this.all = all;
    this.first = first;
    print(first);
  }

  @Override
  public Rollout next() {
    long askedNanos = nanoTime();
    while (true) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      try {
        Rollout rollout =
            all.get(Plans.withId(first)).orElseGet(() -> RolloutCommand.find(all, first.name()));
        print(rollout);
        return rollout;
      } catch (HoldfastException failed) {
        boolean signIn = failed.errorState() == ErrorState.INVALID_AUTHORISATION;
        if (!(signIn || failed.errorState().isTransient())
            || nanoTime() - askedNanos > (signIn ? RENEWAL_MAX : OUTAGE_MAX).toNanos()) {
          store.complain(
              "stopped waiting, but the rollout continues; follow it with holdfast rollout status --wait "
                  + Plans.withId(first));
          throw failed;
        }
      }
    }
  }

  @Override
  public void abort(String reason) {
    try {
      all.abort(Plans.withId(first), reason);
    } catch (HoldfastException failed) {
      // The rollout may have ended by itself meanwhile.
      if (next().state().isActive()) {
        throw failed;
      }
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  private void print(Rollout rollout) {
    if (!RolloutFindings.isUnfinished(rollout)) {
      return;
    }
    String line = RolloutAnswers.summary(rollout);
    if (!line.equals(shown)) {
      store.complain(line);
      shown = line;
      if (!rollout.state().isActive()) {
        explained = "";
      }
    }
    String progress = RolloutFindings.progress(rollout);
    if (!progress.isEmpty() && !progress.equals(explained)) {
      store.explain(progress);
    }
    explained = progress;
  }
}
