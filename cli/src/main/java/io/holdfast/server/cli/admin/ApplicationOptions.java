package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.ProfileLayers;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.Plans;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Names an application's keys. */
final class ApplicationOptions {
  @Option(names = "--application", paramLabel = "name", description = "The application's name.")
  private String application = "";

  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      defaultValue = "config/",
      description = "What the layers start with (default: ${DEFAULT-VALUE}).")
  private String prefix;

  static void checkName(String application) {
    if (application.contains("/") || application.contains(",")) {
      throw CommandFailure.usage(
          "--application expects a name without slashes or commas", "See --prefix and --profile.");
    }
  }

  /** Empty if no application is given. */
  String target() {
    checkName(application);
    return application.isEmpty() ? "" : ProfileLayers.asFolder(prefix) + application + "/";
  }

  String requiredTarget() {
    if (application.isEmpty()) {
      throw CommandFailure.usage("missing --application", "Example: --application shop");
    }
    return target();
  }

  /** A warning if the name is probably a misspelling. */
  Optional<String> misspelling(Connection store) {
    return application.isEmpty() ? Optional.empty() : Plans.misspelling(store, prefix, application);
  }
}
