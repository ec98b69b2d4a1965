package io.holdfast.server.admission;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a member go on when the system gives it no more threads: what needs one more is refused, and
 * everything else is served by those that run.
 */
public final class ThreadLimit {
  /** For messages: where the limit is set. */
  public static final String HOW_TO_RAISE =
      " (systemd: TasksMax=, LimitNPROC=, docker: --pids-limit, a shell: ulimit -u)";

  private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final AtomicLong NEXT_LOG_NANOS = new AtomicLong(System.nanoTime());
  private static final System.Logger LOGGER = System.getLogger(ThreadLimit.class.getName());

  private ThreadLimit() {}

  /**
   * Does something that may start a thread.
   *
   * @throws RejectedExecutionException when the system gives none
   */
  public static void starting(Runnable start) {
    try {
      start.run();
    } catch (OutOfMemoryError e) {
      // The same error tells that the heap is full, which nobody can go on from.
      if (e.getMessage() == null || !e.getMessage().contains("thread")) {
        throw e;
      }
      tell();
      throw new RejectedExecutionException("the process has reached its thread limit", e);
    }
  }

  /**
   * Java starts the thread that ends what takes too long with the first use: better now than never.
   */
  public static void prepare() {
    starting(() -> new CompletableFuture<Void>().orTimeout(1, TimeUnit.MILLISECONDS));
  }

  private static void tell() {
    long now = System.nanoTime();
    long next = NEXT_LOG_NANOS.get();
    if (now - next >= 0 && NEXT_LOG_NANOS.compareAndSet(next, now + LOG_PAUSE_NANOS)) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "refusing requests: the process has reached its thread limit; stop other"
              + " processes of its user or container, or raise the limit"
              + HOW_TO_RAISE);
    }
  }
}
