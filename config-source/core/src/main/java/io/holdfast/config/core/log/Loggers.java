package io.holdfast.config.core.log;

/** Applications configure loggers by name, so the names do not follow the core's packages. */
public final class Loggers {
  /** The parent of all these loggers. The starter's jar relocates this name with its classes. */
  public static final String ROOT = "io.holdfast.config";

  /** The logger that announces a long wait at startup. */
  public static final String STARTUP_WAIT = "StartupWait";

  private Loggers() {}

  /** Returns the logger with this name below {@link #ROOT}. */
  public static System.Logger named(String name) {
    return System.getLogger(ROOT + "." + name);
  }
}
