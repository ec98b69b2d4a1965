package io.holdfast.driver.shared.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Postpones the driver's metrics while an application starts. Spring Boot reads the configuration
 * before it creates its meter registry; Micrometer would lose those measurements, and log a
 * warning. Thread-safe.
 */
public final class PostponedMetrics {
  /** With this many measurements waiting, later ones are recorded at once. */
  private static final int WAITING_MAX = 1_000;

  private static final List<Runnable> WAITING = new ArrayList<>();

  /** The tokens of the applications that are starting. Guarded by {@code WAITING}. */
  private static final List<Object> STARTING = new ArrayList<>();

  private static volatile boolean active;

  private PostponedMetrics() {}

  /**
   * Starts to postpone measurements, and returns the action that ends it. They are recorded when no
   * other application is starting. The action may run more than once.
   */
  public static Runnable begin() {
    Object token = new Object();
    synchronized (WAITING) {
      STARTING.add(token);
      active = WAITING.size() < WAITING_MAX;
    }
    return () -> end(token);
  }

  /** Returns whether measurements are being postponed. */
  public static boolean isActive() {
    return active;
  }

  /** Runs the action that records a measurement, either now or when the application has started. */
  public static void record(Runnable measurement) {
    if (active) {
      synchronized (WAITING) {
        if (active) {
          WAITING.add(measurement);
          active = WAITING.size() < WAITING_MAX;
          return;
        }
      }
    }
    measurement.run();
  }

  private static void end(Object token) {
    List<Runnable> due;
    synchronized (WAITING) {
      if (!STARTING.remove(token) || !STARTING.isEmpty()) {
        return;
      }
      active = false;
      due = List.copyOf(WAITING);
      WAITING.clear();
    }
    try {
      due.forEach(Runnable::run);
    } catch (RuntimeException | LinkageError broken) {
      // A failure of Micrometer must not stop the application from starting.
      System.getLogger(PostponedMetrics.class.getName())
          .log(System.Logger.Level.WARNING, "cannot record the metrics of the startup", broken);
    }
  }
}
