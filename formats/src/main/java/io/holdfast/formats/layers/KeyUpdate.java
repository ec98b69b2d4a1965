package io.holdfast.formats.layers;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Overlaps.Overlap;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A {@link LayerUpdate} for whole keys, which may span several layers and plain keys. A plain key
 * is written if it differs. Pass all stored keys of each layer that the source touches.
 */
public final class KeyUpdate {
  private static final int NOTES_MAX = 20;

  private final List<SortedMap<Octets, Optional<StoredValue>>> steps = new ArrayList<>();
  private final List<Overlap> conflicts = new ArrayList<>();
  private final List<Overlap> overlaps = new ArrayList<>();
  private final SortedSet<Octets> relied = new TreeSet<>();
  private final SortedSet<Octets> rewritten = new TreeSet<>();
  private final SortedSet<Octets> duplicates = new TreeSet<>();
  private final List<String> notes = new ArrayList<>();

  /** The keys give what the source gives, and nothing else. */
  public static KeyUpdate replacing(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    return new KeyUpdate(stored, source, layers, LayerUpdate::replacing);
  }

  /** The source wins over stored keys of the same rank, and replaces lists as a whole. */
  public static KeyUpdate merging(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    return replacing(stored, merged(stored, source, layers), layers);
  }

  /** Like {@link #replacing}, but with every key of the source, also a hidden one. */
  public static KeyUpdate mirroring(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    return new KeyUpdate(stored, source, layers, LayerUpdate::mirroring);
  }

  /** The keys that {@link #merging} promises, as a source for {@link #replacing}. */
  public static Map<Octets, StoredValue> merged(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    Map<Octets, StoredValue> promised = new HashMap<>(stored);
    long newest = stored.values().stream().mapToLong(StoredValue::modRevision).max().orElse(0);
    source.forEach((key, held) -> promised.put(key, held.at(newest + 1 + held.modRevision())));
    Map<Octets, Map<Octets, StoredValue>> present = layers.split(stored);
    layers
        .split(source)
        .forEach(
            (prefix, wanted) -> {
              Map<Octets, StoredValue> layer = present.getOrDefault(prefix, Map.of());
              layer.keySet().forEach(name -> promised.remove(prefix.concat(name)));
              LayerUpdate.merged(layer, wanted)
                  .forEach((name, held) -> promised.put(prefix.concat(name), held));
            });
    return promised;
  }

  /** A warning if plain keys of a folder would not give the promised properties as a layer. */
  public static Optional<String> warningIfLayer(
      Map<Octets, StoredValue> stored,
      Map<Octets, StoredValue> promised,
      Layers layers,
      String folder) {
    Layers assumed =
        key ->
            layers.prefixOf(key).isPresent() ? Optional.empty() : Layers.only(folder).prefixOf(key);
    KeyUpdate update = mirroring(stored, promised, assumed);
    return Stream.concat(
            update.conflicts.stream(),
            update.overlaps.stream().filter(one -> update.rewritten.contains(one.winner())))
        .findFirst()
        .map(
            one ->
                "warning: as plain keys, %s does not stay newer than %s, so an application would read another value for %s; if one reads them, name the root of its layers with --prefix"
                    .formatted(one.winner(), one.loser(), one.property()));
  }

  private KeyUpdate(
      Map<Octets, StoredValue> stored,
      Map<Octets, StoredValue> source,
      Layers layers,
      BiFunction<Map<Octets, StoredValue>, Map<Octets, StoredValue>, LayerUpdate> kind) {
    for (Octets key : union(stored.keySet(), source.keySet())) {
      StoredValue before = stored.get(key);
      StoredValue after = source.get(key);
      if ((before == null || after == null || !before.sameAs(after))
          && layers.prefixOf(key).isEmpty()) {
        step(0).put(key, Optional.ofNullable(after));
      }
    }
    Map<Octets, Map<Octets, StoredValue>> present = layers.split(stored);
    Map<Octets, Map<Octets, StoredValue>> wanted = layers.split(source);
    for (Octets prefix : union(present.keySet(), wanted.keySet())) {
      Map<Octets, StoredValue> layer = present.getOrDefault(prefix, Map.of());
      add(prefix, layer.keySet(), kind.apply(layer, wanted.getOrDefault(prefix, Map.of())));
    }
  }

