package io.holdfast.config.core.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes of the rollouts that this instance applies on top of the stored keys. They give the
 * same properties as they will once they are stored. Not thread-safe.
 */
public final class Overlays {
  /**
   * The revision given to a rollout's values before they are stored. It makes them win over stored
   * keys of equal precedence, as they will once they are the latest write.
   */
  private static final long LATEST = Long.MAX_VALUE;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * What one run of a rollout does to the properties.
   *
   * @param claims the properties that each changed key sets instead of its stored ones; none for a
   *     delete
   * @param problems the keys whose new value is unreadable, which keep their stored properties
   */
  private record Overlay(Map<Bytes, List<StoredClaim>> claims, Map<String, String> problems) {
    Overlay() {
      this(new HashMap<>(), new HashMap<>());
    }

    void add(Bytes key, StoredKey.Reading reading) {
      reading
          .problem()
          .ifPresentOrElse(
              problem -> problems.put(key.toString(), problem),
              () -> claims.put(key, reading.claims()));
    }
  }

  /** The changes of a run, and the store revision from which they no longer apply. */
  private record Run(List<KeyChange> changes, long end) {}

  private final StoredKeys keys;
  private final Layers configured;
  private final Bytes listKey;
  private final boolean documents;
  private final Dialect dialect;

  /**
   * The changes of each rollout, by run ID. A later run takes precedence over a finished one that
   * has not been removed yet.
   */
  private final Map<String, Run> runs = new LinkedHashMap<>();

  private final Map<String, Overlay> overlays = new HashMap<>();
  private Map<Bytes, List<StoredClaim>> claims = Map.of();
  private SourceKeys source = SourceKeys.NONE;
  private Layers storedLayers;
  private boolean changed;

  /**
   * Creates an instance to which no rollout's changes are applied yet. The arguments {@code layers}
   * and {@code documents} must be the ones that {@code keys} was created with.
   */
  public Overlays(StoredKeys keys, Layers layers, boolean documents) {
    this.keys = keys;
    this.configured = layers;
    this.storedLayers = layers;
    this.listKey = layers.listKey();
    this.documents = documents;
    this.dialect = layers.dialect();
  }

  /** Returns the layers that some changes give the application, if they have a new list. */
  public Optional<Layers> layersOf(List<KeyChange> changes) {
    return changes.stream()
        .filter(change -> change.key().equals(listKey))
        .findAny()
        .map(list -> configured.listed(list.value().map(Value::bytes)));
  }

  private Optional<Layers> triedLayers() {
    return runs.values().stream()
        .flatMap(run -> layersOf(run.changes).stream())
        .reduce((earlier, later) -> later);
  }

  /**
   * Applies a rollout's changes on top of the stored keys. {@code run} identifies this run of the
   * rollout.
   */
  public void add(String run, List<KeyChange> changes) {
    runs.put(run, new Run(changes, NEVER));
    merge();
  }

  /** Takes note of the watched keys, which include those of the layers in a rollout's list. */
  public void follow(SourceKeys watched) {
    boolean outdated = triedLayers().isPresent() || !storedLayers.equals(keys.layers());
    source = watched;
    storedLayers = keys.layers();
    if (outdated && !runs.isEmpty()) {
      merge();
    }
  }

  /**
   * Schedules the removal of a rollout's changes for when the stored keys reach a revision; 0 means
   * at once.
   */
  public void endAt(String run, long revision) {
    runs.computeIfPresent(run, (key, one) -> new Run(one.changes, revision));
  }

  /** Removes the changes of rollouts that {@link #endAt} scheduled for this revision or earlier. */
  public void reached(long revision) {
    if (runs.values().removeIf(run -> run.end <= revision)) {
      merge();
    }
  }

  /**
   * Removes the changes of finished rollouts at once, because the store has been replaced. Normally
   * they stay until the stored keys reach the revision given to {@link #endAt}, but that revision
   * belongs to the old store.
   */
  public void storeReplaced() {
    reached(NEVER - 1);
  }

  private void merge() {
    Optional<Layers> tried = triedLayers();
    List<KeyValue> reranked = tried.isPresent() ? List.copyOf(source.keys().values()) : List.of();
    KeyReader reader = new KeyReader(tried.orElse(keys.layers()), documents, reranked);
    Map<Bytes, List<StoredClaim>> ofChanges = new HashMap<>();
    overlays.clear();
    claims = new HashMap<>();
    runs.forEach(
        (id, run) -> {
          Overlay overlay = new Overlay();
          overlays.put(id, overlay);
          if (layersOf(run.changes).isPresent()) {
            // Another list adds, removes and reorders layers, so each key is read again.
            reranked.forEach(key -> overlay.add(key.key(), reader.read(key, List::of)));
            claims.putAll(overlay.claims);
          } else {
            run.changes.forEach(change -> overlay.add(change.key(), read(reader, change)));
            ofChanges.putAll(overlay.claims);
          }
        });
    claims.putAll(ofChanges);
    changed = true;
  }

