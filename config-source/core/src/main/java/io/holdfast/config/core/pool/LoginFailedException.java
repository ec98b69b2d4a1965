package io.holdfast.config.core.pool;

/** Thrown when new credentials fail to open a connection. The message never contains a value. */
public final class LoginFailedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public LoginFailedException(String cause) {
    super(
        "cannot open a connection with the new credentials ("
            + cause
            + "); correct them, or check that the database is reachable and accepts them");
  }
}
