package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Maps;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Names;
import io.holdfast.server.configuration.check.instance.OutdatedInstances.Outdated;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the instances really run, as far as one rollout is concerned.
 *
 * @param instances those that the user may know of; only in the status of a single rollout
 * @param chosen the IDs of the selected instances
 * @param waitingFor what the rollout waits for; empty unless it is in progress or still restarts
 *     instances
 * @param gaps the instances that do not run what the rollout has left in the store
 * @param named whether the user may see the names of instances
 * @param unconfirmed how many instances have not reported yet that they have a completed rollout's
 *     revision
 * @param problems says which changed properties have not taken effect
 */
public record Uptake(
    List<Instance> instances,
    Set<String> chosen,
    String waitingFor,
    Names restartCandidates,
    Map<Outdated, Gap> gaps,
    boolean named,
    int unconfirmed,
    List<String> problems) {
  static final Uptake NONE =
      new Uptake(List.of(), Set.of(), "", Names.NONE, Map.of(), false, 0, List.of());
  static final int NAMES_MAX = 100;

  /** Why an instance does not run the stored values. If several apply, the first one counts. */
  public enum Gap {
    REJECTED,
    /** It has read other values at startup: the earlier ones, or those that were rolled back. */
    RESTART_REQUIRED,
    UNCONFIRMED,
    OVERRIDDEN
  }

  static Outdated keyOf(Instance instance) {
    return new Outdated(instance.id(), instance.name());
  }

  public Optional<Gap> gapOf(Instance instance) {
    return Optional.ofNullable(gaps.get(keyOf(instance)));
  }

  public Names with(Gap gap) {
    List<String> names =
        Maps.filterValues(gaps, gap::equals).keySet().stream().map(Outdated::name).toList();
    return Names.of(names, named ? NAMES_MAX : 0);
  }
}
