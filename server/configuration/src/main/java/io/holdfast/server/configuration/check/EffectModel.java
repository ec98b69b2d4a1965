package io.holdfast.server.member.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Computes the effective properties of applications, so that a feature can compare the effects of
 * changes without showing any value. It checks no permission. Call it only inside {@link
 * #withinLimits}.
 */
public interface EffectModel {
  /** An application's keys, and those of them that have a lease. */
  record State(Application keys, Set<String> leased) {
    /** Returns the state after some changes. A put keeps the lease of its key. */
    public State with(Map<Octets, Optional<StoredValue>> changes) {
      return new State(keys.with(changes), leased);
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
  record Difference(String digest, Set<String> expiring) {}

  /**
   * A fingerprint of what a change does to one property: it sets a new value, or removes it.
   *
   * @param digest a digest of the profiles, the dialect and the value, before and after expanding
   *     references
   */
  record NewValue(String name, String digest) {}

  /** Runs work and returns its result, or empty if it exceeds a limit of size or time. */
  <T> Optional<T> withinLimits(Supplier<T> work);

  /**
   * Reads the keys in some layers of an application, optionally as they would be after a write.
   *
   * @param place the application
   * @param write a write to simulate; empty to read the keys as they are stored
   * @return one state with the stored keys, if no write changes these layers. Otherwise one state
   *     for each possible result of the write; a transaction with conditions can have several.
   */
  List<State> read(
      StoreView view,
      ApplicationKeys place,
      Collection<KeyRange> layers,
      Optional<Operation> write);

  /**
   * Returns each combination of active profiles that the application's schemas or running instances
   * report. In each, the profile with the highest precedence is first.
   */
  Set<List<String>> profilesInUse(StoreView view, ApplicationKeys place);

  /** Returns the applications that have keys under a prefix such as {@code config/}. */
  Set<ApplicationKeys> applications(StoreView view, String root);

  Difference difference(State before, State after, List<String> profiles);

  /**
   * Returns the new value of each property that differs between {@code before} and {@code after}
   * when the given profiles are active.
   */
  List<NewValue> newValues(State before, State after, List<String> profiles);
}
