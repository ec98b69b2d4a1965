package io.holdfast.server.configuration.api.configserver;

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
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.rest.http.Problem;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The effective properties of a {@link Selection}, by Spring's rules. */
final class ResolvedLayers {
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
   * @param text whether the value is a string, even if it looks like a number or a boolean
   */
  record Property(
      String name,
      StoredProperty stored,
      String layer,
      String key,
      boolean conditional,
      boolean text) {}

  private final List<String> layers;
  private final Application application;
  private final EffectiveConfig config;
  private final SortedMap<Octets, StoredValue> stored;

  /** For each key that holds a whole file, the file's sections (YAML documents). */
  private final Map<String, List<Section>> sections = new HashMap<>();

  /**
   * Resolves the layers' properties. Throws a {@link Problem} if a key cannot be parsed, because
   * the Config Server protocol has no way to send a warning.
   */
  ResolvedLayers(Selection selection, SortedMap<Octets, StoredValue> stored) {
    this.stored = stored;
    layers = selection.layers();
    ApplicationKeys owners = ApplicationKeys.ofLayers(layers).orElseThrow();
    application = new Application(owners, stored).readAs(Dialect.SPRING, true);
    config = application.resolve(layers, StoredKey.Profiles.of(selection.activeProfiles()));
    if (!config.unreadable().isEmpty()) {
      Octets key = config.unreadable().firstKey();
      throw new Problem(
          422,
          "unreadable-key",
          "A key cannot be read as properties",
          "Fix or delete " + key + ": " + config.unreadable().get(key));
    }
  }

  /** Returns the resolved properties, for expanding {@code ${...}} references. */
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
    String key = winner.property().key();
    // Restore the quotes in a name such as log."a.b". Resolving by Spring's rules dropped them, but
    // Quarkus clients need them, and Config Server keeps them.
    String name =
        PropertyName.of(key.substring(layer.length()))
            .map(ProfileNames::plain)
            .filter(written -> !written.contains("\"["))
            .filter(written -> SpringNames.unquoted(written).equals(winner.name()))
            .orElse(winner.name());
    return new Property(
        name, winner.property(), layer, key, isConditional(winner), isText(winner, key));
  }

  private boolean isText(StoredClaim claim, String key) {
    if (!claim.rank().inDocument()) {
      return stored.get(Octets.utf8(key)).isVerbatim();
    }
    Entry entry = sectionOf(claim).entries().get(claim.name());
    return entry != null && entry.quoted();
  }

  /** Whether a value applies only under some profiles. */
  boolean isConditional(StoredClaim claim) {
    StoredClaim.Rank rank = claim.rank();
    if (Layer.hasProfile(layers.get(rank.layer()))
        || Math.min(rank.profile(), rank.fileProfile()) != StoredClaim.NO_PROFILE) {
      return true;
    }
    return rank.inDocument() && sectionOf(claim).condition().isPresent();
  }

  private Section sectionOf(StoredClaim claim) {
    List<Section> all =
        sections.computeIfAbsent(
            claim.property().key(),
            key -> application.parse(Octets.utf8(key)).orElseThrow().key().sections());
    return all.get(all.size() - 1 - claim.rank().sectionsAfter());
  }
}
