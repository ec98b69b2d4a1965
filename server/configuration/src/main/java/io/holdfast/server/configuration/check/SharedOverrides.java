package io.holdfast.server.schema;

import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.layers.Layer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the properties for which a Spring Cloud Config client can get a different value than the
 * Holdfast libraries, because it ranks a shared layer higher.
 *
 * <p>In Config Server's protocol, any layer with a profile wins over any layer without one, so
 * {@code config/kafka,prod/} wins over the application's own {@code config/orders/}. If both layers
 * or neither have a profile, the name that the client lists later wins, which can also be the
 * shared layer.
 */
final class SharedOverrides {
  private SharedOverrides() {}

  /**
   * Returns one line for each property that a Config Server client may resolve differently. A line
   * names the winning and the overridden layer, as in {@code acks (config/orders/ over
   * config/kafka,prod/)}, and contains no values.
   */
  static List<String> find(Application application, Predicate<String> keys) {
    Set<List<String>> profiles = new LinkedHashSet<>(List.of(List.of()));
    profiles.addAll(application.profiles(any -> true));
    Set<String> lines = new TreeSet<>();
    for (List<String> active : profiles) {
      EffectiveConfig config = application.resolve(active);
      for (StoredClaim hidden : config.claims()) {
        String losing = config.layers().get(hidden.rank().layer());
        config
            .listed(hidden.name())
            .filter(
                winner -> keys.test(hidden.property().key()) || keys.test(winner.property().key()))
            .filter(winner -> !winner.property().value().equals(hidden.property().value()))
            .map(winner -> config.layers().get(winner.rank().layer()))
            .filter(winning -> canRankOtherwise(application.place(), winning, losing))
            .ifPresent(
                winning -> lines.add("%s (%s over %s)".formatted(hidden.name(), winning, losing)));
      }
    }
    return List.copyOf(lines);
  }

  private static boolean canRankOtherwise(ApplicationKeys place, String winning, String losing) {
    ApplicationKeys owner = place.ownerOf(losing);
    if (!place.named().contains(owner) || owner.isOwn(winning)) {
      return false;
    }
    return Layer.hasProfile(winning) == Layer.hasProfile(losing)
        ? place.isOwn(winning)
        : Layer.hasProfile(losing);
  }
}
