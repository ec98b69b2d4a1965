package io.holdfast.driver.lock;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * One entry in a lock's queue: a key attached to a lease of its own.
 *
 * <p>The separate lease makes leaving the queue safe. Revoking it deletes the key, is idempotent,
 * and prevents a write whose response was lost from taking effect later, because the store rejects
 * keys for a revoked lease. With a shared lease, such a write could leave a key that blocks the
 * queue for as long as that lease lives.
 */
final class LockQueueEntry {
  /** Why an entry was lost, and the deadline of its lease. */
  record Loss(LeaseListener.Reason reason, Instant deadline) {}

  private static final long REVOCATION_PAUSE_MILLIS = 1000;
  private static final System.Logger LOG = System.getLogger(LockQueueEntry.class.getName());

  private final Connection connection;
  private final LockQueue line;
  private final Bytes value;
  private final Consumer<LockQueueEntry> onEnd;

  /**
   * Completes normally if this entry loses its place in the lock's queue, for example because its
   * lease expires. Completes exceptionally if its owner releases it first.
   */
  private final CompletableFuture<Loss> end = new CompletableFuture<>();

  private volatile Runnable onWait;
  private volatile Lease lease;
  private volatile Bytes key;
  private volatile long revision;
  private CompletableFuture<Void> freed;

  /**
   * Creates an entry that has not joined the queue yet.
   *
   * @param onEnd called when the entry has ended and needs no more cleanup
   */
  LockQueueEntry(Connection connection, LockQueue line, Consumer<LockQueueEntry> onEnd) {
    this.connection = connection;
    this.line = line;
    this.value = line.value(OpenRecipes.of(connection).instance());
    this.onEnd = onEnd;
  }

  LockQueue line() {
    return line;
  }

  /** Returns the create revision of the entry's key; 0 until the key is written. */
  long revision() {
    return revision;
  }

  /** Returns whether the entry has not ended and its lease is alive by the local clock. */
  boolean isAlive() {
    Lease granted = lease;
    return !end.isDone() && granted != null && granted.isAlive();
  }

  /** Returns a stage that completes when the entry is lost, or fails if it is released first. */
  CompletionStage<Loss> end() {
    return end;
  }

  /**
   * Joins the end of the queue, and waits until no other entry blocks this one.
   *
   * @param patient whether to wait if the lock is not available immediately
   * @param onWait called before each wait
   * @return the revision at which the lock was acquired; empty if it was not available
   */
  CompletionStage<Optional<Long>> take(Duration ttl, boolean patient, Runnable onWait) {
    this.onWait = onWait;
    return connection
        .async()
        .lease(ttl, (reason, deadline) -> lose(new Loss(reason, deadline)))
        .thenCompose(this::enter)
        .thenCompose(sight -> proceed(sight, revision, patient));
  }

  private CompletionStage<LockQueue.Sight> enter(Lease granted) {
    lease = granted;
    if (end.isDone()) {
      throw lost();
    }
    key = line.key(granted.id());
    // The transaction reads the queue before it adds this entry's key, so every key that it finds
    // is ahead of this one.
    TxnRequest entry =
        TxnRequest.when(line.conditions())
            .then(line.looks(0).toArray(Operation[]::new))
            .then(PutRequest.of(key, value).withLease(granted.id()))
            .otherwise(line.question());
    return connection.async().txn(entry).thenApply(this::entered);
  }

  private LockQueue.Sight entered(TxnResult answer) {
    if (!answer.succeeded()) {
      throw line.refusal(answer.results());
    }
    revision = answer.revision();
    return line.sight(answer.revision(), answer.results());
  }

  /**
   * Acquires the lock if no key blocks this entry; otherwise waits and reads the queue again.
   *
   * @param before only keys created before this revision can block the entry
   */
  private CompletionStage<Optional<Long>> proceed(
      LockQueue.Sight sight, long before, boolean patient) {
    if (sight.searchedTo() > 0) {
      long older = sight.searchedTo();
      return look(older).thenCompose(next -> proceed(next, older, patient));
    }
    if (sight.obstacle().isEmpty()) {
      return hold(sight);
    }
    if (!patient) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    onWait.run();
    return nextSight(sight.obstacle().get(), sight.revision(), before)
        .thenCompose(next -> proceed(next, before, true));
  }

  /**
   * Waits for a deletion in the blocking range, then reads the queue again. Retries transient
   * failures for as long as this entry is alive.
   */
  private CompletionStage<LockQueue.Sight> nextSight(KeyRange obstacle, long seenAt, long before) {
    return deletion(obstacle, seenAt)
        .thenCompose(gone -> look(before))
        .exceptionallyCompose(
            failure ->
                isAlive() && Failures.known(failure).isTransient()
                    ? nextSight(obstacle, seenAt, before)
                    : CompletableFuture.failedStage(failure));
  }

