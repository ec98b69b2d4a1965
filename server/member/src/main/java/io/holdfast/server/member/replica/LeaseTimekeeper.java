package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.lease.LeaseWork;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.raft.RaftStatus;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Keeps the leases' time while this member leads, and proposes the end of those that ran out.
 *
 * <p>On the loop thread.
 */
final class LeaseTimekeeper {
  private static final System.Logger LOG = System.getLogger(LeaseTimekeeper.class.getName());

  /** If all members pause for so long, instances begin to reconnect, and no election follows. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Lessor lessor;
  private final long electionTimeoutNanos;
  private final BiConsumer<Command, BooleanSupplier> proposals;

  /** Grows whenever this member begins or ceases to lead. */
  private final AtomicLong reign = new AtomicLong();

  /** The end of the log when this member began to lead. */
  private long inheritedIndex;

  private long activeMembers;
  private long tickedNanos;

  /**
   * @param proposals takes commands whose outcome nobody waits for, and what tells whether they are
   *     still wanted
   */
  LeaseTimekeeper(
      Lessor lessor, int electionTimeoutMillis, BiConsumer<Command, BooleanSupplier> proposals) {
    this.lessor = lessor;
    this.electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
    this.proposals = proposals;
  }

  void statusChanged(RaftStatus now, long nanoTime) {
    if (now.isLeader() && !lessor.isPrimary()) {
      reign.incrementAndGet();
      inheritedIndex = now.lastIndex();
      lessor.promote(nanoTime, electionTimeoutNanos);
      tickedNanos = nanoTime;
      beginGrace(nanoTime, 0, "this member is the new leader");
    } else if (!now.isLeader() && lessor.isPrimary()) {
      reign.incrementAndGet();
      lessor.demote();
    }
  }

  /** Notes how many members the leader has heard from lately; 0 on a follower. */
  void membersCounted(long active, long nanoTime) {
    if (active < activeMembers && lessor.isPrimary()) {
      beginGrace(nanoTime, 0, "a member is unreachable");
    }
    activeMembers = active;
  }

  private void beginGrace(long nanoTime, long pausedNanos, String cause) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(lessor.beginGrace(nanoTime, pausedNanos));
    if (seconds > 0) {
      LOG.log(
          System.Logger.Level.INFO,
          cause + "; instance reports do not expire for a grace period of " + seconds + " s");
    }
  }

  /**
   * What one leader has found due the next one has to find by itself, who gives every lease its
   * time again: a leader that was deposed in its sleep must not hand its findings on.
   *
   * @param appliedIndex nothing is due before the inherited log is applied, which may renew a lease
   *     or grant its id again
   */
  void ticked(long nanoTime, long appliedIndex) {
    long pausedNanos = nanoTime - tickedNanos;
    tickedNanos = nanoTime;
    if (lessor.isPrimary() && pausedNanos > Math.max(PAUSE_NANOS, electionTimeoutNanos)) {
      beginGrace(nanoTime, pausedNanos, "this member was paused");
    }
    if (appliedIndex < inheritedIndex) {
      return;
    }
    LeaseWork work = lessor.due(nanoTime);
    if (work.isEmpty()) {
      return;
    }
    long mine = reign.get();
    BooleanSupplier wanted = () -> reign.get() == mine;
    for (Long leaseId : work.expired()) {
      proposals.accept(new Command.LeaseRevoke(leaseId), wanted);
    }
    if (!work.checkpoints().isEmpty()) {
      proposals.accept(new Command.LeaseCheckpoints(work.checkpoints()), wanted);
    }
  }
}
