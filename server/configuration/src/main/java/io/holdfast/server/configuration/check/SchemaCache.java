package io.holdfast.server.configuration.check;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import io.holdfast.formats.keys.NameScope;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.Declarations;
import io.holdfast.server.configuration.check.application.LayerIndex;
import io.holdfast.server.configuration.check.application.SecretNames;
import io.holdfast.server.configuration.check.application.SecretRule;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Caches parsed schemas and layer indexes within a fixed amount of memory. An evicted entry is
 * parsed again when a write needs it, so the cache's size does not limit how many schemas can be
 * stored. Thread-safe.
 */
public final class SchemaCache {
  private static final long ENTRY_BYTES = 300;
  private static final int NEWEST_MAX = 8;
  private static final long SECRETS_STEPS_MAX = 500_000_000;

  private record Cached<T>(T value, long revision, long heapBytes, Runnable release) {
    Cached(T value, long revision, long heapBytes) {
      this(value, revision, heapBytes, () -> {});
    }
  }

  private final SchemaIndex index = new SchemaIndex();
  private final Cache<String, Cached<Catalog>> catalogs;
  private final Cache<String, Cached<ParsedSchema>> schemas;
  private final Cache<String, Cached<LayerIndex>> layers;
  private final SharedSections sections;
  private final Predicate<String> encrypted;

  private final Cache<String, Cached<Predicate<String>>> secrets;

  /**
   * Creates a cache. {@code encrypted} tests whether a key's values are masked because they are
   * encrypted.
   */
  public SchemaCache(long bytesMax, Predicate<String> encrypted) {
    this.encrypted = encrypted;
    catalogs = cache(bytesMax / 16 * 3);
    secrets = cache(bytesMax / 16);
    sections = new SharedSections(bytesMax / 16);
    schemas = cache(bytesMax / 16 * 9);
    layers = cache(bytesMax / 8);
  }

  private static <T> Cache<String, Cached<T>> cache(long bytesMax) {
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .maximumWeight(bytesMax)
        .<String, Cached<T>>weigher(
            (key, one) -> Ints.saturatedCast(ENTRY_BYTES + key.length() + one.heapBytes))
        .<String, Cached<T>>removalListener(removed -> removed.getValue().release.run())
        .build();
  }

  public SchemaIndex index() {
    return index;
  }

  /** Empties the cache, after a snapshot has replaced the store. */
  public void clear() {
    catalogs.invalidateAll();
    schemas.invalidateAll();
    layers.invalidateAll();
    secrets.invalidateAll();
  }

  /**
   * Returns the current schemas of a key or prefix. Only those that have changed since the cached
   * catalog are parsed again.
   */
  Catalog catalog(StoreView store, String target) {
    Optional<Catalog> previous =
        Optional.ofNullable(catalogs.getIfPresent(target)).map(Cached::value);
    Catalog catalog;
    if (previous.isPresent() && previous.get().matches(store)) {
      catalog = previous.get();
      WorkMeter.hold(catalog.heapBytes());
    } else {
      catalog =
          new Catalog(
              store,
              target,
              (name, revision) ->
                  previous
                      .flatMap(one -> one.find(name))
                      .filter(known -> known.modRevision() == revision)
                      .orElseGet(() -> parsed(store, name, revision).stored()));
    }
    catalogs.put(target, new Cached<>(catalog, store.revision(), catalog.heapBytes()));
    return catalog;
  }

  /**
   * Returns a parsed schema, and counts its size toward the current request's memory limit, because
   * the cache may evict it while it is in use.
   */
  ParsedSchema parsed(StoreView store, StoredSchema schema) {
    ParsedSchema parsed = parsed(store, schema.name(), schema.modRevision());
    WorkMeter.hold(parsed.heapBytes() + SharedSections.heapBytes(parsed.runtime()));
    return parsed;
  }

  private ParsedSchema parsed(StoreView store, SchemaKey name, long revision) {
    return ifParsed(name, revision)
        .orElseGet(
            () -> {
              ParsedSchema parsed =
                  WorkMeter.part(
                      () ->
                          ParsedSchema.of(
                              name, Catalog.valueOf(store, name), revision, sections::deduplicate));
              SharedSections.Retained retained = sections.retain(parsed.runtime());
              long bytes = parsed.heapBytes() + retained.ownBytes();
              schemas.put(name.key(), new Cached<>(parsed, revision, bytes, retained.release()));
              return parsed;
            });
  }

