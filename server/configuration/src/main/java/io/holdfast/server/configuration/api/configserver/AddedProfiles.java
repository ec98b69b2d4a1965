package io.holdfast.server.configuration.api.configserver;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.parse.ProfileExpression;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Applies {@code spring.profiles.include} and {@code group}, as Config Server does. */
final class AddedProfiles {
  private static final String INCLUDE = "spring.profiles.include";
  private static final String GROUP = "spring.profiles.group.";

  /**
   * Orders property values by their layer, highest precedence first. Within a layer, shorter names
   * come first, so that the list element {@code [2]} precedes {@code [10]}.
   */
  private static final Comparator<StoredClaim> IN_ORDER =
      Comparator.<StoredClaim>comparingInt(claim -> claim.rank().layer())
          .thenComparingInt(claim -> claim.name().length())
          .thenComparing(StoredClaim::name);

  private final Map<String, List<String>> lists = new HashMap<>();
  private final Set<String> active = new LinkedHashSet<>();

  private AddedProfiles() {}

  /**
   * Returns the requested applications and profiles, plus the profiles that their properties {@code
   * spring.profiles.include} and {@code spring.profiles.group} activate. If those activate none,
   * the result equals {@code selection}.
   *
   * @param resolved the properties of the layers in {@code selection}
   * @param expansion replaces the {@code ${...}} references in a value
   */
  static Selection addTo(
      Selection selection, ResolvedLayers resolved, Function<String, Optional<String>> expansion) {
    // Add no profiles if the client asks for the profile "default". Spring's client then applies
    // spring.profiles.include itself.
    if (selection.profiles().get(0).equals(ProfileExpression.DEFAULT)) {
      return selection;
    }
    AddedProfiles added = new AddedProfiles();
    EffectiveConfig config = resolved.config();
    config.claims().stream()
        .filter(claim -> counts(claim, config) && !resolved.isConditional(claim))
        .sorted(IN_ORDER)
        .forEach(
            claim -> {
              String text = claim.property().value();
              Stream.of(expansion.apply(text).orElse(text).split(",", -1))
                  .map(String::strip)
                  .filter(profile -> !profile.isEmpty())
                  .forEach(added.list(ListNames.root(claim.name()))::add);
            });
    selection.profiles().forEach(added::activate);
    added.list(INCLUDE).forEach(added::activate);
    return selection.withProfiles(List.copyOf(added.active));
  }

  /**
   * Returns whether a value adds profiles. The {@code spring.profiles.include} values of all layers
   * are combined, but for {@code spring.profiles.group.*} only the winning value applies.
   */
  private static boolean counts(StoredClaim claim, EffectiveConfig config) {
    return claim.name().startsWith(GROUP)
        ? config.listed(claim.name()).filter(claim::equals).isPresent()
        : claim.name().startsWith(INCLUDE) && claim.property().isListed();
  }

  private List<String> list(String name) {
    return lists.computeIfAbsent(name, first -> new ArrayList<>());
  }

  /**
   * Activates a profile and, recursively, the members of its Spring profile group. It stops at a
   * number of profiles that the request would be rejected for anyway, which bounds the recursion.
   */
  private void activate(String profile) {
    if (active.size() < Selection.LAYERS_MAX && active.add(profile)) {
      list(GROUP + profile).forEach(this::activate);
    }
  }
}
