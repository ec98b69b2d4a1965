package io.holdfast.server.member.replica;

import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Makes requests wait until this member's state is recent enough to check them. Encryption, default
 * TTLs and quotas are decided from this member's state, before a write is proposed to Raft. So the
 * member first catches up: it applies all that the leader has committed. It skips that if it has
 * caught up with the current leader within the last {@link #STATE_AGE_MAX}. Thread-safe.
 */
public final class CatchUpGate {
  /**
   * How far this member's state may lag behind the leader's when it checks a write. All members
   * must use the same value. After changing tenants, for example, a member waits this long for
   * members that do not respond, and then relies on them to catch up before their next write.
   */
  public static final Duration STATE_AGE_MAX = Duration.ofSeconds(2);

  private static final long AGE_NANOS_MAX = STATE_AGE_MAX.toNanos();
  private static final long REFRESH_NANOS = AGE_NANOS_MAX / 4;

  private final MemberContext member;
  private final TimeoutCauses causes;
  private final Executor executor;
  private final AtomicLong leaderChanges = new AtomicLong();
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private final LongAdder failed = new LongAdder();
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * The value of {@code leaderChanges} when the last successful {@link #confirm} began. If the two
   * differ, this member has not caught up with the current leader.
   */
  private volatile long confirmedChanges = -1;

  /**
   * The time up to which this member is known to have applied all committed entries. It is when the
   * latest successful read index request, or applied proposal, began.
   */
  private final AtomicLong confirmedNanos;

  private final AtomicBoolean refreshing = new AtomicBoolean();

  /** Completes when the last write that had to wait has been started or refused. */
  private final AtomicReference<CompletableFuture<Void>> lastWaiting =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  private volatile boolean draining;

  /**
   * Creates a gate at which writes wait until this member has first caught up with the leader.
   *
   * @param executor runs the requests that have waited
   */
  CatchUpGate(MemberContext member, TimeoutCauses causes, Executor executor) {
    this.member = member;
    this.causes = causes;
    this.executor = executor;
    this.confirmedNanos = new AtomicLong(member.nanoTime());
    // Find out whether this member has caught up with the leader in an earlier run. It has if its
    // membership record has client URLs, because it publishes them only after catching up. A member
    // that is repairing corrupt data starts without data, and must catch up again.
    boolean published =
        member
            .applier()
            .members()
            .membership()
            .find(member.identity().memberId())
            .filter(self -> !self.clientUrls().isEmpty())
            .isPresent();
    if (published && !member.node().status().repairing()) {
      joined.complete(null);
    }
  }

  /**
   * Whether this member has ever caught up with the leader. Until then its data may be from before
   * authentication was enabled, so it serves no serializable read and no watch.
   */
  public boolean hasJoined() {
    return joined.isDone() || member.node().readsLocally();
  }

  /** Completes when {@link #hasJoined} is permanently true. */
  public CompletionStage<Void> joined() {
    return joined.minimalCompletionStage();
  }

  /** Completes when everything that was committed before now is applied here. */
  public CompletionStage<Void> confirm() {
    long changes = leaderChanges.get();
    long askedNanos = member.nanoTime();
    return member
        .node()
        .readIndex()
        .thenRun(
            () -> {
              caughtUpTo(askedNanos);
              confirmedChanges = changes;
              joined.complete(null);
            });
  }

  /**
   * Records that a command proposed at the given time was applied on this member. That proves that
   * the member had caught up as of that time, so the next writes need no Raft read index request.
   */
  void applied(long proposedNanos) {
    if (proposedNanos - confirmedNanos.get() >= REFRESH_NANOS / 2) {
      // Mark the member as caught up only in a later task. The listeners that update the rules and
      // quotas have not yet seen the log entries being applied now. If writes passed at once, they
      // would be checked against the old rules and quotas.
      member.node().execute(() -> caughtUpTo(proposedNanos));
    }
  }

  private void caughtUpTo(long nanos) {
    confirmedNanos.updateAndGet(last -> nanos - last > 0 ? nanos : last);
  }

  /**
   * Starts a write at once if this member has recently caught up with its current leader, and
   * otherwise after catching up.
   */
  public <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> write) {
    boolean current = draining || member.node().readsLocally() || isRecent();
    if (current && lastWaiting.get().isDone()) {
      return write.get();
    }
    long start = member.nanoTime();
    waiting.incrementAndGet();
    // Chain this write behind the previous waiting one, so that writes start in the order of their
    // arrival.
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> previous = lastWaiting.getAndSet(started);
    CompletionStage<Void> confirmed = current ? previous : confirm();
    return previous
        .thenCompose(turn -> confirmed)
        .handleAsync(
            (done, failure) ->
                failure == null
                    ? write.get()
                    : CompletableFuture.<T>failedStage(explain(failure, start)),
            executor)
        .whenComplete(
            (outcome, failure) -> {
              waiting.decrementAndGet();
              started.complete(null);
            })
        .thenCompose(outcome -> outcome);
  }

  /**
   * Whether this member has caught up with its current leader within {@link #STATE_AGE_MAX}. It
   * also catches up again in the background before that time ends, so that a steady flow of writes
   * never waits.
   */
  private boolean isRecent() {
    long ageNanos = member.nanoTime() - confirmedNanos.get();
    if (confirmedChanges != leaderChanges.get() || ageNanos >= AGE_NANOS_MAX) {
      return false;
    }
    if (ageNanos >= REFRESH_NANOS && refreshing.compareAndSet(false, true)) {
      // A failure needs no handling here: the next write that has to catch up itself gets the
      // error.
      confirm().whenComplete((done, failure) -> refreshing.set(false));
    }
    return true;
  }

  /**
   * Converts a failure to catch up with the leader into the error for the waiting write. A timeout
   * gets the same error as a proposal that has timed out.
   */
  private Throwable explain(Throwable failure, long startNanos) {
    failed.increment();
    if (draining) {
      return EtcdError.NO_LEADER.asException();
    }
    Throwable cause = Causes.unwrap(failure);
    return cause instanceof StoreException refusal
            && (refusal.error() == EtcdError.TIMEOUT
                || refusal.error() == EtcdError.TIMEOUT_APPLIED_INDEX)
        ? new IndeterminateException(causes.of(startNanos))
        : cause;
  }

  /** Returns the number of writes that wait for this member to catch up with the leader. */
  int waitingCount() {
    return waiting.get();
  }

  long failedTotal() {
    return failed.sum();
  }

  void leaderChanged() {
    leaderChanges.incrementAndGet();
  }

  /** Lets writes pass without waiting, because the member is stopping and refuses them anyway. */
  void drain() {
    draining = true;
  }
}
