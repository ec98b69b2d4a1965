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
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the writes that turn the stored keys into a set of wanted keys (the source). Afterwards
 * an application gets the same properties from the store as it would from the source, under any
 * profiles. A key outside the layers is simply written if it differs.
 *
 * <p>Pass all stored keys of each layer that the source touches. The revisions in the source only
 * say which of its keys count as newer.
 *
 * <p>If two keys set one property, the newer key wins, so an unchanged key may have to be rewritten
 * to stay newer. Within one revision the key's name decides, so some updates need several
 * revisions; see {@link #steps}.
 */
public final class KeyUpdate {
  private static final int NAMED_MAX = 5;
  private static final int NOTES_MAX = 20;

  private final List<SortedMap<Octets, Optional<StoredValue>>> steps = new ArrayList<>();
  private final List<Overlap> conflicts = new ArrayList<>();
  private final List<Overlap> overlaps = new ArrayList<>();
  private final SortedSet<Octets> relied = new TreeSet<>();
  private final SortedSet<Octets> rewritten = new TreeSet<>();
  private final SortedSet<Octets> duplicates = new TreeSet<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * Returns the update that makes the stored keys give an application exactly the properties of the
   * wanted keys ({@code source}).
   */
  public static KeyUpdate replacing(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    SortedMap<Octets, Octets> hiddenBy = new TreeMap<>();
    Map<Octets, Map<Octets, StoredValue>> present = layers.split(stored);
    layers
        .split(source)
        .forEach(
            (prefix, wanted) ->
                duplicatesIn(present.getOrDefault(prefix, Map.of()), wanted)
                    .forEach(
                        (key, winner) -> hiddenBy.put(prefix.concat(key), prefix.concat(winner))));
    return new KeyUpdate(stored, source, layers, hiddenBy, Set.of());
  }

  /**
   * Returns the update that merges the wanted keys ({@code source}) into the stored ones. They
   * override stored keys of equal precedence, and replace lists as a whole.
   */
  public static KeyUpdate merging(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    return replacing(stored, merged(stored, source, layers), layers);
  }

  /**
   * Like {@link #replacing}, but keeps every key of {@code source}, even one that is overridden by
   * another spelling of the same property.
   */
  public static KeyUpdate mirroring(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    return new KeyUpdate(stored, source, layers, Map.of(), Set.of());
  }

  /**
   * Returns the update that writes {@code keys} again with their current values, in an order that
   * changes no property. All keys are in one layer, and are given without its prefix.
   */
  public static KeyUpdate rewriting(Map<Octets, StoredValue> stored, Set<Octets> keys) {
    return new KeyUpdate(stored, stored, Layers.ONE, Map.of(), keys);
  }

  /**
   * Returns the complete set of keys after merging {@code source} into the stored ones. It can be
   * passed to {@link #replacing}.
   */
  public static Map<Octets, StoredValue> merged(
      Map<Octets, StoredValue> stored, Map<Octets, StoredValue> source, Layers layers) {
    Map<Octets, StoredValue> promised = new HashMap<>(stored);
    long newest = stored.values().stream().mapToLong(StoredValue::modRevision).max().orElse(0);
    source.forEach((key, held) -> promised.put(key, held.at(newest + 1 + held.modRevision())));
    Map<Octets, Map<Octets, StoredValue>> present = layers.split(stored);
    layers
        .split(source)
        .forEach(
            (prefix, wanted) ->
                listRemainders(present.getOrDefault(prefix, Map.of()), wanted)
                    .forEach(name -> promised.remove(prefix.concat(name))));
    return promised;
  }

  /**
   * Returns a warning if writing keys to a folder as plain data could make an application read a
   * wrong value from them; empty otherwise. If two keys set one property, such as {@code a.b} and
   * {@code a/b}, the newer key wins. Updates preserve that order only in known layers, but an
   * application may read other folders too.
   *
   * @param stored the keys that are in the store now
   * @param promised the keys that the store is to have afterwards
   * @param layers the known layers, whose keys are not checked
   * @param folder the key prefix to check as if it were a layer
   */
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
      Map<Octets, Octets> hiddenBy,
      Set<Octets> forced) {
    Map<Octets, StoredValue> promised = new HashMap<>(source);
    hiddenBy.forEach(
        (key, winner) -> {
          promised.remove(key);
          relied.add(winner);
          duplicates.add(key);
          notes.add(
              "%s is %s, as %s sets the same property and hides it"
                  .formatted(key, stored.containsKey(key) ? "deleted" : "left out", winner));
        });
    Map<Octets, Integer> stepOf = new HashMap<>();
    promised.forEach(
        (key, held) -> {
          if (forced.contains(key) || differs(stored, key, held)) {
            stepOf.put(key, 0);
          }
        });
    overlaps.addAll(layers.overlaps(promised));
    // Process the pairs from the lowest-priority winner to the highest. A winner's write is
    // scheduled after that of the key it overrides, so that key must have been scheduled first.
    overlaps.sort(
        Comparator.comparing(Overlap::winner, Overlaps.strongestFirst(promised).reversed()));
    overlaps.forEach(overlap -> order(overlap, stored, stepOf));
    overlaps.removeIf(
        pair -> !stepOf.containsKey(pair.winner()) && !stepOf.containsKey(pair.loser()));
    overlaps.forEach(pair -> relied.addAll(List.of(pair.winner(), pair.loser())));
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
      notes.add(
          "%s is written again unchanged, so that it wins over %s for %s"
              .formatted(winner, overlap.loser(), overlap.property()));
    }
    if (loserStep != null) {
      boolean winsByName = winner.toString().compareTo(overlap.loser().toString()) < 0;
      steps.merge(winner, winsByName ? loserStep : loserStep + 1, Math::max);
      if (!winsByName) {
        conflicts.add(overlap);
      }
    }
  }

  /**
   * Finds the keys in {@code promised} (the wanted keys) that have no effect, because another
   * wanted key with a higher priority sets the same property, as {@code a.b} and {@code a/b} do.
   * The result maps each such key to the key that overrides it. A pair is left out if the store
   * already has both keys with the wanted values, and the same key wins there.
   */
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

  /**
   * Returns the keys in {@code stored} that are left over from a list that the new keys in {@code
   * source} replace. For example, {@code hosts[2]} is left over if the new keys are {@code
   * hosts[0]} and {@code hosts[1]}.
   */
  private static Set<Octets> listRemainders(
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

  /**
   * Returns the keys in {@code stored} to delete because the new keys in {@code source} replace
   * their list, such as {@code hosts[2]} if the new list has two elements. All keys are given
   * without their layer's prefix. For Spring, every relaxed spelling of the list's name counts.
   */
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

  private SortedMap<Octets, Optional<StoredValue>> step(int index) {
    while (steps.size() <= index) {
      steps.add(new TreeMap<>());
    }
    return steps.get(index);
  }

  /**
   * Returns the writes of this update, grouped into the revisions that must be committed one after
   * another. Each map is one revision, and maps a key to its new value, or to empty if the key is
   * to be deleted.
   */
  public List<SortedMap<Octets, Optional<StoredValue>>> steps() {
    return steps;
  }

  /**
   * Returns all writes and deletions in one map. They may be committed as one revision only if
   * there are no {@link #conflicts}.
   */
  public SortedMap<Octets, Optional<StoredValue>> changes() {
    NavigableMap<Octets, Optional<StoredValue>> all = new TreeMap<>();
    steps.forEach(all::putAll);
    return all;
  }

  /**
   * Returns the pairs of keys that set the same property and must be written in separate revisions,
   * because within one revision the wrong key would win.
   */
  public List<Overlap> conflicts() {
    return conflicts;
  }

  /**
   * Describes the {@link #conflicts} for an error message, as in "a.b must stay newer than a/b, as
   * both set a.b". The text contains no values.
   */
  public String describeConflicts() {
    return describeConflicts("");
  }

  /**
   * Like {@link #describeConflicts()}, but puts a layer's key prefix, such as {@code config/shop/},
   * before each key in the message.
   */
  public String describeConflicts(String layer) {
    return conflicts.stream()
            .limit(NAMED_MAX)
            .map(
                one ->
                    "%s must stay newer than %s, as both set %s"
                        .formatted(layer + one.winner(), layer + one.loser(), one.property()))
            .collect(Collectors.joining("; "))
        + (conflicts.size() > NAMED_MAX ? "; and " + (conflicts.size() - NAMED_MAX) + " more" : "");
  }

  /**
   * Returns the pairs of keys that set the same property, such as {@code a.b} and {@code a/b}, and
   * of which this update writes at least one. The newer key decides the value, so a pair's winner
   * must not be written before its loser.
   */
  public List<Overlap> overlaps() {
    return overlaps;
  }

  /**
   * Returns the keys that are deleted or not written because another spelling of the same property
   * overrides them.
   */
  public SortedSet<Octets> duplicates() {
    return duplicates;
  }

  /**
   * Returns the unchanged keys that are written again, so that they stay newer than other keys that
   * set the same property.
   */
  public SortedSet<Octets> rewritten() {
    return rewritten;
  }

  /**
   * Returns the stored keys that this update does not write but relies on, so that it is correct
   * only while they stay unchanged. Each sets the same property as a key that the update changes or
   * leaves out, as {@code a.b} and {@code a/b} do.
   */
  public SortedSet<Octets> rivals() {
    NavigableSet<Octets> rivals = new TreeSet<>(relied);
    steps.forEach(step -> step.keySet().forEach(rivals::remove));
    return rivals;
  }

  /**
   * Returns messages for the user about keys that are deleted or skipped as duplicates, or
   * rewritten to keep their precedence. The messages contain no values.
   */
  public List<String> notes() {
    if (notes.size() <= NOTES_MAX) {
      return notes;
    }
    List<String> first = new ArrayList<>(notes.subList(0, NOTES_MAX));
    first.add("and " + (notes.size() - NOTES_MAX) + " more keys like these");
    return first;
  }
}
