package io.holdfast.config.core.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchResync;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps an application's last known keys in effect if the store loses them, for example when it is
 * replaced by an empty store. If a layer's keys are gone and nothing shows that they were deleted
 * on purpose, they are <em>retained</em>. They stay until new keys replace them (see {@link
 * Refill}), or a deletion empties the layer. Not thread-safe.
 *
 * <p>A deletion is proven by its watch event, or by finding the layer's keys in the store's
 * history. If that history is compacted, it is enough that another key of the application still
 * exists. The cluster ID and the revision prove nothing: a new store that bootstraps with the same
 * flags has the same ID, and soon as many revisions.
 */
public final class Retention {
  /**
   * The result of searching the store's history for the keys of a layer, after all keys that the
   * application knew in it have disappeared. If the history has keys, they were deleted on purpose,
   * and not lost in a restore. The history is read at the last seen {@link #revision}, and also at
   * earlier ones if the layer is now empty.
   */
  public enum Past {
    HAD_KEYS,
    /**
     * The history shows no keys: the layer was empty at the revision that was read, or the store
     * has not reached that revision.
     */
    HAD_NONE,
    COMPACTED
  }

  /**
   * An event that may change many values at once: the store was replaced or restored, a lost layer
   * was written again, or a whole layer or most keys were deleted.
   */
  public enum Accident {
    REPLACED,
    REFILLED,
    DELETED
  }

  /**
   * The keys or events to apply: those that the store has sent, adjusted for the lost keys that are
   * retained. Includes the {@link Accident} that they reveal, if any.
   */
  public record Step<T>(List<T> items, Optional<Accident> accident) {}

  private Layers layers;
  private List<String> prefixes;

  /** The layers that were added since the last listing, and whose keys are not known yet. */
  private final Set<String> unlisted = new HashSet<>();

  private final Bytes nameKey;
  private final boolean retains;
  private SourceKeys known;
  private long revision;

  /** The number of configuration keys in each non-empty layer, for detecting mass deletions. */
  private Map<String, Integer> sizes;

  /**
   * Starts with the keys of a snapshot.
   *
   * @param retains whether to retain lost keys; if false, an empty store empties the configuration
   */
  public Retention(Layers layers, boolean retains, ConfigSnapshot start) {
    this.layers = layers;
    this.prefixes = layers.prefixes().stream().map(Bytes::asUtf8).toList();
    this.nameKey = layers.storeNameKey();
    this.retains = retains;
    this.known = start.source();
    this.revision = start.revision();
    this.sizes = count(known.keys().values());
  }

  /** Continues with other layers. A layer that is left out is neither lost nor deleted. */
  public void use(Layers next) {
    if (next.equals(layers)) {
      return;
    }
    List<String> former = prefixes;
    layers = next;
    prefixes = next.prefixes().stream().map(Bytes::asUtf8).toList();
    prefixes.stream().filter(layer -> !former.contains(layer)).forEach(unlisted::add);
    Set<String> retained = new HashSet<>(known.retained());
    retained.removeIf(entry -> prefixes.stream().noneMatch(entry::startsWith));
    known = new SourceKeys(known.keys(), known.clusterId(), retained, known.accidents());
    sizes = count(known.keys().values());
  }

  public SourceKeys known() {
    return known;
  }

  /** The revision at which the store was last seen. */
  public long revision() {
    return revision;
  }

  /**
   * Returns the layers that had keys, none of which survives in a new listing. A key that was
   * deleted and created again does not count as surviving.
   */
  public Set<String> vanishedIn(List<KeyValue> listing) {
    Set<String> vanished = new HashSet<>(sizes.keySet());
    listing.stream()
        .filter(this::isOfKnownHistory)
        .forEach(key -> layerOf(key).ifPresent(vanished::remove));
    return vanished;
  }

  /**
   * Returns whether a listing has no key of a layer, apart from those that {@link #isContent}
   * excludes.
   */
  public boolean isEmptyIn(List<KeyValue> listing, String layer) {
    return !count(listing).containsKey(layer);
  }

