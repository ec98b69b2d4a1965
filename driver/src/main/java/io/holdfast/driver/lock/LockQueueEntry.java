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
 * One place in a line: a key, and a lease of its own that it hangs on.
 *
 * <p>The lease is what makes every way out safe. Revoking it deletes the key, may be repeated, and
 * also keeps a write whose answer was lost from being executed later: the store refuses keys for a
 * lease that is gone. With one lease for many keys such a write could leave a key that blocks the
 * line for as long as the others live.
 */
final class LockQueueEntry {
  /** How a place was lost. */
  record Loss(LeaseListener.Reason reason, Instant deadline) {}

  private static final long REVOCATION_PAUSE_MILLIS = 1000;
  private static final System.Logger LOG = System.getLogger(LockQueueEntry.class.getName());

  private final Connection connection;
  private final LockQueue line;
  private final Bytes value;
  private final Consumer<LockQueueEntry> onEnd;

  /** Completes when the place is lost, exceptionally when it is given up; the first one counts. */
  private final CompletableFuture<Loss> end = new CompletableFuture<>();

  private volatile Runnable onWait;
  private volatile Lease lease;
  private volatile Bytes key;
  private volatile long revision;
  private CompletableFuture<Void> freed;

  /**
   * A place that is not taken yet.
   *
   * @param onEnd told when nothing of it is left to look after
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

  /** The revision of the key's creation; 0 while there is none. */
  long revision() {
    return revision;
  }

  /** Whether the key is certain to be there, unless somebody deleted it. */
  boolean isAlive() {
    Lease granted = lease;
    return !end.isDone() && granted != null && granted.isAlive();
  }

  /** Completes if the place is lost; exceptionally if it is given up before. */
  CompletionStage<Loss> end() {
    return end;
  }

  /**
   * Goes to the end of the line and waits until it is its turn.
   *
   * @param patient whether to wait if it is not at once
   * @param onWait called before each wait
   * @return the revision since which it holds; empty if it was not its turn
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
    // The reads come before the write, so everything that they find is older.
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
   * Holds, or waits for what is in the way and looks again.
   *
   * @param before nothing created at or after this revision is in the way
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

  /** Looks again once it is worth it; however long the store is away, while this place lives. */
  private CompletionStage<LockQueue.Sight> nextSight(KeyRange obstacle, long seenAt, long before) {
    return deletion(obstacle, seenAt)
        .thenCompose(gone -> look(before))
        .exceptionallyCompose(
            failure ->
                isAlive() && Failures.known(failure).isTransient()
                    ? nextSight(obstacle, seenAt, before)
                    : CompletableFuture.failedStage(failure));
  }

  /** Looks who is left, and whether this place itself still stands, all at one revision. */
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

  /** That the key is there, and has been all the time. */
  Compare guard() {
    return Compare.number(
        KeyRange.single(key), Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, revision);
  }

  /** Completes when it is worth looking again at the range; fails if this place ends. */
  private CompletionStage<Void> deletion(KeyRange range, long afterRevision) {
    CompletableFuture<Void> deleted = DeletionWatch.start(connection, range, afterRevision);
    end.whenComplete((loss, givenUp) -> deleted.completeExceptionally(lost()));
    return deleted;
  }

  /**
   * Notices at once when the key is deleted. Without this, and where the watch fails, the next
   * renewal of the lease notices that it was revoked.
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
   * Gives the place up: it has ended here when this returns.
   *
   * @return completes when the key is gone, or when the store did not answer in time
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
    // A lease that is granted later finds the end, and comes back here.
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

  /** A store that returns gives each lease a new TTL, for which the next holder would wait. */
  private Void retryRevocation(Throwable failure) {
    if (Failures.known(failure).isTransient()) {
      Threads.later(
          REVOCATION_PAUSE_MILLIS, () -> lease.revoke().exceptionally(this::retryRevocation));
    }
    return null;
  }
}
