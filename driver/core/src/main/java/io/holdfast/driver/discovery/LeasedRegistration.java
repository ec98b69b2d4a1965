package io.holdfast.driver.discovery;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A registration that rewrites its key whenever the key is missing. Every event updates the state
 * and then calls {@link #step}, which sends the next request unless one is in progress.
 *
 * <p>Responses and watch events arrive in any order, so revisions decide: the service instance is
 * listed if this registration's last write is newer than the last change that another client made
 * to the key.
 */
final class LeasedRegistration implements Registration {
  private static final System.Logger LOG = System.getLogger(LeasedRegistration.class.getName());
  private static final long PAUSE_MILLIS = 250;
  private static final int DOUBLINGS_MAX = 6;

  /** A placeholder that matches no lease ID, not even 0, which marks a key without a lease. */
  private static final long NO_LEASE = -1;

  private final Connection connection;
  private final Bytes key;
  private final ServiceInstance instance;
  private final Duration ttl;
  private final ListenerCalls calls;
  private final OpenRecipes recipes;
  private Optional<Lease> lease = Optional.empty();
  private Optional<Watch> watch = Optional.empty();
  private int leaseNumber;

  /**
   * The ID of the previous lease. The store may still have that lease and its key after this client
   * has given it up.
   */
  private long formerLeaseId = NO_LEASE;

  private long ownRevision;
  private long othersRevision;

  /**
   * The mod revision that the service instance's key is expected to have; 0 if the key is missing.
   * The next write of the key is conditional on it.
   */
  private long expectedRevision;

  /**
   * True until the first write succeeds. That write is unconditional, so it replaces the key of any
   * other process that has registered the same instance ID.
   */
  private boolean first = true;

  private boolean replaced;
  private boolean busy;
  private boolean closed;
  private int failures;

  LeasedRegistration(
      Connection connection,
      Bytes key,
      ServiceInstance instance,
      Duration ttl,
      RegistrationListener listener) {
    this.connection = connection;
    this.key = key;
    this.instance = instance;
    this.ttl = ttl;
    this.recipes = OpenRecipes.of(connection);
    this.calls = new ListenerCalls(listener);
  }

  void start() {
    Watch opened =
        RetryingWatch.open(
            connection,
            WatchRequest.of(KeyRange.single(key)).listingFirst(),
            new KeyListener(this));
    synchronized (this) {
      watch = Optional.of(opened);
    }
    recipes.add(this, this::close);
    step();
  }

  @Override
  public ServiceInstance instance() {
    return instance;
  }

  @Override
  public synchronized boolean isListed() {
    return isWritten() && lease.get().isAlive();
  }

  private boolean isWritten() {
    return !closed && lease.isPresent() && ownRevision > othersRevision;
  }

  @Override
  public boolean awaitListed(Duration timeout) throws InterruptedException {
    Threads.checkMayBlock(connection);
    long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    synchronized (this) {
      long remainingNanos = endNanos - System.nanoTime();
      while (!isListed() && !closed && remainingNanos > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
        remainingNanos = endNanos - System.nanoTime();
      }
      return isListed();
    }
  }

  // Sends the next request that is needed, unless one is in progress.

  private void step() {
    Optional<Lease> held;
    int number;
    synchronized (this) {
      if (closed || busy || isWritten() || replaced && !first) {
        return;
      }
      busy = true;
      held = lease;
      number = held.isPresent() ? leaseNumber : ++leaseNumber;
    }
    if (held.isPresent()) {
      connection
          .async()
          .txn(write(held.get().id()))
          .whenComplete((answer, failure) -> written(answer, failure, held.get(), number));
    } else {
      LeaseListener listener = (reason, deadline) -> leaseLost(number, reason);
      connection.async().lease(ttl, listener).whenComplete(this::granted);
    }
  }

  private void granted(Lease granted, Throwable failure) {
    boolean late;
    synchronized (this) {
      late = closed;
      if (failure == null && !late) {
        lease = Optional.of(granted);
      }
    }
    if (failure == null && late) {
      granted.revoke();
    }
    done(failure);
  }

  private synchronized TxnRequest write(long leaseId) {
    PutRequest put =
        PutRequest.of(key, InstanceFormat.write(instance, recipes.instance())).withLease(leaseId);
    return first
        ? TxnRequest.of(put)
        : TxnRequest.when(Compare.unchangedSince(key, expectedRevision))
            .then(put)
            .otherwise(RangeRequest.of(KeyRange.single(key)));
  }

  private void written(TxnResult answer, Throwable failure, Lease with, int number) {
    if (failure != null) {
      if (stateOf(failure) == ErrorState.LEASE_LOST) {
        with.revoke();
        leaseLost(number, LeaseListener.Reason.REVOKED);
      }
    } else if (answer.succeeded()) {
      synchronized (this) {
        first = false;
        ownKey(answer.revision());
      }
    } else {
      Optional<KeyValue> found =
          ((RangeResult) answer.results().get(0)).keyValues().stream().findFirst();
      synchronized (this) {
        expectedRevision = found.map(KeyValue::modRevision).orElse(0L);
      }
      found.ifPresent(this::keySeen);
    }
    done(failure);
  }

  private void done(Throwable failure) {
    ErrorState state = failure == null ? null : stateOf(failure);
    int before;
    synchronized (this) {
      busy = false;
      before = failures;
      failures = failure == null ? 0 : failures + 1;
      notifyAll();
    }
    if (failure == null || state == ErrorState.LEASE_LOST && before == 0) {
      calls.deliver();
      step();
      return;
    }
    calls.notListed(Failures.naming(key.toString(), failure));
    calls.deliver();
    if (state != ErrorState.CONNECTION_CLOSED) {
      // Cap the backoff at a quarter of the TTL. After an outage, clients keep a missing instance
      // in their ServiceList for only one more TTL, and the key must be rewritten by then.
      long pauseMillis =
          Math.min(PAUSE_MILLIS << Math.min(before, DOUBLINGS_MAX), ttl.toMillis() / 4);
      Threads.later(pauseMillis, this::step);
    }
  }

  // The following methods handle events from the lease and from the watch of the key.

  private void leaseLost(int number, LeaseListener.Reason reason) {
    synchronized (this) {
      if (number != leaseNumber || lease.isEmpty()) {
        return;
      }
      formerLeaseId = lease.get().id();
      lease = Optional.empty();
      // The store deletes the service instance's key with its lease. Record that like a change by
      // another client (othersRevision) that supersedes this registration's last write
      // (ownRevision). The key is then written again with a new lease.
      othersRevision = Math.max(othersRevision, ownRevision);
      calls.notListed(
          new HoldfastException(
              ErrorState.LEASE_LOST,
              reason == LeaseListener.Reason.EXPIRED
                  ? "its lease could not be renewed in time"
                  : "its lease was revoked or no longer exists"));
    }
    calls.deliver();
    step();
  }

  /**
   * Handles a write of the instance's key that the store has reported. It may be this
   * registration's own write, whose watch event arrived before its response.
   */
  void keySeen(KeyValue found) {
    synchronized (this) {
      if (found.modRevision() <= ownRevision || found.leaseId() == formerLeaseId) {
        return;
      }
      if (lease.isPresent() && found.leaseId() == lease.get().id()) {
        ownKey(found.modRevision());
      } else {
        othersRevision = Math.max(othersRevision, found.modRevision());
        replaced = true;
        if (!first) {
          calls.notListed(
              new HoldfastException(
                  ErrorState.WRONG_STATE, "another client registered the id " + instance.id()));
        }
      }
    }
    calls.deliver();
  }

  /** Records that this registration wrote the key at a revision. The caller must hold the lock. */
  private void ownKey(long revision) {
    ownRevision = Math.max(ownRevision, revision);
    expectedRevision = ownRevision;
    if (isWritten()) {
      replaced = false;
      calls.listed();
      notifyAll();
    }
  }

  void keyMissing(long revision) {
    synchronized (this) {
      if (isWritten() && revision > ownRevision) {
        calls.notListed(
            new HoldfastException(ErrorState.WRONG_STATE, "another client deleted its key"));
      }
      if (revision > othersRevision) {
        othersRevision = revision;
        replaced = false;
        expectedRevision = 0;
      }
    }
    calls.deliver();
    step();
  }

  /** Resets all known revisions, which are meaningless after the store was replaced. */
  synchronized void storeReplaced() {
    ownRevision = 0;
    othersRevision = 0;
    expectedRevision = 0;
  }

  void unwatched(Optional<Throwable> cause) {
    cause.ifPresent(
        why ->
            LOG.log(
                System.Logger.Level.WARNING,
                "cannot watch the service instance key "
                    + key
                    + ", so its deletion will not be detected: "
                    + why.getMessage()));
  }

  private static ErrorState stateOf(Throwable failure) {
    return Failures.known(failure).errorState();
  }

  @Override
  public void close() {
    Optional<Lease> held;
    Optional<Watch> open;
    synchronized (this) {
      closed = true;
      held = lease;
      open = watch;
      notifyAll();
    }
    recipes.remove(this);
    calls.end();
    open.ifPresent(Watch::close);
    try {
      held.ifPresent(Lease::close);
    } catch (HoldfastException untold) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot deregister the service instance "
              + instance.id()
              + " now; it expires within "
              + ttl.toSeconds()
              + " s: "
              + untold.getMessage());
    }
  }
}