  /** Reads the blocking keys and checks that this entry's key still exists, at one revision. */
  private CompletionStage<LockQueue.Sight> look(long before) {
    List<Operation> looks = line.looks(before);
    looks.add(ownKey());
    return connection
        .async()
        .txn(TxnRequest.of(looks.toArray(Operation[]::new)))
        .thenApply(
            answer -> {
              List<OperationResult> results = answer.results();
              RangeResult own = (RangeResult) results.get(results.size() - 1);
              if (own.keyValues().isEmpty()) {
                throw lost();
              }
              return line.sight(answer.revision(), results);
            });
  }

  private RangeRequest ownKey() {
    return RangeRequest.of(KeyRange.single(key)).consistency(Consistency.LINEARIZABLE);
  }

  private CompletionStage<Optional<Long>> hold(LockQueue.Sight sight) {
    if (!isAlive()) {
      throw lost();
    }
    if (line.seats().isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(sight.revision()));
    }
    Bytes seat = line.seats().get().key(lease.id());
    TxnRequest sitDown =
        TxnRequest.when(guard())
            .then(
                DeleteRequest.of(KeyRange.single(key)),
                PutRequest.of(seat, value).withLease(lease.id()));
    return connection.async().txn(sitDown).thenApply(answer -> seated(seat, answer));
  }

  private Optional<Long> seated(Bytes seat, TxnResult answer) {
    if (!answer.succeeded()) {
      throw lost();
    }
    key = seat;
    revision = answer.revision();
    return Optional.of(revision);
  }

  /** Returns a condition that holds only if the key still exists and was never recreated. */
  Compare guard() {
    return Compare.number(
        KeyRange.single(key), Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, revision);
  }

  /**
   * Returns a stage that completes when a key of the range may have been deleted, and fails if this
   * entry ends.
   */
  private CompletionStage<Void> deletion(KeyRange range, long afterRevision) {
    CompletableFuture<Void> deleted = DeletionWatch.start(connection, range, afterRevision);
    end.whenComplete((loss, givenUp) -> deleted.completeExceptionally(lost()));
    return deleted;
  }

  /**
   * Watches this entry's key to detect its deletion immediately. If the watch fails, the next lease
   * renewal still detects a revoked lease.
   */
  void watchOwnKey(long afterRevision) {
    deletion(KeyRange.single(key), afterRevision)
        .thenCompose(perhaps -> connection.async().range(ownKey()))
        .thenAccept(
            found -> {
              if (found.keyValues().isEmpty()) {
                lose(new Loss(LeaseListener.Reason.REVOKED, lease.deadline()));
              } else {
                watchOwnKey(found.revision());
              }
            });
  }

  private void lose(Loss loss) {
    if (end.complete(loss)) {
      free();
    }
  }

  private HoldfastException lost() {
    return new HoldfastException(
        ErrorState.LEASE_LOST,
        "the position in the wait queue of the " + line.title() + " was lost");
  }

  /**
   * Releases the entry. It counts as ended locally as soon as this method returns.
   *
   * @return a future that completes when the key is deleted, or when the request has timed out
   */
  CompletableFuture<Void> free() {
    end.completeExceptionally(lost());
    synchronized (this) {
      if (freed == null && lease != null) {
        freed = lease.revoke().handle(this::freed).toCompletableFuture();
      }
      if (freed != null) {
        return freed;
      }
    }
    // This entry has no lease yet, so there is nothing to revoke. If a pending grant succeeds
    // later, take() fails because the entry has ended. Its caller then calls this method again,
    // which revokes that lease.
    onEnd.accept(this);
    return CompletableFuture.completedFuture(null);
  }

  private Void freed(Void revoked, Throwable failure) {
    onEnd.accept(this);
    if (failure != null && key != null) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot release the {0} now; it expires after the store has been available for {1} s: {2}",
          line.title(),
          lease.ttl().toSeconds(),
          Failures.known(failure).getMessage());
      retryRevocation(failure);
    }
    return null;
  }

  /**
   * Retries a revocation that failed transiently. A store that recovers resets the TTL of every
   * lease, so the next holder would otherwise wait a full TTL.
   */
  private Void retryRevocation(Throwable failure) {
    if (Failures.known(failure).isTransient()) {
      Threads.later(
          REVOCATION_PAUSE_MILLIS, () -> lease.revoke().exceptionally(this::retryRevocation));
    }
    return null;
  }
}
