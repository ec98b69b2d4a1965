package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.cli.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Formats a rollout's evidence (whether instances have applied each changed property) and what the
 * rollout waits for, as text for standard error and as JSON.
 */
final class RolloutFindings {
  private static final int PROGRESS_LINES_MAX = 10;

  private RolloutFindings() {}

  /**
   * Whether the rollout still has work to do. After a rollback or revert, the leader may still be
   * restarting instances.
   */
  static boolean isUnfinished(Rollout rollout) {
    return rollout.state().isActive()
        || rollout.findings().restarting()
        || rollout.findings().waitingFor().isPresent();
  }

  /**
   * Formats the state of each changed property on the instances as a table, or returns an empty
   * string if no instance has reported one.
   */
  static String table(Rollout rollout) {
    List<List<String>> rows =
        rollout.findings().evidence().stream()
            .map(one -> List.of(one.property(), one.state(), listed(one.instances()), one.detail()))
            .toList();
    return rows.isEmpty()
        ? ""
        : "\n" + new Table(List.of("PROPERTY", "EVIDENCE", "INSTANCES", "DETAIL"), rows).columns();
  }

  /**
   * Returns the progress text that a command prints while it waits for a rollout. It omits details
   * that would change whenever one of many instances reports its status.
   */
  static String progress(Rollout rollout) {
    Rollout.Run run = rollout.run().orElseThrow();
    if (run.phase() == Rollout.Phase.CHOOSING || !rollout.state().isActive()) {
      return run.restart() ? waiting(rollout) : "";
    }
    if (run.phase() != Rollout.Phase.BAKING) {
      return "";
    }
    return rollout.findings().evidence().stream()
        .limit(PROGRESS_LINES_MAX)
        .map(
            one ->
                "  "
                    + line(
                        one.property()
                            + ": "
                            + one.state()
                            + (one.detail().isEmpty() ? "" : " (" + one.detail() + ")")
                            + " on "
                            + listed(one.instances())))
        .collect(Collectors.joining());
  }

  private static String waiting(Rollout rollout) {
    return rollout
        .findings()
        .waitingFor()
        .map(text -> line("Waiting for " + text + "."))
        .orElse("");
  }

  /** Returns the store's remarks, and the command that restarts the instances that wait for it. */
  static String remarks(Rollout rollout) {
    Rollout.Findings found = rollout.findings();
    return rollout.status().remarks().stream()
            .map(RolloutFindings::line)
            .collect(Collectors.joining())
        + (found.awaitingRestart().count() == 0 || found.restarting()
            ? ""
            : line(
                "Restart them yourself"
                    + (rollout.actions().contains("restart")
                        ? ", or with " + RestartAdvice.command(rollout)
                        : "")
                    + "."));
  }

  private static String line(String text) {
    return TerminalText.line(text) + "\n";
  }

  private static String listed(Rollout.Names some) {
    int more = some.count() - some.names().size();
    return some.names().isEmpty()
        ? some.count() + " (not named)"
        : String.join(", ", some.names()) + (more > 0 ? " and " + more + " more" : "");
  }

  /** Adds a rollout's non-empty findings to its JSON output. */
  static void addTo(Map<String, Object> json, Rollout.Findings found) {
    found.waitingFor().ifPresent(text -> json.put("waiting_for", text));
    if (!found.evidence().isEmpty()) {
      json.put("evidence", found.evidence().stream().map(RolloutFindings::json).toList());
    }
    addTo(json, "unread", found.unread());
    addTo(json, "without_evidence", found.withoutEvidence());
    addTo(json, "still_running", found.stillRunning());
    addTo(json, "awaiting_restart", found.awaitingRestart());
    if (found.restarting()) {
      json.put("restarting", true);
    }
    if (found.unconfirmed() > 0) {
      json.put("unconfirmed", found.unconfirmed());
    }
    found.revertedBy().ifPresent(name -> json.put("reverted_by", name));
  }

  private static void addTo(Map<String, Object> json, String field, Rollout.Names some) {
    if (some.count() > 0) {
      json.put(field, JsonText.object("count", some.count(), "names", some.names()));
    }
  }

  private static Map<String, Object> json(Rollout.Evidence one) {
    Map<String, Object> json =
        JsonText.object("property", one.property(), "state", one.state(), "detail", one.detail());
    addTo(json, "instances", one.instances());
    return json;
  }
}
