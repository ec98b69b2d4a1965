package io.holdfast.adapters.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Metrics;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Logs and counts the runs of scheduled jobs that this instance skips for an unusual reason, such
 * as a store error or a shutdown. The normal case, in which another instance runs the job, is not
 * reported.
 */
public final class SkippedRuns {
  /** Why a run was skipped. The lower-case name is the value of the metric's tag {@code reason}. */
  public enum Reason {
    ERROR(false),
    CLOCK(false),
    LATE(false),
    STILL_RUNNING(false),
    SHUTDOWN(true),
    NO_STORE(true),
    READ_ONLY(true);

    private final boolean expected;

    Reason(boolean expected) {
      this.expected = expected;
    }
  }

  private static final boolean HAS_MICROMETER = hasMicrometer();

  private final Consumer<String> info;
  private final Consumer<String> warning;

  /**
   * Creates a reporter of skipped runs that logs through the given functions. They must keep
   * working during shutdown, when runs are skipped too.
   */
  public SkippedRuns(Consumer<String> info, Consumer<String> warning) {
    this.info = info;
    this.warning = warning;
  }

  /** Logs and counts one skipped run. */
  public void report(String job, Reason reason, String cause) {
    (reason.expected ? info : warning).accept("skipped the job " + job + ": " + cause);
    if (HAS_MICROMETER) {
      Micrometer.count(job, reason.name().toLowerCase(Locale.ROOT));
    }
  }

  private static boolean hasMicrometer() {
    try {
      Class.forName(
          "io.micrometer.core.instrument.Metrics", false, SkippedRuns.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  /** Updates the Micrometer counter. Loaded only if the application has Micrometer. */
  private static final class Micrometer {
    static void count(String job, String reason) {
      Counter.builder("holdfast.jobs.skipped")
          .description("Runs of scheduled jobs that were skipped without another instance's claim")
          .tag("name", job)
          .tag("reason", reason)
          .register(Metrics.globalRegistry)
          .increment();
    }
  }
}
