package io.holdfast.server.watch;

import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventVisitor;
import java.util.List;
import java.util.Optional;

/**
 * The events of one delivery, shared by all watchers that get exactly the same ones, with room for
 * the encoded form of the whole list.
 *
 * <p>The slots are filled without a lock: two threads may encode the same batch, and either result
 * will do. Single events have a slot of their own, {@link Event#encoded()}, because watchers of
 * different ranges share events but not batches.
 */
public final class WatchBatch implements EventSequence {
  private final List<Event> events;
  private volatile byte[] encoded;
  private volatile byte[] encodedWithPrevious;
  private final int audience;
  private final long sizeBytes;
  private final boolean previousInStore;

  /** Takes the list over; nobody changes it from then on. */
  public WatchBatch(List<Event> events) {
    this(events, 1);
  }

  /** The same, for events that go to so many watchers at once. */
  public WatchBatch(List<Event> events, int audience) {
    this.audience = audience;
    this.events = events;
    long bytes = 0;
    boolean inStore = false;
    for (Event event : events) {
      bytes += event.sizeBytes();
      inStore |= event.isPreviousInStore();
    }
    sizeBytes = bytes;
    previousInStore = inStore;
  }

  /** About how many watchers of this member get these events now. */
  public int audience() {
    return audience;
  }

  /** What the events hold in memory; their encoding takes no more, unless it reads the store. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Whether encoding it reads previous values from the store. */
  public boolean readsStore(boolean withPrevious) {
    return withPrevious && previousInStore;
  }

  @Override
  public void scan(int fromPosition, EventVisitor visitor) {
    int position = fromPosition;
    while (position < events.size() && visitor.visit(position, events.get(position))) {
      position++;
    }
  }

  /** In revision order, whole revisions; at least one; read only. */
  public List<Event> events() {
    return events;
  }

  /** The encoded form that {@link #keepEncoded} left here. */
  public Optional<byte[]> encoded(boolean withPrevious) {
    return Optional.ofNullable(withPrevious ? encodedWithPrevious : encoded);
  }

  /** Keeps the encoded list for the next watcher that gets the same batch. */
  public void keepEncoded(boolean withPrevious, byte[] list) {
    if (withPrevious) {
      encodedWithPrevious = list;

    } else {
      encoded = list;
    }
  }
}
