package io.holdfast.server.configuration.check;

import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Computes the effective properties of applications, so that an approval can compare the effects of
 * changes without showing any value. It checks no permission. Call it only inside {@link
 * #withinLimits}. Thread-safe.
 */
public record EffectModel(MemberContext member, SchemaCache cache) {
  /**
   * The work limit for computing the effect of one change on an application's properties. One
   * request computes up to three effects.
   */
  private static final long STEPS_MAX = 500_000_000;

  /** An application's keys, and those of them that have a lease. */
  public record State(Application keys, Set<String> leased) {
    /** Returns the state after some changes. A put keeps the lease of its key. */
    public State with(Map<Octets, Optional<StoredValue>> changes) {
      return new State(keys.with(changes), leased);
    }

    /** Returns the keys as the application reads them with another list of shared layers. */
    public State readBy(ApplicationKeys place) {
      return new State(
          new Application(
              place,
              Maps.filterKeys(keys.values(), key -> place.layerOf(key.toString()).isPresent())),
          leased);
    }
  }

  /**
   * A summary of how a change of an application's keys alters its properties.
   *
   * @param digest a hash of the altered properties, or empty if there are none. It covers their old
   *     and new values, with and without {@code ${...}} references expanded. It also covers whether
   *     each value comes from a key with a lease.
   * @param expiring the names of the properties whose new value depends on a key with a lease
   */
  public record Difference(String digest, Set<String> expiring) {}

  /**
   * A fingerprint of what a change does to one property: it sets a new value, or removes it.
   *
   * @param digest a digest of the profiles, the dialect and the value, before and after expanding
   *     references
   */
  public record NewValue(String name, String digest) {}

  /** Runs work and returns its result, or empty if it exceeds a limit of size or time. */
  public <T> Optional<T> withinLimits(Supplier<T> work) {
    List<T> result = new ArrayList<>(1);
    try {
      Limit.attempt(STEPS_MAX, () -> result.add(work.get()));
    } catch (StoreException refusal) {
      if (refusal.error() != EtcdError.TOO_MANY_BRANCHES_FOR_SCHEMA_CHECK) {
        throw refusal;
      }
    }
    return result.stream().findFirst();
  }

  /**
   * Reads the keys in some layers of an application, optionally as they would be after a write.
   *
   * @param place the application
   * @param write a write to simulate; empty to read the keys as they are stored
   * @return one state with the stored keys, if no write changes these layers. Otherwise one state
   *     for each possible result of the write; a transaction with conditions can have several.
   */
  public List<State> read(
      StoreView view,
      ApplicationKeys place,
      Collection<KeyRange> layers,
      Optional<Operation> write) {
    KeyState keys = KeyState.read(view, layers);
    Application stored = new Application(place, keys.values());
    List<Write> outcomes =
        write
            .map(one -> Write.outcomesOf(one, range -> layers.stream().anyMatch(range::overlaps)))
            .orElse(List.of());
    return outcomes.isEmpty()
        ? List.of(new State(stored, keys.leased()))
        : outcomes.stream()
            .map(keys::after)
            .map(next -> new State(stored.withValues(next.values()), next.leased()))
            .toList();
  }

  /**
   * Returns each combination of active profiles that the application's schemas or running instances
   * report. In each, the profile with the highest precedence is first.
   */
  public Set<List<String>> profilesInUse(StoreView view, ApplicationKeys place) {
    Set<List<String>> lists = new LinkedHashSet<>(new InstanceReports(view).running(place).lists());
    cache.catalog(view, place.target()).versions().forEach(one -> lists.addAll(one.profileLists()));
    return lists;
  }

  /** Returns the applications that have keys under a prefix such as {@code config/}. */
  public Set<ApplicationKeys> applications(StoreView view, String root) {
    return known(view).layers(root).stream()
        .map(Reach::ownerOf)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private ApplicationDirectory known(StoreView view) {
    return new FullCheck(view, cache, new Viewer(member.applier().auth(), Caller.CLUSTER))
        .directory();
  }

  public Difference difference(State before, State after, List<String> profiles) {
    return DifferenceDigest.of(before, after, profiles);
  }

  /**
   * Returns the new value of each property that differs between {@code before} and {@code after}
   * when the given profiles are active.
   */
  public List<NewValue> newValues(State before, State after, List<String> profiles) {
    return DifferenceDigest.newValues(before, after, profiles);
  }
}
