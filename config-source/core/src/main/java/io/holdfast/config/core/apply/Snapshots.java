package io.holdfast.config.core.apply;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.keys.ConfigSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** One snapshot of each store that an application reads. Immutable. */
public record Snapshots(Map<LiveStore, ConfigSnapshot> byStore) {
  public static final Snapshots NONE = new Snapshots(Map.of());

  public ConfigSnapshot of(LiveStore store) {
    return byStore.get(store);
  }

  /** Returns a copy in which some stores have later snapshots. */
  public Snapshots with(Map<LiveStore, ConfigSnapshot> later) {
    if (later.isEmpty()) {
      return this;
    }
    Map<LiveStore, ConfigSnapshot> all = new HashMap<>(byStore);
    all.putAll(later);
    return new Snapshots(all);
  }

  /** Returns the highest revision among the stores' snapshots, or 0 if there are none. */
  public long revision() {
    long highest = 0;
    for (ConfigSnapshot snapshot : byStore.values()) {
      highest = Math.max(highest, snapshot.revision());
    }
    return highest;
  }

  /**
   * Returns the properties whose value, or position in their document, differs in {@code other}.
   */
  public Set<String> changedIn(Snapshots other) {
    Set<String> names = new HashSet<>();
    byStore.forEach(
        (store, own) -> {
          ConfigSnapshot theirs = other.of(store);
          for (String name : own.differences(theirs)) {
            if (own.differsIn(name, theirs) || !own.orderOf(name).equals(theirs.orderOf(name))) {
              names.add(name);
            }
          }
        });
    return names;
  }

  /** Returns whether the other snapshots list the same property names. */
  public boolean hasNamesOf(Snapshots other) {
    for (Map.Entry<LiveStore, ConfigSnapshot> own : byStore.entrySet()) {
      ConfigSnapshot theirs = other.of(own.getKey());
      for (String name : own.getValue().differences(theirs)) {
        if (own.getValue().isListed(name) != theirs.isListed(name)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Returns a copy in which the properties named in {@code units} have their values from {@code
   * earlier}. Each name, as {@link Rejection#unit} returns it, covers all elements of a list under
   * every profile, so a list is always reverted as a whole.
   */
  Snapshots keeping(Set<String> units, Snapshots earlier) {
    if (units.isEmpty()) {
      return this;
    }
    Map<LiveStore, ConfigSnapshot> all = new HashMap<>(byStore);
    all.replaceAll(
        (store, own) ->
            own.with(
                own.revision(),
                own.differences(earlier.of(store)).stream()
                    .filter(name -> units.contains(Rejection.unit(name)))
                    .collect(Collectors.toMap(name -> name, earlier.of(store)::property))));
    return new Snapshots(all);
  }
}