  private static SortedSet<Octets> union(Set<Octets> some, Set<Octets> others) {
    SortedSet<Octets> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  private void add(Octets prefix, Set<Octets> stored, LayerUpdate update) {
    for (int index = 0; index < update.steps().size(); index++) {
      SortedMap<Octets, Optional<StoredValue>> step = step(index);
      update.steps().get(index).forEach((name, after) -> step.put(prefix.concat(name), after));
    }
    update.conflicts().forEach(one -> conflicts.add(one.in(prefix)));
    Set<Octets> written = update.changes().keySet();
    for (Octets name : update.duplicates()) {
      Octets winner = prefix.concat(update.hiding(name));
      relied.add(winner);
      duplicates.add(prefix.concat(name));
      notes.add(
          "%s is %s, as %s sets the same property and hides it"
              .formatted(
                  prefix.concat(name), stored.contains(name) ? "deleted" : "left out", winner));
    }
    for (Overlap one : update.overlaps()) {
      Overlap whole = one.in(prefix);
      if (written.contains(one.winner()) || written.contains(one.loser())) {
        overlaps.add(whole);
        relied.addAll(List.of(whole.winner(), whole.loser()));
      }
      if (update.rewritten().contains(one.winner()) && rewritten.add(whole.winner())) {
        notes.add(
            "%s is written again unchanged, so that it wins over %s for %s"
                .formatted(whole.winner(), whole.loser(), one.property()));
      }
    }
  }

  private SortedMap<Octets, Optional<StoredValue>> step(int index) {
    while (steps.size() <= index) {
      steps.add(new TreeMap<>());
    }
    return steps.get(index);
  }

  /** The revisions to write, in order: each key with its value, or empty to delete it. */
  public List<SortedMap<Octets, Optional<StoredValue>>> steps() {
    return steps;
  }

  /** The changes of all steps. Write them as one revision only without {@link #conflicts}. */
  public SortedMap<Octets, Optional<StoredValue>> changes() {
    NavigableMap<Octets, Optional<StoredValue>> all = new TreeMap<>();
    steps.forEach(all::putAll);
    return all;
  }

  /** The pairs whose order one revision would reverse. */
  public List<Overlap> conflicts() {
    return conflicts;
  }

  /** Names the keys of the {@link #conflicts}, for a refusal. It contains no value. */
  public String describeConflicts() {
    return LayerUpdate.describe(conflicts, "");
  }

  /** The pairs of the result of which a key is written. No winner may be written first. */
  public List<Overlap> overlaps() {
    return overlaps;
  }

  /** The hidden spellings of a property, which are deleted or left out. */
  public SortedSet<Octets> duplicates() {
    return duplicates;
  }

  /** The keys that are written with their present value, so that they win. */
  public SortedSet<Octets> rewritten() {
    return rewritten;
  }

  /** The stored keys that are not written, and that the result depends on. */
  public SortedSet<Octets> rivals() {
    NavigableSet<Octets> rivals = new TreeSet<>(relied);
    steps.forEach(step -> step.keySet().forEach(rivals::remove));
    return rivals;
  }

  /** Which hidden keys are deleted or left out, and which are written again. It has no value. */
  public List<String> notes() {
    if (notes.size() <= NOTES_MAX) {
      return notes;
    }
    List<String> first = new ArrayList<>(notes.subList(0, NOTES_MAX));
    first.add("and " + (notes.size() - NOTES_MAX) + " more keys like these");
    return first;
  }
}
