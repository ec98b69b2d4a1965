package io.holdfast.driver.internal;

import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.internal.failover.RenewalSchedule;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import io.holdfast.driver.shared.internal.Stages;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A lease and the renewals that keep it.
 *
 * <p>The deadline counts from when a renewal was <em>sent</em>: the server cannot have begun the
 * new period earlier. A renewal is due after a third of the time to live, so that two may fail; one
 * that fails is tried again at once, on every endpoint, until the deadline. With {@code
 * batchRenewals}, a renewal is sent earlier by the time for which the member may delay it.
 */
final class ManagedLease implements Lease {

  private enum State {
    ALIVE,
    LOST,
    ENDED
  }

  private final Caller caller;
  private final Requests requests;
  private final LeaseListener listener;
  private final Consumer<ManagedLease> onEnd;
  private final long id;
  private final Duration ttl;
  private long deadlineNanos;
  private State state = State.ALIVE;
  private Future<?> nextRenewal;

  /** Whether the failover policy counts this lease as one without a grace period. */
  private final AtomicBoolean counted = new AtomicBoolean();

  private ManagedLease(
      Caller caller,
      Requests requests,
      LeaseListener listener,
      Consumer<ManagedLease> onEnd,
      long id,
      Duration ttl,
      long sentNanos) {
    this.caller = caller;
    this.requests = requests;
    this.listener = listener;
    this.onEnd = onEnd.andThen(ManagedLease::uncount);
    this.id = id;
    this.ttl = ttl;
    this.deadlineNanos = sentNanos + ttl.toNanos();
  }

  static CompletableFuture<ManagedLease> grant(
      Caller caller,
      Requests requests,
      Duration ttl,
      LeaseListener listener,
      Consumer<ManagedLease> onEnd) {
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0) {
      return CompletableFuture.failedFuture(
          HoldfastException.invalidArgument(
              "the lease TTL must be at least 1 second, but is " + ttl));
    }
    long ttlSeconds = ttl.toSeconds() + (ttl.toNanosPart() > 0 ? 1 : 0);
    long sentNanos = System.nanoTime();
    return requests
        .grantLease(ttlSeconds)
        .thenApply(
            granted -> {
              Duration grantedTtl = Duration.ofSeconds(granted.getTTL());
              ManagedLease lease =
                  new ManagedLease(
                      caller, requests, listener, onEnd, granted.getID(), grantedTtl, sentNanos);
              if (!(listener instanceof PatientLeaseListener)) {
                lease.counted.set(true);
                caller.policy().addExpiringLeases(1);
              }
              lease.renewWhenDue(grantedTtl, sentNanos);
              return lease;
            });
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return ttl;
  }

  @Override
  public synchronized Instant deadline() {
    return Instant.now().plusNanos(deadlineNanos - System.nanoTime());
  }

  @Override
  public synchronized boolean isAlive() {
    return state == State.ALIVE && remainingNanos(System.nanoTime()) > 0;
  }

  private synchronized long remainingNanos(long nowNanos) {
    return listener instanceof PatientLeaseListener ? Long.MAX_VALUE : deadlineNanos - nowNanos;
  }

  private void renewWhenDue(Duration granted, long sentNanos) {
    boolean batched = requests.renewals().serves(granted);
    renewAfter(schedule(granted, batched).pauseNanos(System.nanoTime() - sentNanos), batched);
  }

  private RenewalSchedule schedule(Duration granted, boolean batched) {
    return new RenewalSchedule(
        caller.policy().timeouts(),
        granted.toNanos(),
        listener instanceof PatientLeaseListener,
        batched);
  }

  private void uncount() {
    if (counted.getAndSet(false)) {
      caller.policy().addExpiringLeases(-1);
    }
  }

  private synchronized void renewAfter(long nanos, boolean batched) {
    if (state != State.ALIVE) {
      return;
    }
    try {
      nextRenewal =
          caller.threads().timer().schedule(() -> renew(batched), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      state = State.ENDED;
    }
  }

  private void renew(boolean batched) {
    long sentNanos = System.nanoTime();
    long remainingNanos;
    synchronized (this) {
      if (state != State.ALIVE) {
        return;
      }
      remainingNanos = remainingNanos(sentNanos);
    }
    if (remainingNanos <= 0) {
      lost(LeaseListener.Reason.EXPIRED);
      return;
    }
    RenewalSchedule schedule = schedule(ttl, batched);
    Duration timeout = Duration.ofNanos(schedule.timeoutNanos(remainingNanos));
    (batched
            ? requests.keepLeaseAliveInBatch(
                id, Duration.ofNanos(schedule.batchedAttemptNanos()), timeout)
            : requests.keepLeaseAlive(id, timeout))
        .whenComplete((response, failure) -> renewed(sentNanos, response, failure));
  }

  private void renewed(long sentNanos, LeaseKeepAliveResponse response, Throwable failure) {
    if (failure != null) {
      renewAfter(Math.max(0, pauseAfterFailureNanos()), false);
      return;
    }
    if (response.getTTL() <= 0) {
      lost(LeaseListener.Reason.REVOKED);
      return;
    }
    synchronized (this) {
      deadlineNanos = sentNanos + TimeUnit.SECONDS.toNanos(response.getTTL());
    }
    renewWhenDue(Duration.ofSeconds(response.getTTL()), sentNanos);
  }

  /** A short pause, but never past the deadline, which has to be noticed in time. */
  private synchronized long pauseAfterFailureNanos() {
    return Math.min(caller.policy().pauseNanos(1), remainingNanos(System.nanoTime()));
  }

  private void lost(LeaseListener.Reason reason) {
    Instant deadline;
    synchronized (this) {
      if (state != State.ALIVE) {
        return;
      }
      state = State.LOST;
      deadline = deadline();
    }
    onEnd.accept(this);
    Observers.leaseLost(id, reason);
    caller.threads().callBack(() -> listener.onLost(reason, deadline));
  }

  @Override
  public void abandon() {
    synchronized (this) {
      if (state == State.ALIVE) {
        state = State.ENDED;
      }
      if (nextRenewal != null) {
        nextRenewal.cancel(false);
      }
    }
    onEnd.accept(this);
  }

  @Override
  public CompletionStage<Void> revoke() {
    boolean wasLost;
    synchronized (this) {
      wasLost = state == State.LOST;
    }
    abandon();
    if (wasLost) {
      return CompletableFuture.completedFuture(null);
    }
    return revokeNow();
  }

  private CompletionStage<Void> revokeNow() {
    CompletableFuture<Void> revoked = new CompletableFuture<>();
    requests
        .revokeLease(id)
        .whenComplete(
            (response, failure) -> caller.threads().callBack(() -> complete(revoked, failure)));
    return revoked;
  }

  private static void complete(CompletableFuture<Void> revoked, Throwable failure) {
    boolean gone =
        Failures.cause(failure) instanceof HoldfastException known
            && known.errorState() == ErrorState.LEASE_LOST;
    Stages.complete(revoked, null, gone ? null : failure);
  }

  @Override
  public void close() {
    CompletableFuture<Void> revoked = revoke().toCompletableFuture();
    if (caller.threads().onCallbackThread()) {
      return;
    }
    try {
      revoked.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    }
  }
}
