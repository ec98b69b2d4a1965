package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.config.AutoCompaction;
import io.holdfast.server.mvcc.MvccStore;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Compacts the oldest revisions before the quota or the key index stops writes, unless a retention
 * is configured. Each member does that for its own limits.
 *
 * <p>The size of the history is not known in advance, so it is halved until there is enough room.
 * If current data takes that room, the next attempt waits until half of the remaining room is used.
 * Writes that arrive faster than the compaction frees room wait for it.
 */
final class RoomCompactor {
  private static final System.Logger LOGGER = System.getLogger(RoomCompactor.class.getName());
  private static final SparseLog FAILURES = SparseLog.of(LOGGER);

  /** Below the 75% at which the server log and the alerts warn. */
  private static final double START_SHARE = 0.7;

  private static final double GOAL_SHARE = 0.5;

  /** How often other writes may take the room that was made for a waiting one. */
  private static final int ROUNDS_MAX = 20;

  /** A batch counts toward the size before its revisions show, so one look proves nothing. */
  private static final int LOOKS = 2;

  /** A write of {@code cost} bytes that found no room at a revision. */
  private record Waiter(long cost, long revision, int rounds, CompletableFuture<Boolean> fits) {}

  private final MemberContext member;
  private final HeapUse heap;
  private final Function<Command, CompletionStage<?>> proposals;
  private final boolean enabled;
  private final long quotaBytes;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);

  /** The consecutive ticks at which current data alone has exceeded the quota. */
  private int fullTicks;

  /** The share of a limit at which the next attempt starts; 1 if current data fills the store. */
  private double startShare = START_SHARE;

  /** The revision up to which the running attempt may compact; 0 between attempts. */
  private long lastRevision;

  RoomCompactor(
      MemberContext member, HeapUse heap, Function<Command, CompletionStage<?>> proposals) {
    this.member = member;
    this.heap = heap;
    this.proposals = proposals;
    this.enabled = member.config().autoCompaction() instanceof AutoCompaction.WhenFull;
    this.quotaBytes = member.config().effectiveQuotaBytes();
  }

  /** Whether a store that is over its quota may get room again by itself. Call it after a tick. */
  boolean mayMakeRoom() {
    return enabled && fullTicks < LOOKS;
  }

  private boolean hasHistory() {
    return member.store().hasOldRevisions() || member.store().isCompacting();
  }

  /**
   * Whether a write may fit after a compaction, but does not now. Any thread.
   *
   * @param size what the store's records take
   */
  boolean delays(long cost, long size) {
    return enabled
        && cost > 0
        && cost < quotaBytes
        && (size + cost >= quotaBytes || (heap.isFull() && hasHistory()))
        && !member.applier().alarms().isNoSpace();
  }

  /** Completes with true when a write fits, and with false when no history is left. Any thread. */
  CompletionStage<Boolean> awaitRoom(long cost) {
    Waiter waiter =
        new Waiter(cost, member.store().currentRevision(), 0, new CompletableFuture<>());
    waiters.add(waiter);
    return waiter.fits();
  }

  /** Takes the next step. It is called about ten times a second, by one thread. */
  void tick() {
    if (!enabled) {
      return;
    }
    MvccStore store = member.store();
    long compacted = Math.max(1, store.compactRevision());
    boolean busy = !proposed.isDone() || store.isCompacting();
    fullTicks =
        member.applier().backend().logicalBytes() >= quotaBytes && !hasHistory()
            ? fullTicks + 1
            : 0;
    for (Waiter waiter : List.copyOf(waiters)) {
      boolean fits = fits(waiter.cost());
      if (fits || (!busy && (compacted >= waiter.revision() || !store.hasOldRevisions()))) {
        waiters.remove(waiter);
        int rounds = waiter.rounds() + (store.hasOldRevisions() ? 1 : ROUNDS_MAX / LOOKS);
        if (fits || rounds >= ROUNDS_MAX) {
          waiter.fits().complete(fits);
        } else {
          waiters.add(new Waiter(waiter.cost(), store.currentRevision(), rounds, waiter.fits()));
        }
      } else {
        lastRevision = Math.max(lastRevision, waiter.revision());
      }
    }
    if (!busy) {
      compactIfDue(store, compacted);
    }
  }

  private void compactIfDue(MvccStore store, long compacted) {
    double share =
        Math.max(
            (double) member.applier().backend().logicalBytes() / quotaBytes,
            (double) heap.indexBytes() / heap.indexBytesMax());
    double halfway = Math.min(1, Math.max(START_SHARE, (1 + share) / 2));
    if (lastRevision == 0 && share < startShare) {
      startShare = Math.min(startShare, halfway);
      return;
    }
    if (lastRevision == 0) {
      lastRevision = store.currentRevision();
    }
    boolean urgent = !waiters.isEmpty();
    if (compacted >= lastRevision || !store.hasOldRevisions()) {
      startShare = halfway;
      lastRevision = 0;
    } else if (!urgent && 1 - share > (1 - startShare) * (1 - GOAL_SHARE) / (1 - START_SHARE)) {
      lastRevision = 0;
    } else {
      compact(lastRevision - (lastRevision - compacted) / (urgent ? 8 : 2), share);
    }
  }

  private void compact(long revision, double share) {
    proposed =
        proposals
            .apply(new Command.Compact(revision, false))
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    LOGGER.log(
                        System.Logger.Level.INFO,
                        "compacted to revision "
                            + revision
                            + ", because the store used "
                            + (int) (100 * share)
                            + "% of its quota or key index");
                  } else if (!(Causes.unwrap(failure) instanceof StoreException refusal
                      && refusal.error() == EtcdError.COMPACTED)) {
                    FAILURES.say(
                        () -> "cannot compact a nearly full store: " + failure.getMessage());
                    fail(failure);
                  }
                })
            .toCompletableFuture();
  }

  private boolean fits(long cost) {
    return member.applier().backend().logicalBytes() + cost < quotaBytes && !heap.isFull();
  }

  /** Fails the writes that wait for room. Any thread. */
  void fail(Throwable cause) {
    for (Waiter waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
      waiter.fits().completeExceptionally(cause);
    }
  }
}
