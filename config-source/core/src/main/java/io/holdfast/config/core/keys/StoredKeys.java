package io.holdfast.config.core.keys;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.EntryOrder;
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
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * The application's keys as the watch delivers them, and the properties that result. Each key makes
 * <em>claims</em>, which are candidate values for properties, and the claim with the highest
 * precedence wins. A change recomputes only the properties and lists that it affects. Not
 * thread-safe.
 */
public final class StoredKeys {
  private static final System.Logger LOG = Loggers.named("internal.keys.StoredKeys");

  private final Layers configured;
  private Layers layers;
  private final boolean documents;
  private final Map<Bytes, List<StoredClaim>> claims = new HashMap<>();

  /**
   * The candidate values of all keys, by property. All elements of a list share one entry ({@link
   * Dialect#root}), because they are resolved together.
   */
  private final Map<String, List<StoredClaim>> claimsByRoot = new HashMap<>();

  /**
   * The candidate values of keys that were deleted or overwritten. They stay in {@link
   * #claimsByRoot} until {@link #takeUpdates} is called.
   */
  private Set<StoredClaim> removed = identitySet();

  /** Properties whose value may have changed since {@link #takeUpdates} was called last. */
  private Set<String> touched = new HashSet<>();

  private PersistentMap<String> problems = PersistentMap.empty();
  private final Set<String> lostDocuments = new HashSet<>();

  /**
   * Starts without keys. {@code documents} says whether a key that holds a YAML, JSON or properties
   * document is expanded into its entries.
   */
  public StoredKeys(Layers layers, boolean documents) {
    this.documents = documents;
    this.configured = layers;
    this.layers = layers;
  }

  /** Returns the layers of the last listing, which may have had a list of shared layers. */
  Layers layers() {
    return layers;
  }

