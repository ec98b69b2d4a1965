package io.holdfast.server.cli.admin;

import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.InstanceStates.State;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state of each property on the running instances of an application, as the server reports it
 * for {@code config show}.
 */
public record Instances(InstanceStates states) {
  public static Instances read(
      Supplier<InstanceStates> call, String name, Consumer<String> warnings) {
    InstanceStates states;
    try {
      states = call.get();
    } catch (HoldfastException failed) {
      if (failed.reason() != ErrorReason.TOO_LARGE_TO_CHECK) {
        throw failed;
      }
      warnings.accept(
          "warning: instances are left out: increase the members' heap to see the states of so many");
      return new Instances(new InstanceStates(true, 0, List.of(), Map.of()));
    }
    String folder = ReportKey.prefixOf(name);
    if (!states.permitted()) {
      warnings.accept("warning: instances are left out: no permission to read " + folder);
    } else if (states.invalid() > 0) {
      warnings.accept("warning: a key under " + folder + " is not an instance report");
    }
    for (InstanceStates.Instance one : states.instances()) {
      if (!one.startFallback().isEmpty()) {
        warnings.accept(
            "warning: %s started with the last good values; changed since then: %s"
                .formatted(one.name(), String.join(", ", one.startFallback())));
      }
    }
    return new Instances(states);
  }

  /**
   * Returns the names of the instances, grouped by the state that the property has on them, such as
   * "restart required".
   */
  public Map<String, List<String>> byState(String property) {
    Map<String, List<String>> names = new TreeMap<>();
    for (State one : of(property)) {
      names.computeIfAbsent(label(one), first -> new ArrayList<>()).addAll(one.instances());
    }
    return names;
  }

  /** Returns the configuration sources that override a property's stored value on some instance. */
  public List<String> overriding(String property) {
    return of(property).stream()
        .filter(one -> one.state().equals(Evidence.State.OVERRIDDEN.label()))
        .map(State::detail)
        .distinct()
        .toList();
  }

  public List<String> notes(String property) {
    List<String> notes = new ArrayList<>();
    byState(property)
        .forEach(
            (state, names) -> {
              if (names.isEmpty() && state.equals(Evidence.State.REJECTED.label())) {
                of(property).stream()
                    .filter(one -> one.state().equals(state))
                    .forEach(one -> notes.add("rejected earlier by " + one.detail()));
                return;
              }
              String note = state + " on " + names.size() + " of " + states.instances().size();
              if (state.equals(Evidence.State.UNREAD.label())) {
                note +=
                    of(property).stream()
                        .filter(one -> one.state().equals(state) && !one.detail().isEmpty())
                        .findFirst()
                        .map(one -> " (" + one.detail() + ")")
                        .orElse("");
              }
              boolean overridden = state.equals(Evidence.State.OVERRIDDEN.label());
              notes.add(
                  overridden ? note + " by " + String.join(", ", overriding(property)) : note);
            });
    return notes;
  }

  private List<State> of(String property) {
    return states.properties().getOrDefault(property, List.of());
  }

  private static String label(State one) {
    return one.state().equals(Evidence.State.STARTUP.label()) ? "restart required" : one.state();
  }
}
