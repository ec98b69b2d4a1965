package io.holdfast.config.core.pool;

import java.sql.SQLException;
import java.time.Duration;

/** What a test of credentials needs from a connection pool. Thread-safe. */
public interface PoolLogins {
  /** Returns the credentials with which the pool opens connections now. */
  Login current();

  /** Opens and closes a connection as the pool would, but outside the pool. */
  void connect(Login login) throws SQLException;

  /** Returns how long the application waits for a connection; zero if there is no limit. */
  Duration timeout();

  boolean isClosed();
}
