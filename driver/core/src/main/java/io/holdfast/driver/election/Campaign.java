package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.DeleteRequest;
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
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.InstanceName;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.Retries;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * One candidate's attempt to become the leader. The candidate adds its key to the queue of
 * candidates, and waits for the deletion of the preceding key. If its own key is lost, it rejoins
 * at the end.
 *
 * <p>Until the first lease is granted, any failure ends the campaign, so that the caller learns
 * that the store is unreachable. After that, connection failures are retried. Authentication and
 * permission errors are retried only if the candidate has already waited behind another one.
 */
final class Campaign {

  private final Connection connection;
  private final String name;
  private final Duration ttl;
  private final Bytes proclamation;
  private final CompletableFuture<Term> won = new CompletableFuture<>();
  private final CountDownLatch attempted = new CountDownLatch(1);
  private final Retries retries;
  private final OpenRecipes recipes;
  private volatile boolean hasWaited;
  private Optional<Bytes> formerKey;
  private Optional<Place> place = Optional.empty();

  /**
   * Prepares a campaign.
   *
   * @param formerKey the candidate's lost key, which the store may keep until its lease expires; it
   *     is deleted when the new key is written
   */
  Campaign(
      Connection connection,
      String name,
      Duration ttl,
      String proclamation,
      Optional<Bytes> formerKey) {
    this.connection = connection;
    this.name = name;
    this.ttl = ttl;
    this.proclamation = Bytes.utf8(proclamation);
    this.formerKey = formerKey;
    this.retries = new Retries(name + "/");
    this.recipes = OpenRecipes.of(connection);
  }

  /** Starts the campaign. Cancelling or completing the returned future withdraws the candidate. */
  CompletableFuture<Term> start() {
    won.whenComplete(
        (term, failure) -> {
          attempted.countDown();
          current().ifPresent(Place::leave);
        });
    join();
    return won;
  }

  /**
   * Starts the campaign and registers it with {@link OpenRecipes}, so that the candidate withdraws
   * or resigns when the application shuts down.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The caller receives the outcome through the
  // returned future.
  CompletableFuture<Term> startTracked() {
    recipes.add(this, this::close);
    won.thenCompose(Term::ended).whenComplete((end, failure) -> recipes.remove(this));
    return start();
  }

  private void close() {
    won.completeExceptionally(
        new HoldfastException(ErrorState.CONNECTION_CLOSED, "the application is shutting down"));
    if (!won.isCompletedExceptionally()) {
      won.join().close();
    }
  }

  /** Returns a latch that opens when the campaign first has to wait, first fails, or ends. */
  CountDownLatch attempted() {
    return attempted;
  }

  private synchronized Optional<Place> current() {
    return place;
  }

  private void join() {
    if (won.isDone()) {
      return;
    }
    Place next = new Place();
    connection
        .async()
        .lease(ttl, next::leaseLost)
        .whenComplete(
            (lease, failure) -> {
              if (failure == null) {
                next.granted(lease);
              } else {
                failed(failure, this::join);
              }
            });
  }

  private void failed(Throwable failure, Runnable retry) {
    HoldfastException cause = Failures.known(failure);
    if (hasWaited ? Retries.canPass(cause) : cause.isTransient() && current().isPresent()) {
      Threads.later(retries.pauseMillis(cause), retry);
    } else {
      won.completeExceptionally(Failures.naming(name + "/", cause));
    }
    attempted.countDown();
  }

  /**
   * A position in the queue of candidates: a lease and its key. Once left, it ignores all events.
   */
  private final class Place {
    private Lease lease;
    private Bytes key;
    private long createRevision;
    private long limit = 1;
    private boolean left;
    private Optional<HeldTerm> term = Optional.empty();
    private Optional<KeyWatch> predecessor = Optional.empty();

    private void granted(Lease granted) {
      synchronized (Campaign.this) {
        lease = granted;
        key = Bytes.utf8(name + "/" + Long.toHexString(granted.id()));
        place = Optional.of(this);
      }
      if (won.isDone()) {
        leave();
      } else {
        enter();
      }
    }

    private boolean isLeft() {
      synchronized (Campaign.this) {
        return left;
      }
    }

    /** Writes the candidate's key. Safe to repeat, because no other candidate has the same key. */
    private void enter() {
      TxnRequest write =
          TxnRequest.when(Compare.missing(key))
              .then(PutRequest.of(key, proclamation).withLease(lease.id()))
              .otherwise(RangeRequest.of(KeyRange.single(key)));
      String folder = CoordinationKeys.electionsOf(name);
      Optional<String> instance = recipes.instance();
      if (!folder.isEmpty() && instance.isPresent()) {
        // Store the name of the application instance in a separate key. It cannot go into the
        // candidate's key, whose value (the proclamation) is chosen by the application.
        write =
            write.then(
                PutRequest.of(
                        folder + Long.toHexString(lease.id()), InstanceName.field(instance.get()))
                    .withLease(lease.id()));
      }
      Optional<Bytes> former = formerKey;
      if (former.isPresent()) {
        write = write.then(DeleteRequest.of(KeyRange.single(former.get())));
      }
      connection
          .async()
          .txn(write)
          .whenComplete((answer, failure) -> next(answer, failure, this::entered, this::enter));
    }

