package io.holdfast.server.tenant;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Tracks a tenant's usage and its requests to this member. Thread-safe.
 *
 * <p>Keys and bytes are counted once, at some revision; from then on every change is added. Changes
 * that arrive during the count are queued until it is known which of them it includes. A new count
 * invalidates an older one, which may have read another store or other keys.
 */
final class TenantUsage {
  private static final long SECOND_NANOS = 1_000_000_000;

  private enum State {
    UNKNOWN,
    COUNTING,
    KNOWN
  }

  private final List<Change> waiting = new ArrayList<>();
  private State state = State.UNKNOWN;
  private CompletableFuture<Void> countEnded = CompletableFuture.completedFuture(null);
  private int counts;
  private long countedRevision;
  private TenantGrowth used = TenantGrowth.NONE;
  private double requestsAllowed = -1;
  private long allowedNanos;
  private final AtomicLong watches = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final Set<Long> leases = ConcurrentHashMap.newKeySet();

  /**
   * How many leases were left when expired and revoked ones were last removed from the set of
   * leases. The set is cleaned again when it has doubled. Accessed only on the Raft loop.
   */
  private long leasesLeft;

  private record Change(long revision, TenantGrowth growth) {}

  /** Records the change in keys and bytes at a revision. */
  synchronized void changed(long revision, TenantGrowth growth) {
    if (state == State.COUNTING) {
      waiting.add(new Change(revision, growth));
    } else if (state == State.KNOWN && revision > countedRevision) {
      used = used.plus(growth);
    }
  }

  /**
   * Starts counting the tenant's keys and bytes. Changes are queued until {@link #counted}.
   *
   * @return the sequence number to pass to {@link #counted} or {@link #giveUp}
   */
  synchronized int beginCount() {
    if (countEnded.isDone()) {
      countEnded = new CompletableFuture<>();
    }
    state = State.COUNTING;
    waiting.clear();
    return ++counts;
  }

  /** Returns a future that completes when the tenant's keys are no longer being counted. */
  synchronized CompletableFuture<Void> countEnded() {
    return countEnded;
  }

  /**
   * Resumes the writes that wait for the tenant's keys to be counted, unless a new count has begun.
   * They are resumed outside the lock.
   */
  void resumeWrites() {
    CompletableFuture<Void> ended;
    synchronized (this) {
      if (state == State.COUNTING) {
        return;
      }
      ended = countEnded;
    }
    ended.complete(null);
  }

  /**
   * Takes the result of counting the tenant's keys and bytes, and adds the changes that were queued
   * during the count. Does nothing if a newer count has begun.
   *
   * @param number the sequence number that {@link #beginCount} returned for this count
   */
  synchronized void counted(int number, TenantCount found) {
    if (number != counts) {
      return;
    }
    state = State.KNOWN;
    used = new TenantGrowth(found.keys(), found.types(), found.bytes());
    countedRevision = found.revision();
    waiting.forEach(change -> changed(change.revision(), change.growth()));
    waiting.clear();
  }

  /**
   * Abandons a count of the tenant's keys, which leaves the usage unknown.
   *
   * @return false if a newer count has begun, in which case nothing changes
   */
  synchronized boolean giveUp(int number) {
    if (number != counts) {
      return false;
    }
    state = State.UNKNOWN;
    waiting.clear();
    return true;
  }

  /** Returns the number of keys, or 0 until they are counted. */
  synchronized long keys() {
    return state == State.KNOWN ? used.keys() : 0;
  }

  /** Returns the number of content types, or 0 until they are counted. */
  synchronized long types() {
    return state == State.KNOWN ? used.types() : 0;
  }

  /** Returns the total size of keys and values, or 0 until they are counted. */
  synchronized long bytes() {
    return state == State.KNOWN ? used.bytes() : 0;
  }

  /**
   * Counts a request and returns true, unless it exceeds the rate limit.
   *
   * @param perSecond the limit; 0 for none
   */
  boolean mayAsk(long perSecond, long nowNanos) {
    if (perSecond > 0 && !take(perSecond, nowNanos)) {
      return false;
    }
    requests.incrementAndGet();
    return true;
  }

  private synchronized boolean take(long perSecond, long nowNanos) {
    double most = (double) perSecond;
    double more = most * (nowNanos - allowedNanos) / SECOND_NANOS;
    requestsAllowed = requestsAllowed < 0 ? most : Math.min(most, requestsAllowed + more);
    allowedNanos = nowNanos;
    if (requestsAllowed < 1) {
      return false;
    }
    requestsAllowed--;
    return true;
  }

  AtomicLong watches() {
    return watches;
  }

  /**
   * Records a lease that this member granted. Ended leases are pruned whenever the set has doubled
   * since the last pruning. Called on the Raft loop.
   */
  void leaseGranted(long leaseId, LongPredicate exists) {
    leases.add(leaseId);
    if (leases.size() > 2 * leasesLeft) {
      leasesLeft = leases(exists);
    }
  }

  /**
   * Returns how many of the leases that this member granted to the tenant still exist, and forgets
   * the others.
   *
   * @param exists tests whether the lease with an ID still exists
   */
  long leases(LongPredicate exists) {
    leases.removeIf(leaseId -> !exists.test(leaseId));
    return leases.size();
  }

  long requestsTotal() {
    return requests.get();
  }

  long refusalsTotal() {
    return refusals.get();
  }

  void refused() {
    refusals.incrementAndGet();
  }
}
