package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Tests database credentials by opening a connection as a pool would, but outside the pool and with
 * a time limit. Thread-safe.
 */
final class LoginCheck {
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

  private final HikariDataSource pool;
  private final ClassLoader loader;
  private final Semaphore threads = new Semaphore(THREADS_MAX);

  LoginCheck(HikariDataSource pool, ClassLoader loader) {
    this.pool = pool;
    this.loader = loader;
  }

  /**
   * Tries to log in, and returns the reason if that fails. The reason is never the driver's
   * message, which may quote the credentials.
   */
  Optional<String> failureOf(Login login) {
    if (!threads.tryAcquire()) {
      return Optional.of("no response to earlier attempts");
    }
    long millis = Math.min(pool.getConnectionTimeout(), TIMEOUT_MILLIS_MAX);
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
    try (Connection connection =
            login.user().isEmpty()
                ? driver().getConnection()
                : driver().getConnection(login.user(), login.password());
        Statement statement = connection.createStatement()) {
      if (StringUtils.hasText(pool.getConnectionInitSql())) {
        statement.execute(pool.getConnectionInitSql());
      }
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

  private DataSource driver() {
    if (pool.getDataSource() != null) {
      return pool.getDataSource();
    }
    if (StringUtils.hasText(pool.getDataSourceClassName())) {
      DataSource driver =
          BeanUtils.instantiateClass(
              ClassUtils.resolveClassName(pool.getDataSourceClassName(), loader), DataSource.class);
      PropertyElf.setTargetFromProperties(driver, pool.getDataSourceProperties());
      return driver;
    }
    return new DriverDataSource(
        pool.getJdbcUrl(),
        pool.getDriverClassName(),
        pool.getDataSourceProperties(),
        null,
        pool.getPassword());
  }
}
