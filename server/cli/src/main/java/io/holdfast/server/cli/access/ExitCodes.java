package io.holdfast.server.cli.access;

/** How client commands end, for scripts to tell apart. Documented in docs/changes/edit.md. */
public final class ExitCodes {
  public static final int FAILED = 1;
  public static final int USAGE = 2;

  /** No member that could serve the request was reached, or none answered in time. */
  public static final int UNREACHED = 4;

  /** The store knows neither this user nor this certificate, or does not let it do this. */
  public static final int REFUSED = 5;

  /** A write was sent and no answer came: it may have been executed. */
  public static final int UNCERTAIN = 6;

  /** The rollout that the command waited for was rolled back. */
  public static final int ROLLED_BACK = 7;

  /** With {@code --exit-code}: the comparison succeeded, and found differences. */
  public static final int DRIFT = 8;

  /** The version whose schema was checked would not start with the stored values. */
  public static final int WOULD_NOT_START = 9;

  /** The request is stored, and takes effect only once another user has approved it. */
  public static final int AWAITS_APPROVAL = 10;

  /** Whoever read the output has gone: what a shell says of a program that SIGPIPE has ended. */
  public static final int OUTPUT_CLOSED = 141;

  private ExitCodes() {}
}
