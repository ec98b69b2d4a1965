package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.History;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.plan.LayerPrefix;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select the application, or the profile, whose history a command reads. */
final class HistoryScopeOptions {
  @Parameters(index = "0", paramLabel = "APPLICATION", description = "The application's name.")
  private String application;

  @Option(names = "--profile", paramLabel = "name", description = "Only what this profile reads.")
  private String profile;

  @Mixin private LayerPrefix prefix;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  History.Scope scope() {
    return new History.Scope(
        ProfileLayers.asFolder(prefix.text()),
        application,
        Optional.ofNullable(profile).filter(name -> !name.isEmpty()));
  }

  /**
   * Returns the key prefix of the selected profile's layer, or of the base layer without {@code
   * --profile}.
   */
  String layer() {
    return new Layer(scope().prefix(), application, scope().profile()).prefix();
  }

  boolean reveal() {
    return reveal;
  }
}
