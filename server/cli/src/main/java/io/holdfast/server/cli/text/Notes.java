package io.holdfast.server.cli.content;

import io.holdfast.server.cli.TerminalText;
import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;

/** Prints notes on standard error, so that standard output has only data. */
public final class Notes {
  private Notes() {}

  public static void print(CommandSpec command, String note) {
    PrintWriter err = command.commandLine().getErr();
    err.println("holdfast: " + TerminalText.line(note));
    err.flush();
  }
}
