package io.holdfast.server.cli.access;

import io.holdfast.server.cli.text.TerminalText;
import java.util.List;
import java.util.stream.Collectors;

/** What ended a command, in words for the person who gave it, and escaped for a terminal. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final String outcome;
  private final String remedy;

  /**
   * @param exitCode one of {@link ExitCodes}
   * @param message what is wrong; never a secret
   * @param remedy how to mend it, a sentence; empty when nothing helps
   */
  public CommandFailure(int exitCode, String message, String remedy) {
    this(exitCode, TerminalText.line(message), "", TerminalText.line(remedy));
  }

  private CommandFailure(int exitCode, String message, String outcome, String remedy) {
    super(message, null, false, false);
    this.outcome = outcome;
    this.exitCode = exitCode;
    this.remedy = remedy;
  }

  public static CommandFailure failed(String message, String remedy) {
    return new CommandFailure(ExitCodes.FAILED, message, remedy);
  }

  public static CommandFailure usage(String message, String remedy) {
    return new CommandFailure(ExitCodes.USAGE, message, remedy);
  }

  public int exitCode() {
    return exitCode;
  }

  /** The same failure with another sentence on what was changed before it. */
  public CommandFailure withOutcome(String sentence) {
    return new CommandFailure(exitCode, getMessage(), TerminalText.line(sentence), remedy);
  }

  /** The same failure, with each item on an indented line below its message. */
  public CommandFailure listing(List<String> items) {
    String lines =
        items.stream()
            .map(item -> "\n    " + TerminalText.line(item))
            .collect(Collectors.joining());
    return new CommandFailure(exitCode, getMessage() + lines, outcome, remedy);
  }

  /** The same failure, which says that nothing was changed. */
  public CommandFailure unchanged() {
    return withOutcome("Nothing was changed.");
  }

  /** What was changed, if that is known, and then what to do. */
  public String remedy() {
    return (outcome + " " + remedy).strip();
  }
}
