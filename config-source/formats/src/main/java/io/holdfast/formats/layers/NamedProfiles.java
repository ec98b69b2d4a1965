package io.holdfast.formats.layers;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Collects the profiles, and combinations of profiles, that an application's keys mention. */
record NamedProfiles(Set<List<String>> found) {
  private static final long LIST_BYTES = 150;

  /**
   * The maximum number of profiles in a condition, such as {@code prod & eu}, for which every
   * combination is tested.
   */
  private static final int COMBINED_MAX = 6;

  /**
   * Adds the profiles that a key mentions in its name or, if it holds a whole configuration file,
   * in that file.
   */
  void addFrom(StoredKey key) {
    key.name().ifPresent(this::addPrefixes);
    if (key.document().isPresent()) {
      key.document().get().profile().ifPresent(this::add);
      key.validSections().forEach(section -> section.condition().ifPresent(this::addCondition));
      key.entries().forEach(entry -> addPrefixes(entry.name()));
    }
  }

  /** Adds the profiles in a name's prefixes. {@code %eu.%prod.name} needs both together. */
  private void addPrefixes(String name) {
    List<String> needed = new ArrayList<>(0);
    for (ProfileNames.Prefix prefix : ProfileNames.prefixes(name)) {
      List<String> alternatives = prefix.profiles().stream().filter(one -> !one.isEmpty()).toList();
      alternatives.forEach(this::add);
      alternatives.stream().limit(1).forEach(needed::add);
    }
    if (needed.size() > 1) {
      add(needed.stream().distinct().toList());
    }
  }

  /**
   * Adds the profiles in a condition and their combinations, because no single profile satisfies
   * {@code prod & eu}.
   */
  private void addCondition(Entry condition) {
    List<String> names = ProfileExpression.names(condition);
    names.forEach(this::add);
    if (names.size() <= COMBINED_MAX && condition.value().toString().contains("&")) {
      for (int bits = 1; bits < 1 << names.size(); bits++) {
        int chosen = bits;
        List<String> active =
            IntStream.range(0, names.size())
                .map(position -> names.size() - 1 - position)
                .filter(position -> ((chosen >> position) & 1) == 1)
                .mapToObj(names::get)
                .toList();
        if (ProfileExpression.matches(condition, active)) {
          add(active);
        }
      }
    }
  }

  void add(String profile) {
    add(List.of(profile));
  }

  private void add(List<String> profiles) {
    if (found.add(profiles)) {
      WorkMeter.hold(LIST_BYTES + profiles.toString().length());
    }
  }
}
