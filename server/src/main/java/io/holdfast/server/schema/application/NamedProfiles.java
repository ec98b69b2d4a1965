package io.holdfast.server.schema.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds the lists of profiles that make a difference to an application's layers. */
record NamedProfiles(Set<List<String>> found, Dialect dialect) {
  private static final long LIST_BYTES = 150;

  /** The combinations of more names in one condition are not tried. */
  private static final int COMBINED_MAX = 6;

  /** Adds those that these keys name, and parses their documents. */
  void addFrom(StoredLayers stored, Predicate<Octets> keys) {
    String base = stored.place().target();
    stored.forEach(
        true,
        dialect,
        parsed -> {
          if (keys.test(parsed.key().key())) {
            if (!parsed.layer().equals(base)) {
              Layer.of(parsed.layer(), stored.place().root())
                  .flatMap(Layer::profile)
                  .ifPresent(this::add);
            }
            addFrom(parsed.key());
          }
        });
    // The layer of a new profile has only its folder key, which is not a property.
    Octets own = Octets.utf8(base);
    for (Octets key : stored.values().keySet()) {
      if (!key.startsWith(own) && keys.test(key) && stored.parse(key, true).isEmpty()) {
        Layer.of(key.toString(), stored.place().root())
            .flatMap(Layer::profile)
            .ifPresent(this::add);
      }
    }
  }

  private void addFrom(StoredKey key) {
    key.document().flatMap(StoredDocument::profile).ifPresent(this::add);
    if (key.document().isEmpty()) {
      key.read(0, StoredKey.Profiles.NONE, List::of).claims().stream()
          .map(StoredClaim::name)
          .forEach(this::addPrefixes);
    }
    for (Section section : Dependencies.sectionsOf(key)) {
      section.condition().ifPresent(this::addCondition);
      section
          .entries()
          .keySet()
          .forEach(
              entry -> key.document().flatMap(one -> one.name(entry)).ifPresent(this::addPrefixes));
    }
  }

  /** {@code %eu.%prod.name} needs both profiles. */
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

  /** No single profile satisfies {@code prod & eu}. */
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

  private void add(String profile) {
    add(List.of(profile));
  }

  private void add(List<String> profiles) {
    if (found.add(profiles)) {
      WorkMeter.hold(LIST_BYTES + profiles.toString().length());
    }
  }
}
