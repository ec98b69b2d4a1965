package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import io.holdfast.config.core.pool.Login;
import io.holdfast.config.core.pool.PoolLogins;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Logs in to a database as a HikariCP pool does. */
record HikariLogins(HikariDataSource pool, ClassLoader loader) implements PoolLogins {
  static Login of(HikariDataSource pool) {
    Credentials credentials = pool.getCredentials();
    return new Login(credentials.getUsername(), credentials.getPassword());
  }

  @Override
  public Login current() {
    return of(pool);
  }

  @Override
  public Duration timeout() {
    return Duration.ofMillis(pool.getConnectionTimeout());
  }

  @Override
  public boolean isClosed() {
    return pool.isClosed();
  }

  @Override
  public void connect(Login login) throws SQLException {
    try (Connection connection =
            login.user().isEmpty()
                ? driver().getConnection()
                : driver().getConnection(login.user(), login.password());
        Statement statement = connection.createStatement()) {
      if (StringUtils.hasText(pool.getConnectionInitSql())) {
        statement.execute(pool.getConnectionInitSql());
      }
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
