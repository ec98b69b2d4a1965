package io.holdfast.server.configuration.check;

import com.google.common.collect.Maps;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.SecretRule;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The property names that secrets refer to with {@code ${...}}, under any profiles. It covers the
 * secrets of one application or, for the layer that all applications share, those of all
 * applications under the root prefix. It holds no values. Immutable.
 */
final class SecretReferences implements Predicate<String> {
  static final SecretReferences NONE = new SecretReferences(Map.of(), Set.of());

  private static final long REFERENCE_BYTES = 200;
  private static final long KEY_STEPS_MAX = 100_000_000;

  /**
   * A property whose value refers to other properties with {@code ${...}}.
   *
   * @param key the key that sets the property
   * @param inDocument whether the property is an entry of a document such as a YAML file
   * @param secret whether it is recognizable as a secret without a schema: its value contains
   *     credentials, or a neighboring entry of its document labels it as a secret
   * @param targets the names of the properties that it refers to
   */
  record Reference(
      String key, String name, boolean inDocument, boolean secret, List<String> targets) {
    long heapBytes() {
      return REFERENCE_BYTES
          + key.length()
          + name.length()
          + targets.stream().mapToLong(one -> REFERENCE_BYTES / 2 + one.length()).sum();
    }
  }

  private final Map<String, List<Reference>> byKey;
  private final Set<String> names;
  private final long heapBytes;

  private SecretReferences(Map<String, List<Reference>> byKey, Set<String> names) {
    this.byKey = byKey;
    this.names = names;
    heapBytes = byKey.values().stream().flatMap(List::stream).mapToLong(Reference::heapBytes).sum();
  }

  long heapBytes() {
    return heapBytes;
  }

  @Override
  public boolean test(String name) {
    return includes(names, name);
  }

  /**
   * Whether a name is in a set, in any spelling. An element of a list is included if the list is.
   */
  static boolean includes(Set<String> names, String name) {
    return !names.isEmpty()
        && (names.contains(SpringNames.uniform(name))
            || (name.endsWith("]")
                && names.contains(
                    SpringNames.uniform(name.substring(0, Math.max(0, name.lastIndexOf('[')))))));
  }

  /**
   * Returns the references at the store's revision, reading only the keys that have changed.
   *
   * @param since the revision of this object; 0 to read all keys
   * @param sameRules whether the schemas, and the names that users have declared secret, are
   *     unchanged since then
   */
  SecretReferences update(
      StoreView store,
      ApplicationKeys place,
      long since,
      boolean sameRules,
      Function<ApplicationKeys, SecretRule> rules) {
    Map<String, List<Reference>> changed = new HashMap<>();
    Consumer<String> read =
        key -> {
          List<Reference> found = read(store, place.root(), key);
          if (!found.equals(byKey.getOrDefault(key, List.of()))) {
            changed.put(key, found);
          }
        };
    // Compaction removes the tombstones of deleted keys, so after one all known keys are read
    // again.
    Set<String> stale = new HashSet<>(since < store.compactRevision() ? byKey.keySet() : Set.of());
    for (String prefix : place.isShared() ? List.of(place.root()) : place.prefixes()) {
      if (since == 0) {
        store.forEach(KeyRange.prefix(prefix), false, pair -> read.accept(ownerOf(pair.key())));
      } else {
        store.forEachChanged(KeyRange.prefix(prefix), since, key -> stale.add(ownerOf(key)));
      }
    }
    stale.forEach(read);
    if (changed.isEmpty() && sameRules) {
      return this;
    }
    WorkMeter.hold(heapBytes);
    Map<String, List<Reference>> all = new HashMap<>(byKey);
    all.putAll(changed);
    all.values().removeIf(List::isEmpty);
    return new SecretReferences(all, secretsOf(place, all.values(), rules));
  }

  /**
   * Returns a test for the names that secrets refer to, using only keys that the caller may read. A
   * response must not depend on other keys, or it would reveal something about them.
   */
  Predicate<String> seenBy(
      Viewer viewer, ApplicationKeys place, Function<ApplicationKeys, SecretRule> rules) {
    if (names.isEmpty() || viewer.mayRead(KeyRange.prefix(place.root()))) {
      return this;
    }
    WorkMeter.spend(heapBytes);
    Collection<List<Reference>> readable =
        List.copyOf(
            Maps.filterKeys(byKey, key -> viewer.mayRead(KeyRange.single(Key.of(key)))).values());
    Set<String> seen = readable.size() == byKey.size() ? names : secretsOf(place, readable, rules);
    return name -> includes(seen, name);
  }

