package io.holdfast.server.member.usecase;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.member.replica.CatchUpGate;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.transport.Integrity;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** Asks the other members about their state, and waits until they have applied a change. */
public final class OtherMembers {
  private static final long FIRST_PAUSE_MILLIS = 10;

  /**
   * How long to wait for the other members to apply a change. A member that has not applied it by
   * then lags by more than {@link CatchUpGate#STATE_AGE_MAX}, so it catches up before it accepts
   * another write. The extra tenth allows for clocks that run at different speeds.
   */
  private static final long CONFIRMATION_NANOS_MAX = CatchUpGate.STATE_AGE_MAX.toNanos() * 11 / 10;

  private final MemberContext member;
  private final LongFunction<Integrity> peers;
  private final ScheduledExecutorService timer;

  /**
   * Creates a client for the other members.
   *
   * @param peers returns the connection to another member, by its ID
   */
  OtherMembers(
      MemberContext member, LongFunction<Integrity> peers, ScheduledExecutorService timer) {
    this.member = member;
    this.peers = peers;
    this.timer = timer;
  }

  public Set<Long> ids() {
    Set<Long> others = new TreeSet<>(member.applier().members().membership().members().keySet());
    others.remove(member.identity().memberId());
    return others;
  }

  public CompletableFuture<Integrity.Report> report(long memberId) {
    return peers
        .apply(memberId)
        .report(0)
        .toCompletableFuture()
        .orTimeout(member.requestTimeoutNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Completes when all other members have applied an index, or on timeout.
   *
   * @return the IDs of those that have not confirmed it
   */
  public CompletionStage<Set<Long>> awaitApplied(long index, long nanosMax) {
    Wait wait = new Wait(index, ids());
    if (wait.missing.isEmpty()) {
      return CompletableFuture.completedStage(Set.of());
    }
    wait.later(wait::end, nanosMax);
    List.copyOf(wait.missing).forEach(id -> wait.ask(id, FIRST_PAUSE_MILLIS));
    return wait.result;
  }

  /**
   * Waits until no other member can check a new write against a state older than the current commit
   * index. On completion, each member has either applied that index, or lags so far that it must
   * catch up before it accepts a write.
   */
  public CompletionStage<Set<Long>> awaitCurrent() {
    return awaitApplied(member.node().status().commitIndex(), CONFIRMATION_NANOS_MAX);
  }

  private final class Wait {
    private final long index;
    private final Set<Long> missing;
    private final CompletableFuture<Set<Long>> result = new CompletableFuture<>();

    Wait(long index, Set<Long> ids) {
      this.index = index;
      this.missing = new ConcurrentSkipListSet<>(ids);
    }

    void ask(long memberId, long pauseMillis) {
      if (result.isDone()) {
        return;
      }
      report(memberId)
          .whenComplete(
              (report, failure) -> {
                if (failure != null || !hasApplied(report)) {
                  later(
                      () -> ask(memberId, pauseMillis + pauseMillis / 2),
                      TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                } else if (missing.remove(memberId) && missing.isEmpty()) {
                  end();
                }
              });
    }

    /**
     * Whether a member has applied the index. True for a release that does not report its index, as
     * it cannot be waited for.
     */
    private boolean hasApplied(Integrity.Report report) {
      return report.usage().map(usage -> usage.appliedIndex() >= index).orElse(true);
    }

    void later(Runnable task, long nanos) {
      try {
        timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException stopping) {
        result.completeExceptionally(new IndeterminateException(EtcdError.SERVER_STOPPED));
      }
    }

    void end() {
      result.complete(new TreeSet<>(missing));
    }
  }
}
