package io.holdfast.server.node;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs the first lines of each minute. Of the others it logs the last one, with their number, when
 * the minute is over: so the log always ends with the current state. Thread-safe.
 */
public final class BurstLog {
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<String> log;
  private final int linesMax;
  private long periodStartNanos;
  private int lines;
  private int skipped;
  private String lastSkipped = "";

  public BurstLog(Consumer<String> log, int linesMax) {
    this.log = log;
    this.linesMax = linesMax;
  }

  /** Logs a line, unless there were too many. */
  public synchronized void log(String line, long nowNanos) {
    tick(nowNanos);
    if (lines == 0) {
      periodStartNanos = nowNanos;
    }
    if (lines < linesMax) {
      lines++;
      log.accept(line);
    } else {
      skipped++;
      lastSkipped = line;
    }
  }

  /** Logs a line whatever the limit, behind the last one that was skipped. */
  public synchronized void logAlways(String line) {
    logSkipped();
    log.accept(line);
  }

  /** Ends the minute if it is over. */
  public synchronized void tick(long nowNanos) {
    if (lines > 0 && nowNanos - periodStartNanos >= PERIOD_NANOS) {
      logSkipped();
      lines = 0;
    }
  }

  private void logSkipped() {
    if (skipped > 0) {
      log.accept(lastSkipped + " (delayed: the last of " + skipped + " suppressed)");
      skipped = 0;
    }
  }
}
