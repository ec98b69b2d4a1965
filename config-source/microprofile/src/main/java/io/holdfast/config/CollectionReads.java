package io.holdfast.config;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.internal.framework.SmallRyeCalls;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Makes a list or map be read from a single snapshot of the store. SmallRye Config reads one in two
 * steps: it lists the property names, and then looks up each name. If the configuration changes
 * between the steps, this class serves the lookups from the snapshot whose names were listed.
 * Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity: a rollout's changes
// give a new snapshot with the same revision.
final class CollectionReads {
  /** Bounds how long an idle thread keeps a replaced snapshot in memory. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The snapshot whose property names one thread has listed last. */
  private static final class Listing {
    volatile ConfigSnapshot snapshot;
    private long nanos;

    synchronized void set(ConfigSnapshot listed) {
      snapshot = listed;
      nanos = System.nanoTime();
    }

    synchronized boolean expire() {
      if (System.nanoTime() - nanos > KEPT_NANOS) {
        snapshot = null;
      }
      return snapshot == null;
    }
  }

  /**
   * Holds the only strong references to the per-thread state, so that the thread-locals of an
   * application server's threads do not retain an undeployed application's classes.
   */
  private final Map<Thread, Listing> listings = Collections.synchronizedMap(new WeakHashMap<>());

  @SuppressWarnings("ThreadLocalUsage") // The thread-local is not static, because each store needs
  // its own state.
  private final ThreadLocal<WeakReference<Listing>> own = new ThreadLocal<>();

  /**
   * Remembers which snapshot this thread has just taken the property names from, so that it can
   * look up the entries of a list or map in the same snapshot.
   */
  void listed(ConfigSnapshot snapshot) {
    Listing listing = ofThread();
    if (listing == null) {
      listing = new Listing();
      listings.put(Thread.currentThread(), listing);
      own.set(new WeakReference<>(listing));
    }
    listing.set(snapshot);
  }

  private Listing ofThread() {
    WeakReference<Listing> reference = own.get();
    return reference == null ? null : reference.get();
  }

  /**
   * Returns the snapshot in which to look up a property. Normally that is {@code current}. While
   * SmallRye Config is reading a list or map on this thread, it is the snapshot from which the
   * thread took the property names, so that the names and the values match.
   */
  ConfigSnapshot snapshotFor(String name, ConfigSnapshot current) {
    Listing listing = ofThread();
    ConfigSnapshot listed = listing == null ? null : listing.snapshot;
    if (listed == null || listed == current || listing.expire()) {
      return current;
    }
    return switch (SmallRyeCalls.current()) {
      case MAP -> listed;
      // Only a list element such as hosts[0] is read from the snapshot whose property names this
      // thread listed last. The plain name "hosts" is not: some SmallRye releases look it up before
      // they list the names, when "listed" is still left over from an earlier read.
      case LIST -> name.endsWith("]") ? listed : current;
      case SINGLE_VALUE -> {
        listing.snapshot = null;
        yield current;
      }
    };
  }

  /** Releases the snapshots that no lookup can still need. */
  void expire() {
    listings.values().forEach(Listing::expire);
  }
}
