package io.holdfast.driver.lock;

import io.holdfast.driver.Compare;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.shared.internal.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;

/** In-memory locks that queue like {@link LockQueue}, without a store. Thread-safe. */
final class InMemoryLocks implements Locks {
  private final Map<ThreadLock.Owner, ThreadLock.Owned> owned = new ConcurrentHashMap<>();

  /** The holders and waiters of all locks, the oldest first. */
  private final List<Entry> entries = new ArrayList<>();

  private long lastToken;
  private boolean closed;

  @Override
  public StoreLock lock(String name) {
    return new Queue(LockQueue.lock(name));
  }

  @Override
  public StoreReadWriteLock readWriteLock(String name) {
    return new LeasedLocks.LinePair(
        new Queue(LockQueue.readLock(name)), new Queue(LockQueue.writeLock(name)));
  }

  @Override
  public StoreSemaphore semaphore(String name, int permits) {
    return new Queue(LockQueue.semaphore(name, permits));
  }

  @Override
  public void close() {
    List<Entry> ended;
    synchronized (this) {
      closed = true;
      ended = List.copyOf(entries);
      entries.clear();
    }
    ended.forEach(entry -> entry.granted.completeExceptionally(LeasedLocks.locksClosed()));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The ignored future only removes the entry from
  // the queue, which cannot fail.
  private synchronized CompletableFuture<Hold> enter(Queue queue) {
    if (closed) {
      return CompletableFuture.failedFuture(LeasedLocks.locksClosed());
    }
    if (entries.stream().anyMatch(other -> other.queue.hasOtherPermitsThan(queue))) {
      return CompletableFuture.failedFuture(
          new HoldfastException(
              ErrorState.WRONG_STATE,
              "the " + queue.line.title() + " is in use with another number of permits"));
    }
    Entry entry = new Entry(queue, ++lastToken);
    entries.add(entry);
    entry.granted.exceptionally(
        cancelled -> {
          entry.close();
          return null;
        });
    if (mayHold(entry)) {
      entry.granted.complete(entry);
    }
    return entry.granted;
  }

  private boolean mayHold(Entry entry) {
    List<String> rivals = entry.queue.line.rivals();
    return entries.stream()
            .filter(other -> other.token < entry.token && rivals.contains(other.queue.line.keys()))
            .count()
        < entry.queue.permits();
  }

  private void leave(Entry leaving) {
    List<Entry> next;
    synchronized (this) {
      entries.remove(leaving);
      next = entries.stream().filter(one -> !one.granted.isDone() && mayHold(one)).toList();
    }
    next.forEach(entry -> entry.granted.complete(entry));
  }

  private final class Queue implements StoreLock, StoreSemaphore, ThreadLock.Ownable {
    private final LockQueue line;

    Queue(LockQueue line) {
      this.line = line;
    }

    boolean hasOtherPermitsThan(Queue other) {
      return permits() != other.permits()
          && line.seats()
              .map(LockQueue.Seats::base)
              .equals(other.line.seats().map(LockQueue.Seats::base));
    }

    @Override
    public LockQueue line() {
      return line;
    }

    @Override
    public int permits() {
      return line.seats().map(LockQueue.Seats::permits).orElse(1);
    }

    @Override
    public Lock asLock() {
      return new ThreadLock(this, owned);
    }

    @Override
    public CompletionStage<Hold> acquireAsync() {
      return enter(this);
    }

    @Override
    public Hold acquire() throws InterruptedException {
      return tryAcquire(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
    }

    @Override
    public Hold acquireUninterruptibly() {
      return join(enter(this));
    }

    @Override
    public Optional<Hold> tryAcquire() {
      CompletableFuture<Hold> claim = enter(this);
      return claim.cancel(false) ? Optional.empty() : Optional.of(join(claim));
    }

    @Override
    public Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      CompletableFuture<Hold> claim = enter(this);
      try {
        return Optional.of(claim.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS));
      } catch (TimeoutException late) {
        QueuedAcquirable.leave(claim);
        return Optional.empty();
      } catch (ExecutionException failed) {
        throw Failures.thrown(failed.getCause());
      } catch (InterruptedException interrupted) {
        QueuedAcquirable.leave(claim);
        throw interrupted;
      }
    }

    private static Hold join(CompletableFuture<Hold> claim) {
      try {
        return claim.join();
      } catch (CompletionException failed) {
        throw Failures.thrown(failed);
      }
    }
  }

  private final class Entry implements Hold {
    private final Queue queue;
    private final long token;
    private final CompletableFuture<Hold> granted = new CompletableFuture<>();

    Entry(Queue queue, long token) {
      this.queue = queue;
      this.token = token;
    }

    @Override
    public long fencingToken() {
      return token;
    }

    @Override
    public boolean isHeld() {
      synchronized (InMemoryLocks.this) {
        return entries.contains(this);
      }
    }

    @Override
    public Compare guard() {
      throw new HoldfastException(
          ErrorState.NOT_SUPPORTED,
          "a lock in memory cannot guard a transaction; give the test a store with @HoldfastTest");
    }

    @Override
    public void onLost(LeaseListener listener) {
      // Does nothing: an in-memory lock has no lease, so it cannot be lost.
    }

    @Override
    public CompletionStage<Void> releaseAsync() {
      close();
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
      leave(this);
    }
  }
}
