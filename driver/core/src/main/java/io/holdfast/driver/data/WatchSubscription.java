package io.holdfast.driver.data;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Delivers the notifications of a watch. A watch has no backpressure, so it is closed when the
 * subscriber falls behind, and a new watch resumes at the same revision when there is demand.
 */
final class WatchSubscription extends FlowSubscription<WatchNotice> {
  private final Connection connection;
  private final WatchRequest request;

  /**
   * The listener of the current watch, or null if there is no watch. It is set just before the
   * watch is opened, and stays set until the watch's last callback.
   */
  private volatile Part part;

  private volatile long nextRevision;
  private boolean storeReplaced;
  private boolean connectedTold;

  WatchSubscription(
      Flow.Subscriber<? super WatchNotice> subscriber,
      Connection connection,
      WatchRequest request) {
    super(subscriber);
    this.connection = connection;
    this.request = request;
  }

  @Override
  void fetch() {
    if (part != null) {
      return;
    }
    Part next = new Part();
    part = next;
    if (nextRevision <= Math.max(1, request.fromRevision())) {
      // No watch of this subscription has advanced beyond the revision that the subscriber asked to
      // start from. There is no position to resume at, so send the subscriber's original request.
      next.open(request);
    } else {
      resume(next);
    }
    if (isCancelled()) {
      next.pause();
    }
  }

  /**
   * Opens a new watch where the previous one stopped. It first checks that the store has the last
   * revision received. If not, the store was replaced, and a watch from that future revision would
   * stay silent for a long time, so the watch starts over instead.
   */
  private void resume(Part next) {
    connection
        .async()
        .range(
            RangeRequest.of(request.range())
                .limit(1)
                .keysOnly()
                .atRevision(nextRevision - 1)
                .consistency(Consistency.LINEARIZABLE))
        .whenComplete(
            (answer, failure) -> {
              storeReplaced |=
                  Failures.cause(failure) instanceof HoldfastException known
                      && known.errorState() == ErrorState.FUTURE_REVISION;
              next.open(from(storeReplaced ? 0 : nextRevision));
            });
  }

  private WatchRequest from(long revision) {
    return new WatchRequest(
        request.range(),
        revision,
        revision == 0,
        request.wantPrevious(),
        request.ignorePuts(),
        request.ignoreDeletes());
  }

  @Override
  void stop() {
    pause();
  }

  @Override
  void pause() {
    Part open = part;
    if (open != null) {
      open.pause();
    }
  }

  /** The listener for one of the successive watches of this subscription. */
  private final class Part implements WatchListener {
    private final CompletableFuture<Watch> watch = new CompletableFuture<>();
    private volatile boolean paused;

    void open(WatchRequest from) {
      if (isCancelled()) {
        return;
      }
      try {
        watch.complete(connection.watch(from, this));
      } catch (HoldfastException closed) {
        end(Optional.of(closed));
      }
    }

    /**
     * Closes this listener's watch. If the watch is still being opened, it is closed afterwards.
     */
    void pause() {
      paused = true;
      watch.thenAccept(Watch::close);
    }

    private void give(WatchNotice notice) {
      add(notice);
      tell();
      if (isBehind()) {
        pause();
      }
    }

    @Override
    public void onEvents(WatchBatch batch) {
      give(new WatchNotice.Events(batch));
    }

    @Override
    public void onResync(WatchResync resync) {
      boolean replaced = storeReplaced;
      storeReplaced = false;
      give(
          new WatchNotice.Resync(
              replaced
                  ? new WatchResync(
                      resync.revision(),
                      false,
                      resync.keyValues(),
                      resync.differences(),
                      false,
                      true)
                  : resync));
    }

    @Override
    public void onProgress(long revision) {
      if (isDemanded()) {
        give(new WatchNotice.Progress(revision));
      }
    }

    @Override
    public void onConnected(String endpoint) {
      if (!connectedTold) {
        connectedTold = true;
        give(new WatchNotice.Connected(endpoint));
      }
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      connectedTold = false;
      give(new WatchNotice.Disconnected(cause));
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      if (cause.isPresent() || !paused) {
        end(cause);
        return;
      }
      // The watch was closed because the subscriber fell behind. Remember where the next watch must
      // resume: all earlier events are delivered or buffered.
      long reached = watch.join().nextRevision();
      if (reached > 0) {
        nextRevision = reached;
      }
      part = null;
      tell();
    }
  }
}
