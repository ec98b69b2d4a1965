package io.holdfast.formats.importing;

import io.holdfast.formats.keys.ListNames;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Merges properties so that a list is replaced as a whole. For example, a higher-priority {@code
 * hosts} or {@code hosts[0]} removes all lower-priority {@code hosts[n]}.
 */
final class WholeLists {
  private WholeLists() {}

  /**
   * Adds the {@code stronger} properties to {@code target}, after removing the elements of the
   * lists that they replace.
   */
  static <T> void override(NavigableMap<String, T> target, Map<String, T> stronger) {
    removeElements(target, stronger.keySet());
    target.putAll(stronger);
  }

  /**
   * Removes the elements of each list that the names replace. For example, both {@code hosts} and
   * {@code hosts[0]} remove every {@code hosts[n]}.
   */
  static void removeElements(NavigableMap<String, ?> target, Collection<String> names) {
    if (target.isEmpty()) {
      return;
    }
    Set<String> lists = indexed(names);
    lists.addAll(names);
    for (String list : lists) {
      // ':' follows '9' in ASCII, so this range covers all indexes.
      target
          .subMap(list + "[0", list + "[:")
          .keySet()
          .removeIf(
              name -> ListNames.elements(name).stream().anyMatch(one -> one.list().equals(list)));
    }
  }

  /**
   * Returns the names of the lists whose first element is set: {@code hosts[0]} gives {@code
   * hosts}.
   */
  static Set<String> indexed(Collection<String> names) {
    return names.stream()
        .flatMap(name -> ListNames.elements(name).stream())
        .filter(ListNames.Element::first)
        .map(ListNames.Element::list)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
