package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.SpringSources;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Overlaps.Overlap;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The writes after which one layer gives the promised properties, under any profiles. Keys are
 * named within the layer, and the revisions of a source only order its keys.
 *
 * <p>Beside the keys that differ, it writes those that must stay newer than them. Within a revision
 * the key's name decides, so some orders need several {@link #steps}.
 */
public final class LayerUpdate {
  private static final int NAMED_MAX = 5;

  private final List<SortedMap<Octets, Optional<StoredValue>>> steps = new ArrayList<>();
  private final List<Overlap> conflicts = new ArrayList<>();
  private final List<Overlap> overlaps;
  private final NavigableMap<Octets, Octets> duplicates;
  private final SortedSet<Octets> rewritten = new TreeSet<>();

  /** The layer gives what the source gives, and nothing else. */
  public static LayerUpdate replacing(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source) {
    return new LayerUpdate(stored, source, duplicatesIn(stored, source), Set.of());
  }

  /** The source wins over stored keys of the same rank, and replaces lists as a whole. */
  public static LayerUpdate merging(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source) {
    return replacing(stored, merged(stored, source));
  }

  /** The layer that {@link #merging} promises. */
  static Map<Octets, StoredValue> merged(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source) {
    long newest = stored.values().stream().mapToLong(StoredValue::modRevision).max().orElse(0);
    Map<Octets, StoredValue> promised = new HashMap<>(stored);
    promised.keySet().removeAll(listRemainders(stored, source));
    source.forEach((key, held) -> promised.put(key, held.at(newest + 1 + held.modRevision())));
    return promised;
  }

  /** Like {@link #replacing}, but with every key of the source, also a hidden one. */
  public static LayerUpdate mirroring(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source) {
    return new LayerUpdate(stored, source, new TreeMap<>(), Set.of());
  }

  /** Some keys are written again, and no property changes. */
  public static LayerUpdate rewriting(Map<Octets, StoredValue> stored, Set<Octets> keys) {
    return new LayerUpdate(stored, stored, new TreeMap<>(), keys);
  }

  private LayerUpdate(
      Map<Octets, StoredValue> stored,
      Map<Octets, StoredValue> source,
      NavigableMap<Octets, Octets> duplicates,
      Set<Octets> forced) {
    this.duplicates = duplicates;
    Map<Octets, StoredValue> promised = new HashMap<>(source);
    duplicates.keySet().forEach(promised::remove);
    Map<Octets, Integer> stepOf = new HashMap<>();
    promised.forEach(
        (key, held) -> {
          if (forced.contains(key) || differs(stored, key, held)) {
            stepOf.put(key, 0);
          }
        });
    overlaps = new ArrayList<>(Overlaps.of(promised));
    // The weakest first, so that a loser's step is final when its winner's is chosen.
    overlaps.sort(
        Comparator.comparing(Overlap::winner, Overlaps.strongestFirst(promised).reversed()));
    overlaps.forEach(overlap -> order(overlap, stored, stepOf));
    stored.keySet().stream()
        .filter(key -> !promised.containsKey(key))
        .forEach(key -> step(0).put(key, Optional.empty()));
    stepOf.forEach((key, step) -> step(step).put(key, Optional.of(promised.get(key))));
  }

  private static boolean differs(Map<Octets, StoredValue> stored, Octets key, StoredValue held) {
    return !stored.containsKey(key) || !stored.get(key).sameAs(held);
  }

  private void order(Overlap overlap, Map<Octets, StoredValue> stored, Map<Octets, Integer> steps) {
    Octets winner = overlap.winner();
    Integer loserStep = steps.get(overlap.loser());
    if (loserStep == null
        && (steps.containsKey(winner)
            || Overlaps.strongestFirst(stored).compare(winner, overlap.loser()) < 0)) {
      return;
    }
    if (steps.putIfAbsent(winner, 0) == null) {
      rewritten.add(winner);
    }
    if (loserStep != null) {
      boolean winsByName = winner.toString().compareTo(overlap.loser().toString()) < 0;
      steps.merge(winner, winsByName ? loserStep : loserStep + 1, Math::max);
      if (!winsByName) {
        conflicts.add(overlap);
      }
    }
  }

