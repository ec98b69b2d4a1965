package io.holdfast.server.schema.application;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty.Visibility;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The properties that the store gives an application under one list of profiles. */
final class EffectiveConfig {
  private static final Pattern INDEX = Pattern.compile("\\[\\d{1,9}]");

  private final List<String> layers;

  /** How many of the strongest layers were read in full. */
  private final int knownLayers;

  private final boolean hasLists;
  private final List<StoredClaim> claims = new ArrayList<>();
  private final SortedMap<String, StoredClaim> winners = new TreeMap<>();
  private final SortedMap<Octets, String> unreadable = new TreeMap<>();

  EffectiveConfig(StoredLayers stored, StoredKey.Profiles active, boolean documents) {
    layers = stored.place().layers(active.documents());
    Map<String, Integer> ranks = new HashMap<>();
    for (int rank = 0; rank < layers.size(); rank++) {
      ranks.putIfAbsent(layers.get(rank), rank);
    }
    knownLayers = (int) layers.stream().takeWhile(layer -> !stored.isUnread(layer)).count();
    for (Octets key : stored.values().keySet()) {
      int layer = stored.place().layerOf(key.toString()).map(ranks::get).orElse(-1);
      Optional<StoredKey> parsed = layer < 0 ? Optional.empty() : stored.parse(key, documents);
      if (parsed.isPresent()) {
        StoredKey.Reading reading = parsed.get().read(layer, active, List::of);
        claims.addAll(reading.claims());
        reading.problem().ifPresent(problem -> unreadable.put(key, problem));
      }
    }
    claims.removeIf(claim -> claim.property().visibility() == Visibility.EVENTS_ONLY);
    Map<String, List<StoredClaim>> byRoot = new HashMap<>();
    for (StoredClaim claim : claims) {
      byRoot.computeIfAbsent(ListNames.root(claim.name()), root -> new ArrayList<>(1)).add(claim);
    }
    hasLists = claims.stream().anyMatch(claim -> claim.name().endsWith("]"));
    byRoot.values().forEach(rivals -> winners.putAll(Precedence.winners(rivals)));
  }

  /** The prefixes, the strongest first. */
  List<String> layers() {
    return layers;
  }

  /** Those that win and those that are hidden. */
  List<StoredClaim> claims() {
    return claims;
  }

  Optional<StoredClaim> winner(String name) {
    return Optional.ofNullable(winners.get(name));
  }

  /** Whether no layer that was left unread can give the name another value, or any. */
  boolean isCertain(String name) {
    return winner(name).map(claim -> claim.rank().layer()).orElse(layers.size() - 1) < knownLayers;
  }

  /** The property names, as the application lists them. */
  List<String> names() {
    return winners.values().stream()
        .filter(claim -> claim.property().isListed() && !claim.name().startsWith("%"))
        .map(StoredClaim::name)
        .toList();
  }

  /** The names of a list's indexed elements. */
  List<String> elementsOf(String list) {
    if (!hasLists) {
      return List.of();
    }
    return winners.subMap(list + "[", list + "\\").keySet().stream()
        .filter(name -> isElement(name, list))
        .toList();
  }

  private static boolean isElement(String name, String list) {
    WorkMeter.spend(name.length());
    return INDEX.matcher(name).region(list.length(), name.length()).matches();
  }

  /** The keys that the application would reject as a whole, each with the reason. */
  SortedMap<Octets, String> unreadable() {
    return unreadable;
  }
}
