package io.holdfast.server.cli.mirror;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Hands changes from the watch to whoever writes them; a full queue holds the watch up. */
final class ChangeQueue implements WatchListener {
  private static final int BATCHES_MAX = 16;

  private static final Batch NONE = new Batch(List.of(), false);

  /**
   * The events of whole revisions.
   *
   * @param listing whether they are instead the differences from the source's current state
   */
  record Batch(List<WatchEvent> events, boolean listing) {}

  private final BlockingQueue<Batch> batches = new ArrayBlockingQueue<>(BATCHES_MAX);
  private final Consumer<String> notes;
  private volatile RuntimeException end;

  ChangeQueue(Consumer<String> notes) {
    this.notes = notes;
  }

  /**
   * The changes that come next; none if there are none for so long.
   *
   * @throws HoldfastException when there will be no more
   */
  Batch next(Duration patience) {
    // The watch adds nothing after its end, except a batch without events that ends the wait.
    if (end != null && batches.isEmpty()) {
      throw end;
    }
    try {
      return Objects.requireNonNullElse(
          batches.poll(patience.toMillis(), TimeUnit.MILLISECONDS), NONE);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return NONE;
    }
  }

  @Override
  public void onEvents(WatchBatch batch) {
    put(new Batch(batch.events(), false));
  }

  /** What happened in between is compacted away: what differs now is all that matters here. */
  @Override
  public void onResync(WatchResync resync) {
    if (resync.storeReplaced()) {
      notes.accept("the source cluster was replaced; copying all keys again");
    }
    if (!resync.complete()) {
      notes.accept("some deletions may have been missed; run without --rev to avoid this");
    }
    put(new Batch(resync.differences(), true));
  }

  private void put(Batch batch) {
    try {
      batches.put(batch);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void onDisconnected(HoldfastException cause) {
    notes.accept("source unreachable, reconnecting: " + cause.getMessage());
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    cause.ifPresent(
        why ->
            end =
                why instanceof HoldfastException known
                    ? known
                    : new HoldfastException(ErrorState.CONNECTION_LOST, String.valueOf(why)));
    batches.offer(NONE);
  }
}