  private static String ownerOf(byte[] key) {
    return Octets.of(Write.ownerOf(key).start()).toString();
  }

  private static List<Reference> read(StoreView store, String root, String key) {
    Optional<Layer> layer = Layer.of(key, root).filter(any -> !Planner.isInternal(key));
    if (layer.isEmpty()) {
      return List.of();
    }
    Octets name = Octets.utf8(key);
    List<Reference> found =
        WorkMeter.part(
            () ->
                Optional.ofNullable(KeyState.read(store, name).values().get(name))
                    .map(value -> in(key, layer.get().prefix(), value))
                    .orElse(List.of()));
    found.forEach(one -> WorkMeter.hold(one.heapBytes()));
    return found;
  }

  /**
   * Returns the {@code ${...}} references in one key's value. A document that is too large to parse
   * is treated as a single secret, so that everything it refers to is masked.
   */
  static List<Reference> in(String key, String layer, StoredValue value) {
    String text = value.value().toString();
    List<Reference> found = new ArrayList<>();
    if (text.contains("${") && !value.isLiteral()) {
      Limit.attempt(KEY_STEPS_MAX, () -> addAll(new KeyProperties(key, layer, value), found))
          .ifPresent(
              tooLarge ->
                  found.add(new Reference(key, "", false, true, SecretRule.referencesIn(text))));
    }
    return found;
  }

  private static void addAll(KeyProperties properties, List<Reference> found) {
    for (StoredClaim claim : properties.claims()) {
      String value = claim.property().value();
      List<String> targets = SecretRule.referencesIn(value);
      if (!targets.isEmpty()) {
        boolean secret =
            SecretRule.hasSecretForm(value)
                || Secrets.isLabeled(claim.name(), properties::valuesOf);
        found.add(
            new Reference(
                claim.property().key(), claim.name(), claim.rank().inDocument(), secret, targets));
      }
    }
  }

  private static Set<String> secretsOf(
      ApplicationKeys place,
      Collection<List<Reference>> all,
      Function<ApplicationKeys, SecretRule> rules) {
    Map<ApplicationKeys, List<Reference>> byOwner =
        all.stream()
            .flatMap(List::stream)
            .collect(
                Collectors.groupingBy(
                    one -> Layer.of(one.key, place.root()).orElseThrow().owner()));

    Set<String> names = new HashSet<>();
    for (ApplicationKeys owner : byOwner.keySet()) {
      names.addAll(
          WorkMeter.part(
              () -> {
                SecretRule rule = rules.apply(owner);
                List<Reference> read = new ArrayList<>();
                rule.place()
                    .owners()
                    .forEach(one -> read.addAll(byOwner.getOrDefault(one, List.of())));
                return reachedFrom(read, rule);
              }));
    }
    return names;
  }

  /**
   * Returns the names that the secrets among some properties refer to, directly or through the
   * other properties.
   */
  static Set<String> reachedFrom(List<Reference> references, SecretRule rule) {
    Map<String, List<Reference>> byName = new HashMap<>();
    Deque<Reference> pending = new ArrayDeque<>();
    for (Reference one : references) {
      WorkMeter.hold(one.heapBytes());
      byName
          .computeIfAbsent(
              SpringNames.uniform(one.name.replaceFirst("\\[\\d+]$", "")),
              first -> new ArrayList<>())
          .add(one);
      StoredClaim claim = SecretRule.claim(one.key, one.name, "", one.inDocument);
      if (one.secret || rule.isSecret(claim, name -> List.of())) {
        pending.add(one);
      }
    }
    Set<String> names = new HashSet<>();
    while (!pending.isEmpty()) {
      for (String target : pending.pop().targets) {
        String name = SpringNames.uniform(target);
        if (!name.isEmpty() && names.add(name)) {
          pending.addAll(byName.getOrDefault(name, List.of()));
        }
      }
    }
    return names;
  }
}
