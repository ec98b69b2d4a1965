package io.holdfast.server.cli.gitops;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.text.Octets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds stored keys that {@code apply} leaves in place and that override a value from the files in
 * some profile.
 */
final class HiddenValues {
  private HiddenValues() {}

  /**
   * Returns a message for each stored key that stays after {@code apply} and overrides a value from
   * the configuration files.
   *
   * @param update the planned writes of the application
   * @param shared the planned writes of the shared layer, whose files count too
   */
  static List<String> of(ApplicationUpdate update, Optional<ApplicationUpdate> shared) {
    if (!update.leavesOtherKeys()) {
      return List.of();
    }
    Map<Octets, Optional<StoredValue>> ofShared =
        shared.map(ApplicationUpdate::wanted).orElse(Map.of());
    Application after = update.after().with(ofShared);
    Application promised = after.withValues(new TreeMap<>()).with(ofShared).with(update.wanted());
    SortedSet<List<String>> lists =
        new TreeSet<>(Comparator.comparing(one -> String.join(",", one)));
    lists.add(List.of());
    Stream.of(promised, after).forEach(one -> lists.addAll(one.profiles(key -> true)));
    SortedMap<String, String> byKey = new TreeMap<>();
    for (List<String> profiles : lists) {
      List<String> active = after.dialect().inEffect(profiles);
      compare(promised.resolve(active), after.resolve(active), String.join(",", profiles), byKey);
    }
    return List.copyOf(byKey.values());
  }

  private static void compare(
      EffectiveConfig promised, EffectiveConfig after, String profile, Map<String, String> byKey) {
    for (String name : promised.names()) {
      String value = promised.winner(name).orElseThrow().property().value();
      // A list is overridden as a whole. So hosts[2] from the files is also hidden by a stored
      // hosts[0] or hosts, even if no stored key sets hosts[2].
      String list = ListNames.root(name);
      after
          .winner(name)
          .or(() -> after.winner(list + "[0]"))
          .or(() -> after.winner(list))
          .map(StoredClaim::property)
          .filter(one -> !one.value().equals(value))
          .ifPresent(
              one ->
                  byKey.putIfAbsent(
                      one.key(),
                      "warning: %s hides the files' value of %s%s"
                          .formatted(
                              one.key(),
                              name,
                              profile.isEmpty() ? "" : " in the profile " + profile)));
    }
  }
}
