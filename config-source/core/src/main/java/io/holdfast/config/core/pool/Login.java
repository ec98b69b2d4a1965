package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.util.Objects;

/**
 * The credentials of a database. A missing user or password is an empty string, because for null
 * HikariCP would use the value that it started with.
 */
record Login(String user, String password) {
  Login {
    user = Objects.requireNonNullElse(user, "");
    password = Objects.requireNonNullElse(password, "");
  }

  static Login of(HikariDataSource pool) {
    Credentials credentials = pool.getCredentials();
    return new Login(credentials.getUsername(), credentials.getPassword());
  }

  @Override
  public String toString() {
    return "Login[***]";
  }
}
