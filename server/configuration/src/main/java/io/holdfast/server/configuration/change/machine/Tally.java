package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Combines, for each changed property, the states that a rollout's instances report for it, such as
 * applied, overridden or unread.
 */
final class Tally {
  /**
   * If instances report different states for a property, the one that comes first in this list
   * applies.
   */
  private static final List<State> PRECEDENCE =
      List.of(
          State.APPLIED,
          State.REJECTED,
          State.BUILD_TIME,
          State.STARTUP,
          State.UNREAD,
          State.OVERRIDDEN);

  private static final int LAYERS_MAX = 32;

  private final Run run;
  private final Map<String, Map<State, List<Instance>>> byProperty = new TreeMap<>();
  private final List<Instance> withoutEvidence = new ArrayList<>();

  /**
   * What the affected instances report about the changed properties, grouped by the layers that
   * they read. Instances with the same layers have the same changed properties.
   */
  private final Map<List<String>, List<Instance.Changed>> byLayers = new HashMap<>();

  /**
   * The reports that were too large to list every applied property, but list all other changed
   * properties. They are grouped by the layers that their instances read.
   */
  private final Map<List<String>, List<Instance.Changed>> abridged = new HashMap<>();

  private final List<Instance> instances;

  Tally(Run run, List<Instance> instances) {
    this.run = run;
    this.instances = instances;
    instances.forEach(one -> one.trialOf(run).ifPresent(trial -> add(one, trial)));
  }

  private void add(Instance instance, Instance.Trial trial) {
    if (trial.evidence().isEmpty()) {
      withoutEvidence.add(instance);
      return;
    }
    Instance.Changed changed = trial.evidence().get();
    if (!trial.unaffected()) {
      byLayers.computeIfAbsent(instance.prefixes(), any -> new ArrayList<>()).add(changed);
    }
    if (changed.omitted().size() == 1 && changed.omitted().containsKey(State.APPLIED)) {
      abridged.computeIfAbsent(instance.prefixes(), any -> new ArrayList<>()).add(changed);
    }
    for (Evidence one : changed.listed().values()) {
      byProperty
          .computeIfAbsent(one.property(), any -> new EnumMap<>(State.class))
          .computeIfAbsent(one.state(), any -> new ArrayList<>())
          .add(instance);
    }
  }

  private State stateOf(String property) {
    Map<State, List<Instance>> reported = byProperty.get(property);
    State first = PRECEDENCE.stream().filter(reported::containsKey).findFirst().orElseThrow();
    return first == State.APPLIED || isOmittedAsApplied(property, reported.get(first).get(0))
        ? State.APPLIED
        : first;
  }

  /**
   * Whether some instance must have applied a property although its report does not list it. A
   * report that is too large drops the applied properties first. So if such a report lacks the
   * property, and comes from an instance with the same layers as {@code knowing}, it was applied.
   *
   * @param knowing an instance whose report does list the property
   */
  private boolean isOmittedAsApplied(String property, Instance knowing) {
    return abridged.getOrDefault(knowing.prefixes(), List.of()).stream()
        .anyMatch(one -> !one.listed().containsKey(property));
  }

  private List<String> propertiesIn(State state) {
    return byProperty.keySet().stream().filter(one -> stateOf(one) == state).toList();
  }

  /**
   * Returns how many changed properties have the given state but appear by name in no instance's
   * report. An instance whose report would be too large leaves out some names, and sends only their
   * number.
   */
  private int unnamed(State state) {
    return byLayers.values().stream()
        .mapToInt(
            alike ->
                alike.stream()
                    .mapToInt(one -> one.omitted().getOrDefault(state, 0))
                    .min()
                    .orElse(0))
        .max()
        .orElse(0);
  }

  /**
   * Describes the properties in a state for the reason of a rollback, such as "mail.host is
   * overridden on shop-1". Returns empty if there are none.
   */
  Optional<String> describe(State state) {
    List<String> properties = propertiesIn(state);
    int count = properties.size() + unnamed(state);
    if (properties.isEmpty()) {
      return Optional.of(
              "the state of "
                  + count
                  + (count == 1 ? " property is " : " properties is ")
                  + state.label())
          .filter(any -> count > 0);
    }
    Findings.Finding first = finding(properties.get(0), state);
    String verb =
        switch (state) {
          case APPLIED -> " is applied";
          case STARTUP -> " is read only at startup";
          case BUILD_TIME -> " is fixed at build time";
          case OVERRIDDEN -> " is overridden";
          case REJECTED -> " is rejected";
          case UNREAD, UNCHANGED -> " was not read";
        };
    return Optional.of(
        first.property()
            + verb
            + (first.detail().isEmpty() ? "" : " (" + first.detail() + ")")
            + " on "
            + first.instances().listed()
            + (count > 1 ? ", like " + (count - 1) + " more" : ""));
  }

  /** Returns how many changed properties this instance has applied, and no other instance has. */
  long appliedOnlyBy(Instance instance) {
    return instance.trialOf(run).flatMap(Instance.Trial::evidence).stream()
        .flatMap(changed -> changed.listed().values().stream())
        .filter(one -> one.state() == State.APPLIED)
        .filter(one -> byProperty.get(one.property()).get(State.APPLIED).size() == 1)
        .count();
  }

  private Findings.Finding finding(String property, State state) {
    List<Instance> reporting = byProperty.get(property).get(state);
    Instance.Changed first =
        reporting.get(0).trialOf(run).flatMap(Instance.Trial::evidence).orElseThrow();
    return new Findings.Finding(
        property, state, first.listed().get(property).detail(), Names.ofInstances(reporting));
  }

  Findings findings(int entriesMax) {
    List<Findings.Finding> evidence =
        byProperty.entrySet().stream()
            .flatMap(
                one ->
                    one.getValue().keySet().stream().map(state -> Map.entry(one.getKey(), state)))
            .sorted(Comparator.comparing(one -> one.getValue() == State.APPLIED))
            .limit(entriesMax)
            .map(one -> finding(one.getKey(), one.getValue()))
            .toList();
    Names named = Names.of(propertiesIn(State.UNREAD), Findings.STORED_MAX);
    List<String> layers =
        instances.stream().flatMap(one -> one.prefixes().stream()).distinct().toList();
    // Store the layers that the instances read, because read permission on them is used to decide
    // who may see the findings. If there are too many, store the empty prefix, which stands for all
    // keys.
    return new Findings(
        evidence,
        new Names(named.count() + unnamed(State.UNREAD), named.first()),
        Names.ofInstances(withoutEvidence),
        layers.size() <= LAYERS_MAX ? layers : List.of(""),
        Findings.Failure.NONE);
  }
}
