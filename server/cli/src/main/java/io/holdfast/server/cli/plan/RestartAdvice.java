package io.holdfast.server.cli.plan;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.ShortList;
import java.util.List;
import java.util.Optional;

/** Says how to put a change into effect that needs a restart according to its plan. */
public final class RestartAdvice {
  private static final int NAMES_MAX = 3;
  private static final String OPTIONS =
      " --stages 1,100% --restart, which restarts the instances that have holdfast.config.restart=exit";

  private RestartAdvice() {}

  /**
   * Returns a note on how to start a draft with restarts, if its plan changes a property that is
   * read only at startup.
   */
  public static Optional<String> forDraft(Plan plan, String name) {
    return finding(plan).map(text -> text + "use holdfast rollout start " + name + OPTIONS);
  }

  /**
   * Returns a note if a draft that was published without stages has changed a property that needs a
   * restart.
   */
  public static Optional<String> afterRollout(Rollouts all, Rollout done) {
    try {
      return afterWrite(all.plan(Plans.withId(done), Plan.Options.DEFAULT), layerOf(done));
    } catch (HoldfastException noPlan) {
      // The write has succeeded, so just omit the restart advice. Computing the plan fails on an
      // etcd server, and for a user who may write but not read.
      return Optional.empty();
    }
  }

  /**
   * Returns the {@code holdfast rollout restart} command line that restarts the instances that need
   * a restart to use a finished rollout's values.
   */
  public static String command(Rollout done) {
    return command(layerOf(done));
  }

  private static String command(String layer) {
    ApplicationKeys owner = Reach.ownerOf(layer);
    return "holdfast rollout restart --application "
        + owner.application()
        + Reach.profileOf(layer).map(profile -> " --profile " + profile).orElse("")
        + (owner.root().equals("config/") ? "" : " --prefix " + owner.root());
  }

  private static String layerOf(Rollout done) {
    List<String> layers = done.draft().layers();
    return layers.size() == 1 ? layers.get(0) : done.draft().target();
  }

  /**
   * Returns a note with the restart command if the changes written to a layer include a property
   * that needs a restart.
   */
  public static Optional<String> afterWrite(Plan plan, String layer) {
    return finding(plan)
        .map(
            text ->
                text
                    + "restart the instances to apply this change. For those that have"
                    + " holdfast.config.restart=exit, use "
                    + command(layer));
  }

  private static Optional<String> finding(Plan plan) {
    List<String> names =
        Plans.changes(plan.applications())
            .filter(Plan.Change::restartRequired)
            .map(Plan.Change::name)
            .distinct()
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "note: "
            + ShortList.of(names, NAMES_MAX)
            + (names.size() == 1 ? " takes" : " take")
            + " full effect only at startup; ");
  }
}
