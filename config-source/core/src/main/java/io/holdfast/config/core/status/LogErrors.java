package io.holdfast.config.core.status;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the records of the level ERROR or above that reach a logging framework's root logger. It
 * never looks at their messages. Thread-safe.
 */
public abstract class LogErrors {
  private static final String OWN_LOGGERS = "io.holdfast.";

  private final LongAdder total = new LongAdder();

  /**
   * Adds the counter to the root logger, unless it is there. Called repeatedly, because a new
   * logging configuration removes it.
   */
  protected abstract void attach();

  protected abstract void detach();

  /** Counts an error, unless Holdfast has logged it. The name is null for an anonymous logger. */
  protected final void count(String loggerName) {
    if (loggerName == null || !loggerName.startsWith(OWN_LOGGERS)) {
      total.increment();
    }
  }

  public final long total() {
    return total.sum();
  }
}
