package io.holdfast.driver.data;

import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A subscription that delivers the items of a source serially, and never beyond the demand.
 *
 * <p>Any thread may report an event: an item, demand, a cancellation or the end. Each event
 * increments the counter {@link #news}. The thread that increments it from zero delivers signals
 * until no events are left; other threads return at once. Signals therefore never overlap, and a
 * subscriber that requests more during a signal causes no recursion.
 */
abstract class FlowSubscription<T> implements Flow.Subscription {
  private static final System.Logger LOG = System.getLogger(FlowSubscription.class.getName());

  private final Queue<T> items = new ConcurrentLinkedQueue<>();
  private final AtomicLong demand = new AtomicLong();
  // The number of events that the delivery loop has yet to handle. It starts at 1, as if a thread
  // were already delivering, so that no signal is delivered before onSubscribe returns.
  private final AtomicInteger news = new AtomicInteger(1);
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean ended;
  private volatile boolean misused;
  private volatile boolean cancelled;
  // Accessed only by the delivering thread. Set to null when the subscription ends, so that the
  // subscriber can be garbage collected.
  private Flow.Subscriber<? super T> subscriber;

  FlowSubscription(Flow.Subscriber<? super T> subscriber) {
    this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
  }

  /** Starts fetching more items. Called when the buffer is empty and there is demand. */
  abstract void fetch();

  /** Stops the source of items. May be called more than once. */
  abstract void stop();

  /** Called whenever the delivery loop finds buffered items but no demand. */
  void pause() {}

  void begin() {
    signal(() -> subscriber.onSubscribe(this));
    giveUntilNoNews();
  }

  @Override
  public void request(long count) {
    if (count <= 0) {
      misused = true;
    } else {
      demand.accumulateAndGet(count, (now, more) -> now + more < 0 ? Long.MAX_VALUE : now + more);
    }
    tell();
  }

  @Override
  public void cancel() {
    cancelled = true;
    stop();
    tell();
  }

  boolean isCancelled() {
    return cancelled;
  }

  boolean isDemanded() {
    return demand.get() > 0;
  }

  /** Returns whether the subscriber has fallen behind, with more than one item buffered. */
  boolean isBehind() {
    return items.size() > 1;
  }

  /** Buffers an item without delivering it. */
  void add(T item) {
    items.add(item);
  }

  /** Ends the stream after the buffered items, with a failure if {@code cause} is present. */
  void end(Optional<Throwable> cause) {
    failure = cause;
    ended = true;
    tell();
  }

  /** Runs the delivery loop, or makes the thread that is running it iterate again. */
  void tell() {
    if (news.getAndIncrement() == 0) {
      giveUntilNoNews();
    }
  }

  private void giveUntilNoNews() {
    int seen = news.get();
    while (seen != 0) {
      give();
      seen = news.addAndGet(-seen);
    }
  }

  private void give() {
    while (subscriber != null) {
      boolean last = ended;
      if (cancelled) {
        subscriber = null;
        items.clear();
      } else if (misused) {
        stop();
        finish(
            Optional.of(
                new IllegalArgumentException(
                    "a subscriber has to request at least 1 item (rule 3.9 of Reactive Streams)")));
      } else if (items.isEmpty()) {
        if (last) {
          finish(failure);
        } else if (isDemanded()) {
          fetch();
        }
        return;
      } else if (isDemanded()) {
        demand.updateAndGet(now -> now == Long.MAX_VALUE ? now : now - 1);
        T item = items.remove();
        signal(() -> subscriber.onNext(item));
      } else {
        pause();
        return;
      }
    }
  }

  private void finish(Optional<Throwable> cause) {
    signal(() -> cause.ifPresentOrElse(subscriber::onError, subscriber::onComplete));
    subscriber = null;
    items.clear();
  }

  private void signal(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException | Error forbidden) {
      LOG.log(
          System.Logger.Level.ERROR,
          "a subscriber threw an exception; its subscription is cancelled",
          forbidden);
      cancelled = true;
      stop();
    }
  }
}
