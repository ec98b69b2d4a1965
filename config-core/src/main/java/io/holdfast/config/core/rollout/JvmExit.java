package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Tells whether the JVM is shutting down, and why. */
public final class JvmExit {
  /** The JVM runs each signal's handler on a new thread of this name. */
  private static final Pattern SIGNAL_THREAD = Pattern.compile("SIG(TERM|INT|HUP) handler");

  private static final Pattern MAIN_THREAD = Pattern.compile("main|DestroyJavaVM");

  private JvmExit() {}

  /** True from before the first shutdown hook starts. */
  public static boolean hasBegun() {
    try {
      // The thread is no hook, or already runs as one, so this removes nothing.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException shuttingDown) {
      return true;
    }
  }

  /**
   * Whether a signal has started the shutdown hooks, and not the application's own exit. No API
   * tells, and a signal handler of a library would replace that of the runtime.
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

  /** Has the hook run at the shutdown, or now if that has begun. */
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
