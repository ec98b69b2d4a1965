package io.holdfast.driver.internal;

import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import io.holdfast.driver.shared.internal.Stages;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
  private static final int RENEWALS_PER_TTL = 3;
  private static final Duration RENEWAL_TIMEOUT_MIN = Duration.ofMillis(100);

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
    this.onEnd = onEnd.andThen(caller.endpoints()::removeExpiringLease);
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
                caller.endpoints().addExpiringLease(lease);
              }
              lease.renewWhenDue(grantedTtl);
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

  private void renewWhenDue(Duration granted) {
    boolean batched = requests.renewals().serves(granted);
    renewAfter(granted.toNanos() / RENEWALS_PER_TTL - delayNanos(batched), batched);
  }

  private static long delayNanos(boolean batched) {
    return batched ? RenewalStream.DELAY.toNanos() : 0;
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
    long timeoutNanos =
        Math.max(
            RENEWAL_TIMEOUT_MIN.toNanos(),
            Math.min(remainingNanos, renewalTimeout().toNanos() + delayNanos(batched)));
    Duration timeout = Duration.ofNanos(timeoutNanos);
    (batched
            ? requests.keepLeaseAliveInBatch(id, attemptTimeout(), timeout)
            : requests.keepLeaseAlive(id, timeout))
        .whenComplete((response, failure) -> renewed(sentNanos, response, failure));
  }

  /** Leaving a member that is only busy costs another one a TLS handshake. */
  private Duration attemptTimeout() {
    Duration usual = caller.settings().attemptTimeout();
    if (!(listener instanceof PatientLeaseListener)) {
      return usual;
    }
    // Still early enough for the next member to renew the lease in time.
    return Collections.min(List.of(usual.multipliedBy(3), ttl.multipliedBy(2).dividedBy(5)));
  }

  /** A patient lease has no deadline to look at in between. */
  private Duration renewalTimeout() {
    Duration usual = caller.settings().requestTimeout();
    return listener instanceof PatientLeaseListener && usual.compareTo(ttl) < 0 ? ttl : usual;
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
    renewWhenDue(Duration.ofSeconds(response.getTTL()));
  }

  /** A short pause, but never past the deadline, which has to be noticed in time. */
  private synchronized long pauseAfterFailureNanos() {
    long pauseNanos =
        Endpoint.pauseNanos(
            1, caller.settings().backoffMin().toNanos(), caller.settings().backoffMax().toNanos());
    return Math.min(pauseNanos, remainingNanos(System.nanoTime()));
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
