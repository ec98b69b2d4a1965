package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.shared.internal.Stages;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The period of leadership of the candidate that holds the oldest key.
 *
 * <p>The first thread that detects the end of the term sets {@link #end} and closes the key's
 * watch. The watch's last callback then notifies the application, always on a callback thread.
 */
final class HeldTerm implements Term {
  private static final System.Logger LOG = System.getLogger(HeldTerm.class.getName());

  private final Connection connection;
  private final String name;
  private final Lease lease;
  private final Bytes key;
  private final long createRevision;
  private final KeyWatch keyWatch;
  private final AtomicReference<End> end = new AtomicReference<>();
  private final CompletableFuture<End> ended = new CompletableFuture<>();

  HeldTerm(Connection connection, String name, Lease lease, Bytes key, long createRevision) {
    this.connection = connection;
    this.name = name;
    this.lease = lease;
    this.key = key;
    this.createRevision = createRevision;
    this.keyWatch = new KeyWatch(key, createRevision, this::watchEnded);
  }

  /** Starts watching for the deletion of the key, which existed just before {@code revision}. */
  void begin(long revision) {
    keyWatch.start(connection, revision);
  }

  private void watchEnded(boolean gone, Optional<Throwable> cause) {
    if (end.compareAndSet(null, gone ? End.REMOVED : End.EXPIRED)) {
      lease.revoke();
    }
    ended.complete(end.get());
  }

  /** Ends the term locally but keeps the key, so that no other candidate becomes the leader yet. */
  boolean stop(End reason) {
    boolean first = end.compareAndSet(null, reason);
    keyWatch.close();
    return first;
  }

  void lost(End reason) {
    if (stop(reason)) {
      lease.revoke();
    }
  }

  Bytes key() {
    return key;
  }

  @Override
  public long fencingToken() {
    return createRevision;
  }

  @Override
  public boolean isLeading() {
    if (end.get() != null) {
      return false;
    }
    if (lease.isAlive()) {
      return true;
    }
    // The lease may have expired, so end the term permanently. A pending renewal may still succeed,
    // but isLeading() must never return true again.
    lost(End.EXPIRED);
    return false;
  }

  @Override
  public Compare guard() {
    return Compare.number(
        KeyRange.single(key),
        Compare.Target.CREATE_REVISION,
        Compare.Relation.EQUAL,
        createRevision);
  }

  @Override
  public CompletionStage<End> ended() {
    return Stages.forCaller(ended);
  }

  @Override
  public void proclaim(String proclamation) {
    PutRequest put = PutRequest.of(key, Bytes.utf8(proclamation)).withLease(lease.id());
    if (!isLeading() || !connection.txn(TxnRequest.when(guard()).then(put)).succeeded()) {
      lost(End.REMOVED);
      throw new HoldfastException(
          ErrorState.LEASE_LOST,
          "this process no longer leads " + name + " (" + end.get() + "); nothing was proclaimed");
    }
  }

  @Override
  public CompletionStage<Void> resign() {
    stop(End.RESIGNED);
    return lease.revoke();
  }

  @Override
  public void close() {
    stop(End.RESIGNED);
    try {
      lease.close();
    } catch (HoldfastException untold) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot resign from the election "
              + name
              + " now; the next leader is elected when the lease expires, within "
              + lease.ttl().toSeconds()
              + " s: "
              + untold.getMessage());
    }
  }
}
