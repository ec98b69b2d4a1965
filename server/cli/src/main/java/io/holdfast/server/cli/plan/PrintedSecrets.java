package io.holdfast.server.cli.plan;

import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The options of a command that prints a file for a program to read. Such a file can neither have
 * masks nor lack values unnoticed, so the user must say what becomes of its secrets.
 */
public final class PrintedSecrets {
  private static final int NAMES_MAX = 5;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  @Option(names = "--no-secrets", description = "Print a file without the secrets.")
  private boolean omit;

  /** Returns whether secrets are printed. */
  public boolean areRevealed() {
    if (reveal && omit) {
      throw CommandFailure.usage("--reveal contradicts --no-secrets", "Use only one of them.");
    }
    return reveal;
  }

  /** Fails if a file would lack some secrets, unless the user has asked for that. */
  public void requireOmissionOf(List<String> secrets) {
    if (!omit && !secrets.isEmpty()) {
      throw CommandFailure.failed(
          "the file would contain secrets: " + ShortList.of(secrets, NAMES_MAX),
          "Add --reveal to include them, or --no-secrets to leave them out.");
    }
  }
}
