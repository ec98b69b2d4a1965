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
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds stored keys that {@code apply} leaves in place and that override a value from the files in
 * some profile.
 */
final class HiddenValues {
  private HiddenValues() {}

  /**
   * A stored key that overrides a value from the files.
   *
   * @param isNew whether {@code apply} would write that value now
   */
  record Hidden(String key, String text, boolean isNew) {}

  /**
   * Returns the stored keys that stay after {@code apply} and override a value from the files.
   *
   * @param shared the shared layer, whose files count too
   */
  static List<Hidden> of(Comparison own, Optional<Comparison> shared) {
    ApplicationUpdate update = own.update();
    if (!update.leavesOtherKeys()) {
      return List.of();
    }
    Map<Octets, Optional<StoredValue>> ofShared =
        shared.map(one -> one.update().wanted()).orElse(Map.of());
    Application after = update.after().with(ofShared);
    Application promised = after.withValues(new TreeMap<>()).with(ofShared).with(update.wanted());
    SortedSet<List<String>> lists =
        new TreeSet<>(Comparator.comparing(one -> String.join(",", one)));
    lists.add(List.of());
    Stream.of(promised, after).forEach(one -> lists.addAll(one.profiles(key -> true)));
    Set<String> written =
        Stream.concat(Stream.of(own), shared.stream())
            .flatMap(one -> one.changes().all().stream())
            .map(change -> change.key().asUtf8())
            .collect(Collectors.toSet());
    SortedMap<String, Hidden> byKey = new TreeMap<>();
    for (List<String> profiles : lists) {
      List<String> active = after.dialect().inEffect(profiles);
      compare(
          promised.resolve(active),
          after.resolve(active),
          String.join(",", profiles),
          written,
          byKey);
    }
    return List.copyOf(byKey.values());
  }

  private static void compare(
      EffectiveConfig promised,
      EffectiveConfig after,
      String profile,
      Set<String> written,
      Map<String, Hidden> byKey) {
    for (String name : promised.names()) {
      StoredClaim ofFiles = promised.winner(name).orElseThrow();
      String text =
          " hides the files' value of "
              + name
              + (profile.isEmpty() ? "" : " in the profile " + profile);
      // A list is overridden as a whole. So hosts[2] from the files is also hidden by a stored
      // hosts[0] or hosts, even if no stored key sets hosts[2].
      String list = ListNames.root(name);
      after
          .winner(name)
          .or(() -> after.winner(list + "[0]"))
          .or(() -> after.winner(list))
          .map(StoredClaim::property)
          .filter(one -> !one.value().equals(ofFiles.property().value()))
          .map(
              one ->
                  new Hidden(
                      one.key(), one.key() + text, written.contains(ofFiles.property().key())))
          .ifPresent(
              one -> byKey.merge(one.key(), one, (first, next) -> first.isNew() ? first : next));
    }
  }
}