  /** Returns the revision that created the oldest known key of a layer; 0 if that is unknown. */
  public long firstCreationIn(String layer) {
    return keysIn(layer, known.keys().values()).stream()
        .filter(this::isContent)
        .mapToLong(KeyValue::createRevision)
        .min()
        .orElse(0);
  }

  /**
   * Returns whether a key from the store is a version of a key that the application already knew,
   * judging by its creation and modification revisions. That is true after a restore from a backup,
   * but not if the key was created again.
   */
  private boolean isOfKnownHistory(KeyValue key) {
    return SourceKeys.name(key)
        .filter(name -> !known.retained().contains(name))
        .map(known.keys()::get)
        .filter(former -> former.createRevision() == key.createRevision())
        .filter(former -> former.modRevision() != key.modRevision() || known.holds(key))
        .isPresent();
  }

  /**
   * Processes a full listing from the store, and returns its keys together with the lost keys that
   * are retained.
   *
   * @param pasts what the store's history says about each layer that {@link #vanishedIn} returns
   */
  public Step<KeyValue> listed(WatchResync listing, long clusterId, Map<String, Past> pasts) {
    boolean contradicted =
        listing.storeReplaced()
            || listing.revision() < revision
            || (known.clusterId() != 0 && clusterId != known.clusterId())
            || listing.keyValues().stream().anyMatch(this::contradicts);
    boolean continuous = !contradicted && listing.keyValues().stream().anyMatch(this::hasSurvived);
    Set<String> filled = count(listing.keyValues()).keySet();
    Set<String> lost = new HashSet<>();
    pasts.forEach(
        (layer, past) -> {
          boolean wasLost = known.retained().contains(layer);
          boolean deleted =
              filled.contains(layer)
                  ? !wasLost && !contradicted && past != Past.HAD_NONE
                  : past == Past.HAD_KEYS || (past == Past.COMPACTED && continuous && !wasLost);
          if (!deleted) {
            lost.add(layer);
          }
        });
    Set<String> retained = new HashSet<>();
    Map<Bytes, KeyValue> merged = new LinkedHashMap<>();
    listing.keyValues().forEach(key -> merged.put(key.key(), key));
    for (String layer : retains ? lost : Set.<String>of()) {
      // Choose which missing keys the application may keep using. Normally all known keys of the
      // layer qualify. But if this same store had lost the layer before, only the keys kept from
      // that loss qualify. A key that was written after that loss and is missing now was deleted on
      // purpose.
      boolean sameStore =
          (continuous || (!contradicted && pasts.get(layer) == Past.HAD_KEYS))
              && known.retained().contains(layer);
      retain(
              layer,
              sameStore ? retainedIn(layer) : keysIn(layer, known.keys().values()),
              keysIn(layer, listing.keyValues()),
              retained)
          .forEach(key -> merged.put(key.key(), key));
    }
    List<KeyValue> all = List.copyOf(merged.values());
    Map<String, Integer> nextSizes = count(all);
    Optional<Accident> accident =
        contradicted || !known.retained().containsAll(lost)
            ? Optional.of(Accident.REPLACED)
            : accident(retained, nextSizes);
    advance(SourceKeys.byName(all), clusterId, retained, accident);
    sizes = nextSizes;
    revision = listing.revision();
    unlisted.clear();
    return new Step<>(all, accident);
  }

  /**
   * Returns the keys in {@code lost} that the application keeps using, because no key in {@code
   * stored} replaces them. If there are any, also adds the layer's prefix and the names of the
   * stored keys to {@code entries}, from which the caller builds {@link SourceKeys#retained}.
   */
  private List<KeyValue> retain(
      String layer, List<KeyValue> lost, List<KeyValue> stored, Set<String> entries) {
    List<KeyValue> remaining = new Refill(layers, lost, stored).remaining();
    if (!remaining.isEmpty()) {
      entries.add(layer);
      stored.stream().filter(this::isContent).forEach(key -> entries.add(key.key().asUtf8()));
    }
    return remaining;
  }

