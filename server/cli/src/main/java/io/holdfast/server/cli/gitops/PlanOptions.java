package io.holdfast.server.cli.gitops;

import picocli.CommandLine.Option;

/** The options that {@code plan} and {@code apply} have beside the {@link FolderOptions}. */
final class PlanOptions {
  @Option(
      names = "--prune",
      description =
          "Also delete what others wrote and the files lack, in the applications that DIR has or"
              + " --application names, except the properties in DIR/.holdfast-unmanaged.")
  private boolean prune;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  boolean prune() {
    return prune;
  }

  boolean reveal() {
    return reveal;
  }
}