  private static StoredKey.Reading read(KeyReader reader, KeyChange change) {
    return change
        .value()
        .map(value -> reader.read(change.key(), value, LATEST))
        .orElseGet(() -> StoredKey.Reading.of(List.of()));
  }

  /** Returns whether a rollout's changes were added or removed since the last call. */
  public boolean takeChanged() {
    boolean was = changed;
    changed = false;
    return was;
  }

  public boolean isEmpty() {
    return overlays.isEmpty();
  }

  /** Returns the number of keys that set properties, with the rollouts' changes applied. */
  public int size() {
    return keys.sizeWith(claims);
  }

  /** Returns the error for a start that would lack all entries of an unreadable document. */
  public Optional<String> lostDocument() {
    return problems().entrySet().stream()
        .filter(problem -> keys.isLostDocument(problem.getKey()))
        .min(Map.Entry.comparingByKey())
        .map(
            lost ->
                "cannot read the key %1$s in the configuration store: %2$s. Store a corrected file with holdfast put %1$s < FILE"
                    .formatted(lost.getKey(), lost.getValue()));
  }

  /**
   * Returns the reason for each key whose value cannot be read as properties. This covers both the
   * stored keys and those that rollouts apply on top of them.
   */
  public Map<String, String> problems() {
    if (isEmpty()) {
      return keys.problems();
    }
    Map<String, String> all = new HashMap<>(keys.problems());
    if (!all.isEmpty()) {
      claims.keySet().forEach(key -> all.remove(key.toString()));
    }
    overlays.values().forEach(overlay -> all.putAll(overlay.problems));
    return all;
  }

  /**
   * Returns the values in effect: the current snapshot of the stored keys, with the rollouts'
   * changes applied on top.
   */
  public ConfigSnapshot onTopOf(ConfigSnapshot stored) {
    Map<String, Optional<StoredProperty>> updates = keys.updatesWith(claims);
    updates.replaceAll((name, property) -> property.map(Overlays::withoutRevision));
    return stored.with(stored.revision(), updates).above(stored);
  }

  /**
   * Returns the names of the properties that a rollout changes on this instance. If a
   * higher-priority key overrides a property, so that its change has no effect, the name maps to
   * that key. All other names map to empty.
   *
   * @param run identifies this run of the rollout
   * @param present the values in effect, including the rollout's changes
   */
  public Map<String, Optional<String>> concerned(String run, ConfigSnapshot present) {
    Map<Bytes, List<StoredClaim>> own =
        overlays.containsKey(run) ? overlays.get(run).claims : Map.of();
    Set<String> ownKeys = own.keySet().stream().map(Bytes::toString).collect(Collectors.toSet());
    Set<String> rewritten = new HashSet<>();
    Set<String> lists = new HashSet<>();
    own.forEach(
        (key, after) -> {
          Set<List<String>> one = entries(keys.claimsOf(key));
          Set<List<String>> other = entries(after);
          for (List<String> entry : Stream.concat(one.stream(), other.stream()).toList()) {
            lists.add(dialect.root(entry.get(0)));
            if (one.contains(entry) != other.contains(entry)) {
              rewritten.add(entry.get(0));
            }
          }
        });
    Map<String, Optional<String>> concerned = new HashMap<>();
    for (String name : rewritten) {
      List<String> winners =
          Stream.of(present, present.stored())
              .flatMap(
                  one -> one.property(name).or(() -> one.property(ListNames.root(name))).stream())
              .map(StoredProperty::key)
              .toList();
      if (Collections.disjoint(winners, ownKeys)) {
        concerned.put(name, Optional.of(winners.isEmpty() ? "a stronger layer" : winners.get(0)));
      }
    }
    present.differences(present.stored()).stream()
        .filter(name -> present.differsIn(name, present.stored()))
        .filter(name -> lists.contains(dialect.root(name)))
        .forEach(name -> concerned.put(name, Optional.empty()));
    return concerned;
  }

  /**
   * Returns each property as a list of its name, its value and whether it is literal, for
   * comparison.
   */
  private static Set<List<String>> entries(List<StoredClaim> claims) {
    return claims.stream()
        .map(
            claim ->
                List.of(
                    claim.name(),
                    claim.property().value(),
                    String.valueOf(claim.property().isLiteral())))
        .collect(Collectors.toSet());
  }

  /** Sets the revision of a value that is not stored yet to 0. */
  private static StoredProperty withoutRevision(StoredProperty property) {
    return property.modRevision() == LATEST ? property.at(0) : property;
  }
}
