package io.holdfast.server.logging;

import java.util.concurrent.TimeUnit;

/** Logs why something that is retried still waits: when the reason changes, and once a minute. */
public final class WaitLog {
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final System.Logger logger;
  private final String prefix;
  private String logged = "";
  private long loggedNanos;

  public WaitLog(System.Logger logger, String prefix) {
    this.logger = logger;
    this.prefix = prefix;
  }

  /** One thread at a time. */
  public void log(String reason, long nowNanos) {
    if (!reason.equals(logged) || nowNanos - loggedNanos >= REPEAT_NANOS) {
      logged = reason;
      loggedNanos = nowNanos;
      logger.log(System.Logger.Level.WARNING, prefix + reason);
    }
  }
}
