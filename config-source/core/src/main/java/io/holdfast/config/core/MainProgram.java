package io.holdfast.config.core;

import io.holdfast.config.core.rollout.JvmExit;
import io.holdfast.config.core.rollout.RequestedExit;
import java.util.Optional;

/**
 * Distinguishes a job, which its main method ends, from a service, which is stopped from outside.
 */
final class MainProgram {
  private MainProgram() {}

  /**
   * Returns the class of the innermost {@code main} method on this thread's stack. An outer one may
   * belong to a launcher.
   */
  static Optional<String> className() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .filter(frame -> frame.getMethodName().equals("main"))
                    .map(StackWalker.StackFrame::getClassName)
                    .findFirst());
  }

  /**
   * Returns whether the program itself ends the application, as a job does. Call this on the thread
   * that stops it.
   */
  static boolean endsByItself() {
    return !RequestedExit.hasBegun()
        && (JvmExit.hasBegun() ? JvmExit.isByMainThread() : className().isPresent());
  }
}