  /**
   * Returns a delete event for each lost key of a layer that is no longer retained, because a batch
   * of events has replaced it.
   */
  private List<WatchEvent> replaced(String layer, WatchBatch batch, Set<String> entries) {
    List<KeyValue> lost = retainedIn(layer);
    Map<Bytes, KeyValue> stored = new HashMap<>();
    keysIn(layer, known.keys().values()).forEach(key -> stored.put(key.key(), key));
    lost.forEach(key -> stored.remove(key.key()));
    Set<Bytes> deleted = new HashSet<>();
    for (WatchEvent event : batch.events()) {
      KeyValue key = event.keyValue();
      stored.compute(key.key(), (name, former) -> event.type() == WatchEvent.Type.PUT ? key : null);
      if (event.type() != WatchEvent.Type.PUT) {
        deleted.add(key.key());
      }
    }
    List<KeyValue> present = keysIn(layer, stored.values());
    entries.removeIf(entry -> entry.startsWith(layer));
    Set<KeyValue> remaining =
        present.stream().noneMatch(this::isContent)
            ? Set.of()
            : Set.copyOf(
                retain(
                    layer,
                    lost.stream().filter(key -> !deleted.contains(key.key())).toList(),
                    present,
                    entries));
    return lost.stream()
        .filter(key -> !remaining.contains(key))
        .map(key -> new KeyValue(key.key(), Bytes.EMPTY, 0, batch.revision(), 0, 0))
        .map(gone -> new WatchEvent(WatchEvent.Type.DELETE, gone, Optional.empty()))
        .toList();
  }

  /**
   * Processes a batch of watch events, and returns the events to apply. The application may still
   * be using keys that the store has lost. For each such key that the batch makes obsolete, the
   * result has an additional delete event.
   */
  public Step<WatchEvent> changed(WatchBatch batch) {
    Set<String> refilled = new HashSet<>();
    batch.events().forEach(event -> layerOf(event.keyValue()).ifPresent(refilled::add));
    refilled.retainAll(known.retained());
    Set<String> retained = new HashSet<>(known.retained());
    List<WatchEvent> events = new ArrayList<>();
    refilled.forEach(layer -> events.addAll(replaced(layer, batch, retained)));
    events.addAll(batch.events());
    Map<String, Optional<KeyValue>> changes = new HashMap<>();
    for (WatchEvent event : events) {
      Optional<KeyValue> after =
          event.type() == WatchEvent.Type.PUT ? Optional.of(event.keyValue()) : Optional.empty();
      SourceKeys.name(event.keyValue()).ifPresent(name -> changes.put(name, after));
    }
    Map<String, Integer> nextSizes = new HashMap<>(sizes);
    changes.forEach(
        (name, after) -> {
          Optional.ofNullable(known.keys().get(name)).ifPresent(key -> add(nextSizes, key, -1));
          after.ifPresent(key -> add(nextSizes, key, 1));
        });
    nextSizes.values().removeIf(size -> size == 0);

    Optional<Accident> accident = accident(retained, nextSizes);
    advance(known.keys().with(changes), known.clusterId(), Set.copyOf(retained), accident);
    sizes = nextSizes;
    revision = batch.revision();
    return new Step<>(events, accident);
  }

  /**
   * Returns the {@link Accident} that a batch of watch events amounts to, if any. Either a layer
   * that the store had lost was written again, or deletions have emptied a layer or removed more
   * than half of the keys.
   *
   * @param retained what {@link SourceKeys#retained} will be after the batch
   * @param nextSizes the number of keys in each non-empty layer after the batch
   */
  private Optional<Accident> accident(Set<String> retained, Map<String, Integer> nextSizes) {
    if (!retained.containsAll(known.retainedLayers())) {
      return Optional.of(Accident.REFILLED);
    }
    return !nextSizes.keySet().containsAll(sizes.keySet()) || 2 * sum(nextSizes) < sum(sizes)
        ? Optional.of(Accident.DELETED)
        : Optional.empty();
  }

