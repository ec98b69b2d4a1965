package io.holdfast.config;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.internal.framework.SmallRyeCalls;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * SmallRye Config reads a list or map in two steps: it lists the names, and looks up each. If a
 * change is published in between, this class gives the lookups the snapshot of the listing.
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

  /** Notes that this thread lists the names of a snapshot. */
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
   * Returns the snapshot for a lookup. While this thread reads a list or map, that is the one whose
   * names it has just listed; otherwise it is {@code current}.
   */
  ConfigSnapshot snapshotFor(String name, ConfigSnapshot current) {
    Listing listing = ofThread();
    ConfigSnapshot listed = listing == null ? null : listing.snapshot;
    if (listed == null || listed == current || listing.expire()) {
      return current;
    }
    return switch (SmallRyeCalls.current()) {
      case MAP -> listed;
      // Use the snapshot from the listing of names only for list elements such as hosts[0]. Some
      // SmallRye releases look up the plain name "hosts" before they list the names. At that point,
      // the remembered snapshot is still that of an earlier read.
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
