package io.holdfast.server.cli.gitops;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the stored keys that stay, and that win over a value of the files in some profile. */
final class HiddenValues {
  private final Map<String, List<StoredKey>> promised = new HashMap<>();
  private final Map<String, List<StoredKey>> actual = new HashMap<>();
  private final Map<String, List<StoredKey>> shared = new HashMap<>();
  private final Set<String> profiles = new TreeSet<>(Set.of(""));
  private final Dialect dialect;

  private HiddenValues(Dialect dialect) {
    this.dialect = dialect;
  }

  /**
   * Describes each such key.
   *
   * @param sharedKeys those that the shared files stand for, by profile
   */
  static List<String> of(
      StoredApplication stored,
      ApplicationUpdate update,
      Map<String, Map<Octets, StoredValue>> sharedKeys) {
    if (!update.leavesOtherKeys()) {
      return List.of();
    }
    HiddenValues all = new HiddenValues(update.dialect());
    update
        .wanted()
        .forEach(
            (profile, keys) -> {
              all.promised.put(profile, all.read(profile, "", keys));
              all.actual.put(
                  profile, all.read(profile, stored.prefix(profile), update.after(profile)));
            });
    sharedKeys.forEach((profile, keys) -> all.shared.put(profile, all.read(profile, "", keys)));
    SortedMap<String, String> byKey = new TreeMap<>();
    all.profiles.forEach(profile -> all.compare(profile, byKey));
    return List.copyOf(byKey.values());
  }

  private List<StoredKey> read(String profile, String prefix, Map<Octets, StoredValue> keys) {
    profiles.add(profile);
    Octets start = Octets.utf8(prefix);
    List<StoredKey> read = new ArrayList<>();
    keys.forEach(
        (key, held) -> {
          StoredKey stored = new StoredKey(start.concat(key), start.length(), held, true, dialect);
          read.add(stored);
          stored.document().flatMap(StoredDocument::profile).ifPresent(profiles::add);
          ProfileNames.inPath(key.toString()).ifPresent(one -> profiles.addAll(one.profiles()));
        });
    return read;
  }

  private void compare(String profile, Map<String, String> byKey) {
    Map<String, StoredClaim> after = resolve(actual, profile);
    new TreeMap<>(resolve(promised, profile))
        .forEach(
            (name, claim) -> {
              // A shorter list hides the elements that it lacks.
              String list = ListNames.root(name);
              Optional<StoredClaim> winner =
                  Optional.ofNullable(
                      after.getOrDefault(name, after.getOrDefault(list + "[0]", after.get(list))));
              winner
                  .map(StoredClaim::property)
                  .filter(
                      one ->
                          claim.property().isListed()
                              && !one.value().equals(claim.property().value()))
                  .ifPresent(
                      one ->
                          byKey.putIfAbsent(
                              one.key(),
                              "warning: %s hides the files' value of %s%s"
                                  .formatted(
                                      one.key(),
                                      name,
                                      profile.isEmpty() ? "" : " in the profile " + profile)));
            });
  }

  private Map<String, StoredClaim> resolve(Map<String, List<StoredKey>> own, String profile) {
    StoredKey.Profiles active = StoredKey.Profiles.of(dialect.active(profile));
    List<StoredClaim> claims = new ArrayList<>();
    int rank = 0;
    for (Map<String, List<StoredKey>> layers : List.of(own, shared)) {
      for (String layer : Stream.concat(active.names().stream(), Stream.of("")).toList()) {
        for (StoredKey key : layers.getOrDefault(layer, List.of())) {
          claims.addAll(key.read(rank, active, List::of).claims());
        }
        rank++;
      }
    }
    return Precedence.winners(claims, dialect);
  }
}
