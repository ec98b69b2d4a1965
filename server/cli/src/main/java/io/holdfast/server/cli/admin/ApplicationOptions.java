package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.plan.Plans;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select an application. */
final class ApplicationOptions {
  @Option(names = "--application", paramLabel = "name", description = "The application's name.")
  private String application = "";

  @Mixin private LayerPrefix prefix;

  static void checkName(String application) {
    if (!application.isEmpty() && !Layer.isName(application)) {
      throw CommandFailure.usage(
          "--application expects a name without slashes or commas", "See --prefix and --profile.");
    }
  }

  /** Returns the application's key prefix, or an empty string if no application is given. */
  String target() {
    checkName(application);
    return application.isEmpty() ? "" : new ApplicationKeys(prefix.text(), application).target();
  }

  String requiredTarget() {
    if (application.isEmpty()) {
      throw CommandFailure.usage("missing --application", "Example: --application shop");
    }
    return target();
  }

  /** Returns a warning if the application has no keys, which suggests a wrong name or prefix. */
  static Optional<String> absence(Connection store, String prefix, String application) {
    ApplicationKeys place = new ApplicationKeys(prefix, application);
    boolean hasKeys =
        place.ownPrefixes().stream().anyMatch(own -> Folder.startingWith(own).hasKeys(store, 0));
    return hasKeys
        ? Optional.empty()
        : Optional.of(
            "there are no keys under "
                + place.target()
                + " or its profiles; check the application's name and --prefix");
  }

  /** Returns a warning if the application's name is probably misspelled. */
  Optional<String> misspelling(Connection store) {
    return application.isEmpty()
        ? Optional.empty()
        : Plans.misspelling(store, prefix.text(), application);
  }
}
