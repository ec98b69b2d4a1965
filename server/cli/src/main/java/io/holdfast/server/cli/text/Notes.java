package io.holdfast.server.cli.text;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;

/** Prints notes on standard error, so that standard output has only data. */
public final class Notes {
  private Notes() {}

  /** Prints a note. The command is null if its line was parsed without picocli. */
  public static void print(CommandSpec command, String note) {
    if (command == null) {
      System.err.println("holdfast: " + TerminalText.line(note));
      return;
    }
    PrintWriter err = command.commandLine().getErr();
    err.println("holdfast: " + TerminalText.line(note));
    err.flush();
  }

  /** Prints complete lines as they are. The command may be null, as for {@link #print}. */
  public static void printLines(CommandSpec command, String lines) {
    if (command == null) {
      System.err.print(lines);
      return;
    }
    PrintWriter err = command.commandLine().getErr();
    err.print(lines);
    err.flush();
  }
}
