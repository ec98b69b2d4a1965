package io.holdfast.config;

import java.lang.ref.Cleaner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Answers from the present snapshot: from memory, without a lock, null for what is not there. Never
 * asks Config, never waits for the network. Thread-safe.
 *
 * <p>Runtimes do not tell a source when they are done with it, so the connection is given back once
 * nothing refers to the source any more, or when it is closed.
 */
class HoldfastConfigSource implements ConfigSource, AutoCloseable {
  /** Asked of sources by Payara, which otherwise keeps values for a minute. 0: not at all. */
  private static final String CACHE_DURATION = "mp.config.cache.duration";

  private static final Cleaner CLEANER = Cleaner.create();

  private final LiveStore store;
  private final String name;
  private final int ordinal;
  private final Cleaner.Cleanable release;
  private final List<ConfigWatch> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean changedNames;

  HoldfastConfigSource(LiveStore store, int ordinal) {
    this.store = store;
    this.name = "holdfast[" + store.endpoints() + "]";
    this.ordinal = ordinal;
    this.release = CLEANER.register(this, () -> LiveStores.release(store));
    store.addReader(this);
  }

  /** What the present thread is to see. */
  ConfigSnapshot snapshot() {
    return ConfigPin.snapshotOf(store);
  }

  LiveStore store() {
    return store;
  }

  ConfigStatus status() {
    return store.status();
  }

  /** Has somebody told of changes from now on, on the watch's thread. */
  void addListener(ConfigWatch listener) {
    listeners.add(listener);
  }

  void removeListener(ConfigWatch listener) {
    listeners.remove(listener);
  }

  /** Called on the watch's thread. */
  void changed(ChangeTeller.Change change) {
    if (change.changesNames()) {
      changedNames = true;
    }
    listeners.forEach(listener -> listener.changed(change));
  }

  /** Whether a property has come or gone since this source was made. */
  boolean hasChangedNames() {
    return changedNames;
  }

  boolean isQuiet() {
    return store.hasTold() && listeners.stream().allMatch(ConfigWatch::hasTold);
  }

  /** The sources of this kind that a Config has. */
  static List<HoldfastConfigSource> among(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(HoldfastConfigSource.class::isInstance)
        .map(HoldfastConfigSource.class::cast)
        .toList();
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public int getOrdinal() {
    return ordinal;
  }

  /** The property, or null. */
  final ConfigSnapshot.Property property(String propertyName) {
    PropertyLookups.note(propertyName);
    return snapshot().properties().get(propertyName);
  }

  @Override
  public String getValue(String propertyName) {
    ConfigSnapshot.Property property = property(propertyName);
    if (property != null) {
      return property.value();
    }
    return CACHE_DURATION.equals(propertyName) ? "0" : null;
  }

  @Override
  public Set<String> getPropertyNames() {
    return snapshot().properties().keySet();
  }

  @Override
  public Map<String, String> getProperties() {
    Map<String, String> values = new HashMap<>();
    snapshot().properties().forEach((name, property) -> values.put(name, property.value()));
    return values;
  }

  @Override
  public void close() {
    listeners.clear();
    release.clean();
  }
}
