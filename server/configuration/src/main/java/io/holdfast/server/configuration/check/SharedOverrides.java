package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.layers.Layer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the values that change for a Config Server client when its application gets a list of
 * shared layers, which replaces Config Server's order with that of the libraries.
 *
 * <p>In Config Server's order, any layer with a profile wins over any layer without one, so {@code
 * config/kafka,prod/} wins over the application's own {@code config/orders/}. If both layers or
 * neither have a profile, the name that the client lists later wins, which can also be the shared
 * layer.
 */
final class SharedOverrides {
  private SharedOverrides() {}

  /**
   * Returns one line for each such property. A line names the two layers, as in {@code acks
   * (config/kafka,prod/ -> config/orders/)}, and contains no values.
   */
  static List<String> find(Application application) {
    Set<List<String>> profiles = new LinkedHashSet<>(List.of(List.of()));
    profiles.addAll(application.profiles(any -> true));
    Set<String> lines = new TreeSet<>();
    for (List<String> active : profiles) {
      EffectiveConfig config = application.resolve(active);
      for (StoredClaim hidden : config.claims()) {
        String losing = config.layers().get(hidden.rank().layer());
        config
            .listed(hidden.name())
            .filter(winner -> !winner.property().value().equals(hidden.property().value()))
            .map(winner -> config.layers().get(winner.rank().layer()))
            .filter(winning -> canRankOtherwise(application.place(), winning, losing))
            .ifPresent(
                winning -> lines.add("%s (%s -> %s)".formatted(hidden.name(), losing, winning)));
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
