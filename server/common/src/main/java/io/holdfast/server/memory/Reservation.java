package io.holdfast.server.memory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One holder's part of the {@link MemoryBudget}. Thread-safe. Once it is closed it holds nothing
 * and gets nothing, so work that is still under way for a client that has gone stops early.
 */
public final class Reservation implements AutoCloseable {
  /** Holders of less are watched for stalls only once the budget is half used. */
  private static final long WATCHED_BYTES = 4 << 10;

  private final MemoryBudget budget;
  private final boolean holdsEvents;
  private long bytes;
  private boolean closed;

  /** What ends the client that is waited for; null while none is. */
  private Runnable drop;

  private boolean dropCounts;
  private long progressNanos;

  Reservation(MemoryBudget budget, boolean holdsEvents) {
    this.budget = budget;
    this.holdsEvents = holdsEvents;
  }

  public MemoryBudget budget() {
    return budget;
  }

  public synchronized long bytes() {
    return bytes;
  }

  public synchronized boolean isClosed() {
    return closed;
  }

  /** Reserves more if there is room now. */
  public synchronized boolean tryAdd(long more) {
    if (closed || !budget.admits(this, bytes, bytes + more)) {
      return false;
    }
    change(bytes + more);
    return true;
  }

  /**
   * Reserves the next bytes of a request that is arriving, from room that responses cannot take.
   */
  public synchronized boolean tryAddRequest(long more) {
    if (closed || !budget.admitsRequest(bytes, bytes + more)) {
      return false;
    }
    change(bytes + more);
    return true;
  }

  /**
   * Reserves more as soon as there is room, in the order of arrival.
   *
   * @return whether it got the bytes in time. Completes on a thread that may hold locks: what
   *     follows must hand its work to an executor
   */
  public CompletionStage<Boolean> addWhenFree(long more) {
    return addWhenFree(more, 0);
  }

  /**
   * The same for watch events, whose wait has no time limit.
   *
   * @param revision of the first event
   */
  public CompletionStage<Boolean> addWhenFree(long more, long revision) {
    return tryAdd(more)
        ? CompletableFuture.completedStage(true)
        : budget.enqueue(this, more, revision);
  }

  /** Counts bytes that exist already, because another reservation has paid for them. */
  public synchronized void add(long more) {
    if (!closed) {
      change(bytes + more);
    }
  }

  /** Gives some bytes back. */
  public void release(long fewer) {
    synchronized (this) {
      change(Math.max(0, bytes - fewer));
    }
    budget.grant();
  }

  /** Holds exactly this much from now on; as with {@link #add}, growth is not refused. */
  public void resize(long total) {
    synchronized (this) {
      change(closed ? 0 : total);
    }
    budget.grant();
  }

  /**
   * Only the client can free these bytes now, by reading or by sending the rest.
   *
   * @param end run at most once, on a timer thread, if the client stalls while memory is short
   */
  public synchronized void awaitClient(Runnable end) {
    watch(end, true);
  }

  /** As {@link #awaitClient}, for a finished response: most are tiny and leave at once. */
  public synchronized void awaitClientUnlessTiny(Runnable end) {
    if (bytes >= WATCHED_BYTES || budget.isHalfUsed()) {
      watch(end, true);
    }
  }

  /** Closes this reservation if it is still there after a while and memory is short. */
  public synchronized void closeWhenUnused() {
    watch(this::close, false);
  }

  private void watch(Runnable end, boolean counts) {
    if (drop == null && !closed) {
      drop = end;
      dropCounts = counts;
      progressNanos = budget.nanoTime();
      budget.awaitsClient(this, true);
    }
  }

  /** The client has read or sent something. */
  public synchronized void clientProgressed() {
    if (drop != null) {
      progressNanos = budget.nanoTime();
    }
  }

  /** The client is no longer waited for. */
  public synchronized void clientCaughtUp() {
    if (drop != null) {
      drop = null;
      budget.awaitsClient(this, false);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      change(0);
      clientCaughtUp();
    }
    budget.grant();
  }

  boolean holdsEvents() {
    return holdsEvents;
  }

  void dropIfStalledSince(long nanos) {
    Runnable end;
    synchronized (this) {
      if (drop == null || progressNanos - nanos > 0) {
        return;
      }
      end = drop;
      if (dropCounts) {
        budget.countDrop();
      }
      clientCaughtUp();
    }
    end.run();
  }

  private void change(long total) {
    if (total != bytes) {
      budget.changed(this, bytes, total);
      bytes = total;
    }
  }
}
