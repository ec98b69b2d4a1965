package io.holdfast.server.grpc.memory;

import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.watch.WatchBatch;
import java.util.concurrent.Executor;

/**
 * What one watch stream has reserved for the messages in its queue. When the next one has no room,
 * the stream waits in the budget's queue, and its events stay in the store's history meanwhile. Any
 * thread.
 */
public final class WatchMemory implements AutoCloseable {
  private final MemoryBudget budget;
  private final Executor loop;
  private final Runnable roomAgain;
  private final Reservation queued;

  /** What was waited for and is not used yet; null when nothing is. */
  private Reservation granted;

  private volatile boolean waiting;

  /**
   * Starts with nothing reserved.
   *
   * @param roomAgain run on the loop when a wait has ended
   */
  public WatchMemory(MemoryBudget budget, Executor loop, Runnable roomAgain) {
    this.budget = budget;
    this.loop = loop;
    this.roomAgain = roomAgain;
    this.queued = budget.openForEvents();
  }

  public boolean isWaiting() {
    return waiting;
  }

  /** While others wait for memory, small batches still get it at once. */
  public long batchBytesMax() {
    return budget.hasWaiters() ? MemoryBudget.SMALL_BYTES / 4 : Long.MAX_VALUE;
  }

  /** Reserves room for a batch, or starts to wait for it. */
  public synchronized boolean reserve(WatchBatch batch) {
    long needed = Math.min(batch.sizeBytes(), budget.eventBytesMax());
    // After a wait the events are read again, and small ones may come before or with the large one.
    long held = granted == null ? 0 : granted.bytes();
    if (held > MemoryBudget.SMALL_BYTES
        && needed <= MemoryBudget.SMALL_BYTES
        && queued.tryAdd(batch.sizeBytes())) {
      return true;
    }
    if (granted != null && needed - held <= Math.min(held / 16, MemoryBudget.SMALL_BYTES)) {
      queued.add(batch.sizeBytes());
      forgetGranted();
      return true;
    }
    if (waiting) {
      return false;
    }
    forgetGranted();
    if (queued.tryAdd(batch.sizeBytes())) {
      return true;
    }
    Reservation wanted = budget.openForEvents();
    granted = wanted;
    waiting = true;
    long revision = batch.events().get(0).keyValue().modRevision();
    wanted.addWhenFree(needed, revision).thenRunAsync(() -> waitEnded(wanted), loop);
    return false;
  }

  private void waitEnded(Reservation wanted) {
    // The watcher that needed it may have been cancelled meanwhile.
    wanted.closeWhenUnused();
    waiting = false;
    roomAgain.run();
  }

  /** A batch has left the queue. */
  public void release(WatchBatch batch) {
    queued.release(batch.sizeBytes());
  }

  @Override
  public synchronized void close() {
    queued.close();
    forgetGranted();
  }

  private void forgetGranted() {
    if (granted != null) {
      granted.close();
      granted = null;
    }
  }
}
