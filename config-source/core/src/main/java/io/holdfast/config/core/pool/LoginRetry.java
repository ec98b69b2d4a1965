package io.holdfast.config.core.pool;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Retries a failed database login in the background, for as long as {@link #poll} keeps being
 * called.
 */
public final class LoginRetry {
  /**
   * The pause between attempts, well below the 30 seconds that a request waits for a connection by
   * default.
   */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);

  private final LoginCheck check;
  private final Login login;
  private final Runnable requestPoll;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean accepted;
  private final AtomicLong backoffNanos = new AtomicLong(PAUSE.toNanos());
  private volatile long dueNanos = System.nanoTime();

  public LoginRetry(LoginCheck check, Login login, Runnable requestPoll) {
    this.check = check;
    this.login = login;
    this.requestPoll = requestPoll;
    schedule();
  }

  /** Returns whether the login has succeeded, and otherwise schedules another attempt. */
  public boolean poll() {
    if (!accepted) {
      schedule();
    }
    return accepted;
  }

  private void schedule() {
    if (!scheduled.getAndSet(true)) {
      CompletableFuture.delayedExecutor(
              PAUSE.toMillis(), TimeUnit.MILLISECONDS, check::inBackground)
          .execute(this::attempt);
    }
  }

  private void attempt() {
    if (check.pool.isClosed()) {
      return;
    }
    // Some databases lock an account after several failed logins, so back off while the old
    // credentials still work.
    boolean works = check.failureOf(check.pool.current()).isEmpty();
    if (!works || System.nanoTime() - dueNanos >= 0) {
      accepted = check.failureOf(login).isEmpty();
      dueNanos =
          System.nanoTime()
              + (works
                  ? backoffNanos.updateAndGet(last -> Math.min(2 * last, BACKOFF_MAX.toNanos()))
                  : 0);
    }
    scheduled.set(false);
    requestPoll.run();
  }
}
