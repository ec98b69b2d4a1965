package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Terminal;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;

/** Reads the value of a command that was given none as an argument. */
public final class ValueInput {
  private static final int BYTES_MAX = 64 << 20;

  private ValueInput() {}

  /**
   * Reads standard input. Empty input is refused, because it usually means that a script has
   * expanded an unset variable.
   */
  public static Bytes read(CommandSpec command) throws IOException {
    if (Terminal.isThere()) {
      command
          .commandLine()
          .getErr()
          .println("Enter the value, then press Ctrl-D on an empty line.");
    }
    byte[] input = System.in.readNBytes(BYTES_MAX + 1);
    if (input.length > BYTES_MAX) {
      throw CommandFailure.usage("the value on standard input exceeds 64 MiB", "");
    } else if (input.length == 0) {
      throw CommandFailure.usage(
          "no VALUE is given, and standard input is empty",
          "To store an empty value, pass \"\" as VALUE.");
    }
    return Bytes.of(input);
  }
}