  private static Set<StoredClaim> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  /**
   * Replaces all keys with a listing from the store.
   *
   * @param formerNames the previous property names, which may have come from the local cache
   * @param lastGood supplies the previous properties of an unreadable key that this object has not
   *     seen before
   */
  public void replaceAll(
      List<KeyValue> listing, Collection<String> formerNames, ConfigSnapshot lastGood) {
    Bytes listKey = configured.listKey();
    Layers listed =
        configured.listed(
            listing.stream()
                .filter(one -> one.key().equals(listKey))
                .findAny()
                .map(KeyValue::value));
    // The precedence of a claim depends on the list.
    Map<Bytes, List<StoredClaim>> former = listed.equals(layers) ? new HashMap<>(claims) : Map.of();
    layers = listed;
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

  /** Forgets all keys, before those of another store are listed. */
  public void forget() {
    claims.clear();
    claimsByRoot.clear();
    removed = identitySet();
    problems = PersistentMap.empty();
    lostDocuments.clear();
  }

  /** Applies the puts and deletes of one or more revisions, which leave the list as it is. */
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
      lostDocuments.remove(key.toString());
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
      // A key whose new value is unreadable keeps its previous properties, which are still in
      // claimsByRoot.
      if (!removed.remove(claim)) {
        claimsByRoot
            .computeIfAbsent(layers.dialect().root(claim.name()), root -> new ArrayList<>(1))
            .add(claim);
      }
      touched.add(claim.name());
    }
    if (reading.lostDocument()) {
      lostDocuments.add(keyValue.key().toString());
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

  /** Returns the number of keys that set at least one property. */
  public int size() {
    return claims.size();
  }

  /** The keys that are unreadable at present, each with the reason. Immutable. */
  public Map<String, String> problems() {
    return problems;
  }

  /** Whether a key is an unreadable document of which no earlier entries are known. */
  public boolean isLostDocument(String key) {
    return lostDocuments.contains(key);
  }

  /**
   * Returns the new value of each property that was touched since the last call; empty if it is
   * gone.
   */
  public Map<String, Optional<StoredProperty>> takeUpdates() {
    Map<String, Optional<StoredProperty>> updates = new HashMap<>();
    Set<String> roots = new HashSet<>();
    for (String name : touched) {
      clear(name, updates);
      roots.add(layers.dialect().root(name));
    }
    for (String root : roots) {
      List<StoredClaim> rivals = claimsByRoot.getOrDefault(root, new ArrayList<>());
      rivals.removeIf(removed::contains);
      if (rivals.isEmpty()) {
        claimsByRoot.remove(root);
      }
      decide(rivals, updates);
    }
    // Allocate new sets, because clearing one takes time proportional to its largest size.
    touched = new HashSet<>();
    removed = identitySet();
    return updates;
  }

  private static void clear(String name, Map<String, Optional<StoredProperty>> updates) {
    updates.put(name, Optional.empty());
    // Also clear the list's comma-separated form, which is derived from its elements and has no key
    // of its own.
    ListNames.elements(name).forEach(element -> updates.put(element.list(), Optional.empty()));
  }

  private void decide(List<StoredClaim> rivals, Map<String, Optional<StoredProperty>> updates) {
    rivals.forEach(claim -> clear(claim.name(), updates));
    Map<String, EntryOrder> inDocuments = new HashMap<>();
    for (StoredClaim claim : rivals) {
      claim
          .property()
          .order()
          .ifPresent(
              order ->
                  inDocuments.merge(
                      claim.name(), order, BinaryOperator.minBy(EntryOrder::compareTo)));
    }
    Precedence.winners(rivals, layers.dialect())
        .forEach((name, claim) -> updates.put(name, Optional.of(placed(claim, inDocuments))));
  }

  /**
   * Returns the property that {@code winner}, the candidate value with the highest precedence,
   * sets. A key that holds a single property may override an entry of a document (such as a YAML
   * file) in the same layer. The property then inherits that entry's position from {@code
   * inDocuments}, so that map entries keep their order.
   */
  private static StoredProperty placed(StoredClaim winner, Map<String, EntryOrder> inDocuments) {
    EntryOrder order = inDocuments.get(winner.name());
    return order != null && !winner.rank().inDocument() && order.layer() == winner.rank().layer()
        ? winner.property().inOrder(order)
        : winner.property();
  }

  /** Returns the values that a key sets, whether or not other keys override them. */
  List<StoredClaim> claimsOf(Bytes key) {
    return claims.getOrDefault(key, List.of());
  }

  /**
   * Returns how many keys would set a property if each key in {@code replacing} set the properties
   * listed there instead of its stored ones.
   */
  int sizeWith(Map<Bytes, List<StoredClaim>> replacing) {
    int size = size();
    for (Map.Entry<Bytes, List<StoredClaim>> key : replacing.entrySet()) {
      size += (key.getValue().isEmpty() ? 0 : 1) - (claims.containsKey(key.getKey()) ? 1 : 0);
    }
    return size;
  }

  /**
   * Computes how the properties would change if each key in {@code replacing} set the values listed
   * there instead of its stored ones. Modifies nothing; call it after {@link #takeUpdates}.
   *
   * @return the new value of each affected property by name; empty for one that would be removed
   */
  Map<String, Optional<StoredProperty>> updatesWith(Map<Bytes, List<StoredClaim>> replacing) {
    Map<String, Optional<StoredProperty>> updates = new HashMap<>();
    Set<StoredClaim> replaced = identitySet();
    Map<String, List<StoredClaim>> byRoot = new HashMap<>();
    Function<StoredClaim, List<StoredClaim>> rivalsOf =
        claim ->
            byRoot.computeIfAbsent(
                layers.dialect().root(claim.name()),
                root -> new ArrayList<>(claimsByRoot.getOrDefault(root, List.of())));
    replacing.forEach(
        (key, added) -> {
          replaced.addAll(claims.getOrDefault(key, List.of()));
          added.forEach(claim -> rivalsOf.apply(claim).add(claim));
        });
    for (StoredClaim claim : replaced) {
      clear(claim.name(), updates);
      byRoot.put(layers.dialect().root(claim.name()), rivalsOf.apply(claim));
    }
    for (List<StoredClaim> rivals : byRoot.values()) {
      rivals.removeIf(replaced::contains);
      decide(rivals, updates);
    }
    return updates;
  }
}
