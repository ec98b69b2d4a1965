package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.OverrideOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code holdfast rollout restart}: restarts the instances that cannot use the stored values until
 * they restart.
 */
@Command(
    name = "restart",
    description = "Restart the instances that wait for a restart, one at a time.",
    footer = {
      "",
      "Examples:",
      "  holdfast rollout restart --application shop --profile prod --wait",
      "",
      "The instances need holdfast.config.restart=exit. The restarts stop at the first instance that"
          + " does not come back, and continue if this command is interrupted."
    })
final class RestartCommand implements Callable<Integer> {
  static final String WAIT =
      "Print progress until the restarts end. The exit code is 1 if an instance still needs one.";

  @Mixin private StoreOptions store;
  @Mixin private ApplicationOptions application;

  @Option(
      names = "--profile",
      paramLabel = "name",
      description = "Only the instances with this profile (default: all).")
  private String profile = "";

  @Option(names = "--allow-downtime", description = "Restart even the last ready instance.")
  private boolean allowDowntime;

  @Option(
      names = "--start-timeout",
      paramLabel = "duration",
      defaultValue = "5m",
      description = "How long an instance may take to come back (default: ${DEFAULT-VALUE}).")
  private String startTimeout;

  @Option(
      names = {"-m", "--message"},
      paramLabel = "text",
      description = "Why the instances are restarted.")
  private String message = "";

  @Option(names = "--wait", description = WAIT)
  private boolean wait;

  @Override
  public Integer call() {
    if (!profile.isEmpty() && !Layer.isName(profile)) {
      throw CommandFailure.usage(
          "--profile expects one name without slashes or commas", "Example: --profile prod");
    }
    String target = application.requiredTarget();
    String layer = profile.isEmpty() ? target : ApplicationKeys.of(target).layer(profile);
    Duration timeout = RolloutCommand.time("--start-timeout", startTimeout);
    return store
        .access()
        .use(
            new Action("restart", "the instances of " + layer, "--prefix readwrite " + layer),
            new OverrideOption().withDefaultMessage(message),
            connection -> restart(connection, layer, timeout));
  }

  private int restart(Connection connection, String layer, Duration timeout) {
    Rollouts all = Administration.of(connection).rollouts();
    Optional<Rollout> restart = all.restart(layer, timeout, allowDowntime);
    if (restart.isPresent()) {
      return RolloutCommand.published(store, connection, restart.get(), wait);
    }
    store.print(CommandOutput.line("No instance of " + layer + " waits for a restart.", Map.of()));
    return 0;
  }
}
