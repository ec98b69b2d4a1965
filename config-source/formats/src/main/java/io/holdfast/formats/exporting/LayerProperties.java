package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the properties that an application gets from the keys under its prefix and its profiles'
 * prefixes, such as {@code config/shop/} and {@code config/shop,prod/}. It does so by the
 * ConfigSource's own rules. A value that differs under a profile gets a name such as {@code
 * %prod.greeting}.
 */
final class LayerProperties {
  private static final int PROFILES_MAX = 100;

  private LayerProperties() {}

  static SortedMap<String, String> of(Application application, Warnings warnings) {
    Map<String, StoredClaim> base = winners(application, List.of());
    SortedMap<String, String> properties = new TreeMap<>();
    base.forEach(
        (name, claim) -> {
          if (ProfileNames.length(name) == 0) {
            properties.put(name, claim.property().value());
          }
        });
    for (String profile : profiles(application)) {
      Map<String, StoredClaim> under = winners(application, List.of(profile));
      Set<String> changed = new HashSet<>();
      under.forEach(
          (name, claim) -> {
            if (!claim.hasSourceOf(base.get(name))) {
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

  private static Set<String> profiles(Application application) {
    application.forEach(one -> checkConditions(one, application));
    Set<String> profiles = new TreeSet<>();
    application.profiles(key -> true).forEach(profiles::addAll);
    if (profiles.size() > PROFILES_MAX || !profiles.stream().allMatch(ProfileExpression::isName)) {
      throw Export.unfit(
          "there are more than "
              + PROFILES_MAX
              + " profiles, or a profile name contains a dot or a space");
    }
    return profiles;
  }

  /**
   * Throws if part of a stored YAML or properties file applies only under a combination of
   * profiles, which a {@code %profile.} prefix cannot express. Examples are a section for {@code
   * prod & eu}, and a section for {@code eu} in a file that itself belongs to the profile {@code
   * prod}.
   */
  private static void checkConditions(Application.Parsed parsed, Application application) {
    StoredKey key = parsed.key();
    Optional<String> file = key.document().flatMap(StoredDocument::profile);
    Optional<String> only = application.place().profileOf(parsed.layer()).or(() -> file);
    List<List<String>> conditions = new ArrayList<>();
    file.map(List::of).ifPresent(conditions::add);
    key.validSections()
        .forEach(
            one -> one.condition().map(application.dialect()::layersOf).ifPresent(conditions::add));
    for (List<String> named : conditions) {
      if (named.isEmpty() || (only.isPresent() && !Set.of(only.get()).containsAll(named))) {
        throw needsSeveralProfiles(key.key().toString());
      }
    }
  }

  private static IllegalArgumentException needsSeveralProfiles(String key) {
    return Export.unfit(key + " depends on a combination of profiles, which a file cannot express");
  }

  private static Map<String, StoredClaim> winners(Application application, List<String> profiles) {
    EffectiveConfig config = application.resolve(profiles);
    config
        .unreadable()
        .forEach(
            (key, problem) -> {
              throw Export.unreadable(key, problem);
            });
    Map<String, StoredClaim> winners = new HashMap<>();
    for (String name : config.allNames()) {
      StoredClaim claim = config.winner(name).orElseThrow();
      // A Spring application does not see %dev.port among its property names while the profile dev
      // is inactive. The export covers all profiles, so it must include such names anyway.
      boolean listed =
          claim.property().isListed()
              || (config.dialect() == Dialect.SPRING && ProfileNames.isMarked(name));
      if (listed && !(claim.rank().inDocument() && Section.isCondition(name))) {
        winners.put(name, claim);
      }
    }
    return winners;
  }
}
