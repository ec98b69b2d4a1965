package io.holdfast.server.cli.admin;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that select what an encryption command applies to: a key prefix, or a whole
 * application.
 */
final class EncryptionScope {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The key prefix; \"\" selects every key.")
  private String prefix;

  @Option(
      names = "--application",
      paramLabel = "name",
      description = "Instead of a prefix: an application with all its profiles and records.")
  private String application;

  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      description = "What the layers of applications start with, if not with config/.")
  private String root;

  /**
   * Returns the selected application; empty if a prefix is given. Rejects a command line with
   * neither or both.
   */
  Optional<EncryptedApplication> application() {
    if (prefix != null && application == null) {
      return Optional.empty();
    }
    if (prefix != null || application == null || application.isEmpty()) {
      throw CommandFailure.usage(
          "expected either a key prefix or --application with a name",
          "Examples: secrets/, or --application shop");
    }
    ApplicationOptions.checkName(application);
    return Optional.of(
        new EncryptedApplication(
            new ApplicationKeys(root == null ? Layer.DEFAULT_ROOT : root, application)));
  }

  /** The key prefix, if no application is given. */
  String prefix() {
    return prefix;
  }

  Layers layers() {
    return Layers.of(Optional.ofNullable(root));
  }
}
