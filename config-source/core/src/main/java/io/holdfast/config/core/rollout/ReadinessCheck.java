package io.holdfast.config.core.rollout;

import java.util.concurrent.Callable;

/**
 * One health check that must be up for an application to be ready. The same object must represent
 * the check each time, so that results can be compared.
 *
 * @param kind the kind of health check, such as {@code readiness}
 * @param title its name in messages if it gives no response
 * @param note text appended to the message if it fails
 * @param call runs the check; may block and throw
 */
public record ReadinessCheck(String kind, String title, String note, Callable<Response> call) {
  /** Creates a check that appends no extra text to its failure message. */
  public ReadinessCheck(String kind, String title, Callable<Response> call) {
    this(kind, title, "", call);
  }

  /** Creates a check of the kind {@code readiness}. */
  public ReadinessCheck(String title, Callable<Response> call) {
    this("readiness", title, call);
  }

  /** The result of a check, without its data, which may contain configuration values. */
  public record Response(String name, boolean up) {}
}
