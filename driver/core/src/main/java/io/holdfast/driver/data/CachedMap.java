package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * An in-memory copy of a {@link StoreMap}, kept current by one watch. Thread-safe.
 *
 * <p>Reads never block or contact the store, so they also work on callback threads. While the store
 * is unreachable, they return the last known entries, and {@link #lag()} reports for how long. The
 * map reconnects until it is closed, and catches up on missed changes. Entries are updated
 * individually, so a reader may see only part of a transaction.
 *
 * <p>Entries that cannot be decoded are omitted; see {@link #unusable()}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class CachedMap<K, V> implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(CachedMap.class.getName());

  private final Connection connection;
  private final KeySpace<K, V> space;
  private final Map<Bytes, StoreEntry<K, V>> entries = new ConcurrentSkipListMap<>();
  private final Map<Bytes, HoldfastException> unusable = new ConcurrentSkipListMap<>();
  private final List<CachedMapListener<K, V>> listeners = new CopyOnWriteArrayList<>();
  private final Freshness freshness;
  private final Watch watch;

  private CachedMap(Connection connection, KeySpace<K, V> space) {
    this.connection = connection;
    this.space = space;
    this.freshness = new Freshness("the cached map of " + space.prefix());
    this.watch =
        RetryingWatch.open(
            connection, WatchRequest.of(space.range()).listingFirst(), new Follower());
  }

  static <K, V> CachedMap<K, V> open(Connection connection, KeySpace<K, V> space) {
    Threads.checkMayBlock(connection);
    CachedMap<K, V> map = new CachedMap<>(connection, space);
    try {
      map.freshness.awaitFirst();
      return map;
    } catch (RuntimeException | Error unreadable) {
      map.close();
      throw unreadable;
    }
  }

  /** Returns the entry for {@code key}, if it exists and can be decoded. */
  public Optional<StoreEntry<K, V>> get(K key) {
    return Optional.ofNullable(entries.get(space.keyOf(key)));
  }

  /** Returns all entries in stored key order. Concurrent changes may or may not be visible. */
  public Stream<StoreEntry<K, V>> entries() {
    return entries.values().stream();
  }

  /** Returns one exception for each omitted entry. It names the key, but not the content. */
  public List<HoldfastException> unusable() {
    return List.copyOf(unusable.values());
  }

  /** Returns the revision up to which, inclusively, the cache has every change. */
  public long revision() {
    return freshness.revision();
  }

  /**
   * Returns how long the store has been unreachable; zero while connected. A silent connection loss
   * is detected only when the driver's probes get no response.
   */
  public Duration lag() {
    return freshness.lag();
  }

  /**
   * Waits until the cache contains the write with this revision, whichever client made it.
   *
   * <p>Intended for writes under this map's prefix. Other revisions are reached only with the next
   * change or progress notification, which may take minutes.
   *
   * @return false if the timeout elapsed first
   * @throws HoldfastException if this map no longer watches the store
   * @throws InterruptedException if the thread is interrupted
   */
  public boolean awaitRevision(long revision, Duration timeout) throws InterruptedException {
    if (revision() >= revision) {
      return true;
    }
    Threads.checkMayBlock(connection);
    return freshness.awaitRevision(revision, timeout);
  }

  /** Registers a listener for all later changes. To miss none, register it before reading. */
  public void addListener(CachedMapListener<K, V> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Unregisters a listener. */
  public void removeListener(CachedMapListener<K, V> listener) {
    listeners.remove(listener);
  }

  /** Stops watching the store. The cached entries remain readable. */
  @Override
  public void close() {
    watch.close();
  }

  /** Applies the watch's notifications to the map. Calls never overlap. */
  private final class Follower implements WatchListener {
    private final List<EntryChange<K, V>> changes = new ArrayList<>();
    private final List<HoldfastException> refused = new ArrayList<>();

    @Override
    public void onEvents(WatchBatch batch) {
      for (WatchEvent event : batch.events()) {
        if (event.type() == WatchEvent.Type.DELETE) {
          removed(event.keyValue().key());
        } else {
          written(event.keyValue());
        }
      }
      freshness.reached(batch.revision());
      tell();
    }

    @Override
    public void onResync(WatchResync resync) {
      Set<Bytes> listed = new HashSet<>();
      for (KeyValue stored : resync.keyValues()) {
        listed.add(stored.key());
        if (resync.storeReplaced() || !isKnown(stored)) {
          written(stored);
        }
      }
      List<Bytes> gone = new ArrayList<>(entries.keySet());
      gone.addAll(unusable.keySet());
      gone.removeIf(listed::contains);
      gone.forEach(this::removed);
      if (freshness.revision() == 0) {
        // This is the map's initial load, so no listener is registered yet. Discard the pending
        // notifications about entries that could not be decoded. Their exceptions remain available
        // through unusable().
        refused.clear();
      }
      freshness.restarted(resync.revision());
      tell();
    }

    private boolean isKnown(KeyValue stored) {
      StoreEntry<K, V> entry = entries.get(stored.key());
      HoldfastException failure = unusable.get(stored.key());
      return entry != null && entry.revision() == stored.modRevision()
          || failure != null && failure.revision().orElse(0) == stored.modRevision();
    }

    private void written(KeyValue stored) {
      try {
        StoreEntry<K, V> entry = space.entry(stored);
        unusable.remove(stored.key());
        changed(entries.put(stored.key(), entry), entry);
      } catch (HoldfastException unreadable) {
        unusable.put(stored.key(), unreadable);
        refused.add(unreadable);
        changed(entries.remove(stored.key()), null);
      }
    }

    private void removed(Bytes key) {
      unusable.remove(key);
      changed(entries.remove(key), null);
    }

    private void changed(StoreEntry<K, V> before, StoreEntry<K, V> after) {
      if ((before != null || after != null) && !listeners.isEmpty()) {
        changes.add(new EntryChange<>(Optional.ofNullable(before), Optional.ofNullable(after)));
      }
    }

    private void tell() {
      List<EntryChange<K, V>> news = List.copyOf(changes);
      List<HoldfastException> failures = List.copyOf(refused);
      changes.clear();
      refused.clear();
      for (CachedMapListener<K, V> listener : listeners) {
        if (!news.isEmpty()) {
          tell(() -> listener.onChanges(news));
        }
        failures.forEach(failure -> tell(() -> listener.onUnusable(failure)));
      }
    }

    /**
     * Calls a listener and logs its exception, so that the map and other listeners are unaffected.
     */
    private void tell(Runnable call) {
      try {
        call.run();
      } catch (RuntimeException mistake) {
        LOG.log(
            System.Logger.Level.ERROR,
            "a listener of the cached map of "
                + space.prefix()
                + " threw an exception; the map is still updated",
            mistake);
      }
    }

    @Override
    public void onProgress(long revision) {
      freshness.reached(revision);
    }

    @Override
    public void onConnected(String endpoint) {
      freshness.connected();
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      freshness.lost(cause);
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      freshness.ended(cause);
    }
  }
}
