package io.holdfast.server.reserved;

/** The HTTP header that tells the requests of client commands from those of web pages. */
public final class CommandHeader {
  /** Browsers do not let a page set a header whose name starts with {@code Sec-}. */
  public static final String NAME = "Sec-Holdfast-Command";

  private CommandHeader() {}
}
