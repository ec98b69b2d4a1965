package io.holdfast.server.lease;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.RecordKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One lease. Its own lock guards what keep-alives on other threads and the loop thread both touch:
 * the moment of expiry, the decision to revoke, and the keys.
 */
final class Lease {
  /** A command to clear the recorded time may be refused or lost; after this it is repeated. */
  private static final long CLEAR_RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final long id;
  private final long ttlSeconds;
  private final Set<Key> keys = new HashSet<>(2);
  private List<CompletableFuture<KeepAlive>> waiting = List.of();
  private long remainingSeconds;
  private long expiryNanos;

  /** The latest moment from which its time was counted. */
  private long renewedNanos;

  private boolean revoking;

  /** Whether this leader has proposed a remaining time, which may not be applied yet. */
  private boolean checkpointProposed;

  private boolean clearingCheckpoint;
  private long clearAskedNanos;

  Lease(long id, long ttlSeconds, long remainingSeconds) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.remainingSeconds = remainingSeconds;
  }

  long id() {
    return id;
  }

  long ttlSeconds() {
    return ttlSeconds;
  }

  synchronized long remainingSeconds() {
    return remainingSeconds;
  }

  synchronized long expiryNanos() {
    return expiryNanos;
  }

  /** Starts its time at a new leader: what was recorded as remaining, else all of it. */
  synchronized void start(long nowNanos, long extendNanos) {
    long seconds = remainingSeconds > 0 ? remainingSeconds : ttlSeconds;
    expiryNanos = nowNanos + TimeUnit.SECONDS.toNanos(seconds) + extendNanos;
    renewedNanos = nowNanos;
    revoking = false;
    checkpointProposed = false;
    clearingCheckpoint = false;
  }

  /**
   * Renews it at once, or leaves the answer to a later event: an expired lease waits for its
   * revocation (or the end of leadership), one with a recorded or proposed remaining time waits
   * until the record is cleared, for otherwise a new leader could cut the renewed time short.
   *
   * @param graceNanos for how long after its time it still counts as alive
   * @param answer completed at once or later
   * @return whether a command to clear the recorded remaining time has to be proposed
   */
  boolean keepAlive(long nowNanos, long graceNanos, CompletableFuture<KeepAlive> answer) {
    synchronized (this) {
      boolean alive = !revoking && nowNanos - expiryNanos < graceNanos;
      if (alive && remainingSeconds == 0 && !checkpointProposed) {
        renew(nowNanos);
      } else {
        if (waiting.isEmpty()) {
          waiting = new ArrayList<>(1);
        }
        waiting.add(answer);
        return alive && beginClear(nowNanos);
      }
    }
    answer.complete(new KeepAlive.Renewed(ttlSeconds));
    return false;
  }

  private boolean beginClear(long nowNanos) {
    if (clearingCheckpoint && nowNanos - clearAskedNanos < CLEAR_RETRY_NANOS) {
      return false;
    }
    clearingCheckpoint = true;
    clearAskedNanos = nowNanos;
    return true;
  }

  /**
   * Decides to record its remaining time; keep-alives have to clear the record from then on.
   *
   * @return the seconds to propose; empty when it has expired, has all its time left, or is about
   *     to be renewed
   */
  synchronized OptionalLong beginCheckpoint(long nowNanos) {
    long leftNanos = expiryNanos - nowNanos;
    long leftSeconds = (leftNanos + TimeUnit.SECONDS.toNanos(1) - 1) / TimeUnit.SECONDS.toNanos(1);
    if (leftNanos <= 0 || leftSeconds >= ttlSeconds || clearingCheckpoint) {
      return OptionalLong.empty();
    }
    checkpointProposed = true;
    return OptionalLong.of(leftSeconds);
  }

  /** Decides its end when its time is up; keep-alives no longer count from then on. */
  synchronized boolean beginRevoke(long nowNanos) {
    revoking |= nowNanos - expiryNanos >= 0;
    return revoking;
  }

  /** Whether it was found that its time was up, here. */
  synchronized boolean isRevoking() {
    return revoking;
  }

  /**
   * Records the remaining time; 0 clears the record and renews the lease. That is so even when no
   * keep-alive waits here: an earlier leader may have answered it.
   */
  void checkpoint(long seconds, long nowNanos, boolean primary) {
    List<CompletableFuture<KeepAlive>> answers;
    synchronized (this) {
      remainingSeconds = seconds;
      if (seconds > 0) {
        return;
      }
      checkpointProposed = false;
      clearingCheckpoint = false;
      if (!primary || revoking) {
        return;
      }
      renew(nowNanos);
      answers = takeWaiting();
    }
    KeepAlive renewed = new KeepAlive.Renewed(ttlSeconds);
    answers.forEach(answer -> answer.complete(renewed));
  }

  /** Answers all waiting keep-alives alike. */
  void answerWaiting(KeepAlive outcome) {
    List<CompletableFuture<KeepAlive>> answers;
    synchronized (this) {
      answers = takeWaiting();
    }
    answers.forEach(answer -> answer.complete(outcome));
  }

  synchronized void attach(Key key) {
    keys.add(key);
  }

  synchronized void detach(Key key) {
    keys.remove(key);
  }

  /** Whether it has keys, and all are reports or other records of instances. */
  synchronized boolean holdsOnlyRecords() {
    return !keys.isEmpty() && keys.stream().allMatch(key -> RecordKeys.hasGracePeriod(key.bytes()));
  }

  synchronized int keyCount() {
    return keys.size();
  }

  /** A copy, in no particular order. */
  synchronized List<Key> keys() {
    return new ArrayList<>(keys);
  }

  List<Key> sortedKeys() {
    List<Key> sorted = keys();
    Collections.sort(sorted);
    return sorted;
  }

  /** The caller may have paused since it read the clock, and must not undo a later renewal. */
  private void renew(long nowNanos) {
    if (nowNanos - renewedNanos > 0) {
      renewedNanos = nowNanos;
    }
    expiryNanos = renewedNanos + TimeUnit.SECONDS.toNanos(ttlSeconds);
  }

  private List<CompletableFuture<KeepAlive>> takeWaiting() {
    List<CompletableFuture<KeepAlive>> answers = waiting;
    waiting = List.of();
    return answers;
  }
}
