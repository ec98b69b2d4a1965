package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Alerts.Alert;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast alert}: the firing alerts that block staged rollouts. */
@Command(
    name = "alert",
    description = "List or clear the firing alerts that block staged rollouts.",
    footer = {
      "",
      "Examples:",
      "  holdfast alert list",
      "  holdfast alert clear HighErrorRate --application shop"
    })
public final class AlertCommand extends Group {
  @Command(
      name = "list",
      description = "List the alerts that Alertmanager has reported and not resolved.",
      footer = {"", "Examples:", "  holdfast alert list --application shop -w table"})
  int list(@Mixin StoreOptions store, @Mixin ApplicationOptions application) {
    String target = application.target();
    return store.ask(Action.ofUser("list", "the alerts"), all -> output(all.alerts().list(target)));
  }

  @Command(
      name = "clear",
      description =
          "Remove alerts that will not be resolved, such as silenced ones, and print them.",
      footer = {
        "",
        "Examples:",
        "  holdfast alert clear HighErrorRate --application shop --profile prod",
        "",
        "An alert that is still firing comes back with its next notification."
      })
  int clear(
      @Mixin StoreOptions store,
      @Mixin ApplicationOptions application,
      @Option(
              names = "--profile",
              paramLabel = "name",
              description = "Only the alerts that concern this profile.")
          String profile,
      @Parameters(arity = "0..1", paramLabel = "NAME", description = "Default: all alerts.")
          String name) {
    String target = application.requiredTarget();
    String layer = profile == null ? target : ApplicationKeys.of(target).layer(profile);
    return store.use(
        new Action("clear", "the alerts of " + layer, "--prefix readwrite " + layer),
        connection -> {
          List<Alert> cleared =
              Administration.of(connection).alerts().clear(layer, name == null ? "" : name);
          if (cleared.isEmpty()) {
            throw CommandFailure.failed(
                "no such alert is firing for " + layer, "See holdfast alert list.");
          }
          return output(cleared);
        });
  }

  private static CommandOutput output(List<Alert> alerts) {
    return CommandOutput.rows(
        List.of("LAYER", "ALERT", "SINCE", "EXPIRES", "SUMMARY"),
        alerts.stream().map(AlertCommand::row).toList(),
        Map.of("alerts", alerts.stream().map(AlertCommand::json).toList()));
  }

  private static List<String> row(Alert alert) {
    return List.of(
        alert.layer(),
        alert.name() + (alert.ignored() ? " (ignored)" : ""),
        alert.since().truncatedTo(ChronoUnit.SECONDS).toString(),
        alert.expires().truncatedTo(ChronoUnit.SECONDS).toString(),
        alert.summary());
  }

  private static Map<String, Object> json(Alert alert) {
    return JsonText.object(
        "layer", alert.layer(),
        "name", alert.name(),
        "summary", alert.summary(),
        "fingerprint", alert.fingerprint(),
        "user", alert.user(),
        "since", alert.since().toString(),
        "expires", alert.expires().toString(),
        "ignored", alert.ignored());
  }
}
