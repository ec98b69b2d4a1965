package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Terminal;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.text.TerminalText;
import java.util.List;

/** Asks before an import changes a value that an application runs with. */
final class RunningValues {
  private static final int NAMES_MAX = 5;

  private RunningValues() {}

  /** Returns if the plan changes no such value, or if the user at the terminal agrees. */
  static void confirm(Connection store, Plan plan) {
    for (Plan.Application application : plan.applications()) {
      for (Plan.Profile profile : application.profiles()) {
        List<Plan.Change> replaced = replaced(store, application, profile);
        if (!replaced.isEmpty()) {
          List<Plan.Change> certain = replaced.stream().filter(one -> !isUncertain(one)).toList();
          List<String> names =
              (certain.isEmpty() ? replaced : certain).stream().map(Plan.Change::name).toList();
          String finding =
              certain.isEmpty()
                  ? "the store does not know whether this import changes values that %s runs with, such as %s"
                  : "this import changes values that %s runs with, such as %s";
          ask(
              TerminalText.line(
                  finding.formatted(application.application(), ShortList.of(names, NAMES_MAX))));
          return;
        }
      }
    }
  }

  private static void ask(String finding) {
    if (!Terminal.agrees("holdfast: " + finding + ". Continue?")) {
      throw CommandFailure.usage(finding, "To accept the plan, repeat the command with --yes.")
          .unchanged();
    }
  }

  /**
   * Returns the changed properties that the application has in its own files or code. If instances
   * report, those that are stored count too.
   */
  private static List<Plan.Change> replaced(
      Connection store, Plan.Application application, Plan.Profile profile) {
    List<Plan.Change> changes =
        profile.changes().stream().filter(one -> one.before().isPresent()).toList();
    boolean runs = !changes.isEmpty() && hasInstances(store, application, profile);
    return changes.stream()
        .filter(one -> runs || PlanText.isOwn(one.before().orElseThrow()))
        .toList();
  }

  /** Returns whether the application has a value of its own, which it has not published. */
  static boolean isUncertain(Plan.Change change) {
    return change.before().filter(one -> PlanText.isOwn(one) && one.value().isEmpty()).isPresent();
  }

  private static boolean hasInstances(
      Connection store, Plan.Application application, Plan.Profile profile) {
    try {
      return Plans.ifAvailable(
              () ->
                  Administration.of(store)
                      .schemas()
                      .instanceStates(
                          application.prefix(), application.application(), profile.profiles(), ""))
          .filter(states -> !states.instances().isEmpty())
          .isPresent();
    } catch (HoldfastException failed) {
      if (failed.reason() != ErrorReason.TOO_LARGE_TO_CHECK) {
        throw failed;
      }
      return true;
    }
  }
}
