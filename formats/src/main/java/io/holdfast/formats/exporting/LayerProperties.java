package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.ProfileLayers;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredKey.Profiles;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The properties that an application gets from its folder and the layers of its profiles, by the
 * ConfigSource's own rules. What differs under a profile has the prefix {@code %profile.}.
 */
final class LayerProperties {
  private static final int PROFILES_MAX = 100;

  private final List<StoredKey> common = new ArrayList<>();
  private final Map<String, List<StoredKey>> layers = new HashMap<>();
  private final NavigableSet<String> profiles = new TreeSet<>();

  LayerProperties(
      String folder, Optional<ProfileLayers> places, SortedMap<Octets, StoredValue> stored) {
    byProfile(folder, places, stored)
        .forEach(
            (profile, keys) -> {
              Octets start =
                  Octets.utf8(profile.isEmpty() ? folder : places.orElseThrow().folder(profile));
              List<StoredKey> layer =
                  profile.isEmpty()
                      ? common
                      : layers.computeIfAbsent(profile, any -> new ArrayList<>());
              keys.forEach(
                  (name, value) ->
                      layer.add(new StoredKey(start.concat(name), start.length(), value, true)));
            });
  }

  /** The keys by their names within each layer. The profile of the folder itself is empty. */
  static SortedMap<String, Map<Octets, StoredValue>> byProfile(
      String folder, Optional<ProfileLayers> places, SortedMap<Octets, StoredValue> stored) {
    SortedMap<String, Map<Octets, StoredValue>> all = new TreeMap<>();
    Octets own = Octets.utf8(folder);
    stored.forEach(
        (key, value) -> {
          if (key.startsWith(own)) {
            all.computeIfAbsent("", any -> new TreeMap<>()).put(key.dropFirst(own.length()), value);
            return;
          }
          String rest = key.toString().substring(places.orElseThrow().prefix().length());
          String profile = rest.substring(0, Math.max(0, rest.indexOf('/')));
          if (!profile.isEmpty()) {
            int length = Octets.utf8(places.get().folder(profile)).length();
            all.computeIfAbsent(profile, any -> new TreeMap<>()).put(key.dropFirst(length), value);
          }
        });
    return all;
  }

  SortedMap<String, String> resolve(Warnings warnings) {
    Map<String, StoredClaim> base = winners(List.of(), Profiles.NONE);
    findProfiles(base.keySet());
    SortedMap<String, String> properties = new TreeMap<>();
    base.forEach(
        (name, claim) -> {
          if (ProfileNames.length(name) == 0) {
            properties.put(name, claim.property().value());
          }
        });
    for (String profile : profiles) {
      Map<String, StoredClaim> under =
          winners(layers.getOrDefault(profile, List.of()), Profiles.of(List.of(profile)));
      Set<String> changed = new HashSet<>();
      under.forEach(
          (name, claim) -> {
            if (!claim.equals(base.get(name))) {
              changed.add(ListNames.root(name));
            }
          });
      under.forEach(
          (name, claim) -> {
            if (changed.contains(ListNames.root(name))) {
              if (ProfileNames.length(name) > 0) {
                throw needsSeveralProfiles(claim.property().key());
              }
              properties.put(ProfileNames.under(profile, name), claim.property().value());
            }
          });
      base.keySet().stream()
          .filter(name -> !under.containsKey(name) && ProfileNames.length(name) == 0)
          .forEach(name -> warnings.add(shorterList(ListNames.root(name), profile)));
    }
    return properties;
  }

  private static String shorterList(String list, String profile) {
    return "the profile "
        + profile
        + " replaces the list "
        + list
        + "; read as a file, SmallRye Config merges the two by index";
  }

  private void findProfiles(Set<String> names) {
    profiles.addAll(layers.keySet());
    names.forEach(
        name -> ProfileNames.at(name, 0).ifPresent(one -> profiles.addAll(one.profiles())));
    for (StoredKey key : common) {
      Optional<String> own = key.document().flatMap(StoredDocument::profile);
      own.ifPresent(profiles::add);
      profiles.addAll(conditions(key, own));
    }
    layers.forEach((profile, keys) -> keys.forEach(key -> conditions(key, Optional.of(profile))));
    if (profiles.size() > PROFILES_MAX || !profiles.stream().allMatch(ProfileExpression::isName)) {
      throw Export.unfit(
          "there are more than "
              + PROFILES_MAX
              + " profiles, or a profile name contains a dot or a space");
    }
  }

  /** The profiles that the key's document names; none but {@code only}, if that is given. */
  private static Set<String> conditions(StoredKey key, Optional<String> only) {
    Set<String> named = new HashSet<>();
    key.document().flatMap(StoredDocument::profile).ifPresent(named::add);
    try {
      for (Section section : key.sections()) {
        Optional<List<String>> any = section.condition().map(ProfileExpression::alternatives);
        if (any.filter(List::isEmpty).isPresent()) {
          throw needsSeveralProfiles(key.key().toString());
        }
        any.ifPresent(named::addAll);
      }
    } catch (InvalidFileException invalid) {
      throw Export.unfit("the document " + key.key() + " is invalid: " + invalid.getMessage());
    }
    if (only.isPresent() && !Set.of(only.get()).containsAll(named)) {
      throw needsSeveralProfiles(key.key().toString());
    }
    return named;
  }

  private static IllegalArgumentException needsSeveralProfiles(String key) {
    return Export.unfit(key + " depends on a combination of profiles, which a file cannot express");
  }

  private Map<String, StoredClaim> winners(List<StoredKey> layer, Profiles active) {
    List<StoredClaim> claims = new ArrayList<>();
    layer.forEach(key -> claims.addAll(claims(key, 0, active)));
    common.forEach(key -> claims.addAll(claims(key, 1, active)));
    Map<String, StoredClaim> winners = new HashMap<>(Precedence.winners(claims));
    winners
        .values()
        .removeIf(
            claim ->
                !claim.property().isListed()
                    || (claim.rank().inDocument() && Section.isCondition(claim.name())));
    return winners;
  }

  static List<StoredClaim> claims(StoredKey key, int layer, Profiles active) {
    StoredKey.Reading reading = key.read(layer, active, List::of);
    if (reading.problem().isPresent()) {
      throw Export.unfit("applications cannot read " + key.key() + ": " + reading.problem().get());
    }
    return reading.claims();
  }
}
