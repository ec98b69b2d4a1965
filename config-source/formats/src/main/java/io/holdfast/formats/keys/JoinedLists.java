package io.holdfast.formats.keys;

import io.holdfast.formats.parse.TreeProperties;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a list of indexed keys its comma-separated form too, as a YAML file has it: {@code
 * hosts[0]} and {@code hosts[1]} also give {@code hosts}.
 */
public final class JoinedLists {
  /** Orders indexes numerically without parsing them, because they may be too long for a number. */
  private static final Comparator<String> BY_INDEX =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private JoinedLists() {}

  /**
   * Finds the lists among the property names that have an element 0 and only scalar elements. Maps
   * each, such as {@code hosts}, to its elements' names in index order.
   */
  public static Map<String, List<String>> ofScalars(Collection<String> names) {
    Map<String, List<String>> lists = new HashMap<>();
    Set<String> nested = new HashSet<>();
    for (String name : names) {
      for (ListNames.Element element : ListNames.elements(name)) {
        if (element.rest().isEmpty()) {
          lists.computeIfAbsent(element.list(), list -> new ArrayList<>()).add(name);
        } else {
          nested.add(element.list());
        }
      }
    }
    lists.values().forEach(elements -> elements.sort(BY_INDEX));
    lists
        .entrySet()
        .removeIf(
            list -> nested.contains(list.getKey()) || !list.getValue().get(0).endsWith("[0]"));
    return lists;
  }

  /**
   * Adds a comma-separated value {@code hosts} for indexed keys such as {@code hosts[0]} and {@code
   * hosts[1]}, unless {@code hosts} already has a value of at least the same priority.
   */
  static void addTo(Map<String, StoredClaim> winners) {
    List<String> listed =
        winners.keySet().stream().filter(name -> winners.get(name).property().isListed()).toList();
    Map<String, StoredClaim> joined = new HashMap<>();
    ofScalars(listed)
        .forEach(
            (list, names) -> {
              List<StoredClaim> elements = names.stream().map(winners::get).toList();
              StoredClaim first = elements.get(0);
              StoredClaim whole = winners.get(list);
              if (!first.rank().inDocument() && (whole == null || first.outranks(whole))) {
                joined.put(list, new StoredClaim(first.rank(), list, property(elements)));
              }
            });
    winners.putAll(joined);
  }

  /**
   * Joins the values of a list's elements into one comma-separated value. The result carries the
   * key and mod revision of the element that changed last.
   */
  private static StoredProperty property(List<StoredClaim> elements) {
    List<StoredProperty> all = elements.stream().map(StoredClaim::property).toList();
    StoredProperty newest =
        Collections.max(all, Comparator.comparingLong(StoredProperty::modRevision));
    return new StoredProperty(
        TreeProperties.joined(all.stream().map(StoredProperty::value).toList()),
        newest.key(),
        newest.modRevision());
  }
}
