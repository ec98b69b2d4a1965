package io.holdfast.config.core;

import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A change that is being delivered to the application.
 *
 * @param properties the properties that differ, by name
 * @param snapshots the resulting snapshot of each store that has changed
 * @param changesNames whether a property was added or removed, and not only values changed
 * @param arrivedNanos when it arrived; for merged changes, when the first one did
 */
public record Change(
    long revision,
    Map<String, Difference> properties,
    Map<LiveStore, ConfigSnapshot> snapshots,
    boolean changesNames,
    long arrivedNanos) {
  /**
   * One property before and after the change.
   *
   * @param source where the new value is stored, as {@code key@revision}; for a removed property,
   *     where the old value was stored
   */
  public record Difference(
      Optional<StoredProperty> before, Optional<StoredProperty> after, String source) {
    private Difference and(Difference later) {
      return new Difference(before, later.after, later.source);
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
      return source;
    }
  }

  /** Returns an empty change, which only wakes the thread that applies changes. */
  public static Change none(long revision) {
    return new Change(revision, Map.of(), Map.of(), false, System.nanoTime());
  }

  /**
   * Returns the change from {@code former} to {@code next}, two snapshots of one store.
   *
   * @param names the properties that differ between them
   */
  static Change between(
      LiveStore store,
      ConfigSnapshot former,
      ConfigSnapshot next,
      Collection<String> names,
      long arrivedNanos) {
    Map<String, Difference> properties = new HashMap<>();
    boolean changesNames = false;
    for (String name : names) {
      Optional<StoredProperty> before = former.property(name);
      Optional<StoredProperty> after = next.property(name);
      String source = after.or(() -> before).map(StoredProperty::provenance).orElse("");
      properties.put(name, new Difference(before, after, source));
      changesNames |= former.isListed(name) != next.isListed(name);
    }
    return new Change(
        next.revision(), Map.copyOf(properties), Map.of(store, next), changesNames, arrivedNanos);
  }

  /** Returns the change between two states of the same stores. */
  public static Change between(Snapshots before, Snapshots after) {
    Change all = null;
    for (LiveStore store : after.byStore().keySet()) {
      ConfigSnapshot former = before.of(store);
      ConfigSnapshot next = after.of(store);
      List<String> names =
          former.differences(next).stream().filter(name -> former.differsIn(name, next)).toList();
      Change one = between(store, former, next, names, System.nanoTime());
      all = all == null ? one : names.isEmpty() ? one.and(all) : all.and(one);
    }
    return Objects.requireNonNull(all);
  }

  public Set<String> names() {
    return properties.keySet();
  }

  /** Returns a copy that also lists these properties. */
  public Change with(Map<String, Difference> more) {
    return more.isEmpty() ? this : and(new Change(revision, more, Map.of(), false, arrivedNanos));
  }

  /** Merges this change with a later one. */
  Change and(Change later) {
    Map<String, Difference> merged = new HashMap<>(properties);
    later.properties.forEach((name, one) -> merged.merge(name, one, Difference::and));
    Map<LiveStore, ConfigSnapshot> all = new HashMap<>(snapshots);
    all.putAll(later.snapshots);
    return new Change(
        later.revision, Map.copyOf(merged), all, changesNames || later.changesNames, arrivedNanos);
  }
}
