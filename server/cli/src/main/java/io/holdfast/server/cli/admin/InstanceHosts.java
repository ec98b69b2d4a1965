package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollout.Health;
import io.holdfast.driver.rollout.Rollout.Instance;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Derives host names from the names that application instances report, such as {@code 1234@host}.
 * The names are untrusted input.
 */
final class InstanceHosts {
  private static final Pattern PROCESS_ID = Pattern.compile("^\\d+@");
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");
  private static final String BY_HAND = "Omit --restart-with, and restart the instances yourself.";

  private InstanceHosts() {}

  static String of(Instance instance) {
    return PROCESS_ID.matcher(instance.name()).replaceFirst("");
  }

  /** Returns an instance's host, after checking that it is safe to pass as a program argument. */
  static String checked(Instance instance) {
    String host = of(instance);
    // An instance reports localhost if it does not know its host.
    if (!PLAIN.matcher(host).matches() || host.equalsIgnoreCase("localhost")) {
      throw CommandFailure.failed(
          "the instance \"" + instance.name() + "\" does not report a plain host name of its own",
          "Set its holdfast.config.instance to the name of its pod or machine.");
    }
    return host;
  }

  /** Returns whether several running instances report the same host as this instance. */
  static boolean isShared(Rollout rollout, Instance instance) {
    String host = of(instance);
    return rollout.instances().stream()
            .filter(one -> one.health() != Health.INELIGIBLE || one.id().isEmpty())
            .filter(one -> of(one).equalsIgnoreCase(host))
            .count()
        > 1;
  }

  static CommandFailure shared(Instance instance) {
    return CommandFailure.failed(
        "several instances report the host "
            + of(instance)
            + ", so they cannot be restarted one at a time",
        "Give each its own holdfast.config.instance, which the command then receives."
            + " If one has just crashed, wait until its report expires.");
  }

  /** The instances that take part in rollouts and are not stopping. */
  static List<Instance> running(Rollout rollout) {
    return rollout.instances().stream().filter(one -> one.health() != Health.INELIGIBLE).toList();
  }

  /** Fails unless the rollout's status lists every instance. */
  static void checkComplete(Rollout rollout) {
    if (rollout.instanceCount() > rollout.instances().size()) {
      throw CommandFailure.failed(
          "--restart-with cannot track %d instances: a status lists only %d"
              .formatted(rollout.instanceCount(), rollout.instances().size()),
          BY_HAND);
    }
  }

  /**
   * Fails unless the instances that a draft affects can be restarted one by one. There must be at
   * least one running instance, and each must report a usable host name that no other one has.
   */
  static void check(Rollout draft) {
    checkComplete(draft);
    if (running(draft).isEmpty()) {
      throw CommandFailure.failed(
          "there is no instance to restart: none that you may see reports a changed layer",
          "Start the application outside dev mode, and use an editor's role.");
    }
    for (Instance instance : running(draft)) {
      checked(instance);
      if (isShared(draft, instance)) {
        throw shared(instance);
      }
    }
  }
}
