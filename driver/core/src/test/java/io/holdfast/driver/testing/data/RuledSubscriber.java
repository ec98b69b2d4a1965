package io.holdfast.driver.testing.data;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Keeps what it is given, and every rule of Reactive Streams that the publisher breaks. */
public final class RuledSubscriber<T> implements Flow.Subscriber<T> {
  /** Why it ended; empty if it was complete. */
  public final CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();

  /** What came. */
  public final ConcurrentLinkedQueue<T> items = new ConcurrentLinkedQueue<>();

  /** The rules that were broken. */
  public final List<String> broken = new CopyOnWriteArrayList<>();

  private final AtomicBoolean signalled = new AtomicBoolean();
  private final AtomicLong asked = new AtomicLong();
  private final AtomicLong given = new AtomicLong();
  private final Consumer<Flow.Subscription> atFirst;
  private final Consumer<Flow.Subscription> atEach;

  /** What it was given to ask by. */
  public volatile Flow.Subscription subscription;

  /**
   * A subscriber that does this in its signals.
   *
   * @param atFirst in onSubscribe
   * @param atEach in each onNext
   */
  public RuledSubscriber(Consumer<Flow.Subscription> atFirst, Consumer<Flow.Subscription> atEach) {
    this.atFirst = atFirst;
    this.atEach = atEach;
  }

  /** One that asks for this much at first and for no more by itself. */
  public static <T> RuledSubscriber<T> asking(long count) {
    return new RuledSubscriber<>(
        subscription -> {
          if (count > 0) {
            subscription.request(count);
          }
        },
        subscription -> {});
  }

  @Override
  public void onSubscribe(Flow.Subscription real) {
    signal(
        () -> {
          check(subscription == null, "onSubscribe came twice");
          Flow.Subscription counted =
              new Flow.Subscription() {
                @Override
                public void request(long count) {
                  asked.accumulateAndGet(count, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
                  real.request(count);
                }

                @Override
                public void cancel() {
                  real.cancel();
                }
              };
          subscription = counted;
          atFirst.accept(counted);
        });
  }

  @Override
  public void onNext(T item) {
    signal(
        () -> {
          check(subscription != null, "an item came before onSubscribe");
          check(given.incrementAndGet() <= asked.get(), "more came than was asked for");
          items.add(item);
          atEach.accept(subscription);
        });
  }

  @Override
  public void onError(Throwable cause) {
    signal(() -> check(end.complete(Optional.of(cause)), "a second end"));
  }

  @Override
  public void onComplete() {
    signal(() -> check(end.complete(Optional.empty()), "a second end"));
  }

  private void signal(Runnable work) {
    check(signalled.compareAndSet(false, true), "two signals at once, or one inside another");
    check(!end.isDone(), "a signal after the end");
    work.run();
    signalled.set(false);
  }

  private void check(boolean kept, String breach) {
    if (!kept) {
      broken.add(breach);
    }
  }
}
