package io.holdfast.config.core;

import io.holdfast.config.core.log.Loggers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells the application of changes, on a thread that ends shortly after the last of them: a slow
 * observer holds up no values. What comes before there is an observer is told then. Thread-safe.
 */
public final class ChangeTeller {
  private static final System.Logger LOG = Loggers.named("ChangeTeller");

  /** Changes often come in bursts, and starting a thread takes about as long as applying one. */
  private static final long IDLE_MILLIS = 100;

  private static final class Teller extends Thread {
    Teller(Runnable work, String name) {
      super(work, name);
    }
  }

  private final Executor thread;
  private Optional<Consumer<Change>> application = Optional.empty();

  /** Runtimes find an application's Config by it. */
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private Optional<Change> untold = Optional.empty();
  private Optional<Change> beingTold = Optional.empty();
  private boolean telling;

  public ChangeTeller(String threadName) {
    thread =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_MILLIS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            work -> {
              Thread created = new Teller(work, threadName);
              created.setDaemon(true);
              created.setContextClassLoader(loader);
              return created;
            });
  }

  /** Returns whether the current thread applies changes or notifies observers of them. */
  public static boolean isTelling() {
    return Thread.currentThread() instanceof Teller;
  }

  /** Has the application told, also of what has come so far. */
  public synchronized void begin(Consumer<Change> observer) {
    application = Optional.of(observer);
    tellIfThereIsSomething();
  }

  /** Has a change told as soon as the one before has been. */
  public synchronized void accept(Change changed) {
    untold = Optional.of(untold.map(earlier -> earlier.and(changed)).orElse(changed));
    tellIfThereIsSomething();
  }

  /** Whether there is nothing to tell at present, or nobody to tell it to. */
  public synchronized boolean isQuiet() {
    return !telling;
  }

  /** Whether every change has been processed. */
  synchronized boolean isIdle() {
    return !telling && untold.isEmpty();
  }

  /** For how long the oldest change has waited that is not told to its end. */
  public synchronized Duration lag() {
    return beingTold
        .or(() -> untold)
        .map(oldest -> Duration.ofNanos(System.nanoTime() - oldest.arrivedNanos()))
        .orElse(Duration.ZERO);
  }

  private void tellIfThereIsSomething() {
    if (!telling && application.isPresent() && untold.isPresent()) {
      telling = true;
      Consumer<Change> observer = application.get();
      thread.execute(() -> tell(observer));
    }
  }

  private void tell(Consumer<Change> observer) {
    for (Optional<Change> next = next(); next.isPresent(); next = next()) {
      try {
        observer.accept(next.get());
      } catch (RuntimeException | Error ofAnObserver) {
        LOG.log(
            System.Logger.Level.WARNING,
            "an observer of ConfigChanged threw an exception; the change was applied",
            ofAnObserver);
      }
    }
  }

  private synchronized Optional<Change> next() {
    beingTold = untold;
    untold = Optional.empty();
    telling = beingTold.isPresent();
    return beingTold;
  }
}
