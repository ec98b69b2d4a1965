package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Detects whether the JVM is shutting down, and why. */
public final class JvmExit {
  /** Matches the name of the thread on which the JVM runs a signal's handler. */
  private static final Pattern SIGNAL_THREAD = Pattern.compile("SIG(TERM|INT|HUP) handler");

  private static final Pattern MAIN_THREAD = Pattern.compile("main|DestroyJavaVM");

  private JvmExit() {}

  /**
   * Returns whether the JVM is shutting down. This is true before the first shutdown hook starts.
   */
  public static boolean hasBegun() {
    try {
      // removeShutdownHook() throws once the JVM is shutting down. Otherwise this call has no
      // effect, because the current thread is not a registered hook.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException shuttingDown) {
      return true;
    }
  }

  /**
   * Returns whether a signal, and not the application's own exit, has started the shutdown. No API
   * reports that, and a library's signal handler would replace the runtime's.
   */
  static boolean isBySignal() {
    return isBy(SIGNAL_THREAD);
  }

  /** Whether the main thread has called exit, or the last thread of the program has ended. */
  public static boolean isByMainThread() {
    return isBy(MAIN_THREAD);
  }

  private static boolean isBy(Pattern threadName) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> threadName.matcher(thread.getKey().getName()).matches())
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> frame.getClassName().equals("java.lang.ApplicationShutdownHooks"));
  }

  /** Registers a shutdown hook, or starts it now if the shutdown has begun. */
  public static void add(Thread hook) {
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      hook.start();
    }
  }

  /** Withdraws a hook, unless it has been started. */
  public static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      Loggers.named("internal.rollout.JvmExit").log(System.Logger.Level.TRACE, shuttingDown);
    }
  }
}
