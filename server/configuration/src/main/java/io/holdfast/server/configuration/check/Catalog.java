package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The schemas of one target (a key or a prefix) at one revision. Immutable.
 *
 * <p>An application's schema is in effect while an instance that published it is running. For each
 * list of profiles, the newest schema is in effect too, and so is one that was registered for the
 * next version ahead of its deployment.
 */
public final class Catalog {
  /** The range in which schemas are stored. No schema applies to these keys. */
  public static final KeyRange KEYS = KeyRange.prefix(SchemaKey.PREFIX);

  private static final long SCHEMA_BYTES = 400;
  private static final int OTHER_PROFILES_MAX = 16;

  private final String target;
  private final Mode mode;
  private final Optional<ApplicationKeys> place;
  private final Map<SchemaKey, StoredSchema> schemas = new LinkedHashMap<>();
  private final Map<SchemaKey, Integer> instances = new HashMap<>();
  private final List<StoredSchema> versions;
  private final Map<List<String>, StoredSchema> previous = new HashMap<>();
  private final LongSummaryStatistics keyRevisions;
  private long heapBytes = SCHEMA_BYTES;

  /**
   * Lists the schemas of a key or prefix. {@code describe} loads a schema, given its name and
   * modification revision.
   */
  Catalog(StoreView store, String target, BiFunction<SchemaKey, Long, StoredSchema> describe) {
    this.target = target;
    this.mode = modeOf(store, target);
    this.place = placeIn(store, target);
    this.keyRevisions = keyRevisions(store, target);
    Map<SchemaKey, Long> revisions = new HashMap<>();
    Map<SchemaKey, Integer> running = new HashMap<>();
    forEachName(
        store,
        keysOf(target),
        (name, revision) -> {
          WorkMeter.hold(SCHEMA_BYTES + name.target().length());
          if (name.kind() == SchemaKey.Kind.RUNNING) {
            running.merge(schemaOf(name), 1, Integer::sum);
          } else if (isSchema(name) && name.target().equals(target)) {
            revisions.put(name, revision);
          }
        });
    List<SchemaKey> newestFirst = new ArrayList<>(revisions.keySet());
    newestFirst.sort(
        Comparator.<SchemaKey, Long>comparing(revisions::get)
            .reversed()
            .thenComparing(SchemaKey::key));
    Map<List<String>, Succession> successions = new HashMap<>();
    for (SchemaKey name : newestFirst) {
      StoredSchema schema = describe.apply(name, revisions.get(name));
      if (schema.about().isPresent()) {
        schema =
            successions
                .computeIfAbsent(schema.profiles(), first -> new Succession())
                .addOlder(schema, running.containsKey(name));
      }
      schemas.put(name, schema);
      instances.put(name, running.getOrDefault(name, 0));
      long bytes = SCHEMA_BYTES + schema.toString().length();
      WorkMeter.hold(bytes);
      heapBytes += bytes;
    }
    versions =
        schemas().stream()
            .filter(one -> one.isActive() && one.about().isPresent())
            .sorted(Comparator.comparing(one -> one.name().isNext()))
            .toList();
    successions.forEach(
        (profiles, all) -> all.previous().ifPresent(one -> previous.put(profiles, one)));
  }

  private static Optional<ApplicationKeys> placeIn(StoreView store, String target) {
    return ApplicationKeys.ofTarget(target).map(new NamedLayers(store)::resolve);
  }

  private static LongSummaryStatistics keyRevisions(StoreView store, String target) {
    LongSummaryStatistics revisions = new LongSummaryStatistics();
    store.forEach(keysOf(target), false, pair -> revisions.accept(pair.modRevision()));
    return revisions;
  }

  /**
   * Whether this catalog is still current in the given view of the store. Comparing the schema
   * keys' count and highest revision is enough: a put raises the revision, and deletes alone lower
   * the count.
   */
  boolean matches(StoreView store) {
    LongSummaryStatistics now = keyRevisions(store, target);
    return now.getCount() == keyRevisions.getCount()
        && now.getMax() == keyRevisions.getMax()
        && placeIn(store, target).map(Catalog::sharing).equals(place.map(Catalog::sharing));
  }

  private static List<Object> sharing(ApplicationKeys place) {
    return List.of(place.uses(), place.used());
  }

