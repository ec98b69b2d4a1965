package io.holdfast.server.configserver;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.rest.http.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The effective properties of a {@link Selection}, by Spring's rules.
 *
 * <p>{@link Application} resolves only one application, but a request may name several. Their
 * layers are therefore renamed to profile layers of one placeholder application, in the same order.
 * The made-up profile names contain a comma, so that no {@code on-profile} condition can match
 * them.
 */
final class ResolvedLayers {
  private static final ApplicationKeys PLACE = new ApplicationKeys("", "layer");

  /**
   * The order of the properties in the response. The entries of a stored file, such as {@code
   * application.yaml}, keep their order, and a key that overrides an entry takes that entry's
   * position.
   */
  private static final Comparator<StoredClaim> AS_LISTED =
      Comparator.<StoredClaim>comparingInt(claim -> claim.rank().layer())
          .thenComparing(claim -> !claim.rank().inDocument());

  /**
   * A property with its effective value, and the layer and key that give it.
   *
   * @param conditional whether that key gives it only under some profiles
   */
  record Property(
      String name, StoredProperty stored, String layer, String key, boolean conditional) {}

  private final List<String> layers;
  private final List<String> aliases = new ArrayList<>();
  private final Application application;
  private final EffectiveConfig config;

  /**
   * For each key that holds a whole file, whether each of the file's sections (YAML documents) has
   * a profile condition.
   */
  private final Map<String, List<Boolean>> conditions = new HashMap<>();

  /**
   * Resolves the layers' properties. Throws a {@link Problem} if a key cannot be parsed, because
   * the Config Server protocol has no way to send a warning.
   */
  ResolvedLayers(Selection selection, SortedMap<Octets, StoredValue> stored) {
    layers = selection.layers();
    List<String> profiles = new ArrayList<>();
    SortedMap<Octets, StoredValue> renamed = new TreeMap<>();
    Application all = new Application(PLACE, stored);
    for (String layer : layers) {
      String profile = profiles.size() + ",";
      profiles.add(profile);
      aliases.add(PLACE.layer(profile));
      Octets alias = Octets.utf8(PLACE.layer(profile));
      int length = Octets.utf8(layer).length();
      all.valuesOf(layer)
          .forEach((key, value) -> renamed.put(alias.concat(key.dropFirst(length)), value));
    }
    profiles.addAll(selection.activeProfiles());
    application = all.withValues(renamed).readAs(Dialect.SPRING, true);
    config = application.resolve(new StoredKey.Profiles(profiles, selection.activeProfiles()));
    if (!config.unreadable().isEmpty()) {
      Octets key = config.unreadable().firstKey();
      throw new Problem(
          422,
          "unreadable-key",
          "A key cannot be read as properties",
          "Fix or delete " + storedKey(key.toString()) + ": " + config.unreadable().get(key));
    }
  }

  /**
   * Returns the resolved properties, for expanding {@code ${...}} references. Their keys are not
   * the stored keys: to resolve several applications together, this class renames all their layers
   * to layers of one made-up application.
   */
  EffectiveConfig config() {
    return config;
  }

  /** Returns the properties, highest-precedence layer first. Overridden values are left out. */
  List<Property> properties() {
    Map<String, Property> properties = new LinkedHashMap<>();
    for (StoredClaim claim : config.claims().stream().sorted(AS_LISTED).toList()) {
      config
          .listed(claim.name())
          .filter(winner -> !ProfileNames.isMarked(winner.name()))
          .ifPresent(winner -> properties.putIfAbsent(winner.name(), propertyOf(winner)));
    }
    return List.copyOf(properties.values());
  }

  private Property propertyOf(StoredClaim winner) {
    String layer = layers.get(winner.rank().layer());
    String key = storedKey(winner.property().key());
    // Restore the quotes in a name such as log."a.b". Resolving by Spring's rules dropped them, but
    // Quarkus clients need them, and Config Server keeps them.
    String name =
        PropertyName.of(key.substring(layer.length()))
            .map(ProfileNames::plain)
            .filter(written -> !written.contains("\"["))
            .filter(written -> SpringNames.unquoted(written).equals(winner.name()))
            .orElse(winner.name());
    return new Property(name, winner.property(), layer, key, isConditional(winner));
  }

  /** Whether a value applies only under some profiles. */
  boolean isConditional(StoredClaim claim) {
    StoredClaim.Rank rank = claim.rank();
    if (Layer.hasProfile(layers.get(rank.layer()))
        || Math.min(rank.profile(), rank.fileProfile()) != StoredClaim.NO_PROFILE) {
      return true;
    }
    if (!rank.inDocument()) {
      return false;
    }
    List<Boolean> sections = conditions.computeIfAbsent(claim.property().key(), this::conditionsOf);
    return sections.get(sections.size() - 1 - rank.sectionsAfter());
  }

  private List<Boolean> conditionsOf(String document) {
    return application.parse(Octets.utf8(document)).orElseThrow().key().sections().stream()
        .map(section -> section.condition().isPresent())
        .toList();
  }

  private String storedKey(String renamed) {
    int path = renamed.indexOf('/') + 1;
    return layers.get(aliases.indexOf(renamed.substring(0, path))) + renamed.substring(path);
  }
}
