package io.holdfast.journey;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import java.nio.file.Path;

/** A member that runs from the folder that {@code holdfast init} wrote for it. */
final class Member extends Service {
  private final Path configuration;
  private final String address = "localhost:" + Ports.consecutive(3);

  Member(Path cluster, String name) {
    super(name);
    configuration = cluster.resolve(name).resolve("holdfast.yaml");
  }

  String address() {
    return address;
  }

  @Override
  ProcessBuilder command() {
    ProcessBuilder command =
        new ProcessBuilder(
            Flavor.launcher().toString(), "server", "--config-file", configuration.toString());
    command.environment().putAll(Flavor.HOLDFAST.environment());
    // Uses the class cache if there is one, but starts no training run.
    command.environment().put("HOLDFAST_ARCHIVE", "never");
    return command;
  }

  @Override
  boolean isReady() {
    return log().contains("ready to serve");
  }
}
