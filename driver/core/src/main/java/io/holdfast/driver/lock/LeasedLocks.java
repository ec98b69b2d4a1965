package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Store-backed locks. Tracks every acquisition and queue entry, so that closing ends them all. */
final class LeasedLocks implements Locks {
  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TTL_MAX = Duration.ofDays(1);

  private final Connection connection;
  private final Duration ttl;
  private final Set<Acquisition> claims = ConcurrentHashMap.newKeySet();
  private final Set<LockQueueEntry> places = ConcurrentHashMap.newKeySet();
  private final Map<ThreadLock.Owner, ThreadLock.Owned> owned = new ConcurrentHashMap<>();
  private final Runnable closer = this::close;
  private volatile boolean closed;

  LeasedLocks(Connection connection, Duration ttl) {
    if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
      throw HoldfastException.invalidArgument(
          "the lock TTL must be between 1 second and 1 day, but is " + ttl);
    }
    this.connection = connection;
    this.ttl = ttl;
  }

  Connection connection() {
    return connection;
  }

  Duration ttl() {
    return ttl;
  }

  @Override
  public StoreLock lock(String name) {
    return new QueuedLock(this, LockQueue.lock(name), owned);
  }

  @Override
  public StoreReadWriteLock readWriteLock(String name) {
    return new LinePair(
        new QueuedLock(this, LockQueue.readLock(name), owned),
        new QueuedLock(this, LockQueue.writeLock(name), owned));
  }

  @Override
  public StoreSemaphore semaphore(String name, int permits) {
    return new QueuedSemaphore(this, LockQueue.semaphore(name, permits), permits);
  }

  /**
   * Starts to acquire a lock or semaphore permit. If this object is closed, the returned
   * acquisition has already failed.
   *
   * @param line the wait queue of the lock or semaphore
   * @param patient whether to wait if it is not available immediately
   */
  Acquisition claim(LockQueue line, boolean patient) {
    Acquisition claim = new Acquisition(this, line, patient);
    claims.add(claim);
    claim.result().whenComplete((hold, failure) -> claims.remove(claim));
    if (closed) {
      claim.result().completeExceptionally(locksClosed());
    } else {
      claim.start();
    }
    return claim;
  }

  LockQueueEntry newPlace(LockQueue line) {
    OpenRecipes recipes = OpenRecipes.of(connection);
    LockQueueEntry place =
        new LockQueueEntry(
            connection,
            line,
            ended -> {
              places.remove(ended);
              recipes.remove(ended);
            });
    places.add(place);
    recipes.add(place, closer);
    return place;
  }

  static HoldfastException locksClosed() {
    return new HoldfastException(ErrorState.CONNECTION_CLOSED, "this Locks instance is closed");
  }

  @Override
  public void close() {
    closed = true;
    claims.forEach(claim -> claim.result().completeExceptionally(locksClosed()));
    CompletableFuture<?>[] freed =
        places.stream().map(LockQueueEntry::free).toArray(CompletableFuture<?>[]::new);
    Waiting.forEnd(connection, CompletableFuture.allOf(freed));
  }

  record LinePair(StoreLock readLock, StoreLock writeLock) implements StoreReadWriteLock {}
}
