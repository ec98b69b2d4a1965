package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.text.Octets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The keys that have the same effect under all profiles, so that a comparison need not resolve them
 * once for each profile. Most keys are of this kind.
 *
 * <p>Such a key holds a single property in a layer without a profile. It has no references, nothing
 * refers to it, and only other such keys set the same property.
 *
 * @param affected the independent keys that are changed, or set the same property as a changed one
 */
record IndependentKeys(Set<Octets> all, Set<Octets> affected) {
  static final IndependentKeys NONE = new IndependentKeys(Set.of(), Set.of());

  static IndependentKeys of(Application before, Application after, Set<Octets> changed) {
    Finder finder = new Finder(after.place());
    after.forEach(finder::add);
    before.only(changed::contains).forEach(finder::add);
    return finder.result(changed);
  }

  /**
   * Finds the independent keys. Keys can override each other only if their property names have the
   * same root, which is the name up to its first list index.
   */
  private static final class Finder {
    private final String ownLayer;
    private final String sharedLayer;
    private final Map<Octets, String> rootsOfPlainKeys = new HashMap<>();
    private final Set<String> dependentRoots = new HashSet<>();
    private final Set<Octets> dependentKeys = new HashSet<>();
    private final Dependencies references = new Dependencies();

    Finder(ApplicationKeys place) {
      ownLayer = place.target();
      sharedLayer = place.shared().target();
    }

    void add(Application.Parsed parsed) {
      StoredKey key = parsed.key();
      List<StoredClaim> claims = key.read().claims();
      if (claims.size() == 1 && isPlain(parsed, claims.get(0))) {
        rootsOfPlainKeys.put(key.key(), ListNames.root(claims.get(0).name()));
        return;
      }
      dependentKeys.add(key.key());
      claims.forEach(claim -> addDependent(claim.name(), claim.property().value()));
      key.entries().forEach(entry -> addDependent(entry.name(), entry.value().toString()));
    }

    private void addDependent(String name, String value) {
      dependentRoots.add(Dependencies.rootOf(name));
      references.scan(value);
    }

    /**
     * Whether a key holds one property without references, in a layer without a profile. Names that
     * end in {@code .name} or {@code .value} are excluded, because whether {@code a.value} is a
     * secret depends on {@code a.name}.
     */
    private boolean isPlain(Application.Parsed parsed, StoredClaim claim) {
      String name = claim.name();
      return parsed.key().document().isEmpty()
          && (parsed.layer().equals(ownLayer) || parsed.layer().equals(sharedLayer))
          && !ProfileNames.isMarked(name)
          && !name.endsWith(".name")
          && !name.endsWith(".value")
          && claim.property().value().indexOf('$') < 0;
    }

    IndependentKeys result(Set<Octets> changed) {
      Optional<Set<String>> referenced = references.referenced();
      if (referenced.isEmpty()) {
        return NONE;
      }
      referenced.get().forEach(name -> dependentRoots.add(ListNames.root(name)));
      // A key can hold a plain value before the write and not after it, or vice versa, for example
      // if the write adds a ${...} reference. Its property may then depend on the active profiles,
      // so do not treat it as independent.
      dependentKeys.stream()
          .filter(rootsOfPlainKeys::containsKey)
          .forEach(key -> dependentRoots.add(rootsOfPlainKeys.get(key)));
      rootsOfPlainKeys.values().removeIf(dependentRoots::contains);
      Set<String> changedRoots = new HashSet<>();
      changed.forEach(key -> changedRoots.add(rootsOfPlainKeys.get(key)));
      Set<Octets> affected = new HashSet<>();
      rootsOfPlainKeys.forEach(
          (key, root) -> {
            if (changedRoots.contains(root)) {
              affected.add(key);
            }
          });
      return new IndependentKeys(rootsOfPlainKeys.keySet(), affected);
    }
  }
}
