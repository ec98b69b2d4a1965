package io.holdfast.server.configuration.check;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import io.holdfast.server.reserved.CompanionKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/**
 * Tracks which schemas apply to a key, and when schemas and layers last changed. Thread-safe.
 *
 * <p>The index parses no schema, so it is updated as Raft entries are applied, and no write has to
 * wait for it.
 */
public final class SchemaIndex {
  private static final int SLOTS = 4096;
  private static final long TARGET_BYTES = 800;
  private static final int TARGET_COPIES = 6;
  private static final long LOOKUP_STEPS = 100;

  /**
   * Finds the schemas that apply to a key. It maps each checked key prefix to the targets (the keys
   * or prefixes that schemas are registered for) whose schemas check it.
   */
  private final PrefixIndex<String> byPrefix = new PrefixIndex<>();

  /**
   * Maps each key or prefix that has schemas to the key prefixes whose writes those schemas check.
   * There are no such prefixes if its enforcement mode is {@code off}.
   */
  private final Map<String, Set<String>> byTarget = new ConcurrentHashMap<>();

  /**
   * For each key prefix, the revision of the last write that invalidated its cached data. The array
   * is indexed by the prefix's hash; a collision only causes an unnecessary full check.
   */
  private final AtomicLongArray changes = new AtomicLongArray(SLOTS);

  private final AtomicLong allChanged = new AtomicLong();
  private final AtomicLong heapBytes = new AtomicLong();

  /** Reloads all schema names, after a change whose keys are not known. */
  public synchronized void reload(StoreView store) {
    allChanged.set(store.revision());
    Map<String, Set<String>> found = read(store, Catalog.KEYS);
    Set<String> targets = new HashSet<>(byTarget.keySet());
    targets.addAll(found.keySet());
    targets.forEach(target -> replace(target, Optional.ofNullable(found.get(target))));
  }

  /** Reloads the schema names of one key or prefix. */
  public synchronized void reload(StoreView store, String target) {
    replace(target, Optional.ofNullable(read(store, Catalog.keysOf(target)).get(target)));
  }

  private static Map<String, Set<String>> read(StoreView store, KeyRange keys) {
    Map<String, Set<String>> found = new HashMap<>();
    Catalog.forEachName(
        store,
        keys,
        (name, revision) -> {
          String target = name.target();
          if (Catalog.isSchema(name)) {
            Set<String> prefixes =
                found.computeIfAbsent(target, first -> new HashSet<>(Set.of(target)));
            ApplicationKeys.ofTarget(target)
                .filter(any -> name.kind() == SchemaKey.Kind.APPLICATION)
                .ifPresent(
                    place -> prefixes.addAll(new NamedLayers(store).resolve(place).prefixes()));
          }
        });
    found.replaceAll(
        (target, prefixes) ->
            Catalog.modeOf(store, target) == Mode.OFF ? Set.of() : Set.copyOf(prefixes));
    return found;
  }

  private void replace(String target, Optional<Set<String>> now) {
    Optional<Set<String>> before =
        Optional.ofNullable(
            now.isPresent() ? byTarget.put(target, now.get()) : byTarget.remove(target));
    heapBytes.addAndGet(
        Boolean.compare(now.isPresent(), before.isPresent())
            * (TARGET_BYTES + (long) TARGET_COPIES * target.length()));
    Sets.difference(now.orElse(Set.of()), before.orElse(Set.of()))
        .forEach(prefix -> byPrefix.add(prefix, target));
    Sets.difference(before.orElse(Set.of()), now.orElse(Set.of()))
        .forEach(prefix -> byPrefix.remove(prefix, target));
  }

