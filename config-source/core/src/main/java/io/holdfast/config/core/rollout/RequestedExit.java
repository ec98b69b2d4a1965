package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Ends the process because a rollout has asked for a restart. Thread-safe. */
public final class RequestedExit {
  /**
   * The exit code, EX_TEMPFAIL. It is not 0, so that a supervisor that restarts only failed
   * processes, such as systemd with {@code Restart=on-failure}, restarts this one.
   */
  private static final int CODE = 75;

  /**
   * The time limit for the shutdown. No supervisor has sent a signal, so none would kill a hanging
   * shutdown.
   */
  private static final Duration SHUTDOWN_MAX = Duration.ofMinutes(2);

  private static final System.Logger LOG = Loggers.named("internal.rollout.RequestedExit");
  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final Set<Runnable> LISTENERS = ConcurrentHashMap.newKeySet();

  private RequestedExit() {}

  /**
   * Returns whether a rollout has asked this process to exit. The application must then report that
   * it is not ready.
   */
  public static boolean hasBegun() {
    return BEGUN.get();
  }

  /**
   * Registers a listener that takes the application out of service when a rollout requests a
   * restart, before the wait for traffic to drain.
   */
  public static void addListener(Runnable listener) {
    LISTENERS.add(listener);
  }

  public static void removeListener(Runnable listener) {
    LISTENERS.remove(listener);
  }

  /**
   * Reports the application as not ready, waits for {@code drain} so that traffic moves away, and
   * exits. The shutdown hooks run as they would on a signal.
   */
  static void run(String rollout, Duration drain, Runnable announce) {
    if (JvmExit.hasBegun() || BEGUN.getAndSet(true)) {
      return;
    }
    LOG.log(
        Level.INFO,
        "the rollout {0} restarts this instance: it is no longer ready, and exits with code {1} in {2} s",
        rollout,
        CODE,
        drain.toSeconds());
    Thread watchdog = new Thread(() -> haltAfter(drain.plus(SHUTDOWN_MAX)), "holdfast-config-halt");
    watchdog.setDaemon(true);
    watchdog.start();
    try {
      announce.run();
      LISTENERS.forEach(Runnable::run);
    } catch (RuntimeException failure) {
      LOG.log(Level.WARNING, "cannot report that this instance is no longer ready", failure);
    }
    sleep(drain);
    Runtime.getRuntime().exit(CODE);
  }

  private static void haltAfter(Duration time) {
    sleep(time);
    LOG.log(
        Level.ERROR,
        "the shutdown has not ended within {0} minutes; halting the JVM",
        SHUTDOWN_MAX.toMinutes());
    Runtime.getRuntime().halt(CODE);
  }

  /** Sleeps for the whole duration, ignoring interrupts. */
  private static void sleep(Duration time) {
    new CompletableFuture<Boolean>()
        .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
