package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.SpringNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.PropertySources;

/**
 * Orders the stored property names, because Spring fills a map in the order in which a source lists
 * its entries. Entries of a stored document keep their order. Properties in separate keys take the
 * order of the application's files. Immutable.
 */
final class NameOrder {
  static final NameOrder WITHOUT_FILES = new NameOrder(List.of());

  /**
   * The position of each name in the application's files. A prefix, such as {@code a} for {@code
   * a.b}, comes just before the first name under it.
   */
  private final Map<String, Integer> asWritten = new HashMap<>();

  /**
   * The same positions keyed by the relaxed form of each name, for keys that are spelled
   * differently.
   */
  private final Map<String, Integer> relaxed = new HashMap<>();

  private NameOrder(List<String> inFiles) {
    for (String name : inFiles) {
      SpringNames.ancestors(name).forEach(this::add);
      add(name);
    }
  }

  /** Takes the order of the files that Boot has loaded. */
  static NameOrder of(PropertySources sources) {
    return new NameOrder(
        sources.stream()
            .filter(OriginTrackedMapPropertySource.class::isInstance)
            .map(OriginTrackedMapPropertySource.class::cast)
            .flatMap(file -> Stream.of(file.getPropertyNames()))
            .toList());
  }

  private void add(String name) {
    int position = asWritten.size();
    if (asWritten.putIfAbsent(name, position) == null) {
      relaxed.putIfAbsent(SpringNames.visible(name), position);
    }
  }

  /**
   * Returns these names of a snapshot in the order in which the property source is to list them.
   */
  String[] sorted(Collection<String> names, ConfigSnapshot snapshot) {
    List<String> inDocuments =
        names.stream()
            .filter(name -> snapshot.orderOf(name).isPresent())
            .sorted(
                Comparator.comparing((String name) -> snapshot.orderOf(name).orElseThrow())
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    NameOrder documents = new NameOrder(inDocuments);
    // The names that occur both in a stored document and in the application's own files, keyed by
    // their position in those files.
    TreeMap<Integer, String> shared = new TreeMap<>();
    inDocuments.forEach(name -> find(name).ifPresent(position -> shared.put(position, name)));
    return names.stream()
        .map(
            name ->
                snapshot.orderOf(name).isPresent()
                    ? new Place(documents.nearest(name), Integer.MAX_VALUE, name)
                    : placeOfKey(name, documents, shared))
        .sorted(
            Comparator.comparingInt(Place::inDocuments)
                .thenComparingInt(Place::inFiles)
                .thenComparing(Place::name))
        .map(Place::name)
        .toArray(String[]::new);
  }

  private record Place(int inDocuments, int inFiles, String name) {}

  /**
   * Returns where a property goes in the list of property names, if it is stored as its own key and
   * not inside a document such as a YAML file. The order of the application's own files is kept.
   * For example, if they list {@code a} before {@code b}, the stored key {@code a} goes before the
   * entry {@code b} of a stored document.
   *
   * @param documents the order of the properties in stored documents
   * @param shared the names that are both in a stored document and in the application's files,
   *     keyed by their position in those files
   */
  private Place placeOfKey(String name, NameOrder documents, NavigableMap<Integer, String> shared) {
    int inFiles = nearest(name);
    if (find(name).isEmpty() && documents.depthOf(name) >= depthOf(name)) {
      return new Place(documents.nearest(name), inFiles, name);
    }
    Map.Entry<Integer, String> next = shared.ceilingEntry(inFiles);
    return new Place(
        next == null ? Integer.MAX_VALUE : documents.nearest(next.getValue()), inFiles, name);
  }

  private Optional<Integer> find(String name) {
    return Optional.ofNullable(asWritten.get(name))
        .or(() -> Optional.ofNullable(relaxed.get(SpringNames.visible(name))));
  }

  /**
   * Counts how many prefixes of a property name occur in this ordering. For {@code a.b.c}, the
   * result is 2 if {@code a} and {@code a.b} occur, and 1 if only {@code a} does.
   */
  private int depthOf(String name) {
    return asWritten.isEmpty()
        ? 0
        : (int)
            SpringNames.ancestors(name).stream().takeWhile(one -> find(one).isPresent()).count();
  }

  /**
   * Returns a property's position in this ordering. An unknown name gets the position of its
   * longest known prefix, or -1 if it has none.
   *
   * <p>For example, suppose that only {@code map.a.x} is known. A new {@code map.b.x} gets the
   * position of {@code map}, and so precedes the known map entries. A new {@code map.a.y} gets the
   * position of {@code map.a}, so the map entry {@code a} does not move.
   */
  private int nearest(String name) {
    return find(name)
        .orElseGet(
            () -> {
              int depth = depthOf(name);
              return depth == 0
                  ? -1
                  : find(SpringNames.ancestors(name).get(depth - 1)).orElseThrow();
            });
  }

  /**
   * Returns the names that are in both arrays, but whose order relative to their siblings differs.
   *
   * @param group returns a key that siblings share, such as the name of their map; empty for a name
   *     whose position does not matter
   */
  static Set<String> moved(
      String[] before, String[] after, Function<String, Optional<String>> group) {
    Map<String, List<String>> later = grouped(after, before, group);
    Set<String> moved = new HashSet<>();
    grouped(before, after, group)
        .forEach(
            (key, names) -> {
              for (int index = 0; index < names.size(); index++) {
                if (!names.get(index).equals(later.get(key).get(index))) {
                  moved.add(names.get(index));
                }
              }
            });
    return moved;
  }

  private static Map<String, List<String>> grouped(
      String[] names, String[] others, Function<String, Optional<String>> group) {
    Set<String> common = new HashSet<>(List.of(others));
    Map<String, List<String>> groups = new HashMap<>();
    for (String name : names) {
      if (common.contains(name)) {
        group
            .apply(name)
            .ifPresent(key -> groups.computeIfAbsent(key, first -> new ArrayList<>()).add(name));
      }
    }
    return groups;
  }
}
