package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code rollout start} for restarts, unread properties and firing alerts. */
final class TrialOptions {
  @Option(
      names = "--restart",
      description =
          "Give the change only to instances that start during a stage, for properties that are"
              + " read at startup. Those with holdfast.config.restart=exit restart by themselves."
              + " Restart others yourself, or add --restart-with.")
  private boolean restart;

  @Option(
      names = "--allow-downtime",
      description = "With --restart, let even the last ready instance restart by itself.")
  private boolean allowDowntime;

  @Option(
      names = "--restart-with",
      paramLabel = "command",
      description =
          "With --restart, run this for each instance that a stage or a rollback needs restarted,"
              + " one at a time, without a shell, and with its host as the last argument."
              + " Implies --wait.")
  private String restartWith;

  @Option(
      names = "--start-timeout",
      paramLabel = "duration",
      description = "With --restart, how long an instance may take to become ready (default: 5m).")
  private String startTimeout;

  @Option(
      names = "--require-tried",
      description = "Roll back if no instance of a stage has read a changed property.")
  private boolean requireTried;

  @Option(
      names = "--ignore-alerts",
      description =
          "Start despite the alerts that are firing now, to roll out their fix. Others still abort"
              + " it. This is audited.")
  private boolean ignoreAlerts;

  Plan addedTo(Plan plan) {
    if (allowDowntime && (!restart || restartWith != null)) {
      throw CommandFailure.usage(
          "--allow-downtime requires --restart, and does not apply to --restart-with", "");
    }
    if (startTimeout != null && !restart) {
      throw CommandFailure.usage("--start-timeout requires --restart", "");
    }

    Duration timeout =
        startTimeout == null ? Duration.ZERO : RolloutCommand.time("--start-timeout", startTimeout);
    return new Plan(
        plan.stages(),
        plan.bake(),
        plan.reportTimeout(),
        restart,
        requireTried,
        timeout,
        ignoreAlerts);
  }

  Optional<RestartProgram> restartProgram() {
    if (restartWith != null && !restart) {
      throw CommandFailure.usage("--restart-with requires --restart", "");
    }
    return Optional.ofNullable(restartWith).map(RestartProgram::parse);
  }

  Rollout start(Rollouts all, String name, Plan plan) {
    return restart && restartWith == null
        ? all.startAndRestart(name, plan, allowDowntime)
        : all.start(name, plan);
  }
}