  /**
   * Records a put or a delete. If it changes the schemas, the enforcement mode or the list of
   * shared layers of some key or prefix, returns that key or prefix, which the caller has to
   * reload.
   */
  public Optional<String> written(byte[] key, byte[] value, long revision) {
    if (Catalog.KEYS.contains(key)) {
      Optional<SchemaKey> name = Catalog.nameOf(key);
      name.ifPresent(one -> changed(SchemaKey.prefixOf(one.target()), revision));
      Optional<SchemaKey> lasting = name.filter(one -> one.kind() != SchemaKey.Kind.RUNNING);
      lasting.ifPresent(one -> changed(SchemaKey.PREFIX, revision));
      return lasting.map(SchemaKey::target);
    }
    if (NamedLayers.RECORDS.contains(key)) {
      Optional<String> user = NamedLayers.applicationOf(key).map(ApplicationKeys::target);
      user.ifPresent(target -> changed(SchemaKey.prefixOf(target), revision));
      changed(SchemaKey.PREFIX, revision);
      return user;
    }
    List<byte[]> prefixes = byPrefix.prefixesOf(key);
    if (!prefixes.isEmpty() && mayAddDependencies(key, value)) {
      String text = new String(key, StandardCharsets.UTF_8);
      for (byte[] prefix : prefixes) {
        int last = new String(prefix, StandardCharsets.UTF_8).length() - 1;
        changed(text.substring(0, text.indexOf('/', last) + 1), revision);
      }
    }
    return Optional.empty();
  }

  private static boolean mayAddDependencies(byte[] key, byte[] value) {
    Optional<String> type =
        CompanionKey.owner(key).map(owner -> new String(value, StandardCharsets.UTF_8));
    return Bytes.contains(value, (byte) '$')
        || StoredDocument.of(new String(key, StandardCharsets.UTF_8), type).isPresent();
  }

  private void changed(String prefix, long revision) {
    changes.accumulateAndGet(Math.floorMod(prefix.hashCode(), SLOTS), revision, Math::max);
  }

  /**
   * Whether data that was cached for a prefix at a revision is still valid. For a prefix of schema
   * keys, a write of a schema invalidates it. For a layer, only a write that may add a {@code
   * ${...}} reference or a document does.
   */
  boolean isUnchanged(String prefix, long revision) {
    return revision >= allChanged.get()
        && revision >= changes.get(Math.floorMod(prefix.hashCode(), SLOTS));
  }

  /** Returns an estimate of the index's heap size. */
  public long heapBytes() {
    return heapBytes.get();
  }

  /** Whether a key or prefix has a schema, whatever its enforcement mode. */
  public boolean has(String target) {
    return byTarget.containsKey(target);
  }

  /** Whether the store has no schema, in any mode. */
  boolean isEmpty() {
    return byTarget.isEmpty();
  }

  /**
   * Whether a write to these keys has to be checked, because a schema applies to them or they hold
   * schemas.
   */
  public boolean concerns(KeyRange written) {
    return Catalog.KEYS.overlaps(written) || byPrefix.prefixesOf(written).iterator().hasNext();
  }

  /**
   * Returns the root prefix, such as {@code config/}, of the application that reads a key, if that
   * application has a schema.
   */
  Optional<String> rootOf(byte[] key) {
    for (byte[] prefix : byPrefix.prefixesOf(key)) {
      for (String target : byPrefix.itemsOf(prefix)) {
        // Tell an application's schema from a plain JSON Schema by the number of key prefixes that
        // it checks: several (the application's layers) instead of just one.
        if (byTarget.getOrDefault(target, Set.of()).size() > 1) {
          return ApplicationKeys.ofTarget(target).map(ApplicationKeys::root);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the keys and prefixes whose schemas may apply to any of the written keys. */
  SortedSet<String> targetsOf(Stream<KeyRange> written) {
    Set<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);
    written
        .filter(range -> !Catalog.KEYS.containsAll(range))
        .flatMap(range -> Streams.stream(byPrefix.prefixesOf(range)))
        .forEach(
            prefix -> {
              WorkMeter.spend(LOOKUP_STEPS);
              prefixes.add(prefix);
            });
    SortedSet<String> targets = new TreeSet<>();
    for (byte[] prefix : prefixes) {
      for (String target : byPrefix.itemsOf(prefix)) {
        WorkMeter.hold(LOOKUP_STEPS);
        targets.add(target);
      }
    }
    return targets;
  }
}