  Optional<ParsedSchema> ifParsed(SchemaKey name, long revision) {
    return Optional.ofNullable(schemas.getIfPresent(name.key()))
        .filter(one -> one.revision == revision)
        .map(Cached::value);
  }

  Optional<Catalog> catalogIfCurrent(String target) {
    return Optional.ofNullable(catalogs.getIfPresent(target))
        .filter(one -> index.isUnchanged(SchemaKey.prefixOf(target), one.revision))
        .map(Cached::value);
  }

  /**
   * Returns a test for values that are marked as secrets. A value is marked if it is encrypted at
   * rest, if it is declared with {@code holdfast schema secrets}, or if it is in a shared layer and
   * any application under the same root prefix treats it as a secret.
   *
   * <p>The declarations are read on first use, regardless of the caller's permissions.
   */
  Predicate<StoredClaim> markedSecrets(StoreView store, ApplicationKeys place) {
    return declaredSecrets(store, place).or(claim -> encrypted.test(claim.property().key()));
  }

  boolean isMaskedByEncryption(String key) {
    return encrypted.test(key);
  }

  /**
   * Returns a test for values that are declared secret, or that a secret refers to with {@code
   * ${...}} under any profiles. References from secrets that the caller may not read are ignored.
   */
  Predicate<StoredClaim> secretsOf(StoreView store, Viewer viewer, ApplicationKeys place) {
    Supplier<Predicate<String>> own = Suppliers.memoize(() -> referenced(store, viewer, place));
    Supplier<Predicate<String>> shared =
        Suppliers.memoize(() -> referenced(store, viewer, place.shared()));
    return declaredSecrets(store, place)
        .or(
            claim ->
                (place.isOwn(claim.property().key()) && !place.used() ? own : shared)
                    .get()
                    .test(claim.name()));
  }

  /**
   * Returns the rule that identifies an application's secrets. It uses the application's newest
   * schemas, including at least one for each list of profiles.
   */
  SecretRule secretRule(StoreView store, ApplicationKeys place, Predicate<StoredClaim> marked) {
    Set<List<String>> profiles = new HashSet<>();
    List<Declarations> versions = new ArrayList<>();
    if (index.has(place.target())) {
      for (StoredSchema one : catalog(store, place.target()).versions()) {
        if (profiles.add(one.profiles()) || versions.size() < NEWEST_MAX) {
          versions.add(parsed(store, one).declarations().orElseThrow());
        }
      }
    }
    return new SecretRule(
        place,
        new Application.Context(layer -> false, marked, TeamSecrets.ordinary(store, place)),
        versions);
  }

  private Predicate<String> referenced(StoreView store, Viewer viewer, ApplicationKeys place) {
    Function<ApplicationKeys, SecretRule> rules =
        name -> {
          ApplicationKeys owner = name.equals(place) ? place : new NamedLayers(store).resolve(name);
          return secretRule(store, owner, declaredSecrets(store, owner));
        };
    // If the search exceeds its limit, treat every property as one that a secret refers to.
    List<Predicate<String>> found = new ArrayList<>(List.of(name -> true));
    Limit.attempt(
        SECRETS_STEPS_MAX,
        () -> found.set(0, references(store, place, rules).seenBy(viewer, place, rules)));
    return found.get(0);
  }

  private SecretReferences references(
      StoreView store, ApplicationKeys place, Function<ApplicationKeys, SecretRule> rules) {
    // Build the key under which this application's references are kept in the "secrets" cache. That
    // cache also has entries keyed by a prefix such as config/, which ends with a slash. The "${}"
    // is only a separator that keeps the two kinds of key from colliding.
    String key = place.target() + "${}" + String.join(",", place.uses());
    Cached<Predicate<String>> known = secrets.getIfPresent(key);
    long since = known == null ? 0 : known.revision;
    SecretReferences found = known == null ? SecretReferences.NONE : (SecretReferences) known.value;
    if (since < store.revision()) {
      found = found.update(store, place, since, index.isUnchanged(SchemaKey.PREFIX, since), rules);
      secrets.put(key, new Cached<>(found, store.revision(), found.heapBytes()));
    }
    return found;
  }

