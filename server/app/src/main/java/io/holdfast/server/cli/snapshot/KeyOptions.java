package io.holdfast.server.cli.snapshot;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.crypto.RequiredKeys;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that provide the encryption keys of a backup or an archive. */
final class KeyOptions {
  @Option(
      names = "--encryption-key-file",
      paramLabel = "path",
      description =
          "The members' key file. The command fails if it lacks a key that the data needs."
              + " Required for an archive with encrypted values. They stay encrypted.")
  private Path file;

  @Option(
      names = "--encryption-key-command",
      paramLabel = "text",
      description = "Shell command that prints the encryption keys.")
  private String command;

  boolean areGiven() {
    return file != null || command != null;
  }

  KeyRing open() {
    if (file != null && command != null) {
      throw CommandFailure.usage(
          "specify only one of --encryption-key-file and --encryption-key-command", "");
    }
    if (file != null) {
      return KeyRing.open(new KeySource.KeyFile(file));
    }
    return command == null
        ? KeyRing.emptyOfCommand()
        : KeyRing.open(new KeySource.KeyCommand(command));
  }

  /**
   * Fails if encryption keys were given on the command line, but one that the backup needs is not
   * among them.
   */
  void check(RequiredKeys required) {
    if (areGiven()) {
      open().require(required.ids());
    }
  }

  /** Prints the IDs of the encryption keys that a backup needs. Call it after {@link #check}. */
  void report(RequiredKeys required, PrintWriter err) {
    if (!required.ids().isEmpty()) {
      err.println(
          "The backup needs these encryption keys: "
              + String.join(", ", required.ids())
              + (areGiven()
                  ? ". All are present."
                  : ". To check a key file, add --encryption-key-file."));
    }
  }
}
