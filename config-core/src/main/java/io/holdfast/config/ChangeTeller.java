package io.holdfast.config;

import io.holdfast.config.internal.keys.ConfigSnapshot;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells the application of changes, on a thread that lives as long as there is something to tell: a
 * slow observer holds up no values. What comes before there is an observer is told then.
 * Thread-safe.
 */
final class ChangeTeller {
  private static final System.Logger LOG = System.getLogger(ChangeTeller.class.getName());

  /**
   * A change on its way.
   *
   * @param snapshots what it has led to, in each store that took part
   * @param changesNames whether a property has come or gone, and not only values changed
   * @param arrivedNanos when its first part came
   */
  record Change(
      ConfigChanged event,
      Map<LiveStore, ConfigSnapshot> snapshots,
      boolean changesNames,
      long arrivedNanos) {
    /** A change of no property, which only wakes the thread. */
    static Change none(long revision) {
      return new Change(new ConfigChanged(revision, Map.of()), Map.of(), false, System.nanoTime());
    }

    /** The change between two snapshots of a store, which differ in the given names. */
    static Change between(
        LiveStore store,
        ConfigSnapshot former,
        ConfigSnapshot next,
        Collection<String> names,
        long arrivedNanos) {
      Map<String, PropertyChange> changes = new HashMap<>();
      boolean changesNames = false;
      for (String name : names) {
        changes.put(name, PropertyChange.of(name, former.property(name), next.property(name)));
        changesNames |= former.isListed(name) != next.isListed(name);
      }
      return new Change(
          new ConfigChanged(next.revision(), changes),
          Map.of(store, next),
          changesNames,
          arrivedNanos);
    }

    Change and(Change later) {
      Map<LiveStore, ConfigSnapshot> all = new HashMap<>(snapshots);
      all.putAll(later.snapshots);
      return new Change(
          event.and(later.event), all, changesNames || later.changesNames, arrivedNanos);
    }
  }

  private final String threadName;
  private Optional<Consumer<Change>> application = Optional.empty();

  /** Runtimes find an application's Config by it. */
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private Optional<Change> untold = Optional.empty();
  private Optional<Change> beingTold = Optional.empty();
  private boolean telling;

  ChangeTeller(String threadName) {
    this.threadName = threadName;
  }

  /** Has the application told, also of what has come so far. */
  synchronized void begin(Consumer<Change> observer) {
    application = Optional.of(observer);
    tellIfThereIsSomething();
  }

  /** Has a change told as soon as the one before has been. */
  synchronized void accept(Change changed) {
    untold = Optional.of(untold.map(earlier -> earlier.and(changed)).orElse(changed));
    tellIfThereIsSomething();
  }

  /** Whether there is nothing to tell at present, or nobody to tell it to. */
  synchronized boolean isQuiet() {
    return !telling;
  }

  /** Whether every change has been processed. */
  synchronized boolean isIdle() {
    return !telling && untold.isEmpty();
  }

  /** For how long the oldest change has waited that is not told to its end. */
  synchronized Duration lag() {
    return beingTold
        .or(() -> untold)
        .map(oldest -> Duration.ofNanos(System.nanoTime() - oldest.arrivedNanos()))
        .orElse(Duration.ZERO);
  }

  private void tellIfThereIsSomething() {
    if (!telling && application.isPresent() && untold.isPresent()) {
      telling = true;
      Consumer<Change> observer = application.get();
      Thread thread = new Thread(() -> tell(observer), threadName);
      thread.setDaemon(true);
      thread.setContextClassLoader(loader);
      thread.start();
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
