package io.holdfast.server.cli.plan;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.TerminalText;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Says how to put a change into effect that an application's schema marks as needing a restart. */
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
    return finding(plan)
        .map(text -> text + "use holdfast rollout start " + TerminalText.line(name) + OPTIONS);
  }

  /**
   * Returns a note if a put has changed a property that needs a restart. It finds that out
   * afterwards, by previewing the reverse of the put, so that the check cannot delay or fail the
   * put.
   */
  public static Optional<String> afterPut(Connection store, String key, long revision) {
    if (Layer.of(key).isEmpty()) {
      return Optional.empty();
    }
    return planned(
        Layer.of(key).orElseThrow().prefix(),
        () -> {
          KeyChange reverse =
              store
                  .range(RangeRequest.of(KeyRange.single(key)).atRevision(revision - 1))
                  .keyValues()
                  .stream()
                  .map(before -> KeyChange.put(key, before.value().asUtf8()))
                  .findFirst()
                  .orElseGet(() -> KeyChange.delete(key));
          return Administration.of(store).schemas().plan(List.of(reverse), Plan.Options.DEFAULT);
        });
  }

  /**
   * Returns a note if a draft that was published without stages has changed a property that needs a
   * restart.
   */
  public static Optional<String> afterRollout(Rollouts all, Rollout done) {
    return planned(
        layerOf(done), () -> all.plan(done.name() + "@" + done.draft().id(), Plan.Options.DEFAULT));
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
    return TerminalText.line(
        "holdfast rollout restart --application "
            + owner.application()
            + Reach.profileOf(layer).map(profile -> " --profile " + profile).orElse("")
            + (owner.root().equals("config/") ? "" : " --prefix " + owner.root()));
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

  private static Optional<String> planned(String layer, Supplier<Plan> plan) {
    try {
      return afterWrite(plan.get(), layer);
    } catch (HoldfastException noPlan) {
      // The write has succeeded, so just omit the restart advice. Computing the plan fails on an
      // etcd server, and for a user who may write but not read.
      return Optional.empty();
    }
  }

  private static Optional<String> finding(Plan plan) {
    List<String> names =
        plan.applications().stream()
            .flatMap(application -> application.profiles().stream())
            .flatMap(profile -> profile.changes().stream())
            .filter(Plan.Change::restartRequired)
            .map(change -> TerminalText.line(change.name()))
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