  /** Like {@link #markedSecrets}, but encryption at rest does not make a value a secret. */
  private Predicate<StoredClaim> declaredSecrets(StoreView store, ApplicationKeys place) {
    Supplier<Predicate<String>> own = Suppliers.memoize(() -> TeamSecrets.of(store, place));
    Supplier<Predicate<String>> shared = Suppliers.memoize(() -> secretsUnder(store, place.root()));
    return claim -> {
      String key = claim.property().key();
      return own.get().test(claim.name())
          || ((place.isReadByOthers() || !place.isOwn(key)) && shared.get().test(claim.name()));
    };
  }

  private Predicate<String> secretsUnder(StoreView store, String root) {
    Cached<Predicate<String>> known = secrets.getIfPresent(root);
    if (known != null && index.isUnchanged(SchemaKey.PREFIX, known.revision)) {
      return known.value;
    }
    SecretNames names = new SecretNames();
    Set<String> ofTeams = new HashSet<>();
    BiConsumer<SchemaKey, Long> add =
        (name, revision) -> {
          boolean underRoot =
              ApplicationKeys.ofTarget(name.target())
                  .filter(place -> place.root().equals(root))
                  .isPresent();
          if (underRoot && name.kind() == SchemaKey.Kind.APPLICATION) {
            if (mayHaveSecretNames(name, revision)) {
              parsed(store, name, revision).declarations().ifPresent(names::addFrom);
            }
          } else if (underRoot && name.kind() == SchemaKey.Kind.SECRET && ofTeams.add(name.id())) {
            WorkMeter.hold(TeamSecrets.heapBytes(name.id()));
          }
        };
    KeyRange keys = KeyRange.prefix(SchemaKey.PREFIX + root);
    if (Limit.attempt(SECRETS_STEPS_MAX, () -> Catalog.forEachName(store, keys, add)).isPresent()) {
      // Reading the schemas exceeded the work limit. Those not yet read could declare any property
      // secret, so treat every property name as a secret.
      return name -> true;
    }
    Predicate<String> all = names.or(NameScope.anyOf(ofTeams));
    long bytes = names.heapBytes() + ofTeams.stream().mapToLong(TeamSecrets::heapBytes).sum();
    secrets.put(root, new Cached<>(all, store.revision(), bytes));
    return all;
  }

  /** Returns false only if a cached catalog says so of this very revision of a schema. */
  private boolean mayHaveSecretNames(SchemaKey name, long revision) {
    return Optional.ofNullable(catalogs.getIfPresent(name.target()))
        .flatMap(one -> one.value.find(name))
        .filter(known -> known.modRevision() == revision)
        .flatMap(StoredSchema::about)
        .map(StoredSchema.About::hasSecretNames)
        .orElse(true);
  }

  /** Caches the index of a whole layer. */
  void learn(String layer, long revision, LayerIndex found) {
    layers.put(layer, new Cached<>(found, revision, found.heapBytes()));
  }

  /**
   * Returns a layer's cached index, after adding the keys that have changed since it was cached.
   * Returns empty if there is none, or it is newer than this view of the store. The caller must be
   * allowed to read the whole layer.
   */
  Optional<LayerIndex> indexAt(StoreView store, ApplicationKeys place, String layer) {
    Cached<LayerIndex> known = layers.getIfPresent(layer);
    if (known == null || known.revision > store.revision()) {
      return Optional.empty();
    }
    if (known.revision < store.revision()) {
      KeyState changed = KeyState.readChanged(store, KeyRange.prefix(layer), known.revision);
      if (!changed.isEmpty()) {
        known.value.add(new Application(place, changed.values()), changed.bytesUnder(layer));
      }
      learn(layer, store.revision(), known.value);
    }
    return Optional.of(known.value);
  }

  /**
   * Returns the cached list of a layer's {@code ${...}} references and document keys, or empty if
   * it may be stale. A change of the application's schemas makes it stale too, because {@link
   * SchemaIndex} tracks writes to a layer only while a schema applies to it.
   */
  Optional<Dependencies> dependenciesIfCurrent(String target, String layer) {
    return Optional.ofNullable(layers.getIfPresent(layer))
        .filter(one -> index.isUnchanged(layer, one.revision))
        .filter(one -> index.isUnchanged(SchemaKey.prefixOf(target), one.revision))
        .map(one -> one.value.dependencies());
  }
}