  /**
   * Returns the keys that a schema's target covers: all with that prefix if it ends with a slash,
   * and otherwise one key.
   */
  public static KeyRange rangeOf(String target) {
    return target.endsWith("/") ? KeyRange.prefix(target) : KeyRange.single(Key.of(target));
  }

  /** Returns the key range that stores the schemas of a target, which is a key or a prefix. */
  public static KeyRange keysOf(String target) {
    return KeyRange.prefix(SchemaKey.prefixOf(target));
  }

  static Optional<SchemaKey> nameOf(byte[] key) {
    return SchemaKey.parse(new String(key, StandardCharsets.UTF_8));
  }

  /** Visits each schema name in a range with its revision. */
  static void forEachName(StoreView store, KeyRange keys, BiConsumer<SchemaKey, Long> visitor) {
    store.forEach(
        keys,
        false,
        pair -> nameOf(pair.key()).ifPresent(name -> visitor.accept(name, pair.modRevision())));
  }

  static boolean isSchema(SchemaKey name) {
    return name.kind() == SchemaKey.Kind.JSON || name.kind() == SchemaKey.Kind.APPLICATION;
  }

  /**
   * Returns the key of the schema that a running instance uses. {@code running} is the marker key
   * that is stored for that instance; it has the same target and ID as the schema.
   */
  static SchemaKey schemaOf(SchemaKey running) {
    return new SchemaKey(running.target(), SchemaKey.Kind.APPLICATION, running.id());
  }

  static byte[] valueOf(StoreView store, SchemaKey name) {
    List<KeyValue> found = new ArrayList<>();
    store.forEach(KeyRange.single(Key.of(name.key())), true, found::add);
    return found.isEmpty() ? new byte[0] : found.get(0).value();
  }

  static Mode modeOf(StoreView store, String target) {
    byte[] value = valueOf(store, new SchemaKey(target, SchemaKey.Kind.MODE, ""));
    return Mode.of(new String(value, StandardCharsets.UTF_8)).orElse(Mode.ENFORCE);
  }

  public Mode mode() {
    return mode;
  }

  /** Returns all schemas, newest first. */
  public Collection<StoredSchema> schemas() {
    return schemas.values();
  }

  Optional<StoredSchema> find(SchemaKey name) {
    return Optional.ofNullable(schemas.get(name));
  }

  /** Returns how many running instances have published a schema. */
  public int instancesOf(SchemaKey name) {
    return instances.getOrDefault(name, 0);
  }

  /**
   * Returns the application's schemas that are in effect, newest first. Those of versions that are
   * not deployed yet come last.
   */
  List<StoredSchema> versions() {
    return versions;
  }

  /**
   * Returns the schema of the application's previous version, to which a deployment would be rolled
   * back. Returns empty if there is none or it is still in effect.
   */
  Optional<StoredSchema> previous(List<String> profiles) {
    return Optional.ofNullable(previous.get(profiles));
  }

  /**
   * Returns the key layout of the application, including the shared layers that it uses, or empty
   * if no application schema is in effect.
   */
  Optional<ApplicationKeys> place() {
    return place.filter(any -> !versions.isEmpty());
  }

  Optional<StoredSchema> json() {
    return find(new SchemaKey(target, SchemaKey.Kind.JSON, "")).filter(StoredSchema::isActive);
  }

  /**
   * Returns the schemas to check, by list of active profiles. Each schema is checked under the
   * profiles that it was published with. A profile in {@code further} that has no schema of its own
   * is checked against the newest schema.
   */
  Map<List<String>, List<StoredSchema>> environments(Collection<String> further) {
    Map<List<String>, List<StoredSchema>> environments = new LinkedHashMap<>();
    Set<String> others = new TreeSet<>(further);
    for (StoredSchema version : versions) {
      WorkMeter.spend(SCHEMA_BYTES);
      environments.computeIfAbsent(version.profiles(), first -> new ArrayList<>()).add(version);
      version.profiles().forEach(others::remove);
      version.about().orElseThrow().runtimeProfiles().forEach(others::remove);
    }
    others.stream()
        .limit(OTHER_PROFILES_MAX)
        .forEach(profile -> environments.put(List.of(profile), versions.subList(0, 1)));
    return environments;
  }

  long heapBytes() {
    return heapBytes;
  }
}