    private void next(
        TxnResult answer, Throwable failure, Consumer<TxnResult> step, Runnable retry) {
      Throwable cause = Failures.cause(failure);
      if (isLeft()) {
        return;
      }
      if (cause == null) {
        try {
          step.accept(answer);
        } catch (RuntimeException | Error thrown) {
          won.completeExceptionally(thrown);
        }
      } else if (cause instanceof HoldfastException known
          && known.errorState() == ErrorState.LEASE_LOST) {
        joinAgain();
      } else {
        failed(cause, () -> ifStillHere(retry));
      }
    }

    private void ifStillHere(Runnable step) {
      if (!isLeft()) {
        step.run();
      }
    }

    private void entered(TxnResult answer) {
      if (answer.succeeded()) {
        createRevision = answer.revision();
      } else {
        // The key exists, normally because an earlier attempt succeeded but its response was lost.
        KeyValue found = keys(answer).get(0);
        if (found.leaseId() != lease.id()) {
          won.completeExceptionally(
              new HoldfastException(
                  ErrorState.WRONG_STATE,
                  "the candidate key " + key + " was written by another client"));
          return;
        }
        createRevision = found.createRevision();
      }
      look();
    }

    /**
     * Becomes the leader if no candidate is older; otherwise waits for the immediate predecessor.
     */
    private void look() {
      RangeRequest before =
          RangeRequest.of(KeyRange.prefix(name + "/"))
              .createRevisionBetween(0, createRevision - 1)
              .sortBy(RangeRequest.SortTarget.CREATE_REVISION, RangeRequest.SortOrder.DESCENDING)
              .limit(limit)
              .consistency(Consistency.LINEARIZABLE);
      Compare stillThere =
          Compare.number(
              KeyRange.single(key),
              Compare.Target.CREATE_REVISION,
              Compare.Relation.EQUAL,
              createRevision);
      connection
          .async()
          .txn(TxnRequest.when(stillThere).then(before))
          .whenComplete((answer, failure) -> next(answer, failure, this::looked, this::look));
    }

    private void looked(TxnResult answer) {
      if (!answer.succeeded()) {
        joinAgain();
        return;
      }
      Optional<KeyValue> before = Election.firstCandidate(name, keys(answer));
      if (before.isPresent()) {
        await(before.get(), answer.revision());
      } else if (((RangeResult) answer.results().get(0)).more()) {
        limit *= Election.SEARCH_GROWTH;
        look();
      } else {
        lead(answer.revision());
      }
    }

    private void await(KeyValue before, long revision) {
      hasWaited = true;
      attempted.countDown();
      KeyWatch watch =
          new KeyWatch(
              before.key(),
              before.createRevision(),
              (gone, cause) -> next(null, cause.orElse(null), none -> look(), this::look));
      synchronized (Campaign.this) {
        if (left) {
          return;
        }
        predecessor = Optional.of(watch);
      }
      watch.start(connection, revision + 1);
    }

    private void lead(long revision) {
      HeldTerm held = new HeldTerm(connection, name, lease, key, createRevision);
      synchronized (Campaign.this) {
        if (left) {
          return;
        }
        term = Optional.of(held);
        place = Optional.empty();
      }
      held.begin(revision + 1);
      if (!won.complete(held)) {
        held.resign();
      }
    }

    private void leaseLost(LeaseListener.Reason reason, Instant deadline) {
      Optional<HeldTerm> held;
      synchronized (Campaign.this) {
        if (lease == null) {
          // The lease was lost before the callback that stores it in this object had run. Nothing
          // to do: the store will refuse to write the candidate's key with that lease, and the
          // candidate then rejoins the election with a new one.
          return;
        }
        held = term;
      }
      if (held.isPresent()) {
        boolean expired = reason == LeaseListener.Reason.EXPIRED;
        held.get().lost(expired ? Term.End.EXPIRED : Term.End.REMOVED);
      } else {
        joinAgain();
      }
    }

    private void joinAgain() {
      if (leave()) {
        formerKey = Optional.of(key);
        join();
      }
    }

    /** Leaves the queue and revokes the lease. Returns false if already left or elected. */
    private boolean leave() {
      Optional<KeyWatch> waiting;
      synchronized (Campaign.this) {
        if (left || term.isPresent()) {
          return false;
        }
        left = true;
        waiting = predecessor;
      }
      waiting.ifPresent(KeyWatch::close);
      recipes.addPending(lease.revoke());
      return true;
    }
  }

  private static List<KeyValue> keys(TxnResult answer) {
    return ((RangeResult) answer.results().get(0)).keyValues();
  }
}
