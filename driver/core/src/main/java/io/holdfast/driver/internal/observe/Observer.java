package io.holdfast.driver.internal.observe;

import java.util.function.UnaryOperator;

/** One place in which what connections do can be seen. Thread-safe. */
interface Observer {
  /** Told when a request ends. */
  @FunctionalInterface
  interface Ending {
    void ended(Outcome outcome);
  }

  /** A request begins, on its caller's thread; null if nobody looks. */
  Ending requestBegins(RequestName name);

  /**
   * A watch lost its connection.
   *
   * @param endpoint where it was, or empty
   * @param reason the kind of failure
   */
  void watchInterrupted(String endpoint, String reason);

  /** A watch stands again. */
  void watchResumed(String endpoint, long interruptedNanos);

  /** A lease was lost. */
  void leaseLost(long id, String reason);

  /** What puts later work of the present caller's into the same context; null for nothing. */
  default UnaryOperator<Runnable> callersContext() {
    return null;
  }
}
