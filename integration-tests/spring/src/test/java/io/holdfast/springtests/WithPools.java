package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** Runs applications with Boot's own data source. */
abstract class WithPools extends WithStore {
  static final String USER = "spring.datasource.username";
  static final String PASSWORD = "spring.datasource.password";
  static final String HIKARI = "spring.datasource.hikari.";

  static Class<?> ofBoot(String name) {
    return ClassUtils.resolveClassName(
        "org.springframework.boot."
            + (SpringBootVersion.getVersion().startsWith("3.")
                ? "autoconfigure.jdbc."
                : "jdbc.autoconfigure.")
            + name,
        null);
  }

  void startWithPool(Class<?>... beans) {
    start(
        Stream.<Class<?>>concat(Stream.of(beans), Stream.of(ofBoot("DataSourceAutoConfiguration")))
            .toArray(Class<?>[]::new));
  }

  HikariDataSource pool() {
    return pool("dataSource");
  }

  HikariDataSource pool(String bean) {
    try {
      return context.getBean(bean, DataSource.class).unwrap(HikariDataSource.class);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }

  static String userOf(DataSource source) {
    return new JdbcTemplate(source).queryForObject("select lower(current_user)", String.class);
  }

  static String userOfNewConnection(HikariDataSource pool) {
    Optional.ofNullable(pool.getHikariPoolMXBean())
        .ifPresent(HikariPoolMXBean::softEvictConnections);
    return userOf(pool);
  }

  void assertApplied() {
    assertEquals(Map.of(), config().rejected());
    assertEquals(Set.of(), config().restartRequired());
  }

  void assertRejected(String reason) {
    assertTrue(config().rejected().toString().contains(reason), config().rejected().toString());
  }
}