  private void advance(
      PersistentMap<KeyValue> keys,
      long clusterId,
      Set<String> retained,
      Optional<Accident> accident) {
    SourceKeys next = new SourceKeys(keys, clusterId, retained, known.accidents());
    boolean loses =
        accident.isPresent() && known.lostIn(next).anyMatch(key -> layerOf(key).isPresent());
    known = loses ? new SourceKeys(keys, clusterId, retained, known.accidents() + 1) : next;
  }

  /**
   * Returns whether a listed key proves that the store was replaced. It does if its modification
   * revision is so old that the application must have seen it already, but the application saw a
   * different version of the key, or none.
   */
  private boolean contradicts(KeyValue key) {
    if (key.modRevision() > revision || layerOf(key).map(unlisted::contains).orElse(true)) {
      return false;
    }
    // A cluster ID of 0 means that the known keys come from a cache file of an earlier release.
    // Such keys are neither complete nor exact, so only check whether the key's revision has gone
    // backwards.
    return known.clusterId() == 0
        ? seen(key).filter(former -> former.modRevision() > key.modRevision()).isPresent()
        : SourceKeys.name(key).isPresent() && !(isUnmodified(key) && known.holds(key));
  }

  /**
   * Returns whether this is one of the application's own keys that the store already had when it
   * was last seen. Shared keys do not count: another store may have them, and nothing for this
   * application.
   */
  private boolean hasSurvived(KeyValue key) {
    return layerOf(key)
            .filter(layer -> prefixes.indexOf(layer) <= layers.profiles().size())
            .isPresent()
        && (isUnmodified(key)
            || seen(key)
                .filter(former -> former.createRevision() == key.createRevision())
                .isPresent());
  }

  private boolean isUnmodified(KeyValue key) {
    return seen(key).filter(former -> former.modRevision() == key.modRevision()).isPresent();
  }

  /**
   * Returns the version of a key that the application last saw in the store. Empty if the key is
   * unknown, or if the store had already lost it by then.
   */
  private Optional<KeyValue> seen(KeyValue key) {
    return SourceKeys.name(key).filter(name -> !known.retains(name)).map(known.keys()::get);
  }

  private List<KeyValue> retainedIn(String layer) {
    return keysIn(layer, known.keys().values()).stream()
        .filter(key -> known.retains(key.key().asUtf8()))
        .toList();
  }

  /** Returns the keys of a layer, except the key with the store's name, which is never retained. */
  private List<KeyValue> keysIn(String layer, Collection<KeyValue> keys) {
    return keys.stream()
        .filter(key -> key.key().asUtf8().startsWith(layer))
        .filter(key -> !key.key().equals(nameKey))
        .toList();
  }

  /**
   * Returns whether a key counts as configuration. The key with the store's name, the keys that
   * hold content types, and folder markers do not.
   */
  public boolean isContent(KeyValue key) {
    Bytes name = key.key();
    return !name.equals(nameKey)
        && !KeyReader.isType(name)
        && name.byteAt(name.length() - 1) != '/';
  }

  private Optional<String> layerOf(KeyValue key) {
    return isContent(key)
        ? layers.place(key.key()).map(place -> prefixes.get(place.layer()))
        : Optional.empty();
  }

  private Map<String, Integer> count(Collection<KeyValue> keys) {
    Map<String, Integer> counts = new HashMap<>();
    keys.stream()
        .filter(key -> SourceKeys.name(key).isPresent())
        .forEach(key -> add(counts, key, 1));
    return counts;
  }

  private void add(Map<String, Integer> counts, KeyValue key, int difference) {
    layerOf(key).ifPresent(layer -> counts.merge(layer, difference, Integer::sum));
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
