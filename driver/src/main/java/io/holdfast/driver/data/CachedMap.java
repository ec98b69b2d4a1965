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
 * All entries of a {@link StoreMap} in memory, kept fresh by one watch. Thread-safe.
 *
 * <p>Reads never wait and never ask the store; they work on callback threads too. Without contact
 * to the store they answer what was known last, and {@link #lag()} says for how long that has been
 * so; contact is sought until the map is closed, and everything missed is made up for. Each entry
 * is replaced by itself: a reader may see one of two that were written in one transaction before it
 * sees the other.
 *
 * <p>Entries that cannot be read are left out, see {@link #unusable()}.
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
    this.watch = connection.watch(WatchRequest.of(space.range()).listingFirst(), new Follower());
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

  /** The entry of {@code key}, if there is one that can be read. */
  public Optional<StoreEntry<K, V>> get(K key) {
    return Optional.ofNullable(entries.get(space.keyOf(key)));
  }

  /** Every entry in the order of the stored keys; changes may or may not show up meanwhile. */
  public Stream<StoreEntry<K, V>> entries() {
    return entries.values().stream();
  }

  /** Why entries are left out: one failure for each, which names the key and not the content. */
  public List<HoldfastException> unusable() {
    return List.copyOf(unusable.values());
  }

  /** Every change up to and including this revision is here. */
  public long revision() {
    return freshness.revision();
  }

  /**
   * How long there has been no contact to the store; zero while there is. The loss of a connection
   * that breaks in silence is noticed only when the driver's own probes go unanswered.
   */
  public Duration lag() {
    return freshness.lag();
  }

  /**
   * Waits until a write is here: one of this map's own, or of anybody who passed its revision on.
   *
   * <p>Meant for revisions of writes behind this map's prefix. Others are reached with the next
   * change or progress report, which may take minutes.
   *
   * @return whether it is here; false if {@code patience} ran out before
   * @throws HoldfastException if this map does not follow the store any more
   * @throws InterruptedException if the thread is interrupted
   */
  public boolean awaitRevision(long revision, Duration patience) throws InterruptedException {
    if (revision() >= revision) {
      return true;
    }
    Threads.checkMayBlock(connection);
    return freshness.awaitRevision(revision, patience);
  }

  /**
   * Tells {@code listener} of every change from now on. To miss nothing, add it first and read
   * then.
   */
  public void addListener(CachedMapListener<K, V> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Tells {@code listener} nothing more. */
  public void removeListener(CachedMapListener<K, V> listener) {
    listeners.remove(listener);
  }

  /** Stops following the store; what is in memory can still be read. */
  @Override
  public void close() {
    watch.close();
  }

  /** Applies what the watch tells, one call after the other. */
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
      if (resync.initial()) {
        // Nobody has this map yet who could be told; unusable() has them.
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

    /** A listener's mistake must not stop the map, nor keep other listeners from being told. */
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
