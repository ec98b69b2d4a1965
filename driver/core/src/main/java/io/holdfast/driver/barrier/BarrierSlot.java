package io.holdfast.driver.barrier;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One participant of a double barrier. It uses the keys of etcd's recipe: {@code name/waiters/...}
 * for each participant, and {@code name/ready}, written when the last one arrives.
 *
 * <p>Participants that use this driver mark their key's value as leaving before they delete the
 * key, which distinguishes them from those whose lease expired. Other clients write empty values,
 * so their deleted keys always count as a normal leave.
 */
final class BarrierSlot implements Stay {
  private static final System.Logger LOG = System.getLogger(BarrierSlot.class.getName());
  private static final Bytes INSIDE = Bytes.utf8("inside");
  private static final Bytes LEAVING = Bytes.utf8("leaving");

  /** The state of the barrier as seen by a participant that tries to enter. */
  private enum Door {
    LOST,
    FULL,
    LAST_TO_COME,
    OPEN
  }

  private final Connection connection;
  private final String name;
  private final int participants;
  private final Bytes waiters;
  private final Bytes ready;
  private final Lease lease;
  private final Bytes key;
  private final long createRevision;
  private final WatchedKeys keys;
  private long enteredRevision;
  private long roundRevision;
  private long leftRevision;
  private boolean deletionTried;
  private volatile boolean left;

  /**
   * Registers a participant by writing its key with the lease. If this fails, the caller must
   * revoke the lease.
   */
  BarrierSlot(Connection connection, String name, int participants, Lease lease) {
    this.connection = connection;
    this.name = name;
    this.participants = participants;
    this.waiters = Bytes.utf8(name + "/waiters/");
    this.ready = Bytes.utf8(name + "/ready");
    this.lease = lease;
    this.key = waiters.concat(Bytes.utf8(Long.toHexString(lease.id())));
    this.createRevision =
        connection.put(PutRequest.of(key, INSIDE).withLease(lease.id())).revision();
    this.keys = WatchedKeys.open(connection, KeyRange.prefix(name + "/"));
  }

  void enter(Duration timeout) throws InterruptedException, TimeoutException {
    Door door =
        keys.await(createRevision, this::door, timeout)
            .orElseThrow(
                () ->
                    new TimeoutException(
                        "timed out at the barrier "
                            + name
                            + ": only "
                            + others(Long.MAX_VALUE).size()
                            + " others of "
                            + participants
                            + " participants arrived"));
    if (door == Door.FULL) {
      throw new HoldfastException(
          ErrorState.WRONG_STATE,
          "the barrier "
              + name
              + " is full ("
              + participants
              + " participants): its previous round has not finished");
    }
    if (door == Door.LAST_TO_COME) {
      TxnResult opened =
          connection.txn(TxnRequest.when(held()).then(PutRequest.of(ready, Bytes.EMPTY)));
      enteredRevision = opened.revision();
      door = opened.succeeded() ? Door.OPEN : Door.LOST;
    }
    if (door == Door.LOST) {
      throw lost();
    }
  }

  private Optional<Door> door() {
    if (keys.get(key).isEmpty()) {
      return Optional.of(Door.LOST);
    }
    Optional<KeyValue> opened = opened();
    if (opened.isPresent()) {
      enteredRevision = opened.get().modRevision();
      return Optional.of(Door.OPEN);
    }
    int before = others(createRevision).size();
    if (before >= participants) {
      return Optional.of(Door.FULL);
    }
    return before == participants - 1 ? Optional.of(Door.LAST_TO_COME) : Optional.empty();
  }

  /** Returns the {@code ready} key, unless it was last written before this participant arrived. */
  private Optional<KeyValue> opened() {
    return keys.get(ready).filter(found -> found.modRevision() > createRevision);
  }

  /** Returns the keys of the other participants that arrived before a revision. */
  private List<KeyValue> others(long beforeRevision) {
    return keys.all().stream()
        .filter(found -> found.key().startsWith(waiters) && !found.key().equals(key))
        .filter(found -> found.createRevision() < beforeRevision)
        .toList();
  }

  private boolean isDeath(WatchedKeys.Deletion deletion) {
    KeyValue before = deletion.before();
    return before.key().startsWith(waiters)
        && !before.key().equals(key)
        && before.value().equals(INSIDE)
        && before.createRevision() < roundRevision
        && deletion.revision() > enteredRevision;
  }

  private Compare held() {
    return Compare.number(
        KeyRange.single(key),
        Compare.Target.CREATE_REVISION,
        Compare.Relation.EQUAL,
        createRevision);
  }

  private HoldfastException lost() {
    return new HoldfastException(
        ErrorState.LEASE_LOST,
        "the lease for the barrier "
            + name
            + " was lost; the other participants consider this one failed");
  }

  @Override
  public boolean leave(Duration timeout) throws InterruptedException, TimeoutException {
    long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    if (!left) {
      // This participant waits for all others that arrived before roundRevision. A participant that
      // arrives late, to replace a dead one, rewrites the barrier's "ready" key. Take the revision
      // of that write if it is newer, so that the latecomer is waited for too.
      roundRevision = Math.max(enteredRevision, opened().map(KeyValue::modRevision).orElse(0L));
      giveUp();
    }
    Optional<Boolean> allLeft =
        keys.await(
            leftRevision,
            () ->
                others(roundRevision).isEmpty()
                    ? Optional.of(keys.deletions().stream().noneMatch(this::isDeath))
                    : Optional.empty(),
            Duration.ofNanos(endNanos - System.nanoTime()));
    if (allLeft.isEmpty()) {
      throw new TimeoutException(
          others(roundRevision).size() + " participants are still inside " + name);
    }
    keys.close();
    return allLeft.get();
  }

  private void giveUp() {
    PutRequest goodbye = PutRequest.of(key, LEAVING).withLease(lease.id());
    boolean held = connection.txn(TxnRequest.when(held()).then(goodbye)).succeeded();
    if (!held && !deletionTried) {
      close();
      throw lost();
    }
    deletionTried = true;
    // This comparison holds if no other participant's key exists. The last participant to leave
    // also deletes the "ready" key.
    Compare alone =
        Compare.number(
            KeyRange.prefix(waiters),
            Compare.Target.CREATE_REVISION,
            Compare.Relation.EQUAL,
            createRevision);
    DeleteRequest own = DeleteRequest.of(KeyRange.single(key));
    TxnRequest goAway =
        TxnRequest.when(alone).then(own, DeleteRequest.of(KeyRange.single(ready))).otherwise(own);
    leftRevision = connection.txn(goAway).revision();
    left = true;
    lease.revoke();
  }

  @Override
  public void close() {
    keys.close();
    if (left) {
      return;
    }
    left = true;
    try {
      lease.close();
    } catch (HoldfastException untold) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot leave the barrier "
              + name
              + " now; this participant is removed when its lease expires, within "
              + lease.ttl().toSeconds()
              + " s: "
              + untold.getMessage());
    }
  }
}
