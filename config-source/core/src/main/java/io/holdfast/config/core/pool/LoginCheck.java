package io.holdfast.config.core.pool;

import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Tests database credentials by opening a connection as a pool would, but outside the pool and with
 * a time limit. Thread-safe.
 */
public final class LoginCheck {
  /**
   * The time limit of a login check. Other changes wait for it, so it is shorter than a pool's
   * default connection timeout.
   */
  private static final long TIMEOUT_MILLIS_MAX = 10_000;

  /**
   * The maximum number of concurrent checks. A driver may never return, and JDBC cannot cancel a
   * login.
   */
  private static final int THREADS_MAX = 16;

  final PoolLogins pool;
  private final ClassLoader loader;
  private final Semaphore threads = new Semaphore(THREADS_MAX);

  public LoginCheck(PoolLogins pool, ClassLoader loader) {
    this.pool = pool;
    this.loader = loader;
  }

  /**
   * Tries to log in, and returns the reason if that fails. The reason is never the driver's
   * message, which may quote the credentials.
   */
  public Optional<String> failureOf(Login login) {
    if (!threads.tryAcquire()) {
      return Optional.of("no response to earlier attempts");
    }
    long own = pool.timeout().toMillis();
    long millis = own > 0 ? Math.min(own, TIMEOUT_MILLIS_MAX) : TIMEOUT_MILLIS_MAX;
    CompletableFuture<Optional<String>> result = new CompletableFuture<>();
    inBackground(() -> result.complete(connect(login)));
    return result
        .completeOnTimeout(
            Optional.of("no response within " + millis + " ms"), millis, TimeUnit.MILLISECONDS)
        .join();
  }

  void inBackground(Runnable work) {
    Thread thread = new Thread(work, "holdfast-config-login");
    thread.setDaemon(true);
    thread.setContextClassLoader(loader);
    thread.start();
  }

  private Optional<String> connect(Login login) {
    try {
      pool.connect(login);
      return Optional.empty();
    } catch (SQLException | RuntimeException | LinkageError failure) {
      return Optional.of(
          failure instanceof SQLException refusal && refusal.getSQLState() != null
              ? "SQL state " + refusal.getSQLState()
              : failure.getClass().getName());
    } finally {
      threads.release();
    }
  }
}
