package io.holdfast.server.cli.plan;

import io.holdfast.formats.layers.Layer;
import picocli.CommandLine.Option;

/** The option that sets the key prefix of the layers. */
public final class LayerPrefix {
  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      defaultValue = Layer.DEFAULT_ROOT,
      description = "What the layers start with (default: ${DEFAULT-VALUE}).")
  private String prefix = Layer.DEFAULT_ROOT;

  /** Returns the prefix as it was given. */
  public String text() {
    return prefix;
  }
}
