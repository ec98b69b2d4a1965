package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.ApplicationProperties.Property;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.formats.rollout.Evidence.State;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.Plans;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the names in a completed rollout that are probably misspelled. */
final class RolloutOutcome {
  private static final int NAMED_MAX = 10;

  private final Schemas schemas;

  /**
   * The changed layers. A new list also brings values from others, which many applications share.
   */
  private final List<String> layers;

  /** The properties that some instances do not use, each with the reason. */
  private final Map<String, String> unused = new TreeMap<>();

  /** The properties that another application or profile does use, or will. */
  private final Set<String> used = new HashSet<>();

  private RolloutOutcome(Schemas schemas, List<String> layers) {
    this.layers = layers;
    this.schemas = schemas;
  }

  /** Describes each changed property that nothing reads, as far as the user may know that. */
  static List<String> problemsOf(Connection store, Rollout done) {
    Administration administration = Administration.of(store);
    RolloutOutcome outcome = new RolloutOutcome(administration.schemas(), done.draft().layers());
    try {
      Plan plan = administration.rollouts().plan(Plans.withId(done), Plan.Options.DEFAULT);
      for (Plan.Application application : plan.applications()) {
        application.profiles().stream()
            .filter(profile -> !profile.changes().isEmpty())
            .forEach(profile -> outcome.examine(application, profile));
      }
    } catch (HoldfastException failed) {
      return List.of("their effect could not be checked: " + failed.summary());
    }
    outcome.unused.keySet().removeAll(outcome.used);
    return outcome.unused.entrySet().stream()
        .map(one -> one.getKey() + " " + one.getValue())
        .toList();
  }

  private void examine(Plan.Application application, Plan.Profile profile) {
    String root = application.prefix();
    String name = application.application();
    ApplicationProperties table;
    try {
      table = schemas.properties(root, name, profile.profiles(), false);
    } catch (HoldfastException failed) {
      // The user may not read the base layer, or the profile is undeclared, so no instance has it.
      if (failed.errorState() == ErrorState.PERMISSION_DENIED
          || failed.errorState() == ErrorState.INVALID_ARGUMENT) {
        return;
      }
      throw failed;
    }
    InstanceStates states = schemas.instanceStates(root, name, profile.profiles(), "");
    Set<String> changed =
        profile.changes().stream().map(Plan.Change::name).collect(Collectors.toSet());

    table.properties().stream()
        .filter(one -> changed.contains(one.name()))
        .filter(
            one ->
                one.source()
                    .filter(source -> layers.stream().anyMatch(source.key()::startsWith))
                    .isPresent())
        .forEach(one -> examine(one, !table.versions().isEmpty(), new Counts(states, one.name())));
  }

  /** A property that a schema knows counts as used, even if the code that reads it has not run. */
  private void examine(Property property, boolean hasSchema, Counts counts) {
    String name = property.name();
    if (counts.of(State.APPLIED) > 0
        || (property.declared().isPresent() && !counts.states.instances().isEmpty())) {
      used.add(name);
    } else if (property.unknown()) {
      unused.put(
          name,
          "is unknown to the application"
              + property.suggestion().map(meant -> " (did you mean " + meant + "?)").orElse(""));
    } else if (!hasSchema && counts.isEverywhere(State.UNREAD)) {
      unused.put(name, "is read by no instance");
    }
  }

  /** The states of one property on the instances of one list of profiles. */
  private record Counts(InstanceStates states, String property) {
    int of(State wanted) {
      return states.properties().getOrDefault(property, List.of()).stream()
          .filter(one -> one.state().equals(wanted.label()))
          .mapToInt(one -> one.instances().size())
          .sum();
    }

    boolean isEverywhere(State state) {
      return !states.instances().isEmpty() && of(state) == states.instances().size();
    }
  }

  /** Fails the command if there is a problem with the values of a completed rollout. */
  static void requireNone(Rollout done, List<String> problems) {
    if (!problems.isEmpty()) {
      throw CommandFailure.failed(
          done.name() + " has stored its values, but " + ShortList.of(problems, NAMED_MAX),
          "See holdfast config show for the state of each instance. To undo the change, run"
              + " holdfast rollout revert "
              + Plans.withId(done));
    }
  }
}
