package io.holdfast.server.cli.access;

import picocli.CommandLine.Option;

/**
 * The options {@code --override-schema}, {@code --emergency} and {@code --message}, which the
 * commands that write keys share.
 */
public final class OverrideOption {
  @Option(
      names = "--override-schema",
      description =
          "Write even if it violates a schema. Requires the privilege override-schema, and is"
              + " audited.")
  private boolean given;

  @Option(
      names = "--emergency",
      description =
          "Skip a required approval; the history and webhooks show that. Requires the"
              + " application's on-call role and a reason in -m, or the privilege emergency-write.")
  private boolean emergency;

  @Option(
      names = {"-m", "--message"},
      paramLabel = "text",
      description = "Why the change is made; shown by holdfast config history.")
  private String message;

  /** Returns the message for the change, or an empty string if none is given. */
  public String message() {
    return message == null ? "" : message;
  }

  /** Sets the message if none is given, and returns these options. */
  public OverrideOption withDefaultMessage(String text) {
    message = message().isEmpty() ? text : message;
    return this;
  }

  public void setMessage(String text) {
    message = text;
  }

  public boolean isEmergency() {
    return emergency;
  }

  /** Whether schemas are to be overridden. */
  public boolean isGiven() {
    return given;
  }
}