  private SortedMap<Octets, Optional<StoredValue>> step(int index) {
    while (steps.size() <= index) {
      steps.add(new TreeMap<>());
    }
    return steps.get(index);
  }

  /** The plain keys that another spelling hides, unless both are stored like that already. */
  private static NavigableMap<Octets, Octets> duplicatesIn(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> promised) {
    NavigableMap<Octets, Octets> duplicates = new TreeMap<>();
    Map<String, Octets> winners = new HashMap<>();
    for (Octets key :
        promised.keySet().stream().sorted(Overlaps.strongestFirst(promised)).toList()) {
      List<String> names = plainNames(key, promised.get(key));
      if (names.isEmpty() || !winners.keySet().containsAll(names)) {
        names.forEach(name -> winners.putIfAbsent(name, key));
        continue;
      }
      Octets winner = winners.get(names.get(0));
      if (differs(stored, key, promised.get(key))
          || differs(stored, winner, promised.get(winner))
          || Overlaps.strongestFirst(stored).compare(winner, key) > 0) {
        duplicates.put(key, winner);
      }
    }
    return duplicates;
  }

  private static List<String> plainNames(Octets key, StoredValue value) {
    return StoredDocument.of(key.toString(), value.contentType()).isPresent()
        ? List.of()
        : Overlaps.namesOf(key, value);
  }

  /** The stored plain keys that belong to a list which the source gives, but not to the source. */
  public static Set<Octets> listRemainders(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source) {
    Set<String> names = new HashSet<>();
    source.forEach((key, value) -> names.addAll(plainNames(key, value)));
    Set<String> indexed =
        names.stream()
            .flatMap(name -> ListNames.elements(name).stream())
            .filter(ListNames.Element::first)
            .map(ListNames.Element::list)
            .collect(Collectors.toSet());
    Set<Octets> remainders = new HashSet<>();
    stored.forEach(
        (key, value) -> {
          for (String name : source.containsKey(key) ? List.<String>of() : plainNames(key, value)) {
            if (indexed.contains(name)
                || ListNames.elements(name).stream()
                    .anyMatch(one -> indexed.contains(one.list()) || names.contains(one.list()))) {
              remainders.add(key);
            }
          }
        });
    return remainders;
  }

  /** The same in a dialect: for Spring, under every spelling of the list. */
  public static Set<Octets> listRemainders(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Dialect dialect) {
    if (dialect != Dialect.SPRING) {
      return listRemainders(stored, source);
    }
    Set<String> replaced =
        SpringSources.replacedLists(allPlainNames(stored), allPlainNames(source));
    return stored.keySet().stream()
        .filter(
            key ->
                !source.containsKey(key)
                    && plainNames(key, stored.get(key)).stream().anyMatch(replaced::contains))
        .collect(Collectors.toSet());
  }

  private static List<String> allPlainNames(Map<Octets, StoredValue> keys) {
    return keys.entrySet().stream()
        .flatMap(key -> plainNames(key.getKey(), key.getValue()).stream())
        .toList();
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

  /** The hidden spellings of a property, which are deleted or left out. */
  public SortedSet<Octets> duplicates() {
    return duplicates.navigableKeySet();
  }

  /** The key that hides one of the {@link #duplicates}. */
  Octets hiding(Octets duplicate) {
    return duplicates.get(duplicate);
  }

  /** The pairs whose order the result has. */
  List<Overlap> overlaps() {
    return overlaps;
  }

  /** The keys that are written with their present value, so that they win. */
  public SortedSet<Octets> rewritten() {
    return rewritten;
  }

  /** Names the keys of the {@link #conflicts}, for a refusal. It contains no value. */
  public String describeConflicts(String layer) {
    return describe(conflicts, layer);
  }

  static String describe(List<Overlap> conflicts, String layer) {
    return conflicts.stream()
            .limit(NAMED_MAX)
            .map(
                one ->
                    "%s must stay newer than %s, as both set %s"
                        .formatted(layer + one.winner(), layer + one.loser(), one.property()))
            .collect(Collectors.joining("; "))
        + (conflicts.size() > NAMED_MAX ? "; and " + (conflicts.size() - NAMED_MAX) + " more" : "");
  }
}
