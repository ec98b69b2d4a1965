package io.holdfast.server.cli.content;

import picocli.CommandLine.Option;

/** The option {@code --in-steps}, which lets a command split its writes into several revisions. */
final class StepsOption {
  @Option(
      names = "--in-steps",
      description =
          "Write up to 64 keys per revision, instead of all keys in one. Needed where documents that set the same property must be written one after the other.")
  private boolean given;

  boolean isGiven() {
    return given;
  }
}
