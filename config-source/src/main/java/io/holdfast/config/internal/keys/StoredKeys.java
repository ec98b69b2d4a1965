package io.holdfast.config.internal.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The application's keys as the watch delivers them, and the properties that result. A change costs
 * the work of the keys and lists that it concerns. Used by the watch alone; not thread-safe.
 */
public final class StoredKeys {
  private static final System.Logger LOG = System.getLogger(StoredKeys.class.getName());

  private final Layers layers;
  private final boolean documents;
  private final Map<Bytes, List<StoredClaim>> claims = new HashMap<>();

  /** By {@link ListNames#root}: the elements of a list are decided together. */
  private final Map<String, List<StoredClaim>> claimsByRoot = new HashMap<>();

  /** Still in {@link #claimsByRoot} until {@link #takeUpdates} is called. */
  private Set<StoredClaim> removed = identitySet();

  /** Properties whose value may have changed since {@link #takeUpdates} was called last. */
  private Set<String> touched = new HashSet<>();

  private PersistentMap<String> problems = PersistentMap.empty();

  /** Starts without keys; {@code documents} says whether their entries become properties. */
  public StoredKeys(Layers layers, boolean documents) {
    this.documents = documents;
    this.layers = layers;
  }

  private static Set<StoredClaim> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  /**
   * Takes what the store has in place of everything before.
   *
   * @param formerNames the properties there were, which may not have come from here
   * @param lastGood where an unreadable key that was not read here finds its former properties
   */
  public void replaceAll(
      List<KeyValue> listing, Collection<String> formerNames, ConfigSnapshot lastGood) {
    Map<Bytes, List<StoredClaim>> former = new HashMap<>(claims);
    forget();
    touched.addAll(formerNames);
    KeyReader reader = new KeyReader(layers, documents, listing);
    for (KeyValue keyValue : listing) {
      Bytes key = keyValue.key();
      put(
          keyValue,
          reader.read(
              keyValue,
              () -> former.containsKey(key) ? former.get(key) : reader.claimsIn(lastGood, key)));
    }
  }

  /** Before the keys of another store are listed. */
  public void forget() {
    claims.clear();
    claimsByRoot.clear();
    removed = identitySet();
    problems = PersistentMap.empty();
  }

  /** Takes the puts and deletes of one or more revisions. */
  public void apply(List<WatchEvent> events) {
    KeyReader reader =
        new KeyReader(layers, documents, events.stream().map(WatchEvent::keyValue).toList());
    for (WatchEvent event : events) {
      List<StoredClaim> former = remove(event.keyValue().key());
      if (event.type() == WatchEvent.Type.PUT) {
        put(event.keyValue(), reader.read(event.keyValue(), () -> former));
      }
    }
  }

  private List<StoredClaim> remove(Bytes key) {
    if (!problems.isEmpty() && problems.containsKey(key.toString())) {
      problems = problems.with(Map.of(key.toString(), Optional.empty()));
    }
    List<StoredClaim> gone = claims.getOrDefault(key, List.of());
    claims.remove(key);
    for (StoredClaim claim : gone) {
      removed.add(claim);
      touched.add(claim.name());
    }
    return gone;
  }

  private void put(KeyValue keyValue, StoredKey.Reading reading) {
    if (!reading.claims().isEmpty()) {
      claims.put(keyValue.key(), reading.claims());
    }
    for (StoredClaim claim : reading.claims()) {
      // An unreadable key keeps its former claims.
      if (!removed.remove(claim)) {
        claimsByRoot
            .computeIfAbsent(ListNames.root(claim.name()), root -> new ArrayList<>(1))
            .add(claim);
      }
      touched.add(claim.name());
    }
    if (reading.problem().isPresent()) {
      problems = problems.with(Map.of(keyValue.key().toString(), reading.problem()));
      LOG.log(
          System.Logger.Level.WARNING,
          "the key {0}, changed at revision {1}, is rejected and keeps its previous"
              + " properties: {2}",
          keyValue.key(),
          Long.toString(keyValue.modRevision()),
          reading.problem().get());
    }
  }

  /** How many keys give properties. */
  public int size() {
    return claims.size();
  }

  /** The keys that are unreadable at present, each with the reason. Immutable. */
  public Map<String, String> problems() {
    return problems;
  }

  /** What has become of the properties that were touched since the last call. */
  public Map<String, Optional<StoredProperty>> takeUpdates() {
    Map<String, Optional<StoredProperty>> updates = new HashMap<>();
    Set<String> roots = new HashSet<>();
    for (String name : touched) {
      updates.put(name, Optional.empty());
      roots.add(ListNames.root(name));
      // The comma-separated form of a list has no claim of its own.
      ListNames.elements(name).forEach(element -> updates.put(element.list(), Optional.empty()));
    }
    for (String root : roots) {
      List<StoredClaim> rivals = claimsByRoot.getOrDefault(root, new ArrayList<>());
      rivals.removeIf(removed::contains);
      if (rivals.isEmpty()) {
        claimsByRoot.remove(root);
      }
      for (StoredClaim claim : rivals) {
        updates.put(claim.name(), Optional.empty());
        ListNames.elements(claim.name())
            .forEach(element -> updates.put(element.list(), Optional.empty()));
      }
      Precedence.winners(rivals)
          .forEach((name, claim) -> updates.put(name, Optional.of(claim.property())));
    }
    // New sets: clearing one takes as long as it has ever been large.
    touched = new HashSet<>();
    removed = identitySet();
    return updates;
  }
}
