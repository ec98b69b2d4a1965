package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.shared.internal.Contenders;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.Threads;
import io.holdfast.driver.shared.internal.TimeToLive;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A leader election: at most one candidate for a name is the leader at any time. Immutable and
 * thread-safe; it holds no resources.
 *
 * <p>Each candidate has a key {@code name/<lease id in hex>}, and the oldest key wins. etcd uses
 * the same keys, so {@code etcdctl elect} and clients in other languages can take part. Any key
 * with a lease below the name is a candidate, except those of a nested election. Keys without a
 * lease are ignored here, but etcd's clients take them for candidates.
 *
 * <p>Each candidate watches only its predecessor's key. It keeps its position across connection
 * failures; if it loses its lease while waiting, it rejoins at the end of the queue.
 */
public final class Election {
  /**
   * The factor by which the limit of a range read grows when it has returned only keys that are not
   * candidates, such as keys without a lease.
   */
  static final int SEARCH_GROWTH = 8;

  private final Connection connection;
  private final String name;
  private final Duration ttl;

  private Election(Connection connection, String name, Duration ttl) {
    this.connection = connection;
    this.name = name;
    this.ttl = ttl;
  }

  /** Returns the election with this name, with leases of {@link Lease#DEFAULT_TTL}. */
  public static Election of(Connection connection, String name) {
    Objects.requireNonNull(connection, "connection");
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("an election needs a name");
    }
    return new Election(connection, name, Lease.DEFAULT_TTL);
  }

  /**
   * Returns the same election with a different lease TTL for candidates that campaign through it.
   *
   * @param ttl how long a leader can be unreachable before it is replaced; at least one second
   */
  public Election withTtl(Duration ttl) {
    return new Election(connection, name, TimeToLive.checked(ttl));
  }

  /**
   * Campaigns and waits until elected.
   *
   * @param proclamation the value that the candidate publishes, such as its address
   * @throws InterruptedException if the thread is interrupted; the candidate is withdrawn
   * @throws HoldfastException if the store is unreachable at the start, or rejects a request
   */
  public Term campaign(String proclamation) throws InterruptedException {
    Threads.checkMayBlock(connection);
    return await(campaignAsync(proclamation));
  }

  /**
   * Campaigns and waits until elected, on behalf of a {@link Candidacy}. The public methods end the
   * returned term automatically at shutdown. This one does not, because the candidacy itself
   * resigns once the application's task has returned.
   *
   * @param formerKey the candidate's key from its previous term, if any; it is deleted when the new
   *     key is written
   */
  Term campaign(String proclamation, Optional<Bytes> formerKey) throws InterruptedException {
    return await(newCampaign(proclamation, formerKey).start());
  }

  private static Term await(CompletableFuture<Term> won) throws InterruptedException {
    try {
      return won.get();
    } catch (InterruptedException interrupted) {
      withdraw(won);
      throw interrupted;
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    }
  }

  /**
   * Campaigns and waits up to {@code timeout}. Even with a zero timeout, it waits until the store
   * has shown whether the candidate can lead at once.
   *
   * @return the term; empty if the timeout elapsed, in which case the candidate is withdrawn
   * @throws InterruptedException if the thread is interrupted; the candidate is withdrawn
   * @throws HoldfastException if the store is unreachable at the start, or rejects a request
   */
  public Optional<Term> campaign(String proclamation, Duration timeout)
      throws InterruptedException {
    Threads.checkMayBlock(connection);
    Campaign campaign = newCampaign(proclamation, Optional.empty());
    CompletableFuture<Term> won = campaign.startTracked();
    try {
      return Optional.of(Threads.awaitAttempt(won, campaign.attempted(), timeout));
    } catch (TimeoutException over) {
      return won.cancel(false) || won.isCompletedExceptionally()
          ? Optional.empty()
          : Optional.of(won.join());
    } catch (InterruptedException interrupted) {
      withdraw(won);
      throw interrupted;
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    }
  }

  /**
   * Campaigns without blocking.
   *
   * @return a future that completes with the term, on a callback thread. Cancelling or otherwise
   *     completing it withdraws the candidate
   */
  public CompletableFuture<Term> campaignAsync(String proclamation) {
    return newCampaign(proclamation, Optional.empty()).startTracked();
  }

  private Campaign newCampaign(String proclamation, Optional<Bytes> formerKey) {
    return new Campaign(connection, name, ttl, proclamation, formerKey);
  }

  /** Cancels a campaign, and resigns if it has already been won. */
  private static void withdraw(CompletableFuture<Term> won) {
    if (!won.cancel(false)) {
      won.thenAccept(Term::resign);
    }
  }

  /**
   * Campaigns until the candidacy is closed, and runs {@code task} each time it is elected. Returns
   * immediately. Failures, including an unreachable store, are logged and retried.
   *
   * <p>The task runs on a dedicated daemon thread, never concurrently. When it returns, the
   * candidate resigns and campaigns again, at most once a second and with backoff after failures.
   */
  public Candidacy run(String proclamation, LeaderTask task) {
    Objects.requireNonNull(proclamation, "proclamation");
    Objects.requireNonNull(task, "task");
    CandidateLoop candidate = new CandidateLoop(this, connection, proclamation, task);
    candidate.start();
    return candidate;
  }

  /** Returns the current leader. Blocks, usually for one read. */
  public Optional<Leader> leader() {
    RangeRequest oldest =
        RangeRequest.of(candidates())
            .sortBy(RangeRequest.SortTarget.CREATE_REVISION, RangeRequest.SortOrder.ASCENDING)
            .consistency(Consistency.LINEARIZABLE);
    try {
      for (long limit = 1; ; limit *= SEARCH_GROWTH) {
        RangeResult found = connection.range(oldest.limit(limit));
        Optional<KeyValue> first = firstCandidate(name, found.keyValues());
        if (first.isPresent() || !found.more()) {
          return first.map(Leader::new);
        }
      }
    } catch (HoldfastException failed) {
      throw Failures.naming(name + "/", failed);
    }
  }

  static Optional<KeyValue> firstCandidate(String name, List<KeyValue> keys) {
    return keys.stream().filter(key -> Contenders.isOfElection(name, key)).findFirst();
  }

  /**
   * Reports the current leader and every change until the watch is closed. Returns immediately. The
   * watch resumes after a connection failure or a refusal, during which the last report may be
   * stale.
   */
  public Watch observe(LeaderListener listener) {
    Objects.requireNonNull(listener, "listener");
    return RetryingWatch.open(
        connection,
        WatchRequest.of(candidates()).listingFirst(),
        new LeaderTracker(name, listener));
  }

  private KeyRange candidates() {
    return KeyRange.prefix(name + "/");
  }

  String name() {
    return name;
  }
}
