package io.holdfast.formats.keys;

import io.holdfast.formats.text.WorkMeter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges several property sources into one, from which Spring Boot binds the same values as from
 * the separate sources.
 *
 * <p>A source replaces a whole list if it sets the list as one value, or sets its element 0. Other
 * indexes are merged one by one, because they may be the keys of a map, as in {@code pages[404]}.
 *
 * <p>If a higher-priority source sets {@code max-size} and a lower-priority one {@code maxSize},
 * both names stay, with the higher-priority value. The second is not removed because it may be a
 * map key, whose spelling matters.
 *
 * <p>Names that differ in visible non-ASCII characters, such as {@code title.é} and {@code
 * title.ü}, keep their own values. Either one overrides a lower-priority {@code title}, because the
 * binder ignores those characters.
 */
public final class SpringSources {
  private static final long NAME_STEPS = 100;

  private SpringSources() {}

  /**
   * Removes from the lower-priority properties ({@code weaker}) those that {@code stronger}
   * overrides. Both maps are keyed by property name. Another spelling of an overridden name stays,
   * but gets the winning value.
   *
   * @param respell returns its first argument with the value of the second
   */
  public static <T> void giveWay(
      Map<String, T> weaker, Map<String, T> stronger, BinaryOperator<T> respell) {
    if (weaker.isEmpty()) {
      return;
    }
    replacedLists(weaker.keySet(), stronger.keySet()).forEach(weaker::remove);
    stronger.keySet().forEach(weaker::remove);
    Map<String, T> values = new HashMap<>();
    Map<String, T> sorted = new TreeMap<>(stronger);
    sorted.forEach((name, value) -> values.putIfAbsent(SpringNames.visible(name), value));
    sorted.forEach((name, value) -> values.putIfAbsent(SpringNames.uniform(name), value));
    weaker.replaceAll(
        (name, own) -> {
          T winner = values.get(SpringNames.visible(name));
          return winner == null ? own : respell.apply(own, winner);
        });
  }

  /**
   * Returns the property names of a lower-priority source ({@code weaker}) that belong to a list
   * which a higher-priority source ({@code stronger}) replaces as a whole. For example, {@code
   * hosts[2]} is returned if the higher-priority source sets {@code hosts[0]}.
   */
  public static Set<String> replacedLists(Collection<String> weaker, Collection<String> stronger) {
    Set<String> lists = new HashSet<>();
    for (Collection<String> names : List.of(weaker, stronger)) {
      for (String name : names) {
        WorkMeter.spend(NAME_STEPS + name.length());
        // Collect the lists that have an element [0]. Only an index in brackets marks a list, so
        // the 0 in a map key such as 10.0.0.1 does not.
        startedBy(name).flatMap(SpringSources::overriddenBy).forEach(lists::add);
      }
    }
    if (lists.isEmpty()) {
      return Set.of();
    }
    lists.retainAll(
        stronger.stream()
            .flatMap(SpringSources::overriddenBy)
            .flatMap(name -> Stream.concat(Stream.of(name), startedBy(name)))
            .collect(Collectors.toSet()));
    return weaker.stream()
        .filter(name -> isIn(lists, SpringNames.visible(name)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the two normalized forms of a property name, with and without its non-ASCII characters.
   * The property overrides both in a lower-priority source: {@code title.é} overrides {@code
   * title.é} and {@code title}.
   */
  private static Stream<String> overriddenBy(String name) {
    return Stream.of(SpringNames.visible(name), SpringNames.uniform(name));
  }

  static boolean isIn(Set<String> lists, String name) {
    return lists.contains(name)
        || ListNames.elements(name).stream().anyMatch(one -> lists.contains(one.list()));
  }

  private static Stream<String> startedBy(String name) {
    return ListNames.elements(name).stream()
        .filter(ListNames.Element::first)
        .map(ListNames.Element::list);
  }

  static Map<String, StoredClaim> winners(List<StoredClaim> claims) {
    if (claims.size() == 1) {
      return Map.of(claims.get(0).name(), claims.get(0));
    }
    List<StoredClaim> sorted = claims.stream().sorted(StoredClaim.STRONGEST_FIRST).toList();
    List<StoredClaim> listed = sorted.stream().filter(one -> one.property().isListed()).toList();
    Map<String, StoredClaim> winners = new HashMap<>();
    int end = listed.size();
    for (int start = end - 1; start >= 0; start--) {
      if (start == 0 || listed.get(start - 1).outranks(listed.get(start))) {
        Map<String, StoredClaim> source = source(listed.subList(start, end));
        giveWay(winners, source, SpringSources::respelled);
        winners.putAll(source);
        end = start;
      }
    }
    sorted.stream()
        .filter(one -> !one.property().isListed())
        .forEach(one -> winners.putIfAbsent(one.name(), one));
    return winners;
  }

  /**
   * Picks the winning value for each name within one property source. Relaxed spellings share a
   * value, but Spring keeps canonical names such as {@code node-1-1} and {@code node-11} apart.
   */
  private static Map<String, StoredClaim> source(List<StoredClaim> strongestFirst) {
    Map<String, StoredClaim> first = new HashMap<>();
    Map<String, StoredClaim> source = new HashMap<>();
    for (StoredClaim claim : strongestFirst) {
      WorkMeter.hold(NAME_STEPS + claim.name().length());
      StoredClaim winner = first.putIfAbsent(SpringNames.visible(claim.name()), claim);
      boolean own = winner == null || areDistinct(winner.name(), claim.name());
      source.putIfAbsent(claim.name(), own ? claim : respelled(claim, winner));
    }
    return source;
  }

  /**
   * Returns whether two names that normalize to the same text still have separate values within one
   * property source, as {@code node-1-1} and {@code node-11} do.
   */
  static boolean areDistinct(String one, String other) {
    return SpringNames.isCanonical(one)
        && SpringNames.isCanonical(other)
        && one.replace("-", "").equals(other.replace("-", ""));
  }

  private static StoredClaim respelled(StoredClaim own, StoredClaim winner) {
    return new StoredClaim(winner.rank(), own.name(), winner.property());
  }
}
