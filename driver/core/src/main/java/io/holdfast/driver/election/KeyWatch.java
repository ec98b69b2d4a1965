package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.UrgentListener;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Waits for the deletion of one key. It ends exactly once: when the key is deleted, when it is
 * closed, or when the watch fails. The listener is always notified on a callback thread.
 */
final class KeyWatch implements UrgentListener, AutoCloseable {
  /** Notified when the watch of the key ends. */
  interface Listener {
    /**
     * Called exactly once, when the watch ends.
     *
     * @param gone whether the key was deleted
     * @param cause the failure that ended the watch, if any
     */
    void onEnd(boolean gone, Optional<Throwable> cause);
  }

  private final Bytes key;
  private final long createRevision;
  private final Listener listener;
  private final AtomicBoolean ended = new AtomicBoolean();
  private boolean closed;
  private boolean gone;
  private Watch watch;

  KeyWatch(Bytes key, long createRevision, Listener listener) {
    this.key = key;
    this.createRevision = createRevision;
    this.listener = listener;
  }

  /** Starts watching the key, which existed just before {@code revision}. */
  void start(Connection connection, long revision) {
    Watch opened;
    try {
      opened =
          connection.watch(
              WatchRequest.of(KeyRange.single(key)).fromRevision(revision).ignoringPuts(), this);
    } catch (HoldfastException refused) {
      end(Optional.of(refused));
      return;
    }
    boolean late;
    synchronized (this) {
      watch = opened;
      late = closed;
    }
    if (late) {
      opened.close();
    } else if (opened.isClosed()) {
      // The watch is already closed. If its connection is closing, onClosed may never be called, so
      // report the end here.
      end(Optional.empty());
    }
  }

  @Override
  public void onEvents(WatchBatch batch) {
    deleted();
  }

  @Override
  public void onResync(WatchResync resync) {
    boolean same =
        !resync.storeReplaced()
            && resync.keyValues().stream()
                .anyMatch(found -> found.createRevision() == createRevision);
    if (!same) {
      deleted();
    }
  }

  private void deleted() {
    synchronized (this) {
      gone = true;
    }
    close();
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    end(cause);
  }

  private void end(Optional<Throwable> cause) {
    if (ended.compareAndSet(false, true)) {
      boolean deleted;
      synchronized (this) {
        deleted = gone;
      }
      listener.onEnd(deleted, cause);
    }
  }

  @Override
  public void close() {
    Watch open;
    synchronized (this) {
      closed = true;
      open = watch;
    }
    if (open != null) {
      open.close();
    }
  }
}
